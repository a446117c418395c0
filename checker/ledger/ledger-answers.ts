import type { Findings } from '../check.ts';
import type { Op } from '../history.ts';
import { formatVirtualTime } from '../virtual-time.ts';
import type { LedgerEvidence } from './ledger-evidence.ts';
import type { LedgerLog } from './ledger-log.ts';
import { INDEX_MISMATCH, type VerifyValue } from './ledger-ops.ts';

/** Failed verifications that a check points at: the later ones mostly fail as the first did. */
const OPS_SHOWN = 5;

/** Every verification that was answered gave 0. */
export function checkTotalZero(findings: Findings, { verifications }: LedgerLog): number {
  if (!verifications.some((op) => isOk(op) && op.value)) neverAnswered(findings, verifications);
  for (const { index, value, completedAtUs } of verifications.filter(isOk)) {
    if (!value || value.total === '0') continue;
    const text = `the balances of all accounts summed to ${value.total ?? 'NULL'} instead of 0`;
    findings.add(completedAtUs, `${text} (verification #${index})${secondOpinion(value)}`, [index]);
  }
  return verifications.filter(isOk).length;
}

function neverAnswered(findings: Findings, verifications: readonly Op[]): void {
  unanswered(findings, 'no verification was ever answered', verifications);
}

function unanswered(findings: Findings, text: string, failed: readonly Op[]): void {
  const ops = failed.slice(0, OPS_SHOWN).map(({ index }) => index);
  const error = failed.at(-1)?.error;
  findings.inconclusive(error ? `${text}; the latest error was: ${error}` : text, ops);
}

function isOk({ outcome }: Op): boolean {
  return outcome === 'ok';
}

/**
 * The sum is blind to some errors and sensitive to a wrong query: say which it is, data or
 * answer.
 */
function secondOpinion({ total, scanTotal }: VerifyValue): string {
  if (scanTotal === undefined) return '';
  if (scanTotal === total) return '; a scan of the same snapshot agrees, so the data is wrong';
  // A sum over no rows is NULL.
  const isEmpty = total === null && scanTotal === '0';
  if (isEmpty) return '; a scan of the same snapshot gives 0: the table seems to be empty';
  return `; a scan of the same snapshot gives ${scanTotal}, so the answer of the query is wrong`;
}

/** The last balances of the final read sum to 0, added up here and not by the database. */
export function checkFinalTotal(findings: Findings, evidence: LedgerEvidence): number {
  const total = totalOfLast(evidence);
  if (total === 0) return evidence.table.accounts;
  const last = evidence.log.verifications.findLast(isOk);
  const text =
    `the balances of all accounts sum to ${total} instead of 0 at the end; ` +
    `the last verification had found ${last?.value?.total ?? 'nothing'}`;
  findings.add(evidence.log.endUs, text, last && [last.index]);
  return evidence.table.accounts;
}

/** As the verification's query means it: every row that has its account's largest id counts. */
function totalOfLast({ table, order, starts }: LedgerEvidence): number {
  let total = 0;
  for (let code = 0; code < table.codes; code++) {
    const begin = starts[code] as number;
    const end = starts[code + 1] as number;
    for (let i = end - 1; i >= begin; i--) {
      const row = order[i] as number;
      if (table.cid.at(row) !== table.cid.at(order[end - 1] as number)) break;
      total += table.balance.at(row);
    }
  }
  return total;
}

/**
 * A verification succeeded at least once in every `boundUs`, from the first one asked to the end.
 * One that cannot run is no evidence of health, but none of damage either: starvation is
 * `unknown`.
 */
export function checkVerificationRate(findings: Findings, log: LedgerLog): number {
  const { verifications, contract, endUs } = log;
  const boundUs = contract.verificationBoundUs;
  let lastOkUs = verifications[0]?.invokedAtUs ?? 0;
  let failed: Op[] = [];
  for (const op of verifications) {
    if (!isOk(op)) failed.push(op);
    if (op.completedAtUs - lastOkUs > boundUs) break;
    if (!isOk(op)) continue;
    lastOkUs = op.completedAtUs;
    failed = [];
  }
  const inParts = verifications.filter(({ value }) => value?.parts !== undefined).length;
  const why = 'since the whole query was cancelled for its memory';
  if (inParts > 0) findings.note = `${inParts} of ${verifications.length} asked in parts, ${why}`;
  if (verifications.length === 0) findings.inconclusive('no verification was ever asked for');
  else if (!verifications.some(isOk)) neverAnswered(findings, verifications);
  else if (endUs - lastOkUs > boundUs) {
    const span = `${boundUs / 1_000_000} s from ${formatVirtualTime(lastOkUs)} on`;
    unanswered(findings, `no verification succeeded for more than ${span}`, failed);
  }
  return verifications.length;
}

/** ADMIN CHECK TABLE, asked at the end, found no difference between indexes and rows. */
export function checkIndexMatchesRecord(findings: Findings, log: LedgerLog): number {
  const last = log.adminChecks.at(-1);
  if (last === undefined) {
    findings.inconclusive('ADMIN CHECK TABLE was not run');
    return 0;
  }
  if (isOk(last)) return 1;
  const { index, error = '', completedAtUs: atUs } = last;
  if (INDEX_MISMATCH.test(error)) {
    findings.add(atUs, `ADMIN CHECK TABLE found indexes and rows to differ: ${error}`, [index]);
    return 1;
  }
  findings.inconclusive(`ADMIN CHECK TABLE could not run: ${error}`, [index]);
  return 0;
}
