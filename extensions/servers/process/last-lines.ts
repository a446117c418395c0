const LAST_LINES = 5;

/** The end of a process's log, which explains an exit without a crash report. */
export class LastLines {
  readonly lines: string[] = [];

  add(line: string): void {
    const text = line.trim();
    if (text === '' || this.lines.map(shapeOf).includes(shapeOf(text))) return;
    if (this.lines.push(text) > LAST_LINES) this.lines.shift();
  }
}

/** Lines that differ only in numbers, such as their time, count as duplicates. */
export function shapeOf(line: string): string {
  return line.replace(/\d+/g, '0');
}
