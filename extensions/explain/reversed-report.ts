import { REPORT_START, STACK_HEADING } from '../servers/logs/runtime-report.ts';

/** The last line of a stack, and so the first of one that is upside down. */
const SOURCE_LINE = /\.(?:go|s):\d+(?: \+0x\w+)?(?: \w\w=0x\w+)*\s*$/;
/** A crash may list every goroutine of a busy server. */
const MAX_LINES = 1_000_000;

export interface NumberedLine {
  readonly text: string;
  readonly node: string | undefined;
  readonly number: number;
}

/**
 * In a log with its newest line first, a report's stacks come before its cause. Its lines often
 * have the same time, so only their shape shows the direction: a heading follows its stack.
 */
export class ReversedReport {
  private lines: NumberedLine[] = [];
  private endsWithHeading = false;
  private hasCause = false;

  constructor(private readonly take: (lines: readonly NumberedLine[], isReport: boolean) => void) {}

  /** Whether it keeps a line that is no entry, until the direction is known. */
  holds(line: NumberedLine): boolean {
    const isStart = REPORT_START.test(line.text);
    const isOver = this.hasCause
      ? !isStart && !line.text.includes('runtime: ')
      : isStart && !this.endsWithHeading;
    if (isOver || this.lines.length >= MAX_LINES) this.release();
    const isSource = !isStart && SOURCE_LINE.test(line.text);
    if (this.lines.length === 0 && !isSource) return false;
    this.endsWithHeading = !isSource && (this.endsWithHeading || STACK_HEADING.test(line.text));
    this.hasCause ||= isStart;
    this.lines.push(line);
    return true;
  }

  release(): void {
    const { lines, hasCause } = this;
    if (lines.length === 0) return;
    this.lines = [];
    this.hasCause = false;
    this.take(hasCause ? lines.reverse() : lines, hasCause);
  }
}
