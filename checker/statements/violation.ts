import { ER } from '../../base/error-codes.ts';
import { say } from '../../rules/message.ts';
import type { ServerEvidence } from '../../rules/server-evidence.ts';
import type { StatedViolation } from '../../rules/violation.ts';
import type { Deviation } from './deviation.ts';
import { type SentTransaction, type StatementRecord, verbOf } from './record.ts';

/** Maximum number of characters of a statement quoted in a message. */
const SQL_SHOWN = 80;

export interface ImpossibleResponse {
  readonly record: StatementRecord;
  readonly deviation: Deviation;
  /** Those that its transaction has met. */
  readonly schemaChanges: readonly string[];
}

export function excerptOf(sql: string): string {
  const line = sql.replace(/\s+/g, ' ').trim();
  return line.length > SQL_SHOWN ? `${line.slice(0, SQL_SHOWN)}…` : line;
}

export function violationOfResponse(response: ImpossibleResponse): StatedViolation {
  const { record, deviation, schemaChanges } = response;
  const { sql, node, connection, fromUs, transaction } = record;
  const { observed, expected } = deviation;
  const during = schemaChanges.length > 0 ? ` during ${schemaChanges.join(' and ')}` : '';
  return {
    message: say`${verbOf(sql)}${during} ${observed} (expected ${expected}): ${excerptOf(sql)}`,
    variant: variantOf(response),
    evidence: {
      kind: 'symptom',
      expected,
      observed,
      ...(node && { nodes: [node] }),
      statement: { sql, connection, beganUs: fromUs, ...(node && { node }) },
      ...(transaction?.statements.length && { servers: evidenceOf(transaction) }),
    },
  };
}

/** `REPLACE/1062`. A change of partitions takes other code, and so has other defects. */
export function variantOf({
  record,
  deviation: { name },
  schemaChanges,
}: ImpossibleResponse): string {
  // An optimistic transaction learns of a duplicate only at its COMMIT.
  const isDeferred =
    record.sql === 'COMMIT' &&
    name === String(ER.DUP_ENTRY) &&
    record.transaction?.statements.some(({ sql }) => verbOf(sql) === 'REPLACE');
  const verb = isDeferred ? 'REPLACE' : verbOf(record.sql);
  return [verb, name, ...schemaChanges.filter((one) => one === 'change-partitions')].join('/');
}

function evidenceOf({ node, info, statements, operation }: SentTransaction): ServerEvidence {
  const { f: name = 'transaction', process = 0, outcome = 'info' } = operation ?? {};
  const [startTs, commitTs] = [info?.startTs.toString(), info?.commitTs?.toString()];
  const transaction = {
    name,
    process,
    outcome,
    node,
    startTs,
    commitTs,
    protocol: info?.protocol,
    statements,
  };
  return { transactions: [transaction], keys: [], regionChanges: [], gaps: [] };
}
