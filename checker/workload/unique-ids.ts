import { cached } from '../../base/cached.ts';
import { StreamingChecker } from '../recorded/checker.ts';
import type { OperationEvent } from '../recorded/event-reader.ts';
import { OK } from '../recorded/operations.ts';

/** Clients generate IDs, which must all be different. */
export class UniqueIdsChecker extends StreamingChecker {
  readonly names = ['generate'];
  /** The first operation that received each ID. */
  private readonly owners = new Map<number, number>();

  end(operation: number, outcome: number, { tape, value }: OperationEvent): void {
    if (outcome !== OK) return;
    const owner = cached(this.owners, tape.codeAt(value), () => operation);
    if (owner === operation) return;
    const id = tape.textAt(value);
    const explain = (one: string, other: string) =>
      `${one} and ${other} both received the ID ${id}`;
    this.log.add('duplicate-id', [owner, operation], explain, () => `generate ${id}`);
  }

  protected finish(): string | undefined {
    return this.owners.size === 0 ? 'no ID was generated' : undefined;
  }
}
