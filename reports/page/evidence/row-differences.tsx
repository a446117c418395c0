import type { JSX } from 'preact';
import type { DifferingRow, DifferingRows } from '../../../cluster/shared/evidence.ts';
import { asSentence, count, counted } from '../../wording.ts';
import { Card } from '../parts/card.tsx';
import { ScrollBox } from '../parts/scroll-box.tsx';

/** Expected and observed rows in pairs, with the differing values marked. */
export function RowDifferences(props: DifferingRows & { sql: string | undefined }): JSX.Element {
  const { title, columns, rows, total, sql } = props;
  const shown = rows.length < total ? `${count(rows.length)} of ` : '';
  return (
    <Card id="differences" title={asSentence(title)} hint={shown + counted(total, 'differing row')}>
      {sql !== undefined && <pre>{sql.trim()}</pre>}
      <ScrollBox label="Differing rows">
        <table class="diff">
          <thead>
            <tr>
              <td />
              {columns.map((name) => (
                <th>{name}</th>
              ))}
            </tr>
          </thead>
          {rows.map((row) => (
            <tbody>
              {side('expected', row, columns.length)}
              {side('observed', row, columns.length)}
            </tbody>
          ))}
        </table>
      </ScrollBox>
    </Card>
  );
}

function side(name: keyof DifferingRow, row: DifferingRow, width: number): JSX.Element {
  const other = name === 'expected' ? row.observed : row.expected;
  const cells = row[name]?.map((value, i) => (
    <td>{other === undefined || other[i] === value ? value : <mark>{value}</mark>}</td>
  ));
  return (
    <tr class={name}>
      <th scope="row">{name}</th>
      {cells ?? (
        <td colSpan={width}>
          <i>no such row</i>
        </td>
      )}
    </tr>
  );
}
