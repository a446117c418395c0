import { formatSize } from '../../../base/size.ts';
import { SECOND_US } from '../../../base/time-units.ts';
import { span } from '../../../base/virtual-time.ts';
import type { NodeReading, PeriodicCheck } from '../../../cluster/checks/memory/node-events.ts';
import type { NodeProblem } from './node-problem.ts';

/** Source: TiDB `util/gctuner/memory_limit_tuner.go`, `resetInterval`. */
const INTERVAL_US = 60 * SECOND_US;

/**
 * Follows `GC_TOTAL` of one process. On a real node the Go runtime decides when the trigger is
 * reached, so only the interval can be checked there.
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
    const observed = `collected garbage twice within ${span(sinceUs)} for its memory limit`;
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
    observed: `collected ${hasCollected ? '' : 'no '}garbage with a heap of ${formatSize(heap)} and a GC trigger of ${trigger}`,
    expected: `a collection exactly when the heap has reached ${trigger}`,
  };
}
