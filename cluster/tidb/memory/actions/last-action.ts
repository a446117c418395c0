import type { Wait } from '../../../sim/index.ts';
import { QuotaPanic } from '../panic.ts';
import { type Frame, frame } from '../stack.ts';
import type { StatementMemory } from '../statement-memory.ts';
import type { Tracker } from '../tracker.ts';
import { MemoryAction, PRIORITY_LOG, PRIORITY_PANIC } from './action.ts';

/** The last action in a statement's chain. */
abstract class LastAction extends MemoryAction {
  protected acted = false;

  /** @param hook writes the statement's `expensive_query` line */
  constructor(
    protected readonly memory: StatementMemory,
    protected readonly hook: () => void,
  ) {
    super();
  }

  override get isActive(): boolean {
    return this.acted;
  }
}

/**
 * `oom-action=cancel`: cancels the statement with a panic in the consuming task. Until v6.2 only
 * the first task over the quota panics; since then every one does. From v7.6 the session is marked
 * as killed first. Source: TiDB `util/memory/action.go`, `PanicOnExceed`.
 */
export class PanicOnExceed extends LastAction {
  // Getters, because fields would add a slow `arguments` constructor call to every statement.
  get priority(): number {
    return PRIORITY_PANIC;
  }

  get frame(): Frame {
    return frame('util/memory', '(*PanicOnExceed).Action', 'action.go', 129);
  }

  // biome-ignore lint/correctness/useYield: an action that never waits
  *act(tracker: Tracker): Wait<void> {
    const { profile, bugs } = this.memory;
    if (bugs.has('mem.cancelTooLate') && tracker.consumed < 3 * tracker.limit) return;
    if (this.acted && profile.memory.panics === 'once') return;
    if (!this.acted) this.hook();
    this.acted = true;
    this.memory.onAction('cancel', tracker);
    throw new QuotaPanic(this.memory.quotaExceeded(), tracker.runningActions(this.limit));
  }
}

/**
 * `oom-action=log`: logs once that the quota is exceeded and lets the statement continue. Source:
 * TiDB `util/memory/action.go`, `LogOnExceed`.
 */
export class LogOnExceed extends LastAction {
  readonly priority = PRIORITY_LOG;
  readonly frame = frame('util/memory', '(*LogOnExceed).Action', 'action.go');

  // biome-ignore lint/correctness/useYield: an action that never waits
  *act(tracker: Tracker): Wait<void> {
    if (this.acted) return;
    this.acted = true;
    this.hook();
    this.memory.onAction('log', tracker);
    if (this.memory.bugs.has('mem.logCancels'))
      throw new QuotaPanic(this.memory.quotaExceeded(), tracker.runningActions(this.limit));
  }
}
