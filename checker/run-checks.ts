import { clockMs } from '../base/virtual-time.ts';
import type { FaultRecord } from '../nemesis/faults/fault.ts';
import { partsOf } from '../rules/catalogue/index.ts';
import type { Collector } from '../rules/collector.ts';
import { NO_TIME, type ObservedViolation } from '../rules/violation.ts';
import { type Check, type CheckCollector, defineCheck } from './check.ts';

/** The cause of the undecided checks in a report that is saved during a run. */
export const STILL_GOING = 'the run is still going';

interface Completion {
  /** Phases that began. */
  readonly phases: number;
  /** Why the run ended early, if it did. */
  readonly abortReason: string | undefined;
  /** Remark on a run that completed. */
  readonly note?: string | undefined;
}

export const COMPLETE_CHECK: Check<Completion> = defineCheck(
  'run.complete',
  (collector, { phases, abortReason, note }) => {
    if (abortReason !== undefined) collector.inconclusive(abortReason);
    collector.note = note;
    return phases;
  },
);

interface Assertions {
  /** Those after which the run went on, and the one that ended it. */
  readonly violations: readonly ObservedViolation[];
  readonly events: number;
  /** The counts of the invariants. */
  readonly collector: Collector;
}

/** Reports the assertions of `cluster/checks/events/`. */
export const INVARIANT_CHECK = defineCheck(
  'cluster.invariants',
  (collector, { violations, events, collector: ofCluster }: Assertions) => {
    collector.failure = ofCluster.failureOf('cluster.invariants');
    collector.addCounts(ofCluster, partsOf('cluster.invariants'));
    for (const violation of violations)
      collector.report(violation.rule, violation.atUs ?? NO_TIME, violation);
    return events;
  },
);

export const HEALED_CHECK: Check<readonly FaultRecord[]> = defineCheck(
  'faults.healed',
  (collector, faults) => {
    const failed = faults.find(({ healed }) => !healed);
    reportFault(collector, failed);
    return faults.filter(({ tookEffect }) => tookEffect).length;
  },
);

/** A fault that did not begin or end as planned leaves the run without a verdict. */
export function reportFault(collector: CheckCollector, record: FaultRecord | undefined): void {
  if (record === undefined) return;
  const { nemesis, fault, hit, atUs, note } = record;
  collector.inconclusive(`${nemesis}: ${fault} ${hit} at ${clockMs(atUs)}: ${note}`);
}
