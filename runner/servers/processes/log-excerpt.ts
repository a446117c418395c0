import { isCrashLine } from '../crash-line.ts';

const LAST_LINES = 5;
const CRASH_LINES = 2;
const STACK_TRACE = /^goroutine \d+|^stack backtrace:/;

/** The log lines that explain an exit: the start of a crash report, or else the last lines. */
export class LogExcerpt {
  readonly lines: string[] = [];
  private crash: 'none' | 'started' | 'complete' = 'none';

  add(line: string): void {
    if (line.trim() === '' || this.crash === 'complete') return;
    if (this.crash === 'none' && isCrashLine(line)) {
      this.crash = 'started';
      this.lines.length = 0;
    }
    if (this.crash === 'started' && (this.lines.length === CRASH_LINES || STACK_TRACE.test(line))) {
      this.crash = 'complete';
      return;
    }
    if (this.lines.some((kept) => shapeOf(kept) === shapeOf(line.trim()))) return;
    this.lines.push(line.trim());
    if (this.lines.length > LAST_LINES) this.lines.shift();
  }
}

/** Lines that differ only in numbers, such as their time, count as duplicates. */
export function shapeOf(line: string): string {
  return line.replace(/\d+/g, '0');
}
