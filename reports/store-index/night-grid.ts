/** The verdicts of a store by night and by job, for the top of its index. */

import { groupBy } from '../../base/group-by.ts';
import { span } from '../../base/virtual-time.ts';
import type { VerdictKind } from '../../checker/checker.ts';
import { worst } from '../../rules/verdict.ts';
import { isSameNight } from '../failures/night.ts';
import type { IndexedRun, IndexedSoak, StoreIndex } from '../model/store-index.ts';
import { currentSoaks } from './latest.ts';

type Result = IndexedRun | IndexedSoak;

export interface GridNight {
  /** The start of its first result, in ISO 8601. */
  readonly startedAt: string;
  /** Empty if it is unknown. */
  readonly commit: string;
  /** The worst of its results. */
  readonly verdict: VerdictKind;
}

export interface GridRow {
  readonly job: string;
  /** The target of the result in its latest cell. */
  readonly tested: string;
  /** The positions of the cells that have another target than the one before them. */
  readonly changes: readonly number[];
  /** For each night, its result with the worst verdict; undefined if the job did not run. */
  readonly cells: readonly (Result | undefined)[];
}

export interface NightGrid {
  /** Oldest first. */
  readonly nights: readonly GridNight[];
  readonly rows: readonly GridRow[];
}

const NIGHTS_SHOWN = 30;

export function nightGrid({ runs, soaks }: StoreIndex): NightGrid {
  const results = [...currentSoaks(soaks), ...runs.filter(({ soak }) => soak === '')];
  const nights = byNight(results).slice(0, NIGHTS_SHOWN);
  const parts = nights.map((night) => night.flatMap(byScenario));
  const rows = [...groupBy(parts.flat(), jobOf).keys()].map((job) => {
    const cells = parts.map((night) => worstOf(night.filter((one) => jobOf(one) === job)));
    const tested = cells.find(Boolean)?.tested ?? '';
    return { job, tested, cells: cells.reverse(), changes: changesOfTarget(cells) };
  });
  return { nights: nights.map(summarise).reverse(), rows };
}

/** A soak with scenarios has a row for each of them. */
function byScenario(result: Result): Result[] {
  if (!('seeds' in result) || result.scenarios === undefined) return [result];
  return result.scenarios.map((one) => {
    const { target: tested, verdict, cause } = one;
    return { ...result, tested, verdict, cause, scenarios: [one] };
  });
}

function changesOfTarget(cells: GridRow['cells']): number[] {
  return cells.flatMap((cell, at) => {
    const before = cells.slice(0, at).findLast((one) => one?.tested);
    return cell?.tested && before && before.tested !== cell.tested ? at : [];
  });
}

/** Newest first. As in `latestOf`, the newest result of a night decides which others it has. */
function byNight(results: readonly Result[]): [Result, ...Result[]][] {
  const nights: [Result, ...Result[]][] = [];
  for (const result of results.toSorted((a, b) => startOf(b) - startOf(a))) {
    const night = nights.find(
      (own) => isSameNight(own[0], result) && !own.some((other) => areApart(other, result)),
    );
    if (night === undefined) nights.push([result]);
    else night.push(result);
  }
  return nights;
}

/** Each soak of scenarios has its own column, so that a cell leads to one soak. Shards share one. */
function areApart(a: Result, b: Result): boolean {
  if (!('seeds' in a && a.scenarios && 'seeds' in b && b.scenarios)) return false;
  return a.shard === undefined || b.shard === undefined || a.planDigest !== b.planDigest;
}

function startOf({ startedAt }: Result): number {
  return Date.parse(startedAt);
}

function worstOf(results: readonly Result[]): Result | undefined {
  const verdict = verdictOf(results);
  return results.find((result) => result.verdict === verdict);
}

function verdictOf(results: readonly Result[]): VerdictKind {
  return results.map(({ verdict }) => verdict).reduce(worst, 'valid');
}

function summarise(results: readonly Result[]): GridNight {
  return {
    startedAt: results.at(-1)?.startedAt ?? '',
    commit: results.find(({ commit }) => commit)?.commit ?? '',
    verdict: verdictOf(results),
  };
}

/** `soak of ledger, runs of up to 6 h`. The length tells apart two soaks of one case. */
export function jobOf(result: Result): string {
  if (!('seeds' in result)) return `runs of ${result.case}`;
  if (result.scenarios) return result.scenarios.map(({ name }) => name).join(', ');
  const length = result.runTimeUs === undefined ? '' : `, runs of up to ${span(result.runTimeUs)}`;
  return `soak of ${result.case === 'all' ? 'all cases' : result.case}${length}`;
}

/** The last night before a time on which every result was valid. */
export function lastValidNight({ nights }: NightGrid, before: string): GridNight | undefined {
  // The last night that had begun by then is the one that contains the time.
  const earlier = nights.filter(({ startedAt }) => Date.parse(startedAt) <= Date.parse(before));
  return earlier.slice(0, -1).findLast(({ verdict }) => verdict === 'valid');
}
