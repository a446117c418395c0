import type { Findings } from '../check.ts';
import { OK } from '../recorded/operations.ts';
import { excerptAround } from './chain-excerpt.ts';
import type { LedgerEvidence } from './ledger-evidence.ts';

/**
 * No account has a duplicate causality id, which would mean that two transfers read the same row.
 */
export function checkCausalityUnique(findings: Findings, evidence: LedgerEvidence): number {
  const { table, order, postings } = evidence;
  for (let i = 1; i < order.length; i++) {
    const before = order[i - 1] as number;
    const row = order[i] as number;
    if (table.account.at(before) !== table.account.at(row)) continue;
    const cid = table.cid.at(row);
    if (table.cid.at(before) !== cid) continue;
    const rows = [before, row].sort((a, b) => evidence.timeOfRow(a) - evidence.timeOfRow(b));
    const entry = `entry ${shown(cid)} of account ${accountOf(evidence, row)}`;
    const writers = rows.map((each) => evidence.postingOfRow(each));
    const names = writers.map((writer) => evidence.nameOf(writer)).join(' and ');
    const authors = rows.map((each) => evidence.authorOf(each)).join(' and by ');
    const text = writers.every((writer) => writer >= 0 && postings.outcome.at(writer) === OK)
      ? `two committed transfers (${names}) both wrote ${entry}`
      : `${entry} was written twice: by ${authors}`;
    const times = rows.map((each) => evidence.timeOfRow(each));
    const atUs = times.findLast(Number.isFinite) ?? Number.POSITIVE_INFINITY;
    findings.addWithoutEvidence(atUs, text, evidence.opsOfRows(rows), () =>
      excerptAround(evidence, rows),
    );
  }
  return table.length;
}

function accountOf({ table }: LedgerEvidence, row: number): string {
  return table.accountName(table.account.at(row));
}

/** Every account's causality ids run from 0 without a gap. */
export function checkCausalityContiguous(findings: Findings, evidence: LedgerEvidence): number {
  const { table, order, starts } = evidence;
  for (let code = 1; code < table.codes; code++) {
    const begin = starts[code] as number;
    const end = starts[code + 1] as number;
    if (begin === end) {
      const account = table.accountName(code);
      const text = `account ${account} has no entries, not even its initial one`;
      const missing = { entry: 0, amount: 0, balance: 0, state: 'missing' } as const;
      // Only the final read shows that it is missing.
      findings.addWithoutEvidence(evidence.log.endUs, text, [], () => ({
        account,
        entries: [missing],
      }));
    }
    for (let i = begin; i < end; i++) {
      const row = order[i] as number;
      const previous = i === begin ? -1 : table.cid.at(order[i - 1] as number);
      const cid = table.cid.at(row);
      if (cid === previous + 1 || (cid === previous && i > begin)) continue;
      const text =
        `account ${table.accountName(code)} is missing entry ${shown(previous + 1)}, ` +
        `but has entry ${shown(cid)}, written by ${evidence.authorOf(row)}`;
      const ops = evidence.opsOfRows([row]);
      findings.addWithoutEvidence(evidence.timeOfRow(row), text, ops, () =>
        excerptAround(evidence, [row]),
      );
    }
  }
  return table.length;
}

/**
 * Every balance equals the previous balance plus the row's amount, starting from 0. If the previous
 * id is duplicated, either row is accepted. If it is missing, the row is skipped, because other
 * checks report that.
 */
export function checkBalanceChain(findings: Findings, evidence: LedgerEvidence): number {
  const { table, order } = evidence;
  let tiesFrom = 0;
  let tiesUntil = 0;
  for (let i = 0; i < order.length; i++) {
    const row = order[i] as number;
    const before = i === 0 ? -1 : (order[i - 1] as number);
    if (before < 0 || table.account.at(before) !== table.account.at(row)) {
      tiesFrom = i;
      tiesUntil = i;
    } else if (table.cid.at(before) !== table.cid.at(row)) {
      tiesFrom = tiesUntil;
      tiesUntil = i;
    }
    if (follows(evidence, tiesFrom, tiesUntil, row)) continue;
    const link = tiesFrom === tiesUntil ? undefined : order[tiesFrom];
    const previous = link === undefined ? 0 : table.balance.at(link);
    const text =
      `${evidence.authorOf(row)} added ${shown(table.amount.at(row))} to account ` +
      `${accountOf(evidence, row)}, but its balance went from ${shown(previous)} to ` +
      `${shown(table.balance.at(row))} (entry ${shown(table.cid.at(row))})`;
    const ops = evidence.opsOfRows(link === undefined ? [row] : [link, row]);
    findings.addWithoutEvidence(evidence.timeOfRow(row), text, ops, () =>
      excerptAround(evidence, [row]),
    );
  }
  return table.length;
}

/** Whether a row continues one of the rows `order[from..until)`, its possible predecessors. */
function follows(evidence: LedgerEvidence, from: number, until: number, row: number): boolean {
  const { table, order } = evidence;
  const cid = table.cid.at(row);
  const opening = table.balance.at(row) - table.amount.at(row);
  if (from === until) return cid !== 0 || opening === 0;
  if (table.cid.at(order[from] as number) !== cid - 1) return true;
  for (let i = from; i < until; i++) {
    if (table.balance.at(order[i] as number) === opening) return true;
  }
  return false;
}

function shown(value: number): string {
  return Number.isNaN(value) ? 'NULL' : String(value);
}
