import { cached } from '../../../base/cached.ts';
import { ER } from '../../../base/error-codes.ts';
import { VIRTUAL_EPOCH_US } from '../../shared/calendar.ts';
import type { Datum } from '../../shared/datum.ts';
import { notSimulated, SqlError } from '../../shared/errors.ts';
import { composeTs, physicalMs, TSO_START_MS } from '../../shared/timestamp.ts';
import type { Wait } from '../../sim/index.ts';
import { parseDatetime } from '../executor/expression/dates/parse-datetime.ts';
import type { TidbNode } from '../node.ts';
import type { Plannable } from '../planner/index.ts';
import { nodesIn } from '../sql/ast/walk.ts';
import type { Expression } from '../sql/index.ts';
import type { BoundStatement, StatementSession } from './statement-session.ts';

/** Cache of each statement's AS OF clauses; most have none. */
const CLAUSES = new WeakMap<Plannable, readonly Expression[]>();

/**
 * The stale read timestamp of an autocommit statement, from `SELECT … FROM t AS OF TIMESTAMP …` or
 * `tidb_read_staleness`; undefined for an ordinary read. Throws the errors of {@link staleReadTs},
 * and 8135 for the clause inside a transaction. Source: TiDB `sessiontxn/staleread/processor.go`.
 */
export function statementStaleTs(
  session: StatementSession,
  statement: Plannable,
  bound: BoundStatement,
): Wait<number> | undefined {
  const asOf = asOfClause(statement);
  const { inTransaction, autocommits, variables, node } = session;
  if (asOf !== undefined) {
    if (inTransaction) throw invalid("can't be set in transaction");
    return staleReadTs(session, asOf, bound);
  }
  const reads = statement.kind === 'select' && statement.lock === undefined;
  if (!reads || inTransaction || !autocommits) return undefined;
  const seconds = variables.number('tidb_read_staleness');
  return seconds === 0 ? undefined : tsSecondsAgo(node, -seconds);
}

function* tsSecondsAgo(node: TidbNode, seconds: number): Wait<number> {
  const currentTs = yield* node.parts.storage.currentTs();
  return composeTs(Math.max(physicalMs(currentTs) - seconds * 1000, 0), 0);
}

/**
 * The `AS OF TIMESTAMP` clause of a query, if any. Throws 1235 if there are several, since a
 * statement here reads a single snapshot.
 */
function asOfClause(statement: Plannable): Expression | undefined {
  const clauses = cached(CLAUSES, statement, () =>
    nodesIn(statement).flatMap((node) => (node.kind === 'table' && node.asOf) || []),
  );
  const [first] = clauses;
  if (clauses.length > 1 || (first !== undefined && statement.kind !== 'select')) {
    throw notSimulated('AS OF TIMESTAMP in more than one place');
  }
  return first;
}

/**
 * Evaluates `AS OF TIMESTAMP expression` to a timestamp. Throws 8135 if the value is not a time or
 * is in the future. Source: TiDB `sessiontxn/staleread`.
 */
export function* staleReadTs(
  session: StatementSession,
  expression: Expression,
  bound: BoundStatement,
): Wait<number> {
  const value = yield* session.evaluate(expression, bound);
  if (value === null) throw invalid('as of timestamp cannot be NULL');
  const ms = oracleMs(value);
  if (ms === undefined) throw invalid('as of timestamp must be a time');
  const currentTs = yield* session.node.parts.storage.currentTs();
  if (ms > physicalMs(currentTs)) throw invalid('cannot set read timestamp to a future time');
  return composeTs(ms, 0);
}

/** Converts a datetime string to TSO physical time, clamped to the start; else undefined. */
function oracleMs(value: Datum): number | undefined {
  const us = typeof value === 'string' ? parseDatetime(value) : undefined;
  if (us === undefined) return undefined;
  return Math.max(Math.floor((Number(us) - VIRTUAL_EPOCH_US) / 1000), 0) + TSO_START_MS;
}

function invalid(why: string): SqlError {
  return new SqlError(ER.AS_OF, `invalid as of timestamp: ${why}`);
}
