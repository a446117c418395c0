export function table(head: readonly string[], rows: readonly (readonly string[])[]): string {
  const line = (cells: readonly string[]): string => `| ${cells.map(cell).join(' | ')} |`;
  return [line(head), line(head.map(() => '---')), ...rows.map(line)].join('\n');
}

/** A text as code; nothing for nothing. */
export function code(text: string): string {
  return text === '' ? '' : `\`${text}\``;
}

/** Bars would end the cell, and angle brackets outside of code begin an element of HTML. */
function cell(text: string): string {
  const parts = text.replaceAll('|', '\\|').split('`');
  return parts.map((part, i) => (i % 2 === 0 ? part.replaceAll('<', '&lt;') : part)).join('`');
}

/** Things by their name, which is the first column. */
export function namedTable<T>(
  head: readonly string[],
  things: Readonly<Record<string, T>>,
  cellsOf: (thing: T) => string[] = (thing) => [String(thing)],
): string {
  const rows = Object.entries(things).map(([name, thing]) => [code(name), ...cellsOf(thing)]);
  return table(head, rows);
}
