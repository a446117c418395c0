/**
 * Repeats the run inside the page: with all faults, which gives the same trace, or without some, to
 * find out which ones the failure needs.
 */

import type { JSX } from 'preact';
import { useEffect, useRef, useState } from 'preact/hooks';
import { clock, clockMs } from '../../../base/virtual-time.ts';
import type { PlannedFault } from '../../../nemesis/faults/fault.ts';
import type { PageData } from '../../drawing/page-data.ts';
import type { Attempt, AttemptMessage, AttemptResult } from '../../model/attempt.ts';
import { signed } from '../../wording/wording.ts';
import { Card } from '../parts/card.tsx';
import { unpack } from '../parts/mount.tsx';
import { ScrollBox } from '../parts/scroll-box.tsx';

interface Outcome {
  readonly without: readonly number[];
  readonly result: AttemptResult;
}

export function Rerun({ report }: PageData): JSX.Element | null {
  const { options, plan, summary } = report;
  const [without, setWithout] = useState<readonly number[]>([]);
  const { reachedUs, outcomes, error, start, stop } = useSimulation();
  if (options === undefined || plan.length === 0) return null;
  const untilUs = Math.round(summary.simulatedSeconds * 1e6);
  const running = reachedUs !== undefined;
  const run = () => start({ options: options as object, without, untilUs });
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

function nameOf({ fault, target, parameters, atUs }: PlannedFault): string {
  const { scheduler = target } = parameters;
  return `${fault} ${scheduler} at ${clock(atUs)}`;
}

/** Progress of the simulation in the page, and the outcomes so far. */
function useSimulation() {
  const [reachedUs, setReachedUs] = useState<number | undefined>(undefined);
  const [outcomes, setOutcomes] = useState<readonly Outcome[]>([]);
  const [error, setError] = useState('');
  const worker = useRef<Worker | undefined>(undefined);
  const stop = (): void => {
    worker.current?.terminate();
    worker.current = undefined;
    setReachedUs(undefined);
  };
  useEffect(() => stop, []);
  const start = async (attempt: Attempt): Promise<void> => {
    const { without } = attempt;
    const onMessage = (message: AttemptMessage): void => {
      if ('reachedUs' in message) {
        setReachedUs(message.reachedUs);
        return;
      }
      if ('error' in message) setError(message.error);
      else setOutcomes((before) => [...before, { without, result: message.result }]);
      stop();
    };
    setError('');
    setReachedUs(0);
    try {
      worker.current = await startWorker(onMessage);
      worker.current.postMessage(attempt);
    } catch (thrown) {
      onMessage({ error: String(thrown) });
    }
  };
  return { reachedUs, outcomes, error, start, stop };
}

/** Starts the embedded simulator in a web worker. */
async function startWorker(onMessage: (message: AttemptMessage) => void): Promise<Worker> {
  const script = (await unpack('simulation')) as string;
  const url = URL.createObjectURL(new Blob([script], { type: 'text/javascript' }));
  const worker = new Worker(url);
  URL.revokeObjectURL(url);
  worker.onmessage = ({ data }: MessageEvent<AttemptMessage>) => onMessage(data);
  worker.onerror = (event) => onMessage({ error: event.message });
  return worker;
}
