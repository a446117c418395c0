import type { ComponentChildren, JSX } from 'preact';

/** `look` holds the CSS classes of its cells; `num` right-aligns the cells and the heading. */
type Column<Row> = readonly [name: string, look: string, cell: (row: Row) => ComponentChildren];

/** `false` stands for a column that is left out. */
export type Columns<Row> = readonly (Column<Row> | false)[];

interface TableProps<Row> {
  readonly id?: string;
  readonly class?: string;
  readonly caption?: string;
  readonly columns: Columns<Row>;
  readonly rows: readonly Row[];
  readonly rowProps?: (row: Row) => { readonly class: string; readonly onClick?: () => void };
}

/**
 * A table, with a header row if any column has a name. On a phone, the class `stack` lets its cells
 * flow, and `labelled` then puts the name of its column before each.
 */
export function Table<Row>(props: TableProps<Row>): JSX.Element {
  const { caption, columns, rows, rowProps, ...rest } = props;
  const shown = columns.filter((column) => column !== false);
  const head = shown.map(([name, look]) =>
    name === '' ? <td /> : <th class={look.includes('num') ? 'num' : ''}>{name}</th>,
  );
  const cellsOf = (row: Row) =>
    shown.map(([name, look, cell]) => (
      <td class={look} data-label={name}>
        {cell(row)}
      </td>
    ));
  return (
    <table {...rest}>
      {caption && <caption>{caption}</caption>}
      {shown.some(([name]) => name !== '') && (
        <thead>
          <tr>{head}</tr>
        </thead>
      )}
      <tbody>
        {rows.map((row) => (
          <tr {...rowProps?.(row)}>{cellsOf(row)}</tr>
        ))}
      </tbody>
    </table>
  );
}

/** Columns for rows that are arrays of strings. */
export function textColumns(names: readonly string[]): Columns<readonly string[]> {
  return names.map((name, i) => [name, '', (row) => row[i]]);
}
