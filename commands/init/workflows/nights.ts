/** How long a night takes, and its workflow in a project that has a `package.json`. */
import type { FileSettings, Scenario } from '../../../runner/scenarios/scenario.ts';
import { AUDITED_SEED_LIMITS } from '../../../runner/settings/servers-target.ts';
import type { NightlyPlan } from './nightly.ts';
import { INSTALL_WATCHMAKER, installServers, NPM_PROJECT } from './steps.ts';

export const TIDB_RELEASE = 'v8.5.5';

/** What the one soak of a night runs. */
export interface NightToRun {
  readonly scenarios: readonly Scenario[];
  /** Its usual wall time. */
  readonly minutes: number;
  /** The value of `--target`, if the configuration does not name it. */
  readonly target: 'local' | undefined;
  readonly isLocal: boolean;
  /** The results folder. */
  readonly out: string;
}

/** The time of a configuration without scenarios, which has no length of its own. */
const PLAIN_MINUTES = 30;
/** For the scenarios with a number of seeds, and for the report. */
const COUNTED_MINUTES = 5;
const SHRINK_MINUTES = 10;
/** The seeds that are running when the time of a scenario is up still get their checks. */
const LAST_SEED_MINUTES = 2;

export function nightToRun(file: FileSettings, out: string, isLocal: boolean): NightToRun {
  const { scenarios = [] } = file;
  const timedMs = scenarios.reduce((sum, { forMs = 0 }) => sum + forMs, 0);
  const minutes =
    scenarios.length > 0 ? Math.ceil(timedMs / 60_000) + COUNTED_MINUTES : PLAIN_MINUTES;
  const target = isLocal && file.settings.target !== 'local' ? 'local' : undefined;
  return { scenarios, minutes, target, isLocal, out };
}

/** The time that a soak may need beyond its own. */
function spareMinutes({ scenarios, isLocal }: NightToRun): number {
  const { leastSeedMs, checksMs, graceMs } = AUDITED_SEED_LIMITS;
  // A seed on real servers may wait an hour for its checks.
  const lastSeed = isLocal ? (leastSeedMs + checksMs + graceMs) / 60_000 : LAST_SEED_MINUTES;
  const timed = scenarios.filter(({ forMs }) => forMs !== undefined).length;
  return Math.ceil(lastSeed * Math.max(1, timed)) + (isLocal ? 0 : SHRINK_MINUTES);
}

export function projectNight(night: NightToRun, hasApplication: boolean): NightlyPlan {
  const { isLocal } = night;
  const subject = isLocal ? 'a release of TiDB' : "Wavetank's model of TiDB, not a build";
  return {
    comment: `Runs the scenarios of harness.config.yaml every night, on ${subject}.`,
    installation: NPM_PROJECT,
    night,
    env: isLocal ? { TIDB_VERSION: TIDB_RELEASE } : {},
    preparation: [
      ...(isLocal ? [...installServers(['pd', 'tikv', 'tidb']), ...INSTALL_WATCHMAKER] : []),
      ...(hasApplication ? [{ id: 'build', run: 'npm run build --if-present' }] : []),
    ],
    flags: [],
    spareMinutes: spareMinutes(night),
    otherMinutes: isLocal || hasApplication ? 10 : 2,
  };
}
