/** The rules of `request-audit.ts` on the requests of a COMMIT that succeeded. */

import { say } from '../../../rules/message.ts';
import { isRow, keysOf, startTsOf, wasExecuted } from '../../inspect/store-requests.ts';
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
  const ofKind = (kind: string) => ended.filter(({ request }) => request.body.kind === kind);
  const prewrites = ofKind('prewrite');
  if (prewrites.length > 0) {
    examined['requests.no-blind-retry']++;
    examined['requests.commit-confirmed']++;
  }
  const isAsync = prewrites.some(
    ({ request: { body } }) => 'secondaries' in body && body.secondaries,
  );
  return (
    blindRetry(operation, statement, prewrites) ??
    unconfirmed(operation, statement, prewrites) ??
    (isAsync ? undefined : unconfirmed(operation, statement, primaryCommits(ofKind('commit'))))
  );
}

/** The primary key is committed first, and one success decides the transaction. */
function primaryCommits(commits: readonly StoreRequest[]): readonly StoreRequest[] {
  return commits.some(hasSucceeded) ? [] : commits;
}

function hasSucceeded(request: StoreRequest): boolean {
  return wasExecuted(request) && request.end?.error === undefined;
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

/** Each key of these requests needs a successful response. */
function unconfirmed(
  operation: string,
  statement: SentStatement,
  requests: readonly StoreRequest[],
): FaultyStatement | undefined {
  const succeeded = requests.filter(hasSucceeded);
  const confirmed = new Set(succeeded.flatMap(keysOf).map(({ encoded }) => encoded));
  const keys = requests.flatMap(keysOf).filter(({ encoded }) => !confirmed.has(encoded));
  const kind = requests[0]?.request.body.kind;
  if (kind === undefined || keys.length === 0) return undefined;
  return {
    statement,
    rule: 'requests.commit-confirmed',
    clause: say`reported the COMMIT of ${operation} as successful, although no store had confirmed its ${kind}`,
    expected: 'an error, or an undetermined result',
    observed: `success after ${requests.length - succeeded.length} failed ${kind} requests`,
    keys: keys.some(isRow) ? keys.filter(isRow) : keys,
  };
}
