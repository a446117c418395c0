/** How a result describes its run on each target. */
import { count } from '../../base/counted.ts';
import { SECOND_US } from '../../base/time-units.ts';
import { clock, span } from '../../base/virtual-time.ts';
import type { RunSummary } from '../model/run-summary.ts';
import { speedUp } from './wording.ts';

export const SIMULATED_TIDB = 'simulated TiDB';

/** Without expected findings, a simulation accepts no other panic than that of old versions. */
export const SIMULATED_PANICS = 'panicked, as you allowed';

interface TargetWording {
  name(summary: RunSummary): string;
  seed(summary: RunSummary): string;
  /** `0:21:22 of virtual time`, with more and more detail. */
  length(summary: RunSummary): Record<'brief' | 'withWallTime' | 'verbose', string>;
  /** The size and the length of the run, for the details of its page. */
  facts(summary: RunSummary): [name: string, value: string][];
  readonly clockNote?: string;
  /** Names the panics that a run accepts without expected findings. */
  readonly expectedPanics?: string;
  /** What such a run has not checked. */
  readonly gap?: string;
}

const OF_SIMULATION: TargetWording = {
  name: ({ profile, simulatesMysql }) =>
    simulatesMysql ? 'simulated MySQL' : `${SIMULATED_TIDB} ${profile}`,
  seed: ({ seed, hash }) => `${seed} (hash ${hash})`,
  length(summary) {
    const [length, wall] = [clockOf(summary), wallTimeOf(summary)];
    const events = `${count(summary.events)} events`;
    return {
      brief: `${length} of virtual time`,
      withWallTime: `${length} of virtual time in ${wall}`,
      verbose: `${length} simulated in ${wall} (${speedUp(summary)}), ${events}`,
    };
  },
  facts: (summary) => [
    ['trace hash', summary.hash],
    ['scale, preset', `${summary.scale}, ${summary.preset}`],
    ['simulated time', `${clockOf(summary)}, ${count(summary.events)} events`],
    ['wall time', `${wallTimeOf(summary)} (${speedUp(summary)})`],
  ],
  clockNote: 'Times are virtual.',
  expectedPanics: SIMULATED_PANICS,
};

/** Its hash, its events and its wall time were lost with its process. */
const OF_KILLED_SIMULATION: TargetWording = {
  ...OF_SIMULATION,
  seed: ({ seed }) => seed,
  length(summary) {
    const length = `${clockOf(summary)} of virtual time`;
    return { brief: length, withWallTime: length, verbose: length };
  },
  facts: (summary) => [
    ['scale, preset', `${summary.scale}, ${summary.preset}`],
    ['simulated time', clockOf(summary)],
  ],
  gap: 'server internals, because the process died',
};

/** Real servers have no scale, and run on wall-clock time. */
const OF_SERVERS: TargetWording = {
  name: ({ profile, servers }) => servers?.versions.join(', ') || profile,
  seed: ({ seed }) => seed,
  length(summary) {
    const length = clockOf(summary);
    const inAll = summary.base ? `; ${wallTimeOf(summary)} with the comparison` : '';
    return {
      brief: length,
      withWallTime: length + inAll,
      verbose: `${length} wall-clock time${inAll}`,
    };
  },
  facts: (summary) => [
    ['preset', summary.preset],
    ['duration', clockOf(summary)],
  ],
  gap: 'server internals',
};

export function wordingOf({ hash, lostTrace }: RunSummary): TargetWording {
  if (lostTrace) return OF_KILLED_SIMULATION;
  // In every release, only a simulated run has a trace hash.
  return hash === '' ? OF_SERVERS : OF_SIMULATION;
}

export function lengthOfRun(summary: RunSummary): ReturnType<TargetWording['length']> {
  return wordingOf(summary).length(summary);
}

function clockOf({ simulatedSeconds }: RunSummary): string {
  return clock(simulatedSeconds * SECOND_US);
}

function wallTimeOf({ wallSeconds }: RunSummary): string {
  return span(wallSeconds * SECOND_US);
}
