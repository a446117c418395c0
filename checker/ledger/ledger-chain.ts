import { say } from '../../rules/message.ts';
import { render } from '../../rules/render.ts';
import { NO_TIME, type StatedViolation } from '../../rules/violation.ts';
import type { CheckCollector } from '../check.ts';
import { involved } from '../evidence-parts.ts';
import { OK } from '../recorded/operations.ts';
import { excerptAround } from './chain-excerpt.ts';
import { ANY, cellsOf, countAffected, entryEvidence, shown } from './entry-evidence.ts';
import type { JoinedLedger } from './joined-ledger.ts';

/**
 * No account has a duplicate causality id, which would mean that two transfers read the same row.
 */
export function checkCausalityUnique(collector: CheckCollector, ledger: JoinedLedger): number {
  const { table, order } = ledger;
  const writtenAtUs = (row: number): number =>
    ledger.isLoaded(ledger.postingOfRow(row)) ? 0 : ledger.timeOfRow(row);
  for (let i = 1; i < order.length; i++) {
    const before = order[i - 1] as number;
    const row = order[i] as number;
    if (table.account.at(before) !== table.account.at(row)) continue;
    const cid = table.cid.at(row);
    if (table.cid.at(before) !== cid) continue;
    const rows = [before, row].sort((a, b) => writtenAtUs(a) - writtenAtUs(b));
    const atUs = rows.map(writtenAtUs).findLast(Number.isFinite);
    for (const one of rows) countAffected(collector, ledger, ledger.postingOfRow(one));
    collector.add(atUs ?? NO_TIME, () => describeDuplicate(ledger, rows));
  }
  return table.length;
}

/** @param rows the two rows with one causality id, the earlier first */
function describeDuplicate(ledger: JoinedLedger, rows: readonly number[]): StatedViolation {
  const [first = 0, second = 0] = rows;
  const cid = ledger.table.cid.at(first);
  const entry = say`entry ${shown(cid)} of account ${{ key: accountOf(ledger, first) }}`;
  const writers = rows.map((each) => ledger.postingOfRow(each));
  const names = writers.map((writer) => ledger.nameOf(writer)).join(' and ');
  const authors = rows.map((each) => ledger.authorOf(each)).join(' and by ');
  const message = writers.every(
    (writer) => writer >= 0 && ledger.postings.outcome.at(writer) === OK,
  )
    ? say`two committed transfers (${names}) both wrote ${entry}`
    : say`${entry} was written twice: by ${authors}`;
  const evidence = entryEvidence(ledger, {
    expected: `the later transfer reads entry ${shown(cid)} and writes entry ${shown(cid + 1)}`,
    observed: render(say`${entry} exists twice`),
    postings: [
      [ledger.postingOfRow(second), `wrote entry ${shown(cid)} again`],
      [ledger.postingOfRow(first), `wrote entry ${shown(cid)} first`],
    ],
    rows: [{ observed: cellsOf(ledger, second) }],
  });
  return { message, evidence, ops: ledger.opsOfRows(rows), chain: excerptAround(ledger, rows) };
}

function accountOf({ table }: JoinedLedger, row: number): string {
  return table.accountName(table.account.at(row));
}

/** Every account's causality ids run from 0 without a gap. */
export function checkCausalityContiguous(collector: CheckCollector, ledger: JoinedLedger): number {
  const { table, order, starts } = ledger;
  for (let code = 1; code < table.codes; code++) {
    const begin = starts[code] as number;
    const end = starts[code + 1] as number;
    // Only the final read shows that it is missing.
    if (begin === end) collector.add(ledger.log.endUs, () => describeEmpty(ledger, code));
    for (let i = begin; i < end; i++) {
      const row = order[i] as number;
      const previous = i === begin ? -1 : table.cid.at(order[i - 1] as number);
      const cid = table.cid.at(row);
      if (cid === previous + 1 || (cid === previous && i > begin)) continue;
      collector.add(ledger.timeOfRow(row), () => describeGap(ledger, row, previous + 1));
    }
  }
  return table.length;
}

function describeEmpty(ledger: JoinedLedger, code: number): StatedViolation {
  const account = ledger.table.accountName(code);
  const evidence = entryEvidence(ledger, {
    expected: `the initial entry of ${account}`,
    observed: 'no entry',
    postings: [],
    rows: [{ expected: [account, '0', '0', '0'] }],
  });
  const load = ledger.log.loads.find(
    ({ value }) => value && value.from <= code && code < value.until,
  );
  const loader = load && {
    transactions: [involved(load, 'was reported to have inserted the initial entry')],
  };
  return {
    message: say`account ${{ key: account }} has no entries, not even its initial one`,
    evidence: { ...evidence, ...loader },
    ops: load === undefined ? [] : [load.index],
    chain: { account, entries: [{ entry: 0, amount: 0, balance: 0, state: 'missing' }] },
  };
}

/** @param row the first entry after the gap */
function describeGap(ledger: JoinedLedger, row: number, missing: number): StatedViolation {
  const [account, cid] = [accountOf(ledger, row), shown(ledger.table.cid.at(row))];
  const message = [
    ...say`account ${{ key: account }} is missing entry ${shown(missing)}, `,
    ...say`but has entry ${cid}, written by ${ledger.authorOf(row)}`,
  ];
  const evidence = entryEvidence(ledger, {
    expected: `entry ${shown(missing)}`,
    observed: `entry ${cid}`,
    postings: [[ledger.postingOfRow(row), 'wrote the entry after the gap']],
    rows: [{ expected: [account, shown(missing), ANY, ANY] }],
  });
  return { message, evidence, ops: ledger.opsOfRows([row]), chain: excerptAround(ledger, [row]) };
}

/**
 * Every balance equals the previous balance plus the row's amount, starting from 0. If the previous
 * id is duplicated, either row is accepted. If it is missing, the row is skipped, because other
 * checks report that.
 */
export function checkBalanceChain(collector: CheckCollector, ledger: JoinedLedger): number {
  const { table, order } = ledger;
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
    if (follows(ledger, tiesFrom, tiesUntil, row)) continue;
    const link = tiesFrom === tiesUntil ? undefined : order[tiesFrom];
    countAffected(collector, ledger, ledger.postingOfRow(row));
    collector.add(ledger.timeOfRow(row), () => describeBalance(ledger, row, link));
  }
  return table.length;
}

/** @param link the previous entry of the account */
function describeBalance(
  ledger: JoinedLedger,
  row: number,
  link: number | undefined,
): StatedViolation {
  const { table } = ledger;
  const previous = link === undefined ? 0 : table.balance.at(link);
  const [amount, balance] = [table.amount.at(row), table.balance.at(row)];
  const message = [
    ...say`${ledger.authorOf(row)} added ${shown(amount)} to account ${{ key: accountOf(ledger, row) }}, `,
    ...say`but its balance went from ${shown(previous)} to ${shown(balance)} `,
    ...say`(causality_id ${shown(table.cid.at(row))})`,
  ];
  const evidence = entryEvidence(ledger, {
    expected: `balance ${shown(previous + amount)}`,
    observed: `balance ${shown(balance)}`,
    postings: [
      [ledger.postingOfRow(row), 'wrote the wrong balance'],
      [link === undefined ? -1 : ledger.postingOfRow(link), 'wrote the previous balance'],
    ],
    rows: [{ expected: cellsOf(ledger, row, previous + amount), observed: cellsOf(ledger, row) }],
  });
  const ops = ledger.opsOfRows(link === undefined ? [row] : [link, row]);
  return { message, evidence, ops, chain: excerptAround(ledger, [row]) };
}

/** Whether a row continues one of the rows `order[from..until)`, its possible predecessors. */
function follows(ledger: JoinedLedger, from: number, until: number, row: number): boolean {
  const { table, order } = ledger;
  const cid = table.cid.at(row);
  const opening = table.balance.at(row) - table.amount.at(row);
  if (from === until) return cid !== 0 || opening === 0;
  if (table.cid.at(order[from] as number) !== cid - 1) return true;
  for (let i = from; i < until; i++) {
    if (table.balance.at(order[i] as number) === opening) return true;
  }
  return false;
}
