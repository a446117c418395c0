import Table from 'cli-table3';

/** A space on both sides of a cell. */
const PADDING = 2;

interface Layout {
  /** Of the terminal, if there is one. The widest cells wrap to fit it. */
  readonly columns?: number | undefined;
  /** With these, rows are separated by lines. */
  readonly widths?: readonly number[];
}

/** A table with borders. */
export function framed(head: string[], rows: string[][], layout: Layout = {}): string {
  const { columns = Number.POSITIVE_INFINITY, widths } = layout;
  const longest = (between: RegExp): number[] =>
    head.map((_, at) => {
      const parts = [head, ...rows].flatMap((row) => (row[at] ?? '').split(between));
      return PADDING + Math.max(...parts.map(({ length }) => length));
    });
  const wanted = widths ?? longest(/\n/);
  const colWidths = narrowed(wanted, longest(/\s/), columns - head.length - 1);
  const wraps = widths !== undefined || colWidths.some((width, at) => width !== wanted[at]);
  const style = { head: [], border: [], compact: widths === undefined };
  const table = new Table({ head, style, ...(wraps && { colWidths, wordWrap: true }) });
  table.push(...rows);
  return table.toString();
}

/** Narrows the widest columns until all fit the room, but none below its longest word. */
function narrowed(wanted: readonly number[], least: readonly number[], room: number): number[] {
  const widths = [...wanted];
  for (let excess = widths.reduce((sum, width) => sum + width) - room; excess > 0; excess--) {
    const candidates = widths.map((width, at) => (width > (least[at] ?? 0) ? width : 0));
    const widest = Math.max(...candidates);
    if (widest === 0) break;
    widths[candidates.indexOf(widest)] = widest - 1;
  }
  return widths;
}
