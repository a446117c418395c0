/**
 * A run is valid only if it has done its work. Checks judge the history that they get, so none of
 * them notices that this history is shorter than planned, or has no successful operation.
 */
import { span } from '../../base/virtual-time.ts';
import { cutsRunShort } from '../../rules/catalogue/index.ts';
import { shortfallOf } from './early-end.ts';
import { markCutShort } from './expected-violations.ts';
import type { PhasesInput, PhasesResult } from './input-and-result.ts';

type Planned = Pick<PhasesInput, 'server'>;

/** On real servers, the timer that ends the workload can fire slightly early. */
const TIMER_SLACK_US = 10_000;

/** The checks of a run, of which the first, `run.complete`, is unknown if work is missing. */
export function withMissingWork(result: PhasesResult, planned: Planned): PhasesResult['checks'] {
  const { checks, endedEarly } = result;
  const [complete, ...others] = checks;
  if (complete?.verdict !== 'valid') return checks;
  const shortfall = endedEarly && shortfallOf(endedEarly, others);
  const havePassed = others.every(({ verdict }) => verdict === 'valid');
  const missing = havePassed ? missingWork(result, planned) : undefined;
  const cause = missing ?? shortfall;
  if (cause === undefined) return checks;
  const unknown = [{ ...complete, verdict: 'unknown', cause } as const];
  const isAfterExpected = missing !== undefined && others.some(({ expected }) => expected);
  return [...(isAfterExpected ? markCutShort(unknown) : unknown), ...others];
}

function missingWork(result: PhasesResult, { server }: Planned): string | undefined {
  const { checks, unusedUs = 0, tally } = result;
  const obstacle = checks
    .flatMap(({ expected = [] }) => expected)
    .find(({ signature }) => cutsRunShort(signature));
  if (obstacle !== undefined)
    return `the expected violation of ${obstacle.signature} kept the run from finishing`;
  if (unusedUs > TIMER_SLACK_US) return `the workload stopped ${span(unusedUs)} before its end`;
  // A memory search expects cancellations, and `memory.searched` judges whether it did its work.
  if (tally.operations.ok === 0 && server === undefined)
    return 'no operation of the workload succeeded';
  return undefined;
}
