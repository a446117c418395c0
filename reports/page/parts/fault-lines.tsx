import type { JSX } from 'preact';
import { counted } from '../../../base/counted.ts';
import { clock } from '../../../base/virtual-time.ts';
import type { ShownFault } from '../../model/shown-fault.ts';
import { faultInWords } from '../../wording/fault-words.ts';
import { describeSides } from '../../wording/plan-outcome.ts';

/** Faults with their times. Dozens of fault points can be on at once, so they are folded. */
export function FaultLines({ faults }: { faults: readonly ShownFault[] }): JSX.Element {
  if (faults.length === 0) return <p class="soft">none</p>;
  const points = faults.filter(({ fault }) => fault === 'point');
  return (
    <>
      {faults.filter(({ fault }) => fault !== 'point').map(line)}
      {points.length > 0 && (
        <details>
          <summary>{counted(points.length, 'fault point')}</summary>
          {points.map(line)}
        </details>
      )}
    </>
  );
}

function line(one: ShownFault): JSX.Element {
  return (
    <p>
      {faultInWords(one)} {describeSides(one)}{' '}
      <span class="soft">{`${clock(one.atUs)} to ${clock(one.untilUs)}`}</span>
    </p>
  );
}
