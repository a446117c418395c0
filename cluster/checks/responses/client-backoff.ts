import { say } from '../../../rules/message.ts';
import type { ResponseContext } from './response-context.ts';

/**
 * A budget that runs out early fails a statement only during a long outage, where an error is
 * expected. So each wait is checked: the time that was charged must have passed.
 */
export function checkBackoff(context: ResponseContext, chargedMs: number, sinceUs: number): void {
  const { rules, nowUs, activeName } = context;
  rules.examined['txn.client.backoff']++;
  const passedMs = Math.round((nowUs() - sinceUs) / 1000);
  if (chargedMs <= passedMs) return;
  const observed = `${chargedMs} ms of a backoff budget within ${passedMs} ms`;
  rules.fail('txn.client.backoff', say`${activeName()} spent ${observed}`, {
    expected: 'each parallel request has its own budget',
    observed,
  });
}
