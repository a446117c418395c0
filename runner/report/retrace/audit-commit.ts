/** The rules of `audit.ts` on the requests of a COMMIT that succeeded. */
import type { SentStatement, StoreRequest } from '../../../cluster/inspect/traffic.ts';
import type { Flaw } from './audit-reads.ts';
import { isRow, keysOf, startTsOf, wasExecuted } from './store-requests.ts';

export function flawOfCommit(statements: readonly SentStatement[]): Flaw | undefined {
  const statement = statements.at(-1);
  if (statement?.response?.reply.kind !== 'result' || !/^\s*commit/i.test(statement.sql))
    return undefined;
  const { atUs } = statement.response;
  const ended = statement.requests.filter(({ end }) => end !== undefined && end.atUs <= atUs);
  const ofKind = (kind: string) => ended.filter(({ request }) => request.body.kind === kind);
  const prewrites = ofKind('prewrite');
  const isAsync = prewrites.some(
    ({ request: { body } }) => 'secondaries' in body && body.secondaries,
  );
  return (
    blindRetry(statement, prewrites) ??
    unconfirmed(statement, prewrites) ??
    (isAsync ? undefined : unconfirmed(statement, primaryCommits(ofKind('commit'))))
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
  statement: SentStatement,
  prewrites: readonly StoreRequest[],
): Flaw | undefined {
  const [first, second] = new Set(prewrites.map(startTsOf));
  if (second === undefined) return undefined;
  return {
    statement,
    component: 'transaction',
    text: 'committed the writes of {} in a new transaction, without repeating its reads',
    expected: `COMMIT fails when start_ts ${first} cannot commit`,
    observed: `the writes were prewritten again with start_ts ${second}`,
    keys: prewrites.slice(0, 1).flatMap(keysOf),
  };
}

/** Each key of these requests needs a successful response. */
function unconfirmed(
  statement: SentStatement,
  requests: readonly StoreRequest[],
): Flaw | undefined {
  const succeeded = requests.filter(hasSucceeded);
  const confirmed = new Set(succeeded.flatMap(keysOf).map(({ encoded }) => encoded));
  const keys = requests.flatMap(keysOf).filter(({ encoded }) => !confirmed.has(encoded));
  const kind = requests[0]?.request.body.kind;
  if (keys.length === 0) return undefined;
  return {
    statement,
    component: 'client',
    text: `reported the COMMIT of {} as successful, although no store had confirmed its ${kind}`,
    expected: 'an error, or an undetermined result',
    observed: `success after ${requests.length - succeeded.length} failed ${kind} requests`,
    keys: keys.some(isRow) ? keys.filter(isRow) : keys,
  };
}
