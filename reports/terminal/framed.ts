import Table from 'cli-table3';

/** A table with borders. With `widths`, cells wrap and rows are separated by lines. */
export function framed(head: string[], rows: string[][], widths?: number[]): string {
  const style = { head: [], border: [], compact: widths === undefined };
  const table = new Table({ head, style, ...(widths && { colWidths: widths, wordWrap: true }) });
  table.push(...rows);
  return table.toString();
}
