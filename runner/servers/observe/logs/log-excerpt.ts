import { CrashReports, crashOf } from './crash-reports.ts';

const LAST_LINES = 5;

/** The log lines that explain an exit: a crash report, or else the last lines. */
export class LogExcerpt {
  private readonly crashes = new CrashReports();
  private readonly last: string[] = [];

  get lines(): readonly string[] {
    return this.crashes.reports[0] ?? this.last;
  }

  /** Without a stack. */
  get summary(): readonly string[] {
    const [report] = this.crashes.reports;
    return report === undefined ? this.last : [crashOf(report).value];
  }

  add(line: string): void {
    this.crashes.add(line);
    const text = line.trim();
    if (text === '' || this.last.some((kept) => shapeOf(kept) === shapeOf(text))) return;
    if (this.last.push(text) > LAST_LINES) this.last.shift();
  }
}

/** Lines that differ only in numbers, such as their time, count as duplicates. */
export function shapeOf(line: string): string {
  return line.replace(/\d+/g, '0');
}
