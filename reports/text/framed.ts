import Table from 'cli-table3';

/** A table with a frame. Where the columns have `widths`, cells wrap and lines part the rows. */
export function framed(head: string[], rows: string[][], widths?: number[]): string {
  const style = { head: [], border: [], compact: widths === undefined };
  const table = new Table({ head, style, ...(widths && { colWidths: widths, wordWrap: true }) });
  table.push(...rows);
  return table.toString();
}
