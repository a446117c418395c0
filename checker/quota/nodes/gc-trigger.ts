import { formatSize } from '../../../base/size.ts';
import { SECOND_US } from '../../../base/time-units.ts';
import { span } from '../../../base/virtual-time.ts';
import type { NodeReading, PeriodicCheck } from '../../../cluster/checks/memory/node-events.ts';
import type { NodeProblem } from './node-problem.ts';

/** Source: TiDB `util/gctuner/memory_limit_tuner.go`, `resetInterval`. */
const INTERVAL_US = 60 * SECOND_US;

/**
 * Follows `GC_TOTAL` of one process. It counts only the collections after which TiDB raised Go's
 * memory limit for a minute; Go may collect at any rate. On a real node that can happen from half
 * of the trigger on, so only the interval can be checked there.
 */
export class GcTriggerRule {
  private total: number | undefined;
  /** The earliest time at which a collection can have happened that no reading has shown yet. */
  private unseenFromUs = Number.NEGATIVE_INFINITY;
  /** The earliest time of the latest collection. */
  private latestUs = Number.NEGATIVE_INFINITY;

  constructor(isSeenFromStart: boolean) {
    this.total = isSeenFromStart ? 0 : undefined;
  }

  read({ usage, check, atUs, earliestUs }: NodeReading): {
    collections: number;
    problem: NodeProblem | undefined;
  } {
    if (usage === undefined) return { collections: 0, problem: undefined };
    const { GC_TOTAL } = usage;
    const total = Number(GC_TOTAL);
    const collections = total - (this.total ?? total);
    // A simulated node collects only in the check that it has just made.
    const fromUs = check ? atUs : this.unseenFromUs;
    const sinceUs = atUs - (collections > 1 ? fromUs : this.latestUs);
    this.total = total;
    this.unseenFromUs = earliestUs;
    if (collections > 0) this.latestUs = fromUs;
    if (sinceUs >= INTERVAL_US)
      return { collections, problem: check && thresholdProblem(check, collections > 0) };
    const observed = `increased GC_TOTAL twice within ${span(sinceUs)}`;
    return {
      collections,
      problem: collections > 0 ? { observed, expected: 'at most once a minute' } : undefined,
    };
  }
}

function thresholdProblem(
  { heap, limit, gcTrigger }: PeriodicCheck,
  hasCollected: boolean,
): NodeProblem | undefined {
  if (hasCollected === (limit > 0 && heap >= limit * gcTrigger)) return undefined;
  const trigger = formatSize(limit * gcTrigger);
  return {
    observed: `${hasCollected ? 'increased' : 'did not increase'} GC_TOTAL with a heap of ${formatSize(heap)} and a GC trigger of ${trigger}`,
    expected: `an increase exactly when the heap has reached ${trigger}`,
  };
}
