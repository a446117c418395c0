/** The rules that compare the statements of a transaction with its mutations. */

import { counted } from '../../../base/counted.ts';
import { say } from '../../../rules/message.ts';
import { resultOf } from '../../inspect/sent-statements.ts';
import type { SentStatement } from '../../inspect/traffic.ts';
import type { TableShape, Truth } from '../../inspect/truth.ts';
import type { Mutation } from '../../mvcc/request.ts';
import { keyPart } from '../message-parts.ts';
import type { AuditedOperation, FaultyStatement } from './audited-operation.ts';

/** An INSERT of literal rows, each of which becomes a new row. */
const PLAIN_INSERT = /^\s*insert\s+into\s+`?(\w+)`?\s*(?:\([^)]*\))?\s*values\s*\(/i;
const PLAIN_UPDATE = /^\s*update\s+`?(\w+)`?\s+set\b/i;
const NO_WRITE = /^\s*(select|begin|start|commit|set)\b/i;

/** The writes of a transaction to one table. */
interface Written extends AuditedOperation {
  readonly table: TableShape;
  readonly inserts: readonly SentStatement[];
  readonly updates: readonly SentStatement[];
  /** Rows in the VALUES of the inserts. */
  readonly inserted: number;
  readonly mutations: readonly Mutation[];
}

/** Examines only a committed transaction whose writes are plain INSERT and UPDATE statements. */
export function checkWrites(
  statements: readonly SentStatement[],
  truth: Truth,
  audited: AuditedOperation,
): FaultyStatement | undefined {
  const last = statements.at(-1);
  const reply = last?.response?.reply;
  if (last === undefined || reply?.kind !== 'result' || reply.state.inTransaction) return undefined;
  const prewrites = last.requests.flatMap(({ request: { body } }) =>
    body.kind === 'prewrite' ? body : [],
  );
  const isCommit = /^\s*commit/i.test(last.sql);
  const writes = statements.filter(({ sql }) => !NO_WRITE.test(sql));
  const isWhole = !isCommit || /^\s*(begin|start)/i.test(statements[0]?.sql ?? '');

  // An autocommit statement may have been retried, with other keys.
  const isRetried = new Set(prewrites.map(({ startTs }) => startTs)).size > 1;
  if (
    !isWhole ||
    isRetried ||
    !writes.every(isPlainWrite) ||
    audited.settings.has('schema changes')
  ) {
    if (prewrites.length > 0) audited.skipped['requests.rows-sent']++;
    return undefined;
  }
  const all = prewrites.flatMap(({ mutations }) => mutations);
  const mutations = [...new Map(all.map((one) => [one.key.encoded, one])).values()];
  const seenTs = Math.max(
    0,
    ...prewrites.flatMap(({ startTs, forUpdateTs }) => [startTs, forUpdateTs]),
  );
  for (const table of writes.length === 0 ? [] : truth.tables()) {
    const of = (pattern: RegExp): SentStatement[] =>
      writes.filter(
        ({ sql }) => pattern.exec(sql)?.[1]?.toLowerCase() === table.name.toLowerCase(),
      );
    const inserts = of(PLAIN_INSERT);
    const inserted = inserts.reduce((sum, one) => sum + rowsIn(one), 0);
    const written = { ...audited, table, inserts, updates: of(PLAIN_UPDATE), inserted, mutations };
    const faulty =
      lostRows(written) ?? overwrittenRow(written, truth, seenTs) ?? wrongIndex(written);
    if (faulty !== undefined) return faulty;
  }
  return undefined;
}

function isPlainWrite(statement: SentStatement): boolean {
  const { sql } = statement;
  const isInsert = PLAIN_INSERT.test(sql) && !/\bon\s+duplicate\b/i.test(sql);
  return (isInsert || PLAIN_UPDATE.test(sql)) && resultOf(statement) !== undefined;
}

/** Counts the tuples in the text, because the affected rows are the audited node's own claim. */
function rowsIn({ sql }: SentStatement): number {
  const values = sql.slice((PLAIN_INSERT.exec(sql)?.[0].length ?? 1) - 1);
  const bare = values.replace(
    /'(?:[^'\\]|\\.)*'|"(?:[^"\\]|\\.)*"|(?:--\s|#).*|\/\*[\s\S]*?\*\//g,
    '',
  );
  let [depth, rows] = [0, 0];
  for (const character of bare) {
    if (character === '(' && depth++ === 0) rows++;
    else if (character === ')') depth--;
  }
  return rows;
}

function putsIn({ mutations }: Written, space: string): Mutation[] {
  return mutations.filter(
    ({ key, op }) => key.space.name === space && (op === 'put' || op === 'insert'),
  );
}

function lostRows(written: Written): FaultyStatement | undefined {
  const {
    table,
    inserts: [statement],
    inserted,
  } = written;
  const sent = putsIn(written, table.name).length;
  if (statement === undefined) return undefined;
  written.examined['requests.rows-sent']++;
  if (sent >= inserted) return undefined;
  const rows = counted(inserted, 'row');
  return {
    statement,
    rule: 'requests.rows-sent',
    clause: say`returned success for an INSERT of ${rows} into ${table.name} by ${written.operation}, but sent ${sent || 'none'} of them to the stores`,
    expected: `a prewrite of ${rows}`,
    observed:
      sent === 0
        ? 'none of the inserted rows was prewritten'
        : `a prewrite of ${counted(sent, 'row')}`,
    keys: [],
  };
}

function overwrittenRow(
  written: Written,
  truth: Truth,
  seenTs: number,
): FaultyStatement | undefined {
  const {
    table,
    inserts: [statement],
    updates,
  } = written;
  if (statement === undefined || updates.length > 0) return undefined;
  // The store itself checks that the key of an `insert` is absent.
  for (const { key } of putsIn(written, table.name).filter(({ op }) => op === 'put')) {
    written.examined['requests.no-overwrite']++;
    const [{ row = '' } = {}] = truth.rowAt(key, seenTs);
    if (row === '') continue;
    return {
      statement,
      rule: 'requests.no-overwrite',
      clause: say`overwrote the existing row ${keyPart(key)} with the INSERT of ${written.operation}`,
      expected: 'a new row under an unused key',
      observed: `the key already held (${row})`,
      keys: [key],
    };
  }
  return undefined;
}

function wrongIndex(written: Written): FaultyStatement | undefined {
  const {
    table,
    inserts: [insert],
    updates: [update],
    inserted,
    mutations,
  } = written;
  for (const index of table.indexes) {
    if (insert ?? update) written.examined['requests.index-entries']++;
    const puts = putsIn(written, index);
    const deletes = mutations.filter(({ key, op }) => key.space.name === index && op === 'delete');
    if (insert !== undefined && puts.length < inserted) {
      return {
        statement: insert,
        rule: 'requests.index-entries',
        clause: say`inserted ${counted(inserted, 'row')} for ${written.operation} without their entries in the index ${index}`,
        expected: `one entry in ${index} for each of the ${inserted}`,
        observed: `the prewrites had ${puts.length}`,
        keys: putsIn(written, table.name).map(({ key }) => key),
      };
    }
    if (update === undefined || puts.length - deletes.length <= inserted) continue;
    return {
      statement: update,
      rule: 'requests.index-entries',
      clause: say`added entries to the index ${index} for the UPDATE of ${written.operation}, but did not delete the old ones`,
      expected: 'one deleted index entry for each added one',
      observed: `${puts.length - inserted} added, ${deletes.length} deleted`,
      keys: puts.map(({ key }) => key),
    };
  }
  return undefined;
}
