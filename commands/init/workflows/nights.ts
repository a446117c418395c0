/** What a night tests in a project that has a `package.json`. */
import { basename, extname } from 'node:path';
import { quoted } from '../../../base/format-command.ts';
import { AUDITED_SEED_LIMITS } from '../../../runner/settings/servers-target.ts';
import type { OwnCase } from '../own-cases.ts';
import { type NightlyPlan, type NightlySoak, seedsOfNight } from './nightly.ts';
import { INSTALL_WATCHMAKER, installServers, NPM_PROJECT } from './steps.ts';
import { expression } from './workflow.ts';

export const TIDB_RELEASE = 'v8.5.5';

/** The `--for` of the short soak, and of the ledger's on schedule and at most. */
const SOAK_MINUTES = { short: 10, ledger: 20, longestLedger: 180 };
/** For a soak to start, and to write its report. */
const AROUND_SEEDS_MINUTES = 3;
const SHRINK_MINUTES = 10;

/** The time limit of a step, from the `--for` of its soak. */
type StepMinutes = (soakMinutes: number) => number;

const onSimulation: StepMinutes = (minutes) => minutes + SHRINK_MINUTES + AROUND_SEEDS_MINUTES;

/** A seed may begin just before the soak's time is up. It still gets its workload and checks. */
const onServers: StepMinutes = (minutes) => {
  const { leastSeedMs, checksMs, graceMs } = AUDITED_SEED_LIMITS;
  return minutes + Math.ceil((leastSeedMs + checksMs + graceMs) / 60_000) + AROUND_SEEDS_MINUTES;
};

function limits(of: StepMinutes, scheduled: number, byHand = scheduled): NightlySoak['minutes'] {
  return { scheduled: of(scheduled), byHand: of(byHand) };
}

const SEEDS = seedsOfNight('000000', '899999');

const BUILT_IN = {
  installation: NPM_PROJECT,
  times: { of: 'the long ledger runs', options: [`${SOAK_MINUTES.ledger}m`, '1h', '3h'] },
  env: {
    SEEDS,
    LEDGER_SEEDS: seedsOfNight('900000', '999999'),
    SHORT_FOR: `${SOAK_MINUTES.short}m`,
    LEDGER_FOR: expression(`inputs.for || '${SOAK_MINUTES.ledger}m'`),
  },
} as const;

function shortRuns(flags: string, stepMinutes: StepMinutes): NightlySoak {
  return {
    name: 'short runs',
    id: 'short',
    args: `${flags}--seeds "$SEEDS" --for "$SHORT_FOR" --max-unknown 0.1%`,
    minutes: limits(stepMinutes, SOAK_MINUTES.short),
  };
}

function ledgerRuns(flags: string, stepMinutes: StepMinutes): NightlySoak {
  return {
    comment: 'A seed is unknown if outages leave 15 minutes without a verification.',
    name: 'long ledger runs',
    id: 'ledger',
    args: `ledger ${flags} --seeds "$LEDGER_SEEDS" --for "$LEDGER_FOR" --max-unknown 5%`,
    minutes: limits(stepMinutes, SOAK_MINUTES.ledger, SOAK_MINUTES.longestLedger),
  };
}

const REFERENCE_RUN: NightlySoak = {
  comment:
    'New seeds hide most changes of a figure. For the trend, this run is the same every night.',
  name: 'reference run',
  id: 'reference',
  args:
    'ledger --run-time 2h --seeds 2 --scale 1/256 --interval 2m ' +
    '--nemesis short_kill_tikv_1node,short_kill_pd_leader --quota-probe off --no-shrink',
  minutes: { scheduled: 3, byHand: 3 },
};

export const SIMULATED_NIGHT: NightlyPlan = {
  ...BUILT_IN,
  comment: `Soaks the simulated cluster every night: 10 min of short runs, then 20 min of six-hour ledgers.
This tests Wavetank's model and your configuration, not a TiDB build.
It fits GitHub's free plan for private repositories, 2,000 minutes a month and 500 MB of
artifacts: it takes about 1,050 minutes, at most 1,922, and keeps 7 artifacts of up to 60 MB.`,
  preparation: [],
  soaks: [shortRuns('', onSimulation), REFERENCE_RUN, ledgerRuns('--run-time 6h', onSimulation)],
  otherMinutes: 1,
};

export function releaseNight(cases: readonly OwnCase[]): NightlyPlan {
  const each = minutesOfEach(cases, SOAK_MINUTES.short);
  return {
    ...BUILT_IN,
    comment: `Soaks a release of TiDB every night: 10 min of the memory search and other cases, then 20 min of
the ledger. The checks of a broken cluster may wait for an hour, which the time limits allow.`,
    env: {
      TIDB_VERSION: TIDB_RELEASE,
      ...BUILT_IN.env,
      ...(cases.length > 0 && { CASE_FOR: `${each}m` }),
    },
    preparation: [
      ...installServers(['pd', 'tikv', 'tidb']),
      ...INSTALL_WATCHMAKER,
      ...buildOf(cases),
    ],
    soaks: [
      ...ownSoaks(cases, true, each),
      shortRuns('--target local ', onServers),
      ledgerRuns('--target local --preset oom --run-time "$LEDGER_FOR"', onServers),
    ],
    otherMinutes: 10,
  };
}

/** The built-in cases would test nothing of this project, so its own get the whole time. */
export function ownNight(cases: readonly OwnCase[]): NightlyPlan {
  const each = minutesOfEach(cases, SOAK_MINUTES.short + SOAK_MINUTES.ledger);
  return {
    comment:
      "Soaks this project's own cases and applications on the simulated cluster every night.",
    installation: NPM_PROJECT,
    times: { of: 'each case', options: [`${each}m`, `${LONGER * each}m`] },
    env: { SEEDS, CASE_FOR: expression(`inputs.for || '${each}m'`) },
    preparation: buildOf(cases),
    soaks: ownSoaks(cases, false, each),
    otherMinutes: 10,
  };
}

/** A run by hand may take this many times as long. */
const LONGER = 6;

function minutesOfEach(cases: readonly OwnCase[], total: number): number {
  return Math.max(1, Math.floor(total / cases.length));
}

function buildOf(cases: readonly OwnCase[]): NightlyPlan['preparation'] {
  const hasApplication = cases.some(({ isApplication }) => isApplication);
  return hasApplication ? [{ id: 'build', run: 'npm run build --if-present' }] : [];
}

/** An application runs only on the simulation. */
function ownSoaks(cases: readonly OwnCase[], isLocal: boolean, minutes: number): NightlySoak[] {
  const names = cases.map(({ file }) => basename(file, extname(file)).replace(/[^\w-]/g, '-'));
  return cases.map(({ file, isApplication }, at) => {
    const isUnique = names.indexOf(names[at] ?? '') === at;
    const target = isLocal ? `--target ${isApplication ? 'sim' : 'local'} ` : '';
    const stepMinutes = isLocal && !isApplication ? onServers : onSimulation;
    return {
      name: file,
      id: `case-${names[at]}${isUnique ? '' : `-${at + 1}`}`,
      args: `${quoted(file)} ${target}--seeds "$SEEDS" --for "$CASE_FOR" --max-unknown 0.1%`,
      minutes: limits(stepMinutes, minutes, isLocal ? minutes : LONGER * minutes),
    };
  });
}
