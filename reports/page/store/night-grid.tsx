import type { JSX } from 'preact';
import type { IndexedRun, IndexedSoak } from '../../model/store-index.ts';
import type { GridNight, GridRow, NightGrid } from '../../store-index/night-grid.ts';
import { formatDay, formatMinute } from '../../wording/dates.ts';
import { VERDICT_SIGN } from '../../wording/wording.ts';
import { Card } from '../parts/card.tsx';
import { ScrollBox } from '../parts/scroll-box.tsx';

/** A row for each job and a column for each night. A cell leads to the page of its result. */
export function Nights({ nights, rows }: NightGrid): JSX.Element {
  const days = new Set([nights[0], nights.at(-1)].map((one) => one && formatDay(one.startedAt)));
  const lines = rows.map((row) => (
    <tr>
      <th scope="row">
        {row.job}
        {targetsOf(row).map((text) => (
          <div class="soft">{text}</div>
        ))}
      </th>
      {row.cells.map((result, at) => (
        <td class={row.changes.includes(at) ? 'changed' : ''}>
          {result && cellOf(result, row.job)}
        </td>
      ))}
    </tr>
  ));
  const isDaily =
    new Set(nights.map(({ startedAt }) => formatDay(startedAt))).size === nights.length;
  const change = rows.some(({ changes }) => changes.length > 0) ? ', | the target changed' : '';
  return (
    <Card
      id="nights"
      title={[...days].join(' to ')}
      hint={`✓ valid, ✗ invalid, ? unknown${change}`}
    >
      <ScrollBox label="Verdicts by night">
        <table class="night-grid">
          <thead>
            <tr>
              <td />
              {nights.map((night) => headingOf(night, isDaily))}
            </tr>
          </thead>
          <tbody>{lines}</tbody>
        </table>
      </ScrollBox>
    </Card>
  );
}

/** The latest target, and the one before it. The label of each cell has its own. */
function targetsOf({ tested, changes, cells }: GridRow): string[] {
  const at = changes.at(-1) ?? -1;
  const [changed, before] = [cells[at], cells.slice(0, at).findLast((one) => one?.tested)];
  if (changed === undefined || before === undefined) return [tested];
  return [
    `since ${formatDay(changed.startedAt)}: ${tested}`,
    `on ${formatDay(before.startedAt)}: ${before.tested}`,
  ];
}

/** The day of the month, and the time if some day has several columns. */
function headingOf({ startedAt, commit }: GridNight, isDaily: boolean): JSX.Element {
  return (
    <th scope="col" title={`${formatMinute(startedAt)} ${commit}`}>
      {new Date(startedAt).getUTCDate()}
      {!isDaily && <div class="hour">{startedAt.slice(11, 16)}</div>}
    </th>
  );
}

function cellOf(result: IndexedRun | IndexedSoak, job: string): JSX.Element {
  const { verdict, startedAt, folder, tested } = result;
  const label = `${job}, ${formatDay(startedAt)}: ${verdict}`;
  const link = ('seeds' in result ? result.summary : result.report) || folder;
  return (
    <a
      class={`cell ${verdict}`}
      href={link}
      title={tested ? `${label} on ${tested}` : label}
      aria-label={label}
    >
      {VERDICT_SIGN[verdict]}
    </a>
  );
}
