import type { JSX } from 'preact';
import type { IndexedRun, IndexedSoak } from '../../model/store-index.ts';
import type { GridNight, NightGrid } from '../../store-index/night-grid.ts';
import { formatDay, formatMinute } from '../../wording/dates.ts';
import { VERDICT_SIGN } from '../../wording/wording.ts';
import { Card } from '../parts/card.tsx';
import { ScrollBox } from '../parts/scroll-box.tsx';

/** A row for each job and a column for each night. A cell leads to the page of its result. */
export function Nights({ nights, rows }: NightGrid): JSX.Element {
  const days = new Set([nights[0], nights.at(-1)].map((one) => one && formatDay(one.startedAt)));
  const lines = rows.map(({ job, tested, cells }) => (
    <tr>
      <th scope="row">
        {job}
        <div class="soft">{tested}</div>
      </th>
      {cells.map((result) => (
        <td>{result && cellOf(result, job)}</td>
      ))}
    </tr>
  ));
  return (
    <Card id="nights" title={[...days].join(' to ')} hint="✓ valid, ✗ invalid, ? unknown">
      <ScrollBox label="Verdicts by night">
        <table class="night-grid">
          <thead>
            <tr>
              <td />
              {nights.map(headingOf)}
            </tr>
          </thead>
          <tbody>{lines}</tbody>
        </table>
      </ScrollBox>
    </Card>
  );
}

function headingOf({ startedAt, commit }: GridNight): JSX.Element {
  return (
    <th scope="col" title={`${formatMinute(startedAt)} ${commit}`}>
      {new Date(startedAt).getUTCDate()}
    </th>
  );
}

function cellOf(result: IndexedRun | IndexedSoak, job: string): JSX.Element {
  const { verdict, startedAt, folder } = result;
  const label = `${job}, ${formatDay(startedAt)}: ${verdict}`;
  const link = ('seeds' in result ? result.summary : result.report) || folder;
  return (
    <a class={`cell ${verdict}`} href={link} title={label} aria-label={label}>
      {VERDICT_SIGN[verdict]}
    </a>
  );
}
