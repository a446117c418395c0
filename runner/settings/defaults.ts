import { SECOND_US } from '../../base/time-units.ts';
import type { Deployment } from '../../cases/case-definition.ts';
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

export function defaultsFor(application: Deployment | undefined) {
  return application === undefined ? DEFAULTS : APPLICATION_DEFAULTS;
}
