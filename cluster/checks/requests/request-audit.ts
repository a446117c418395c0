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
import type { SentStatement } from '../../inspect/traffic.ts';
import type { Truth } from '../../inspect/truth.ts';
import type { AuditedOperation, SessionCondition } from './audited-operation.ts';
import { checkCommit } from './commit-rules.ts';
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
