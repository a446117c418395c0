import type { JSX } from 'preact';
import { clockMs } from '../../../base/virtual-time.ts';
import type { Retraced } from '../../model/retraced.ts';
import { short } from '../../wording/wording.ts';

interface RowStatesProps extends Retraced {
  readonly atUs: number;
  /** Names of the rows that come first. */
  readonly keys: readonly string[];
}

/**
 * The rows that the failure is about, at a time. They were recorded at the end of each statement,
 * so this is the latest such state; the rows that changed with it are marked.
 */
export function RowStates({ steps, rows, atUs, keys }: RowStatesProps): JSX.Element | null {
  const ended = steps
    .filter(({ untilUs }) => untilUs <= atUs)
    .sort((a, b) => a.untilUs - b.untilUs);
  const [step, before] = [ended.at(-1), ended.at(-2)];
  if (step === undefined || rows.length === 0) return null;
  const items = step.data.map(({ row, differs, lockedBy }, i) => (
    <li key={rows[i]} class={before !== undefined && before.data[i]?.row !== row ? 'changed' : ''}>
      <code>{short(rows[i] ?? '')}</code>{' '}
      {row === '' ? <span class="soft">no row</span> : short(row)}
      {lockedBy !== undefined && <div class="unknown">locked by {lockedBy}</div>}
      {differs !== undefined && <div class="invalid">{differs.join(', ')}: different value</div>}
    </li>
  ));
  const isKey = (i: number): boolean => keys.includes(rows[i] ?? '');
  return (
    <>
      <h3>
        Committed data{step.untilUs === atUs ? '' : `, last seen at ${clockMs(step.untilUs)}`}
      </h3>
      <ul id="data-rows">
        {items.filter((_, i) => isKey(i))}
        {items.filter((_, i) => !isKey(i))}
      </ul>
    </>
  );
}
