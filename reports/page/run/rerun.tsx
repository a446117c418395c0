/**
 * Repeats the run inside the page: with all faults, which gives the same trace, or without some, to
 * find out which ones the failure needs.
 */

import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import { clock, clockMs } from '../../../base/virtual-time.ts';
import type { PlannedFault } from '../../../nemesis/faults/fault.ts';
import type { PageData } from '../../drawing/page-data.ts';
import type { Attempt, AttemptResult } from '../../model/attempt.ts';
import { describeTarget, nounOfFault } from '../../wording/fault-words.ts';
import { signed } from '../../wording/wording.ts';
import { Card } from '../parts/card.tsx';
import { ScrollBox } from '../parts/scroll-box.tsx';
import { useSimulation } from '../parts/use-simulation.ts';

interface Outcome {
  readonly without: readonly number[];
  readonly result: AttemptResult;
}

export function Rerun({ report }: PageData): JSX.Element | null {
  const { options, plan, summary } = report;
  const [without, setWithout] = useState<readonly number[]>([]);
  const [outcomes, setOutcomes] = useState<readonly Outcome[]>([]);
  const { reachedUs, error, start, stop } = useSimulation<Attempt, AttemptResult>();
  if (options === undefined || summary.verdict === 'valid' || plan.length === 0) return null;
  const untilUs = Math.round(summary.simulatedSeconds * 1e6);
  const running = reachedUs !== undefined;
  const run = () =>
    start({ options, without, untilUs }, (result) =>
      setOutcomes((before) => [...before, { without, result }]),
    );
  const tools = (
    <>
      <button type="button" onClick={running ? stop : run}>
        {running ? 'Stop' : 'Run'}
      </button>{' '}
      <span role="status">{running && `${clock(reachedUs)} of ${clock(untilUs)}`}</span>
    </>
  );
  const names = plan.map(nameOf);
  const toggle = (fault: number): void =>
    setWithout(without.includes(fault) ? without.filter((f) => f !== fault) : [...without, fault]);
  // A long plan scrolls, and opens at the last fault that began before the failure.
  const failureUs = report.firstViolation?.atUs ?? untilUs;
  const latest = plan.findLastIndex(({ atUs }) => atUs <= failureUs);
  const switches = names.map((name, i) => (
    <label key={i} class={i === latest ? 'current' : ''}>
      <input type="checkbox" checked={!without.includes(i)} onChange={() => toggle(i)} /> {name}
    </label>
  ));
  return (
    <Card id="rerun" title="Run it here" hint={tools}>
      <p class="soft">
        This page contains the whole simulator. Disable a fault and run again to see whether the
        failure remains.
      </p>
      {error !== '' && <p role="alert">The run could not be repeated here: {error}</p>}
      <fieldset disabled={running}>
        <legend>Planned faults; the last one before the failure is marked</legend>
        <ScrollBox label="Planned faults">{switches}</ScrollBox>
      </fieldset>
      <ol>{outcomes.map((outcome) => resultOf(outcome, names, summary.hash))}</ol>
    </Card>
  );
}

function resultOf({ without, result }: Outcome, names: string[], hash: string): JSX.Element {
  const same = result.hash === hash ? ', identical to the original run' : '';
  const faults = without.map((index) => names[index]).join(', ');
  return (
    <li data-hash={result.hash}>
      <b>{signed(result.verdict)}</b>{' '}
      {without.length === 0 ? `with all faults${same}` : `without ${faults}`}
      {result.cause !== '' && `: ${result.cause}`} (ended at {clockMs(result.simulatedUs)})
    </li>
  );
}

function nameOf(planned: PlannedFault): string {
  const { fault, parameters, atUs } = planned;
  const { scheduler } = parameters;
  const what = scheduler ?? `${nounOfFault(fault)} on ${describeTarget(planned)}`;
  return `${what} at ${clock(atUs)}`;
}
