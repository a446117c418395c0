import { SECOND_US } from '../../base/time-units.ts';
import { capabilitiesOf } from '../../cases/index.ts';
import type { Deployment } from '../../cases/shared/case-definition.ts';
import type { Settings } from './settings.ts';
import { targetOf } from './target.ts';
import { DEFAULT_PROFILE } from './tidb-version.ts';

export const DEFAULT_CASE = 'ledger';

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
  profile: DEFAULT_PROFILE,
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

/** Where Wavetank builds the cluster. Other targets offer few of its ingredients. */
export const OWN_LEDGER_DEFAULTS = {
  ...DEFAULTS,
  nemeses: ['mix'],
} as const satisfies Settings;

interface RunSubject {
  readonly case: string;
  readonly target?: string | undefined;
  readonly application?: Deployment | undefined;
}

/** Whether the faults of a run can wait for a commit or a spill, and act inside it. */
export function aimsAtWork(run: RunSubject): boolean {
  return targetOf(run).faults === 'internal' && capabilitiesOf(run.case).verifiesTransfers === true;
}

type Defaults = Omit<typeof DEFAULTS, 'nemeses' | 'preset'> &
  Required<Pick<Settings, 'nemeses' | 'preset'>>;

export function defaultsFor(run: RunSubject): Defaults {
  if (run.application !== undefined) return APPLICATION_DEFAULTS;
  const { faults, preset, topology } = targetOf(run);
  if (topology === 'flags' && capabilitiesOf(run.case).verifiesTransfers)
    return OWN_LEDGER_DEFAULTS;
  // Seen from outside, a fault would hide the defects that a search looks for.
  const isBlindSearch = faults === 'external' && capabilitiesOf(run.case).searchesMemory;
  const hasNoFaults = faults === 'none' || faults === 'on request' || isBlindSearch;
  return { ...DEFAULTS, preset, ...(hasNoFaults && { nemeses: [] }) };
}

/** Whether the ledger's load follows from a measurement of its cluster, unless flags give it. */
export function isFitted(run: RunSubject & Pick<Defaults, 'preset'>): boolean {
  const isScaleModel = capabilitiesOf(run.case).verifiesTransfers === true && run.preset === 'oom';
  return isScaleModel && targetOf(run).place.kind === 'local';
}
