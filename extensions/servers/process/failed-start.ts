import type { LoggedPanic } from '../../../checker/contract/execution.ts';
import { isPanicking } from '../../../checker/contract/go-stack.ts';

/** After a FATAL entry, and after any panic of TiKV or PD. Other Go panics have the code 2. */
export const FATAL_EXIT = 'exit code 1';

/** How the clients of PD, etcd and TiKV say that they could not reach a server or a leader. */
const UNREACHABLE = new RegExp(
  [
    'deadline.?exceeded|timed out|timeout|unavailable|connection (?:refused|reset)|no available connections',
    'no.?leader|not.?leader|leader changed|mismatch leader',
    String.raw`\[PD:client:|\[pd\] |\[tikv:900\d\]|from PD|ErrCancelStartEtcd|pd_client`,
  ].join('|'),
  'i',
);

/** Whether a server has given up its start with a message that an outage of others explains. */
export function namesOutage(exit: string, { value, stack }: LoggedPanic): boolean {
  const isGoPanic = value.startsWith('panic') || isPanicking(stack);
  return exit === FATAL_EXIT && !isGoPanic && UNREACHABLE.test(value);
}
