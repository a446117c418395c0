/**
 * Rules on the requests that a TiDB node makes for a statement. Stores cannot check them, because
 * they see no SQL, and checking them in every run would be too slow. So they are checked in the
 * replay of a failure, where they often show the step behind a wrong result.
 */

import { Collector } from '../../../rules/collector.ts';
import type { InvolvedTransaction } from '../../../rules/evidence.ts';
import { say } from '../../../rules/message.ts';
import { type ObservedViolation, violationOf } from '../../../rules/violation.ts';
import { nameOfKey } from '../../inspect/name-of-key.ts';
import { involvedStatement } from '../../inspect/sent-statements.ts';
import { keysOf, startTsOf } from '../../inspect/store-requests.ts';
import type { SentStatement, StoreRequest } from '../../inspect/traffic.ts';
import type { Truth } from '../../inspect/truth.ts';
import type { AuditedOperation, FaultyStatement, SessionCondition } from './audited-operation.ts';
import { READ_RULES } from './read-rules.ts';
import { checkWrites } from './write-rules.ts';

/** Statements after which some rules no longer apply. To be safe, that goes for all sessions. */
const SETTINGS: Readonly<Record<SessionCondition, RegExp>> = {
  'weak isolation': /read[ -](un)?committed/i,
  'stale reads': /staleness|as of timestamp|tidb_snapshot|low_resolution/i,
  'schema changes': /^\s*(alter table|create (unique )?index|drop index)/i,
};

export class RequestAudit {
  /** Only its counts are used, because any operation may be the one behind a symptom. */
  readonly collector = new Collector();
  private readonly settings = new Set<SessionCondition>();

  constructor(private readonly truth: Truth) {}

  /** Must see every statement of the run. */
  observe({ sql }: SentStatement): void {
    for (const [setting, pattern] of Object.entries(SETTINGS)) {
      if (pattern.test(sql)) this.settings.add(setting as SessionCondition);
    }
  }

  /** The first violation by the statements of an operation, if there is one. */
  check(
    statements: readonly SentStatement[],
    operation: InvolvedTransaction,
  ): ObservedViolation | undefined {
    const { examined, skipped } = this.collector;
    const audited = { operation: operation.name, settings: this.settings, examined, skipped };
    for (const transaction of transactionsIn(statements)) {
      const faulty = this.firstFaulty(transaction, audited);
      if (faulty === undefined) continue;
      const { rule, statement, clause, keys, ...facts } = faulty;
      const evidence = {
        kind: 'cause',
        ...facts,
        nodes: [statement.to],
        keys: [...new Set(keys.map(nameOfKey))],
        transactions: [operation],
        statement: involvedStatement(statement),
      } as const;
      const message = say`${{ node: statement.to }} ${clause}`;
      return violationOf(rule, statement.atUs, { message, evidence });
    }
    return undefined;
  }

  private firstFaulty(transaction: readonly SentStatement[], audited: AuditedOperation) {
    for (const [at, statement] of transaction.entries()) {
      const input = { ...audited, statement, earlier: transaction.slice(0, at) };
      for (const rule of READ_RULES) {
        const faulty = rule(input);
        if (faulty !== undefined) return faulty;
      }
    }
    return checkCommit(transaction, audited) ?? checkWrites(transaction, this.truth, audited);
  }
}

/** Splits statements wherever the session leaves a transaction or begins one. */
function transactionsIn(statements: readonly SentStatement[]): SentStatement[][] {
  const transactions: SentStatement[][] = [];
  let open: SentStatement[] | undefined;
  for (const statement of statements) {
    if (open === undefined || /^\s*(begin|start transaction)/i.test(statement.sql)) {
      open = [];
      transactions.push(open);
    }
    open.push(statement);
    const reply = statement.response?.reply;
    if (reply === undefined || reply.kind === 'closed' || !reply.state.inTransaction)
      open = undefined;
  }
  // The requests of a text with several statements cannot be told apart.
  return transactions.filter((all) => !all.some(({ sql }) => /;\s*\S/.test(sql)));
}

/** The rule on the requests of a COMMIT that succeeded. */
function checkCommit(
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
