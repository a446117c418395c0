/** The rule of `request-audit.ts` on the requests of a COMMIT that succeeded. */

import { say } from '../../../rules/message.ts';
import { keysOf, startTsOf } from '../../inspect/store-requests.ts';
import type { SentStatement, StoreRequest } from '../../inspect/traffic.ts';
import type { AuditedOperation, FaultyStatement } from './audited-operation.ts';

export function checkCommit(
  statements: readonly SentStatement[],
  { operation, examined }: AuditedOperation,
): FaultyStatement | undefined {
  const statement = statements.at(-1);
  if (statement?.response?.reply.kind !== 'result' || !/^\s*commit/i.test(statement.sql))
    return undefined;
  const { atUs } = statement.response;
  const ended = statement.requests.filter(({ end }) => end !== undefined && end.atUs <= atUs);
  const prewrites = ended.filter(({ request }) => request.body.kind === 'prewrite');
  if (prewrites.length > 0) examined['requests.no-blind-retry']++;
  return blindRetry(operation, statement, prewrites);
}

function blindRetry(
  operation: string,
  statement: SentStatement,
  prewrites: readonly StoreRequest[],
): FaultyStatement | undefined {
  const [first, second] = new Set(prewrites.map(startTsOf));
  if (second === undefined) return undefined;
  return {
    statement,
    rule: 'requests.no-blind-retry',
    clause: say`committed the writes of ${operation} in a new transaction, without repeating its reads`,
    expected: `COMMIT fails when start_ts ${first} cannot commit`,
    observed: `the writes were prewritten again with start_ts ${second}`,
    keys: prewrites.slice(0, 1).flatMap(keysOf),
  };
}
