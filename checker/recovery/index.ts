/**
 * # Throughput, latency and errors must recover
 *
 * A run is compared only with itself, so no threshold depends on the hardware:
 *
 *     operations/s   ███████ ▁▁▂▁▃▁ ▅██████████ ▁▁▁▂▁ ▂▂▂▂▂▂▂▂▂▂▂▂▂▂▂▂
 *                    before  faults rest        kill  rest
 *                    the baseline   recovered,        collapsed after that kill
 *                                   and joins it
 *
 * That baseline follows the run, so each rest is also compared with the first one.
 *
 * - `load-sample.ts`: what the clients have done in an interval, and when that is a collapse.
 * - `periods.ts`: divides the run into rests and outages of a minority, and judges each.
 * - `stretches.ts`: when a collapse begins and ends. `suspects.ts`: the fault before it.
 * - `other-causes.ts`: what is no defect, such as a growing table or a busy neighbour.
 * - `waits.ts` and `downtime.ts`: how long each fault kept clients waiting. That is only reported.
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
