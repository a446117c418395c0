import { SECOND_US } from '../../base/time-units.ts';
import type { Deployment } from '../../cases/case-definition.ts';
import { capabilitiesOf } from '../../cases/index.ts';
import type { Settings } from './settings.ts';

/** Defaults of all settings but the seed, which is random unless it is given. */
export const DEFAULTS = {
  // Long enough for about 30 kills, and takes under a minute of wall time.
  runTimeUs: 62 * 60 * SECOND_US,
  nemeses: ['random_kill'],
  nemesisMode: 'round-robin',
  preset: 'oom',
  tidb: 2,
  tikv: 3,
  pd: 3,
  profile: 'v8.5.0',
  bugs: [],
  target: 'sim',
  out: 'store',
} as const satisfies Settings;

/** Apart from the others, because a run stores these settings only if they are given. */
export const PANIC_DEFAULTS = {
  onPanic: 'continue',
  knownPanic: 'fail',
} as const satisfies Settings;

/** An application notices a fault within seconds, so many short runs find more than a long one. */
const APPLICATION_DEFAULTS = {
  ...DEFAULTS,
  runTimeUs: 60 * SECOND_US,
  nemeses: ['app_faults'],
} as const satisfies Settings;

/** Real servers have no fault points, and few of them allow partitions. */
export const SIMULATED_LEDGER_DEFAULTS = {
  ...DEFAULTS,
  nemeses: ['mix'],
} as const satisfies Settings;

interface RunSubject {
  readonly case: string;
  readonly target?: string | undefined;
  readonly application?: Deployment | undefined;
}

export function isSimulatedLedger({ case: name, target = DEFAULTS.target }: RunSubject): boolean {
  return target === DEFAULTS.target && capabilitiesOf(name).verifiesTransfers === true;
}

export function defaultsFor(run: RunSubject) {
  if (run.application !== undefined) return APPLICATION_DEFAULTS;
  return isSimulatedLedger(run) ? SIMULATED_LEDGER_DEFAULTS : DEFAULTS;
}
