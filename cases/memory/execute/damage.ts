import { counted } from '../../../base/counted.ts';
import { formatSize } from '../../../base/size.ts';
import type { ExecutionRecord } from '../../../checker/contract/execution.ts';

const MAX_HANGS = 20;
const MAX_LEAKED_BYTES = 2 ** 30;

/** Adds up what executions have left on a server, which only a restart frees. */
export class Damage {
  private hangs = 0;
  private bytes = 0;

  /** A statement's peak bounds what it can have left. */
  add({
    ending,
    leakedFiles,
    leakedGoroutines,
    memoryBytes = 0,
    diskBytes = 0,
  }: ExecutionRecord): void {
    if (ending === 'hung') this.hangs++;
    if (leakedFiles) this.bytes += diskBytes;
    if (leakedGoroutines) this.bytes += memoryBytes;
  }

  /** Why the server must not be given more statements; undefined while it may. */
  get excess(): string | undefined {
    if (this.hangs >= MAX_HANGS) return `${counted(this.hangs, 'statement')} hang on the server`;
    if (this.bytes < MAX_LEAKED_BYTES) return undefined;
    return `the server may have leaked ${formatSize(this.bytes)} of memory and disk`;
  }
}
