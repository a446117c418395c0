import { counted } from '../../base/counted.ts';
import type { DifferingRows } from '../../rules/evidence.ts';
import { say } from '../../rules/message.ts';
import type { StatedViolation } from '../../rules/violation.ts';
import { involved, symptom } from '../evidence-parts.ts';
import type { Op } from '../history.ts';

/** A transfer of the bank cases. */
export interface BankTransfer {
  readonly from: number;
  readonly to: number;
  readonly amount: number;
  /** The balances of `from` and `to` that it read; absent if it failed before it had both. */
  balances?: readonly [from: number, to: number];
}

type Balances = Readonly<Record<string, number>>;

/** Transfers that are kept from before the first wrong read, and again from after it. */
const TRANSFERS_KEPT = 512;
/** With more lost updates than this, the evidence would not be readable. */
const LOSSES_SHOWN = 3;

/** The update of one account by one transfer. */
interface Update {
  readonly op: Op;
  readonly account: number;
  readonly read: number;
  readonly wrote: number;
}

/** An update that a read did not include, although it included the other half of the transfer. */
interface Loss {
  readonly update: Update;
  /** The concurrent update that replaced it, if there is one. */
  readonly rival: Update | undefined;
}

/**
 * Traces the first wrong total of a bank to the transfers that lost the money. Each transfer
 * records the balances that it read, so the balance of an account leads back through the updates
 * that it includes. A transfer that is included in only one of its accounts changed the total.
 */
export class BankLosses {
  private transfers: Op[] = [];
  private wrongRead: Op | undefined = undefined;
  /** Whether the latest read began after the wrong one, and had the right total. */
  isRightAgain = false;

  constructor(private readonly total: number) {}

  observe(op: Op): void {
    const { f, outcome, value } = op;
    if (f === 'transfer' && outcome !== 'fail') this.keep(op);
    else if (f === 'read' && outcome === 'ok') {
      const isRight = sumOf(value as Balances) === this.total;
      if (!isRight) this.wrongRead ??= op;
      this.isRightAgain = isRight && op.invokedAtUs > (this.wrongRead?.completedAtUs ?? Infinity);
    }
  }

  /** Undefined unless the transfers that it finds account for the whole difference. */
  explain(): StatedViolation | undefined {
    const read = this.wrongRead;
    if (read === undefined) return undefined;
    const { transfers } = this;
    const totals = { read, sum: sumOf(read.value as Balances), total: this.total };
    // A transfer after the snapshot may have written the same balance again, so the explanation
    // with the fewest of the concurrent transfers is the safest.
    const earlier = transfers.filter(({ completedAtUs }) => completedAtUs < read.invokedAtUs);
    const updates = transfers.flatMap(updatesOf);
    for (let count = earlier.length; count <= transfers.length; count++) {
      const last = transfers[count - 1]?.index ?? -1;
      const found = explainBy(lossesOf(read, updates, last), totals);
      if (found !== undefined) return found;
    }
    return undefined;
  }

  private keep(transfer: Op): void {
    const { transfers, wrongRead } = this;
    if (wrongRead === undefined) {
      if (transfers.push(transfer) > 2 * TRANSFERS_KEPT) transfers.splice(0, TRANSFERS_KEPT);
    } else if (transfer.invokedAtUs < wrongRead.completedAtUs) transfers.push(transfer);
  }
}

/** The losses if the read saw no transfer after operation `last`; none if that cannot be so. */
function lossesOf(read: Op, all: readonly Update[], last: number): Loss[] {
  const updates = all.filter(({ op }) => op.index <= last);
  const included = new Set<Update>();
  const wanted = new Map(Object.entries(read.value as Balances));
  for (const update of updates.toReversed()) {
    if (wanted.get(String(update.account)) !== update.wrote) continue;
    wanted.set(String(update.account), update.read);
    included.add(update);
  }
  // Each account must lead back to a balance that no later transfer wrote.
  const isOpen = ({ account, wrote, op }: Update): boolean =>
    op.index > last &&
    wanted.get(String(account)) === wrote &&
    all.find((one) => one.account === account)?.read !== wrote;
  if (all.some(isOpen)) return [];
  const seen = new Set([...included].map(({ op }) => op));
  const rivals = [...included].reverse();
  return updates
    .filter((update) => !included.has(update) && seen.has(update.op))
    .map((update) => ({ update, rival: rivalOf(update, rivals) }));
}

function explainBy(losses: readonly Loss[], totals: Totals): StatedViolation | undefined {
  const addsUp = (some: readonly Loss[]): boolean =>
    some.reduce((total, { update }) => total - changeOf(update), totals.total) === totals.sum;
  const overwritten = losses.filter(({ rival }) => rival !== undefined);
  if (addsUp(overwritten)) return describeLostUpdates(overwritten, totals);
  const [only] = losses;
  return only && losses.length === 1 && addsUp(losses) ? describeHalf(only, totals) : undefined;
}

function updatesOf(op: Op): Update[] {
  const { from, to, amount, balances } = op.value as BankTransfer;
  if (balances === undefined) return [];
  return [
    { op, account: from, read: balances[0], wrote: balances[0] - amount },
    { op, account: to, read: balances[1], wrote: balances[1] + amount },
  ];
}

/** The concurrent update that started from the same balance, or else the next one to complete. */
function rivalOf(lost: Update, included: readonly Update[]): Update | undefined {
  const { op } = lost;
  const concurrent = included.filter(
    (other) =>
      other.account === lost.account &&
      other.op.invokedAtUs < op.completedAtUs &&
      op.invokedAtUs < other.op.completedAtUs,
  );
  return (
    concurrent.find(({ read }) => read === lost.read) ??
    concurrent.find((other) => other.op.index > op.index)
  );
}

interface Totals {
  readonly read: Op;
  readonly sum: number;
  readonly total: number;
}

function describeLostUpdates(losses: readonly Loss[], totals: Totals): StatedViolation | undefined {
  const [{ update, rival } = {}] = losses;
  if (update === undefined || rival === undefined) return undefined;
  const shown = losses.slice(0, LOSSES_SHOWN);
  const roles = shown.flatMap((loss) => [
    ...(loss.rival
      ? [involved(loss.rival.op, `${stepOf(loss.rival)}, over the other update`)]
      : []),
    involved(loss.update.op, `${stepOf(loss.update)}; this update was lost`),
  ]);
  const transactions = roles.filter(({ op }, at) => roles.findIndex((one) => one.op === op) === at);
  const more = losses.length > 1 ? `with ${counted(losses.length - 1, 'more lost update')}, ` : '';
  const message = [
    ...say`transfer #${rival.op.index} overwrote the update of transfer #${update.op.index} to account `,
    ...say`${update.account} (${signedOf(update)}); ${more}${describeTotal(totals)}`,
  ];
  return {
    message,
    ops: [...transactions.flatMap(({ op }) => op ?? []), totals.read.index],
    evidence: {
      kind: 'cause',
      component: 'transaction',
      expected: `balance ${rival.wrote + changeOf(update)} after both transfers, or one is rolled back`,
      observed: `balance ${rival.wrote}`,
      transactions,
      ...accountsOf(shown, losses, totals.read),
    },
  };
}

function describeHalf(loss: Loss, totals: Totals): StatedViolation {
  const { read, sum, total } = totals;
  const { op, account } = loss.update;
  const half = `the ${signedOf(loss.update)} on account ${account} is missing`;
  return {
    message: say`only half of transfer #${op.index} is visible: ${half}; ${describeTotal(totals)}`,
    ops: [op.index, read.index],
    evidence: {
      ...symptom(`total ${total}`, `total ${sum}`),
      transactions: [involved(read, 'saw half of the transfer'), involved(op, stepOf(loss.update))],
      ...accountsOf([loss], [loss], read),
    },
  };
}

function describeTotal({ read, sum, total }: Totals): string {
  return `the balances in read #${read.index} sum up to ${sum}, not ${total}`;
}

/** The accounts of the losses that are shown, with their balances had nothing been lost. */
function accountsOf(shown: readonly Loss[], all: readonly Loss[], read: Op) {
  const accounts = [...new Set(shown.map(({ update }) => update.account))];
  const rows: DifferingRows = {
    title: `Balances in read #${read.index}`,
    columns: ['account', 'balance'],
    rows: accounts.map((account) => {
      const balance = (read.value as Balances)[account] ?? 0;
      const lost = all.filter(({ update }) => update.account === account);
      const due = lost.reduce((sum, { update }) => sum + changeOf(update), balance);
      return { expected: [`${account}`, `${due}`], observed: [`${account}`, `${balance}`] };
    }),
    total: new Set(all.map(({ update }) => update.account)).size,
  };
  return { keys: accounts.map((account) => `account ${account}`), rows };
}

function stepOf({ account, read, wrote }: Update): string {
  return `read balance ${read} of account ${account} and wrote ${wrote}`;
}

function changeOf({ read, wrote }: Update): number {
  return wrote - read;
}

function signedOf(update: Update): string {
  return `${changeOf(update) > 0 ? '+' : ''}${changeOf(update)}`;
}

function sumOf(balances: Balances): number {
  return Object.values(balances).reduce((sum, balance) => sum + balance, 0);
}
