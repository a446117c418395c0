import type { JSX } from 'preact';
import { count, counted } from '../../../base/counted.ts';
import type { DifferingRow, DifferingRows } from '../../../rules/evidence.ts';
import { asSentence } from '../../wording/wording.ts';
import { Card } from '../parts/card.tsx';
import { ScrollBox } from '../parts/scroll-box.tsx';

/** Expected and observed rows in pairs, with the differing values marked. */
export function RowDifferences(props: DifferingRows & { sql: string | undefined }): JSX.Element {
  const { title, columns, rows, total, sql } = props;
  const shown = rows.length < total ? `${count(rows.length)} of ` : '';
  return (
    <Card
      id="differences"
      title={asSentence(title)}
      hint={`${shown}${counted(total, 'row')} in this example`}
    >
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
            <tbody>{linesOf(row)}</tbody>
          ))}
        </table>
      </ScrollBox>
    </Card>
  );
}

function linesOf({ expected, observed }: DifferingRow): JSX.Element[] {
  if (expected === undefined) return [line('unexpected', observed ?? [])];
  if (observed === undefined) return [line('missing', expected)];
  return [line('expected', expected, observed), line('observed', observed, expected)];
}

function line(name: string, values: readonly string[], other = values): JSX.Element {
  return (
    <tr class={name}>
      <th scope="row">{name}</th>
      {values.map((value, i) => (
        <td>{other[i] === value ? value : <mark>{value}</mark>}</td>
      ))}
    </tr>
  );
}
