/** How a result describes its run on each target. */

import { count } from '../../base/counted.ts';
import { SECOND_US } from '../../base/time-units.ts';
import { clock, span } from '../../base/virtual-time.ts';
import type { RunReport } from '../model/run-report.ts';
import type { RunSummary } from '../model/run-summary.ts';
import { speedUp } from './wording.ts';

export const SIMULATED_TIDB = 'simulated TiDB';

const ALL_PHASES = 'with the setup and the recovery';

interface TargetWording {
  name(summary: RunSummary): string;
  seed(summary: RunSummary): string;
  /** What follows the length of the load: `, simulated in 12 s`. */
  cost(summary: RunSummary): string;
  /** The length of the whole run, with its setup and its recovery. */
  times(summary: RunSummary): [name: string, value: string][];
  /** The size of the run, for the details of its page. */
  facts(summary: RunSummary): [name: string, value: string][];
  readonly clockNote?: string;
}

const OF_SIMULATION: TargetWording = {
  name: ({ profile, simulatesMysql }) =>
    simulatesMysql ? 'simulated MySQL' : `${SIMULATED_TIDB} ${profile}`,
  seed: ({ seed, hash }) => `${seed} (hash ${hash})`,
  cost: (summary) => `, simulated in ${wallTimeOf(summary)}`,
  facts: (summary) => [
    ['trace hash', summary.hash],
    ['scale, preset', `${summary.scale}, ${summary.preset}`],
  ],
  times: (summary) => [
    ['virtual time', `${clockOf(summary)} ${ALL_PHASES}; ${count(summary.events)} events`],
    ['wall time', `${wallTimeOf(summary)} (${speedUp(summary)})`],
  ],
  clockNote: 'Times are virtual.',
};

/** Its hash, its events and its wall time were lost with its process. */
const OF_KILLED_SIMULATION: TargetWording = {
  ...OF_SIMULATION,
  seed: ({ seed }) => seed,
  cost: () => ', simulated',
  facts: (summary) => [['scale, preset', `${summary.scale}, ${summary.preset}`]],
  times: (summary) => [['virtual time', `${clockOf(summary)} ${ALL_PHASES}`]],
};

/** Real servers have no scale, and run on wall-clock time. */
const OF_SERVERS: TargetWording = {
  name: ({ profile, servers }) => servers?.versions.join(', ') || profile,
  seed: ({ seed }) => seed,
  cost: (summary) =>
    `; ${wallTimeOf(summary)} in all${summary.base ? ', with the comparison' : ''}`,
  facts: (summary) => [['preset', summary.preset]],
  times: (summary) => [['wall time', `${clockOf(summary)} ${ALL_PHASES}`]],
};

export function wordingOf({ hash, lostTrace }: RunSummary): TargetWording {
  if (lostTrace) return OF_KILLED_SIMULATION;
  // In every release, only a simulated run has a trace hash.
  return hash === '' ? OF_SERVERS : OF_SIMULATION;
}

/**
 * `15 min of load, simulated in 12 s`.
 *
 * @param withClock whether it is shown with times of the run, which count from the start of the setup
 */
export function lengthOfRun(
  { summary, phases }: Pick<RunReport, 'summary' | 'phases'>,
  withClock = false,
): string {
  const safety = phases.find(({ name }) => name === 'safety');
  const cost = wordingOf(summary).cost(summary);
  // The phases of a run whose process has died may be lost.
  if (safety === undefined) return roughSpan(summary.simulatedSeconds * SECOND_US) + cost;
  const load = `${roughSpan(safety.untilUs - safety.fromUs)} of load`;
  if (!withClock) return load + cost;
  return `setup until ${clock(safety.fromUs)}, ${load}, recovery until ${clockOf(summary)}${cost}`;
}

/** The last operations outlast the run time by a moment, which is no news. */
function roughSpan(us: number): string {
  const seconds = Math.round(us / SECOND_US);
  return span(seconds === 0 ? us : seconds * SECOND_US).replace(/ 00 (?:s|min)$/, '');
}

/** The runs of a soak are simulated or run side by side, so they outlast the soak itself. */
export function describeSoakTime(
  soak: Pick<RunSummary, 'simulatedSeconds' | 'wallSeconds'>,
): string {
  return `${span(soak.simulatedSeconds * SECOND_US)} on the cluster's clock, ${wallTimeOf(soak)} of wall time`;
}

function clockOf({ simulatedSeconds }: RunSummary): string {
  return clock(simulatedSeconds * SECOND_US);
}

function wallTimeOf({ wallSeconds }: Pick<RunSummary, 'wallSeconds'>): string {
  return span(wallSeconds * SECOND_US);
}
