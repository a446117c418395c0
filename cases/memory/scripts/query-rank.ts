import { kindOf, verbOf } from '../../../base/sql-text/kind.ts';
import { tablesOf } from '../../../base/sql-text/tables.ts';
import { codeTokensOf, mentions } from '../../../base/sql-text/tokens.ts';

const RANKS = { other: 0, change: 1, read: 2, readOfTable: 3 };

/**
 * The *queries* of a file are its statements of the highest rank. A file is not tested unless one of
 * them runs, however many INSERTs have filled its tables, and although `SELECT 1` works.
 */
export function queryRankOf(sql: string): number {
  const verb = verbOf(sql);
  if (verb === 'update' || verb === 'delete') return RANKS.change;
  // What it executes is not known, because its PREPARE has failed or was left out.
  if (verb === 'execute') return RANKS.readOfTable;
  if (verb === 'select' || verb === 'table')
    return tablesOf(codeTokensOf(sql)).length > 0 ? RANKS.readOfTable : RANKS.read;
  if (kindOf(sql) !== 'other') return RANKS.other;
  // Its first word may be mistyped.
  const tokens = codeTokensOf(sql);
  if (mentions(tokens, 'from')) return RANKS.readOfTable;
  return mentions(tokens, 'set', 'values') ? RANKS.change : RANKS.other;
}
