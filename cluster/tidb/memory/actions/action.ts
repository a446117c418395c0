import type { Process, Wait } from '../../../sim/index.ts';
import type { Frame } from '../stack.ts';
import type { Tracker } from '../tracker.ts';

/** Cancels the statement. */
export const PRIORITY_PANIC = 0;
/** Logs a warning and lets the statement continue. */
export const PRIORITY_LOG = 1;
/** Spills rows to disk. */
export const PRIORITY_SPILL = 2;

/** Which of a tracker's two limits triggers an action. */
export type LimitKind = 'hard' | 'soft';

/** Order of actions with equal priority: older first until v6.2, newer first since. */
export type EqualsOrder = 'older-first' | 'newer-first';

/** Name of an action, as reported to memory observers. */
export type ActionName =
  | 'rate-limit'
  | 'delegate'
  | 'spill'
  | 'sort-spill'
  | 'agg-spill'
  | 'forced-spill'
  | 'log'
  | 'cancel';

/** The operators that can spill. */
export type SpillingOperator = 'Sort' | 'TopN' | 'HashAgg' | 'HashJoin' | 'MergeJoin' | 'CTE';

/** An action that could still free memory if it were triggered. */
export interface Untried {
  readonly action: ActionName;
  /** Bytes that it would free; undefined if the amount and timing are unknown. */
  readonly bytes: number | undefined;
}

/**
 * An action that runs when a limit is exceeded. The actions of one limit form a chain in descending
 * priority. The first is called, and either acts or delegates to its fallback. Source: TiDB
 * `util/memory/action.go`, `ActionOnExceed`.
 */
export abstract class MemoryAction {
  abstract readonly priority: number;
  /** Its frame in a Go stack trace, at the line that calls the fallback. */
  abstract readonly frame: Frame;
  /** The next action in the chain. */
  fallback: MemoryAction | undefined = undefined;
  /** Its operator is closed. From v6.4 the action is skipped; before that it must delegate. */
  finished = false;
  /** The limit that triggers it; set by `Tracker.addAction`. */
  limit: LimitKind = 'hard';

  /**
   * Handles the exceeded limit of `tracker`. Runs in the consuming task, with the tracker's action
   * mutex held. May block; may throw a quota panic.
   */
  abstract act(tracker: Tracker): Wait<void>;

  /** Whether it has been triggered and can do nothing more for now. */
  get isActive(): boolean {
    return false;
  }

  /** Whether it only slows the statement down, which is tried before anything is spilled. */
  get throttles(): boolean {
    return false;
  }

  /** The operator whose rows it spills. */
  get operator(): SpillingOperator | undefined {
    return undefined;
  }

  /** Whether its operator holds rows that it would spill on request, however few they are. */
  get canSpill(): boolean {
    return false;
  }

  /** Makes its operator spill, whether or not `tracker` is over its limit. Needs `canSpill`. */
  requestSpill(_tracker: Tracker): void {}

  /** For observers: the remedy it has not yet tried for `tracker`, if any. */
  untried(_tracker: Tracker): Untried | undefined {
    return undefined;
  }

  /** Whether it would swallow a trigger of `tracker`, so that no later action runs. */
  shields(_tracker: Tracker): boolean {
    return false;
  }

  protected *callFallback(tracker: Tracker): Wait<void> {
    const next = this.fallback;
    if (next !== undefined) yield* tracker.enter(next);
  }
}

/**
 * Inserts an action into a chain in descending priority; returns the new head. Source: TiDB
 * `Tracker.FallbackOldAndSetNewAction`, `reArrangeFallback`.
 */
export function withAction(
  head: MemoryAction | undefined,
  action: MemoryAction,
  equals: EqualsOrder,
): MemoryAction {
  const precedes = (other: MemoryAction): boolean =>
    other.priority > action.priority ||
    (equals === 'older-first' && other.priority === action.priority);
  if (head === undefined || !precedes(head)) {
    action.fallback = head;
    return action;
  }
  let before = head;
  while (before.fallback !== undefined && precedes(before.fallback)) before = before.fallback;
  action.fallback = before.fallback;
  before.fallback = action;
  return head;
}

/** Removes the finished actions from a chain; returns the new head. */
export function withoutFinished(head: MemoryAction | undefined): MemoryAction | undefined {
  let first = head;
  while (first?.finished === true) first = first.fallback;
  for (let at = first; at !== undefined; at = at.fallback) {
    while (at.fallback?.finished === true) at.fallback = at.fallback.fallback;
  }
  return first;
}

/** The version-dependent rules by which a tracker runs its actions. */
export interface ActionSetting {
  /** The process in which tasks wait for the action mutex. */
  readonly process: Process;
  readonly equals: EqualsOrder;
  /** The limit that is checked first: soft until v6.3, hard since. */
  readonly first: LimitKind;
  /** Actions of closed operators are dropped (from v6.4) instead of called. */
  readonly dropsFinished: boolean;
}

export interface ActionDetails {
  /** For a spill: the operator whose rows go to disk. */
  readonly operator?: SpillingOperator | undefined;
  /** For a spill: it has only raised a flag, which the operator may never check again. */
  readonly isDeferred?: boolean;
  /** For a rate-limit action: tokens remaining before this one is destroyed. */
  readonly tokensLeft?: number | undefined;
}
