/**
 * Ends a run that spends its events without progress. Progress is a successful statement or the
 * passing of virtual time, and each earns some events. Nothing here depends on wall time, so the
 * failure replays and shrinks like any other.
 */

import { count } from '../../../base/counted.ts';
import { SECOND_US } from '../../../base/time-units.ts';
import { guardMethods } from '../../../rules/guard.ts';
import { type Message, say } from '../../../rules/message.ts';
import { isStackOverflow } from '../../shared/errors.ts';
import { CHECKPOINT_EVENTS, type FiredEvent, type Watchdog } from '../../sim/index.ts';
import type { Assertions } from '../assertions.ts';
import { duration } from '../message-parts.ts';
import { type BusyLoop, Loops, RETRY_LIMIT } from './loops.ts';
import { hasFailed, type NameOf, receiverOf, stepOf } from './steps.ts';

interface Terms {
  /** The events that can be saved up, and that a run starts with. */
  readonly events: number;
  readonly perStatement: number;
  readonly perSecond: number;
}

/**
 * A healthy run may spend this budget, for example on a large statement. Its events are then
 * watched, which takes time, and it fails only if they contain a retry without backoff.
 */
const UNWATCHED: Terms = { events: 50_000, perStatement: 100, perSecond: 500 };
/** A run that spends this one fails, whatever its events are. */
const TOTAL: Terms = { events: 2_000_000, perStatement: 1000, perSecond: 10_000 };
/** The busiest loop is found among this many last events. */
const TALLIED_EVENTS = 4 * CHECKPOINT_EVENTS;

class Budget {
  left: number;

  constructor(private readonly terms: Terms) {
    this.left = terms.events;
  }

  /** Pays for the events of one checkpoint. */
  settle(statements: number, elapsedUs: number): void {
    const { events, perStatement, perSecond } = this.terms;
    const earned = statements * perStatement + (elapsedUs / SECOND_US) * perSecond;
    this.left = Math.max(-events, Math.min(events, this.left + earned - CHECKPOINT_EVENTS));
  }
}

interface WatchedCluster {
  readonly rules: Assertions;
  readonly nameOf: NameOf;
  nowUs(): number;
  /** The statements that have succeeded so far. */
  statements(): number;
}

export class EventBudget implements Watchdog {
  static {
    guardMethods(EventBudget, ({ cluster }, error) => cluster.rules.abort(error));
  }

  isWatching = false;
  private readonly unwatched = new Budget(UNWATCHED);
  private readonly total = new Budget(TOTAL);
  private loops = new Loops();
  private statements = 0;
  private settledUs = 0;

  constructor(private readonly cluster: WatchedCluster) {}

  checkpoint(): void {
    const { cluster, unwatched, total } = this;
    const [statements, nowUs] = [cluster.statements(), cluster.nowUs()];
    for (const budget of [unwatched, total]) {
      budget.settle(statements - this.statements, nowUs - this.settledUs);
    }
    [this.statements, this.settledUs] = [statements, nowUs];
    cluster.rules.examined['cluster.livelock']++;
    const busiest = total.left <= 0 ? this.loops.busiest() : undefined;
    if (busiest !== undefined) {
      const spent = `the run spent ${count(TOTAL.events)} events without progress`;
      this.fail(busiest, say`${spent}; the busiest loop: ${this.describe(busiest)}`);
    }
    if (this.isWatching && unwatched.left > 0) this.loops = new Loops();
    this.isWatching = unwatched.left <= 0;
  }

  observe(event: FiredEvent): void {
    const isTallied = this.total.left <= TALLIED_EVENTS;
    // Busy schedulers keep a healthy run watched for hours, and few of its events concern a retry.
    if (!isTallied && !hasFailed(event) && !this.loops.hasFailuresOf(receiverOf(event))) return;
    const { nameOf, nowUs } = this.cluster;
    const step = stepOf(event, nameOf);
    if (isTallied) this.loops.tally(step, nowUs());
    const retry = this.loops.retried(step, nowUs());
    if (retry !== undefined && retry.times >= RETRY_LIMIT) {
      this.fail(retry, say`a retry without backoff makes no progress: ${this.describe(retry)}`);
    }
  }

  /** A retry that calls itself overflows the stack, at a depth that depends on the engine. */
  threw(event: FiredEvent, error: unknown): void {
    if (!isStackOverflow(error)) return;
    const { nameOf, nowUs } = this.cluster;
    const loop = { step: stepOf(event, nameOf), times: 1, sinceUs: nowUs() };
    this.fail(loop, say`the call stack overflowed when ${this.describe(loop)}`);
  }

  private describe({ step, times, sinceUs }: BusyLoop): Message {
    const { node, request, key, error, peer } = step;
    const subject = key === undefined ? '' : say` for ${{ key }}`;
    const action = peer === undefined ? say`ran ${request}` : say`sent ${request}${subject}`;
    const route = peer === undefined ? '' : say` to ${{ node: peer }}`;
    const elapsed = duration(this.cluster.nowUs() - sinceUs);
    const repeats = times === 1 ? '' : ` ${count(times)} times in ${elapsed}`;
    const result = error === undefined ? '' : `, and got ${error}`;
    return say`${{ node }} ${action}${route}${repeats}${result}`;
  }

  private fail({ step, times, sinceUs }: BusyLoop, message: Message): void {
    const { node, peer, request, key, keys, region, error, component } = step;
    const waitsFor = key === undefined ? request : `${request} for ${key}`;
    const attempts = { attempts: times, ...(error && { lastError: error }) };
    this.cluster.rules.fail('cluster.livelock', message, {
      kind: 'symptom',
      component,
      variant: `${request} ${error ?? ''}`,
      expected: 'a loop succeeds, backs off or gives up',
      observed: `${waitsFor} is repeated${error === undefined ? '' : ` after ${error}`}`,
      nodes: peer === undefined ? [node] : [node, peer],
      ...(keys && { keys }),
      ...(region && { region }),
      wait: [{ waiter: node, waitsFor, ...(peer && { on: peer }), sinceUs, ...attempts }],
    });
  }
}
