import { fire } from '../../../shared/fault-points.ts';
import type { TmpStorage } from '../tmp-storage.ts';
import type { Tracker } from '../tracker.ts';
import type { MemoryAction } from './action.ts';

/**
 * The fault point `memory.early-spill`: an allocation requests a spill from any operator of its
 * statement, as it would under a smaller quota. Returns the action that it has asked, if any.
 *
 * @param limited the tracker with the statement's actions
 */
export function spillEarly(limited: Tracker, storage: TmpStorage): MemoryAction | undefined {
  // Under `tmp-storage-quota` a needless spill could fail this statement or another one.
  if (storage.tracker.limit > 0) return undefined;
  const point = fire(storage.process.world, 'memory.early-spill');
  if (point === undefined) return undefined;
  const ready = readyToSpill(limited);
  const action = ready.length > 0 ? ready[point.rng.nextInt(ready.length)] : undefined;
  action?.requestSpill(limited);
  return action;
}

/** The actions of a tracker whose operators would spill on request. */
export function readyToSpill(limited: Tracker): MemoryAction[] {
  const ready: MemoryAction[] = [];
  for (const kind of ['hard', 'soft'] as const) {
    for (let at = limited.chainHead(kind); at !== undefined; at = at.fallback) {
      if (!at.finished && at.canSpill) ready.push(at);
    }
  }
  return ready;
}
