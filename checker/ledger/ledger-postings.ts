import type { Findings } from '../check.ts';
import { FAIL, OK } from '../recorded/operations.ts';
import { excerptAround, excerptWithout } from './chain-excerpt.ts';
import type { LedgerEvidence } from './ledger-evidence.ts';

/**
 * Every posting group has exactly two rows, in two accounts, whose amounts cancel out. The
 * exception is an initial row, which is alone and has amount 0 and causality id 0.
 */
export function checkPostingPairs(findings: Findings, evidence: LedgerEvidence): number {
  const { groups, firstRow, secondRow, rowCount } = evidence;
  for (let group = 0; group < groups.count; group++) {
    const first = firstRow[group] as number;
    const second = secondRow[group] as number;
    const count = rowCount[group] as number;
    if (count === 1 && isLoaderRow(evidence, first)) continue;
    if (count === 2 && cancel(evidence, first, second)) continue;
    const text = `${unpaired(evidence.authorOf(first), count)}: ${rowTexts(evidence, first, second)}`;
    const ops = evidence.opsOfRows([first]);
    findings.addWithoutEvidence(evidence.timeOfRow(first), text, ops, () =>
      excerptAround(evidence, [first]),
    );
  }
  return groups.count;
}

function unpaired(author: string, count: number): string {
  if (count === 1) return `only one of the two entries of ${author} is in the table`;
  if (count === 2) return `the two entries of ${author} do not cancel each other`;
  return `${author} wrote ${count} entries instead of two`;
}

/** Every acknowledged posting is visible, with exactly the requested rows. */
export function checkAckedPresent(findings: Findings, evidence: LedgerEvidence): number {
  const { postings } = evidence;
  let acknowledged = 0;
  for (let posting = 0; posting < postings.length; posting++) {
    if (postings.outcome.at(posting) !== OK) continue;
    acknowledged++;
    const group = evidence.groupOfPosting[posting] as number;
    if (group >= 0 && evidence.rowCount[group] === 2 && matchesRequest(evidence, posting, group))
      continue;
    const absent = group < 0;
    const requested = requestedText(evidence, posting);
    const seen = absent
      ? `is not in the table: ${requested}`
      : `is in the table as ${foundText(evidence, group)}, not as ${requested}`;
    const text = `committed transfer ${evidence.nameOf(posting)} ${seen}`;
    const first = evidence.firstRow[group] as number;
    findings.addWithoutEvidence(
      postings.completedAtUs.at(posting),
      text,
      [postings.op.at(posting)],
      () => (absent ? excerptWithout(evidence, posting) : excerptAround(evidence, [first])),
    );
  }
  return acknowledged;
}

/** Every visible posting matches a request that was not reported as failed. */
export function checkNoPhantom(findings: Findings, evidence: LedgerEvidence): number {
  const { postings, groups, firstRow, rowCount, postingOfGroup } = evidence;
  for (let group = 0; group < groups.count; group++) {
    const first = firstRow[group] as number;
    const posting = postingOfGroup[group] as number;
    const failed = posting >= 0 && postings.outcome.at(posting) === FAIL;
    if (posting < 0 && rowCount[group] === 1 && isLoaderRow(evidence, first)) continue;
    if (posting >= 0 && !failed && matchesRequest(evidence, posting, group)) continue;
    const found = foundText(evidence, group);
    const chain = () => excerptAround(evidence, [first]);
    if (posting < 0) {
      const text = `the table has entries that no transfer wrote: ${found}`;
      findings.addWithoutEvidence(Number.POSITIVE_INFINITY, text, [], chain);
    } else {
      const [op, requested] = [postings.op.at(posting), requestedText(evidence, posting)];
      const text = failed
        ? `transfer #${op} was reported as failed, but is in the table: ${found}`
        : `transfer ${evidence.nameOf(posting)} is in the table as ${found}, not as ${requested}`;
      findings.addWithoutEvidence(postings.completedAtUs.at(posting), text, [op], chain);
    }
  }
  return groups.count;
}

function isLoaderRow(evidence: LedgerEvidence, row: number): boolean {
  const { table } = evidence;
  const known = table.account.at(row) <= table.accounts;
  return known && table.amount.at(row) === 0 && table.cid.at(row) === 0;
}

function cancel(evidence: LedgerEvidence, first: number, second: number): boolean {
  const { account, amount } = evidence.table;
  return account.at(first) !== account.at(second) && amount.at(first) + amount.at(second) === 0;
}

/** Whether a group's rows are distinct, and each is one that its posting requested. */
function matchesRequest(evidence: LedgerEvidence, posting: number, group: number): boolean {
  const first = evidence.firstRow[group] as number;
  const second = evidence.secondRow[group] as number;
  const side = sideOf(evidence, posting, first);
  if (side === 0 || second < 0) return side !== 0;
  return sideOf(evidence, posting, second) === -side && evidence.rowCount[group] === 2;
}

/** 1 if the row is the posting's credit, -1 if it is its debit, and 0 otherwise. */
function sideOf({ postings, table }: LedgerEvidence, posting: number, row: number): number {
  const account = table.account.at(row);
  const side = account === postings.a.at(posting) ? 1 : -1;
  if (side < 0 && account !== postings.b.at(posting)) return 0;
  if (table.cid.at(row) !== (side > 0 ? postings.cidA : postings.cidB).at(posting)) return 0;
  return table.amount.at(row) === side * postings.amount.at(posting) ? side : 0;
}

function requestedText(evidence: LedgerEvidence, posting: number): string {
  const { a, b, amount, cidA, cidB } = evidence.postings;
  const sum = amount.at(posting);
  const sideA = entryText(sum, `acc${a.at(posting)}`, cidA.at(posting));
  return `${sideA} and ${entryText(-sum, `acc${b.at(posting)}`, cidB.at(posting))}`;
}

function foundText(evidence: LedgerEvidence, group: number): string {
  const first = evidence.firstRow[group] as number;
  const more = (evidence.rowCount[group] as number) - 2;
  const texts = rowTexts(evidence, first, evidence.secondRow[group] as number);
  return more > 0 ? `${texts} and ${more} more` : texts;
}

function rowTexts(evidence: LedgerEvidence, first: number, second: number): string {
  const { table } = evidence;
  const text = (row: number): string => {
    const account = table.accountName(table.account.at(row));
    return entryText(table.amount.at(row), account, table.cid.at(row));
  };
  return second < 0 ? text(first) : `${text(first)} and ${text(second)}`;
}

function entryText(amount: number, account: string, entry: number): string {
  return `${amount < 0 ? '' : '+'}${amount} on ${account} (entry ${entry})`;
}
