/**
 * # The cluster heals itself
 *
 * After all faults are healed, this check reads snapshots of PD's view of the cluster, simulated or
 * real. It waits for one rule at a time, in this order, because PD balances only healthy regions:
 *
 *     operators ─▶ replicas ─▶ peers ─▶ leaders
 *     └─── repairs.ts ────┘    └─ balance.ts ─┘
 *
 * PD may start new work forever, so each rule waits only for the problems that its first snapshot
 * shows. A cluster that has already healed therefore costs one snapshot.
 *
 * The check is skipped after a crash of TiKV or PD, on a PD that is too old, and if
 * `max-store-down-time` is below 20 s. Balance is not checked if its scheduler is off, or if stores
 * have weights or labels.
 */

import { SECOND_US } from '../../base/time-units.ts';
import { span } from '../../base/virtual-time.ts';
import type { PdSnapshot, SnapshotObserver } from '../../cluster/inspect/pd-snapshot.ts';
import { Collector } from '../../rules/collector.ts';
import { say } from '../../rules/message.ts';
import { render } from '../../rules/render.ts';
import { checkRule } from '../check.ts';
import type { CheckResult } from '../checker.ts';
import { assessLeaders, assessPeers } from './balance.ts';
import {
  type HealingState,
  OPERATORS_US,
  type PendingViolation,
  START_US,
} from './pending-violation.ts';
import { assessOperators, assessReplicas } from './repairs.ts';

const ASSESSMENTS = {
  operators: assessOperators,
  replicas: assessReplicas,
  peers: assessPeers,
  leaders: assessLeaders,
} as const;

type HealingRule = keyof typeof ASSESSMENTS;

/** For an election, and then for the regions to report. */
const NO_VIEW_US = 2 * START_US;

/** Two store heartbeats. With a lower limit, PD can take a healthy store for down at any time. */
const DISCONNECTED_US = 20 * SECOND_US;

interface Waiting {
  readonly sinceUs: number;
  /** Since when PD has had no excuse. */
  readonly dueUs: number;
  readonly violation: PendingViolation;
}

export class HealingJudge {
  private readonly collector = new Collector();
  /** Also of the code that gets the snapshots. */
  readonly guard = this.collector.guard(['cluster.healing']);
  private readonly rules = Object.keys(ASSESSMENTS) as HealingRule[];
  private readonly unchecked = new Set<string>();
  /** By identity; undefined until the current rule has had a snapshot. */
  private open: ReadonlyMap<unknown, Waiting> | undefined = undefined;
  private noViewSinceUs: number | undefined = undefined;
  private undecided: string | undefined = undefined;

  readonly observe: SnapshotObserver = (snapshot, nowUs) =>
    this.guard.run(() => this.judge(snapshot, nowUs)) ?? false;

  private judge(snapshot: PdSnapshot | string, nowUs: number): boolean {
    if (typeof snapshot === 'string') {
      this.noViewSinceUs ??= nowUs;
      if (nowUs - this.noViewSinceUs > NO_VIEW_US)
        this.leaveUndecided(`PD's view could not be read: ${snapshot}`);
      return !this.hasFailed;
    }
    if (snapshot.maxStoreDownTimeUs < DISCONNECTED_US) {
      this.leaveUnchecked('healing', `max-store-down-time is below ${span(DISCONNECTED_US)}`);
      return false;
    }
    for (let [rule] = this.rules; rule !== undefined; [rule] = this.rules) {
      this.open = this.stillOpen(rule, ASSESSMENTS[rule](snapshot), nowUs);
      if (this.open.size > 0) break;
      this.open = undefined;
      this.rules.shift();
    }
    this.noViewSinceUs = undefined;
    return this.rules.length > 0 && !this.hasFailed;
  }

  get hasFailed(): boolean {
    return (
      (this.undecided ?? this.guard.failure) !== undefined || this.collector.violations.length > 0
    );
  }

  /** What it waits for, as a sentence. */
  get awaited(): string | undefined {
    const [first] = this.open?.values() ?? [];
    return first && render(first.violation.message, {});
  }

  /** Applies a rule again, after the caller has changed the cluster. */
  repeat(rule: HealingRule): void {
    this.rules.push(rule);
  }

  leaveUnchecked(what: string, why: string): void {
    this.unchecked.add(`${what} not checked: ${why}`);
  }

  /** Makes the check unknown, unless it has found a violation. */
  leaveUndecided(cause: string): void {
    this.undecided ??= cause;
  }

  result(): CheckResult {
    return checkRule('cluster.healing', (collector) => {
      if (this.undecided) collector.inconclusive(this.undecided);
      collector.note = [...this.unchecked].join('; ');
      collector.adopt(this.collector);
      return collector.examined['cluster.healing.replicas'];
    });
  }

  private stillOpen(rule: HealingRule, found: HealingState, nowUs: number): Map<unknown, Waiting> {
    if (this.open === undefined) this.count(rule, found);
    if (found.whyExempt) this.leaveUnchecked(rule, found.whyExempt);
    const open = new Map<unknown, Waiting>();
    for (const violation of found.pending) {
      const { identity, progress, excusedUs, boundUs, peers = 0 } = violation;
      const before = this.open
        ? this.open.get(identity)
        : { sinceUs: nowUs, dueUs: nowUs, violation };
      if (before === undefined || peers > (before.violation.peers ?? 0)) continue;
      const { sinceUs } = before;
      // A gap in the view may have been a change of PD's leader, which begins again.
      const hasChanged = progress !== before.violation.progress || this.noViewSinceUs !== undefined;
      const dueUs =
        nowUs - sinceUs < (hasChanged ? OPERATORS_US : excusedUs) ? nowUs : before.dueUs;
      open.set(identity, { sinceUs, dueUs, violation });
      if (nowUs - dueUs > boundUs) this.report(rule, violation, nowUs - sinceUs, nowUs);
    }
    return open;
  }

  private count(rule: HealingRule, { examined, skipped }: HealingState): void {
    this.collector.examined[`cluster.healing.${rule}`] += examined;
    if (rule !== 'replicas') this.collector.skipped[`cluster.healing.${rule}`] += skipped;
  }

  private report(
    rule: HealingRule,
    violation: PendingViolation,
    lastedUs: number,
    nowUs: number,
  ): void {
    const { evidence, boundUs } = violation;
    const message = say`${violation.message} for ${span(lastedUs)} after the heal`;
    const expected = `${evidence.expected} within ${span(boundUs)}`;
    this.collector.report(`cluster.healing.${rule}`, nowUs, {
      message,
      evidence: { ...evidence, expected, observed: render(message, {}) },
    });
  }
}
