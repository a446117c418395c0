import type { MemoryEvents } from '../../cluster/inspect/memory-samples.ts';
import type { PickEvent } from '../../cluster/tidb/index.ts';
import { CheckGuard } from '../../rules/guard.ts';
import { BatchedCheck, runChecks, withFailure } from '../check.ts';
import type { CheckResult } from '../checker.ts';
import { type BreachesByOutcome, countByOutcome } from './breach-counts.ts';
import type { PressureRecord } from './pressure-record.ts';
import { QUOTA_CHECKS } from './quota.ts';
import {
  type Episodes,
  episodesOf,
  nameOf,
  type QuotaEvidence,
  type StatementName,
} from './quota-evidence.ts';
import { endedRecords, lostRecords } from './simulated-pressure.ts';

/** A worker may outlive its statement by an RPC timeout, and still report an action or a panic. */
const LATE_EVENTS_US = 120_000_000;
/** A statement that has not ended this long after its last event was lost with its node. */
const ORPHAN_US = 3_600_000_000;

type Version = Pick<QuotaEvidence, 'version' | 'expectsKnownPanic'>;
type Totals = Pick<QuotaEvidence, 'measured' | 'audit'>;

/**
 * Checks the quota contract while a run goes on. Events wait until nothing more can happen to
 * their statement, are checked, and are dropped, so neither memory nor the cost of a result grows
 * with the length of the run.
 */
export class QuotaChecker {
  /** The events that are not settled yet; the cluster appends to these lists. */
  readonly pending: MemoryEvents = emptyEvents();
  private readonly checks = QUOTA_CHECKS.map((check) => new BatchedCheck(check));
  private readonly guard = new CheckGuard();
  private readonly settled: PressureRecord[] = [];
  private settledCounts = countByOutcome([]);

  constructor(private readonly version: Version) {}

  /** Checks and drops the events of the statements that ended long enough before `nowUs`. */
  settle(nowUs: number): void {
    this.guard.run(() => this.checkAll(this.takeBefore(this.cutoffUs(nowUs - LATE_EVENTS_US))));
  }

  private checkAll(events: MemoryEvents): void {
    const episodes = episodesOf({ ...this.version, ...events, measured: 0, audit: undefined });
    for (const check of this.checks) check.add(episodes);
    const records = [...endedRecords(episodes), ...lostRecords(episodes)];
    for (const record of records) this.settled.push(record);
    this.settledCounts = countByOutcome(records, this.settledCounts);
  }

  /** The results for all events so far. Never throws. */
  results(totals: Totals): CheckResult[] {
    const { guard } = this;
    if (totals.measured === 0)
      return runChecks(QUOTA_CHECKS, guard.failure ?? 'no statement used any memory');
    const episodes = guard.run(() => this.episodes(totals));
    return this.checks.map((check) =>
      withFailure(episodes ? check.resultWith(episodes) : check.result(), guard.failure),
    );
  }

  /** @param isOver whether the run has ended, so that no statement is still running */
  records(totals: Totals, isOver: boolean): PressureRecord[] {
    const lost = isOver ? this.guard.run(() => lostRecords(this.episodes(totals))) : [];
    return [...this.settled, ...this.pendingRecords(totals), ...(lost ?? [])];
  }

  /** The number of breaches by outcome. */
  counts(totals: Totals): BreachesByOutcome {
    return countByOutcome(this.pendingRecords(totals), this.settledCounts);
  }

  private pendingRecords(totals: Totals): readonly PressureRecord[] {
    return this.guard.run(() => endedRecords(this.episodes(totals))) ?? [];
  }

  private episodes({ measured, audit }: Totals): Episodes {
    return episodesOf({ ...this.version, ...this.pending, measured, audit });
  }

  /** A victim of the server memory limit is compared with the next, so it waits for that one. */
  private cutoffUs(latestUs: number): number {
    const { picks, statements } = this.pending;
    const ended = new Set(statements.filter(({ endedUs }) => endedUs < latestUs).map(nameOf));
    const isOpen = (pick: PickEvent): boolean =>
      !ended.has(nameOf(pick)) && pick.atUs >= latestUs - ORPHAN_US;
    return Math.min(latestUs, picks.find(isOpen)?.atUs ?? latestUs);
  }

  private takeBefore(cutoffUs: number): MemoryEvents {
    const { actions, panics, picks, neglects, statements } = this.pending;
    const ended = takeFrom(statements, ({ endedUs }) => endedUs < cutoffUs);
    const settled = new Set(ended.map(nameOf));
    const waiting = new Set(statements.map(nameOf));
    const events = [...actions, ...panics, ...picks];
    const active = new Set(events.filter(({ atUs }) => atUs >= cutoffUs - ORPHAN_US).map(nameOf));
    const isSettled = (event: StatementName): boolean => {
      const name = nameOf(event);
      return settled.has(name) || !(waiting.has(name) || active.has(name));
    };
    return {
      statements: ended,
      actions: takeFrom(actions, isSettled),
      panics: takeFrom(panics, isSettled),
      picks: takeFrom(picks, isSettled),
      neglects: neglects.splice(0),
    };
  }
}

function emptyEvents(): MemoryEvents {
  return { actions: [], statements: [], panics: [], picks: [], neglects: [] };
}

/** Removes the matching items from a list, and returns them. */
function takeFrom<T>(items: T[], matches: (item: T) => boolean): T[] {
  const taken: T[] = [];
  let kept = 0;
  for (const item of items) {
    if (matches(item)) taken.push(item);
    else items[kept++] = item;
  }
  items.length = kept;
  return taken;
}
