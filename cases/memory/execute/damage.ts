import { counted } from '../../../base/counted.ts';
import { formatSize } from '../../../base/size.ts';
import type { ExecutionRecord } from '../../../checker/contract/execution.ts';

const MAX_HANGS = 20;
const MAX_LEAKED_BYTES = 2 ** 30;

/** An idle server has a few hundred goroutines, and each dump lists all of them. */
const MANY_GOROUTINES = 1000;

/** Adds up what executions have left on a server, which only a restart frees. */
export class Damage {
  private hangs = 0;
  private bytes = 0;
  private goroutines = 0;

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
    for (const stack of leakedGoroutines ?? [])
      this.goroutines += Number(/^goroutine ×(\d+)/.exec(stack)?.[1] ?? 1);
  }

  /** Whether leaked goroutines slow down the look after each statement, so that a restart pays. */
  get slowsDumps(): boolean {
    return this.goroutines >= MANY_GOROUTINES;
  }

  /** Why the server must not be given more statements; undefined while it may. */
  get excess(): string | undefined {
    if (this.hangs >= MAX_HANGS) return `${counted(this.hangs, 'statement')} hang on the server`;
    if (this.bytes < MAX_LEAKED_BYTES) return undefined;
    return `the server may have leaked ${formatSize(this.bytes)} of memory and disk`;
  }
}
