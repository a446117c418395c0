import { say } from '../../rules/message.ts';
import { NO_TIME, type StatedViolation } from '../../rules/violation.ts';
import type { CheckCollector } from '../check.ts';
import { FAIL, OK } from '../recorded/operations.ts';
import { excerptAround, excerptWithout } from './chain-excerpt.ts';
import {
  countAffected,
  entryEvidence,
  foundCells,
  pairedByAccount,
  requestedCells,
} from './entry-evidence.ts';
import type { JoinedLedger } from './joined-ledger.ts';

/**
 * Every posting group has exactly two rows, in two accounts, whose amounts cancel out. The
 * exception is an initial row, which is alone and has amount 0 and causality id 0.
 */
export function checkPostingPairs(collector: CheckCollector, ledger: JoinedLedger): number {
  const { groups, firstRow, secondRow, rowCount } = ledger;
  let transfers = 0;
  for (let group = 0; group < groups.count; group++) {
    const first = firstRow[group] as number;
    const second = secondRow[group] as number;
    const count = rowCount[group] as number;
    if (count === 1 && isLoaderRow(ledger, first)) continue;
    transfers++;
    if (count === 2 && cancel(ledger, first, second)) continue;
    countAffected(collector, ledger, ledger.postingOfGroup[group] as number);
    collector.add(ledger.timeOfRow(first), () => ({
      message: say`${unpaired(ledger.authorOf(first), count)}: ${rowTexts(ledger, first, second)}`,
      ...aboutGroup(ledger, group, 'two entries whose amounts cancel out'),
    }));
  }
  return transfers;
}

function unpaired(author: string, count: number): string {
  if (count === 1) return `only one of the two entries of ${author} is in the table`;
  if (count === 2) return `the two entries of ${author} do not cancel each other`;
  return `${author} wrote ${count} entries instead of two`;
}

/** Every acknowledged posting is visible, with exactly the requested rows. */
export function checkAckedPresent(collector: CheckCollector, ledger: JoinedLedger): number {
  const { postings } = ledger;
  let acknowledged = 0;
  for (let posting = 0; posting < postings.length; posting++) {
    if (postings.outcome.at(posting) !== OK) continue;
    acknowledged++;
    const group = ledger.groupOfPosting[posting] as number;
    if (group >= 0 && ledger.rowCount[group] === 2 && matchesRequest(ledger, posting, group))
      continue;
    countAffected(collector, ledger, posting);
    collector.add(ledger.timeOfPosting(posting), () => describeAcked(ledger, posting, group));
  }
  return acknowledged;
}

function describeAcked(ledger: JoinedLedger, posting: number, group: number): StatedViolation {
  const requested = requestedText(ledger, posting);
  const transfer = `committed transfer ${ledger.nameOf(posting)}`;
  if (group >= 0) {
    const message = say`${transfer} is in the table as ${foundText(ledger, group)}, not as ${requested}`;
    return { message, ...aboutGroup(ledger, group, requested) };
  }
  const { a, b, amount } = ledger.postings;
  const moved = `${amount.at(posting)} from acc${b.at(posting)} to acc${a.at(posting)}`;
  return {
    message: say`${transfer} is not in the table: it moved ${moved}`,
    evidence: entryEvidence(ledger, {
      expected: requested,
      observed: 'neither entry',
      postings: [[posting, 'was reported as committed']],
      rows: pairedByAccount(requestedCells(ledger, posting), []),
    }),
    ops: [ledger.postings.op.at(posting)],
    chain: excerptWithout(ledger, posting),
  };
}

/** Compares the rows of a group with those that its transfer requested, unless that failed. */
function aboutGroup(
  ledger: JoinedLedger,
  group: number,
  expected: string,
): Omit<StatedViolation, 'message'> {
  const posting = ledger.postingOfGroup[group] as number;
  const first = ledger.firstRow[group] as number;
  const isDue = posting >= 0 && ledger.postings.outcome.at(posting) !== FAIL;
  const requested = isDue ? requestedCells(ledger, posting) : [];
  const evidence = entryEvidence(ledger, {
    expected,
    observed: foundText(ledger, group),
    postings: [[posting, isDue ? 'wrote these entries' : 'was reported as failed']],
    rows: pairedByAccount(requested, foundCells(ledger, group)),
  });
  return { evidence, ops: ledger.opsOfRows([first]), chain: excerptAround(ledger, [first]) };
}

/** Every visible posting matches a request that was not reported as failed. */
export function checkNoPhantom(collector: CheckCollector, ledger: JoinedLedger): number {
  const { postings, groups, firstRow, rowCount, postingOfGroup } = ledger;
  let transfers = 0;
  for (let group = 0; group < groups.count; group++) {
    const first = firstRow[group] as number;
    const posting = postingOfGroup[group] as number;
    const failed = posting >= 0 && postings.outcome.at(posting) === FAIL;
    if (posting < 0 && rowCount[group] === 1 && isLoaderRow(ledger, first)) continue;
    transfers++;
    if (posting >= 0 && !failed && matchesRequest(ledger, posting, group)) continue;
    const atUs = posting < 0 ? NO_TIME : ledger.timeOfPosting(posting);
    countAffected(collector, ledger, posting);
    collector.add(atUs, () => describePhantom(ledger, posting, group));
  }
  return transfers;
}

function describePhantom(ledger: JoinedLedger, posting: number, group: number): StatedViolation {
  const found = foundText(ledger, group);
  if (posting >= 0 && ledger.postings.outcome.at(posting) !== FAIL) {
    const requested = requestedText(ledger, posting);
    const message = say`transfer ${ledger.nameOf(posting)} is in the table as ${found}, not as ${requested}`;
    return { message, ...aboutGroup(ledger, group, requested) };
  }
  const message =
    posting < 0
      ? say`the table has entries that no transfer wrote: ${found}`
      : say`transfer #${ledger.postings.op.at(posting)} was reported as failed, but is in the table: ${found}`;
  return { message, ...aboutGroup(ledger, group, 'no entry') };
}

function isLoaderRow(ledger: JoinedLedger, row: number): boolean {
  const { table, log } = ledger;
  const account = table.account.at(row);
  const known = log.aged
    ? log.aged.find(account, BigInt(table.group(row))) === account - 1
    : account <= table.accounts;
  return known && table.amount.at(row) === 0 && table.cid.at(row) === 0;
}

function cancel(ledger: JoinedLedger, first: number, second: number): boolean {
  const { account, amount } = ledger.table;
  return account.at(first) !== account.at(second) && amount.at(first) + amount.at(second) === 0;
}

/** Whether a group's rows are distinct, and each is one that its posting requested. */
function matchesRequest(ledger: JoinedLedger, posting: number, group: number): boolean {
  const first = ledger.firstRow[group] as number;
  const second = ledger.secondRow[group] as number;
  const side = sideOf(ledger, posting, first);
  if (side === 0 || second < 0) return side !== 0;
  return sideOf(ledger, posting, second) === -side && ledger.rowCount[group] === 2;
}

/** 1 if the row is the posting's credit, -1 if it is its debit, and 0 otherwise. */
function sideOf({ postings, table }: JoinedLedger, posting: number, row: number): number {
  const account = table.account.at(row);
  const side = account === postings.a.at(posting) ? 1 : -1;
  if (side < 0 && account !== postings.b.at(posting)) return 0;
  if (table.cid.at(row) !== (side > 0 ? postings.cidA : postings.cidB).at(posting)) return 0;
  return table.amount.at(row) === side * postings.amount.at(posting) ? side : 0;
}

function requestedText(ledger: JoinedLedger, posting: number): string {
  const { a, b, amount, cidA, cidB } = ledger.postings;
  const sum = amount.at(posting);
  const sideA = entryText(sum, `acc${a.at(posting)}`, cidA.at(posting));
  return `${sideA} and ${entryText(-sum, `acc${b.at(posting)}`, cidB.at(posting))}`;
}

function foundText(ledger: JoinedLedger, group: number): string {
  const first = ledger.firstRow[group] as number;
  const more = (ledger.rowCount[group] as number) - 2;
  const texts = rowTexts(ledger, first, ledger.secondRow[group] as number);
  return more > 0 ? `${texts} and ${more} more` : texts;
}

function rowTexts(ledger: JoinedLedger, first: number, second: number): string {
  const { table } = ledger;
  const text = (row: number): string => {
    const account = table.accountName(table.account.at(row));
    return entryText(table.amount.at(row), account, table.cid.at(row));
  };
  return second < 0 ? text(first) : `${text(first)} and ${text(second)}`;
}

function entryText(amount: number, account: string, entry: number): string {
  return `${amount < 0 ? '' : '+'}${amount} on ${account} (causality_id ${entry})`;
}
