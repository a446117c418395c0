const LAST_LINES = 5;

/** The end of a process's log, which explains an exit without a crash report. */
export class LastLines {
  private readonly byShape = new Map<string, string>();

  get lines(): string[] {
    return [...this.byShape.values()];
  }

  add(line: string): void {
    const { byShape } = this;
    const text = line.trim();
    const shape = shapeOf(text);
    if (text === '' || byShape.has(shape)) return;
    byShape.set(shape, text);
    const [oldest = ''] = byShape.keys();
    if (byShape.size > LAST_LINES) byShape.delete(oldest);
  }
}

/** Lines that differ only in numbers, such as their time, count as duplicates. */
export function shapeOf(line: string): string {
  return line.replace(/\d+/g, '0');
}
