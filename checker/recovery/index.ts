/**
 * # Throughput, latency and errors must recover
 *
 * A *rest* is an interval between faults in which no fault is active. The clients' throughput,
 * latency and errors in each rest are compared with a *baseline* from the undisturbed parts of the
 * same run, so no threshold depends on the hardware. A lasting drop far below the baseline is a
 * *collapse*:
 *
 *     operations/s   ███████ ▁▁▂▁▃▁ ▅██████████ ▁▁▁▂▁ ▂▂▂▂▂▂▂▂▂▂▂▂▂▂▂▂
 *                    before  faults rest        kill  rest
 *                    the baseline   recovered,        collapsed after that kill
 *                                   and joins it
 *
 * Each rest that has recovered becomes part of the baseline, so the baseline would follow a slow
 * decline. Each rest is therefore also compared with the run's first baseline.
 *
 * - `load-sample.ts` measures what the clients have done in an interval, and decides whether that
 *   is a collapse.
 * - `periods.ts` divides the run into rests and outages of a minority of the nodes, and checks each
 *   of these periods. It names the fault that preceded a collapse.
 * - `stretches.ts` finds when a collapse begins and ends.
 * - `other-causes.ts` recognizes slowdowns that are not defects, such as those from a growing table
 *   or from other load on the machine.
 * - `waits.ts` and `downtime.ts` measure how long each fault kept clients waiting. That downtime is
 *   reported, but does not affect the verdict.
 */
import { type Check, defineCheck } from '../check.ts';
import type { RecoveryPeriods } from './periods.ts';

export const RECOVERY_CHECK: Check<RecoveryPeriods> = defineCheck(
  'progress.recovery',
  (collector, { judged, collector: found }) => {
    collector.adopt(found);
    const undecided = judged.filter(({ result }) => result === 'not checked');
    collector.skipped['progress.recovery'] += undecided.length;
    collector.note = undecided.at(-1)?.reason;
    return judged.length - undecided.length;
  },
);
