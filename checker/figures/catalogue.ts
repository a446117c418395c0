/**
 * # Each figure is declared once
 *
 * These are the counts that a result states. The terminal, the pages, JUnit and the job summary take
 * the value and the label of a figure from here, so one label has one value in all of them:
 *
 *     records ─▶ counters of a run ─▶ added up over the seeds ─▶ `valueIn` ─▶ `state` ─▶ text
 *
 * `testing/laws/figures.system.test.ts` reads the numbers back from the rendered results, and checks
 * their parts and their bounds. `compared.ts` has the measurements that two results are compared by.
 */

import { totalOf } from '../counters.ts';
import type { BreachCounts } from '../quota/breach-counts.ts';
import { sessionPanicsIn } from '../quota/pressure-counts.ts';
import { downtimeIn } from '../recovery/merged-downtime.ts';
import type { RowCounters } from './row-counters.ts';

export interface FigureDeclaration {
  /** The words that follow its number, in the singular and in the plural. */
  readonly label: readonly [one: string, many: string];
  /** The things that it counts some of. A sentence never mixes two populations. */
  readonly population: 'operations' | 'statements' | 'faults';
  /** How the values of the seeds give that of their soak. */
  readonly overSeeds: 'sum' | 'highest';
  /** The figures that add up to it. */
  readonly parts?: readonly string[];
  /** The figures that it cannot be below. */
  readonly atLeast?: readonly string[];
  /** Undefined if the result has not recorded it. */
  valueIn(counters: RowCounters): number | undefined;
}

const OPERATIONS = { population: 'operations', overSeeds: 'sum' } as const;
const STATEMENTS = { population: 'statements', overSeeds: 'sum' } as const;

/** A part of the statements that exceeded their quota. */
function ending(
  one: string,
  many: string,
  valueIn: (breaches: BreachCounts) => number | undefined,
): FigureDeclaration {
  return {
    ...STATEMENTS,
    label: [one, many],
    valueIn: ({ memory }) => memory && valueIn(memory.breaches),
  };
}

/** The breaches that have none of the recorded endings. */
function remainderOf(breaches: BreachCounts): number {
  const { total, spilled, cancelled, panicked } = breaches;
  const { throttled = 0, logged = 0, interrupted = 0 } = breaches;
  return total - spilled - cancelled - panicked - throttled - logged - interrupted;
}

/** How the statements that exceeded their quota ended, in the order in which a sentence has them. */
const ENDINGS = {
  spilled: ending('spilled to disk', 'spilled to disk', ({ spilled }) => spilled),
  cancelled: ending('was cancelled', 'were cancelled', ({ cancelled }) => cancelled),
  panicked: ending('panicked', 'panicked', ({ panicked }) => panicked),
  throttled: ending('was throttled', 'were throttled', ({ throttled }) => throttled),
  logged: ending('was only logged', 'were only logged', ({ logged }) => logged),
  // Such a statement had no more to allocate when TiDB told it to spill or to stop.
  finished: ending('finished in memory', 'finished in memory', (all) =>
    all.interrupted === undefined ? undefined : remainderOf(all),
  ),
  interrupted: ending('was interrupted', 'were interrupted', ({ interrupted }) => interrupted),
  // The earliest releases did not record whether a fault had ended a statement.
  unrecorded: ending('ended in another way', 'ended in another way', (all) =>
    all.interrupted === undefined ? remainderOf(all) : undefined,
  ),
} as const;

export const FIGURES = {
  /** The ledger's committed transfers, without those that were loaded before the run. */
  transfers: {
    ...OPERATIONS,
    label: ['transfer', 'transfers'],
    valueIn: ({ money }) => money?.transfers,
  },
  unknownCommits: {
    ...OPERATIONS,
    label: ['commit had an unknown outcome', 'commits had an unknown outcome'],
    valueIn: ({ money }) => money?.unknownCommits,
  },
  /** Not the verifications: after a cancelled one, a scan in slices may have given the total. */
  totals: {
    ...OPERATIONS,
    label: ['read of the total balance', 'reads of the total balance'],
    valueIn: ({ money }) => money?.verifications,
  },
  /** Of every case but the ledger. */
  operations: {
    ...OPERATIONS,
    label: ['successful operation', 'successful operations'],
    valueIn: ({ workload }) => workload?.operations,
  },

  breaches: {
    ...STATEMENTS,
    label: ['statement exceeded its quota', 'statements exceeded their quota'],
    parts: Object.keys(ENDINGS),
    atLeast: ['breachesDuringFaults', 'verificationBreaches'],
    valueIn: ({ memory }) => memory?.breaches.total,
  },
  ...ENDINGS,
  breachesDuringFaults: {
    ...STATEMENTS,
    label: ['of them ran during a fault', 'of them ran during a fault'],
    valueIn: ({ memory }) => memory?.breaches.duringFaults,
  },
  verificationBreaches: {
    ...STATEMENTS,
    label: ['of them summed all balances', 'of them summed all balances'],
    valueIn: ({ memory }) => memory?.verification?.total,
  },
  /** TiDB has acted on them for another limit, such as the soft limit or that of the server. */
  belowQuota: {
    ...STATEMENTS,
    label: ['statement met another limit first', 'statements met another limit first'],
    valueIn: ({ memory }) => memory && totalOf(memory.belowQuota),
  },
  /** Also of the statements below their quota. */
  panics: {
    ...STATEMENTS,
    label: ['session panic', 'session panics'],
    atLeast: ['panicked'],
    valueIn: ({ memory }) => memory && sessionPanicsIn(memory),
  },

  /** Those that took effect, without fault points. */
  faults: {
    label: ['injected', 'injected'],
    population: 'faults',
    overSeeds: 'sum',
    valueIn: ({ faults }) => faults?.effective,
  },
  idleFaults: {
    label: ['other fault had no effect', 'other faults had no effect'],
    population: 'faults',
    overSeeds: 'sum',
    valueIn: ({ faults }) => faults?.withoutEffect,
  },
  /** In seconds. Faults overlap, so a result does not blame this wait on one of them. */
  longestDowntime: {
    label: ['the longest downtime was', 'the longest downtime was'],
    population: 'faults',
    overSeeds: 'highest',
    valueIn: ({ faults }) => downtimeIn(faults?.downtime ?? {})[0]?.worstSeconds,
  },
} as const satisfies Readonly<Record<string, FigureDeclaration>>;

export type FigureName = keyof typeof FIGURES;
