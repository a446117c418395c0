import { count, counted } from '../../base/counted.ts';
import { clock, clockMs } from '../../base/virtual-time.ts';
import type { PageLog } from '../drawing/page-log.ts';
import type { ViolationWindow } from '../model/run-report.ts';

/**
 * The time that the log lines of a page cover. Of too many lines in the window of a violation, a
 * report keeps the nearest, which on real servers may span only a second or two.
 */
export function describeLogExtent(
  { logs, logsOmitted, hasSample }: PageLog,
  around: Pick<ViolationWindow, 'fromUs' | 'untilUs'> | undefined,
): string {
  const lines = counted(logs.length, 'line');
  if (hasSample && logsOmitted > 0)
    return `${lines}: those around the failure, and a sample of the whole run. The run folder has ${count(logsOmitted)} more.`;
  if (hasSample) return `${lines} of the whole run.`;
  const whole = around
    ? `from ${clock(around.fromUs)} to ${clock(around.untilUs)}`
    : 'of the whole run';
  const outside = around ? ' The run folder has the lines before and after that.' : '';
  if (logsOmitted === 0) return `${lines} ${whole}.${outside}`;
  const rest = `The run folder has ${count(logsOmitted)} more`;
  if (!around) return `${lines} ${whole}, with frequent messages sampled. ${rest} of that time.`;
  const [from, until] = [logs[0], logs.at(-1)].map((line) => clockMs(line?.atUs ?? 0));
  return `${lines} from ${from} to ${until}. ${rest} ${whole}, and the lines before and after that.`;
}
