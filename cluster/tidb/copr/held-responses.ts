import type { CopReply } from '../../tikv/request.ts';
import type { MemoryAudit } from '../memory/audit/audit-points.ts';
import { encodedChunkBytes } from '../memory/chunk-bytes.ts';
import type { Tracker } from '../memory/tracker.ts';
import type { SqlType } from '../schema/catalog-type.ts';

/**
 * For the memory audit: the responses that have arrived and were not read yet. They are spread over
 * channels and blocked workers, so they are listed here as well.
 */
export class HeldResponses {
  /** The bytes that each response has besides its rows. */
  private readonly pending = new Map<CopReply, number>();

  constructor(
    private readonly audit: MemoryAudit,
    private readonly tracker: Tracker,
    private readonly types: readonly SqlType[],
  ) {}

  arrived(reply: CopReply, overhead: number): void {
    this.pending.set(reply, overhead);
  }

  /** The reader has decoded its next response, or has reached the end. */
  read(reply: CopReply | undefined): void {
    const { audit, tracker, pending } = this;
    if (reply !== undefined) pending.delete(reply);
    if (reply !== undefined && !audit.isDue(tracker)) return;
    let held = reply === undefined ? 0 : this.rowBytes(reply);
    for (const [other, overhead] of pending) held += overhead + this.rowBytes(other);
    const point = reply === undefined ? 'at the end of its output' : 'while returning rows';
    audit.compare('responses', tracker, held, point);
  }

  private rowBytes({ columns, rows }: CopReply): number {
    return rows === 0 ? 0 : encodedChunkBytes({ columns, length: rows }, this.types);
  }
}
