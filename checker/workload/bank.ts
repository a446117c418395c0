import { StreamingChecker } from '../recorded/checker.ts';
import type { OperationEvent } from '../recorded/event-reader.ts';
import { FAIL, OK } from '../recorded/operations.ts';
import { NIL, type Scalars } from '../recorded/scalars.ts';
import { MAP, type Tape } from '../recorded/tape.ts';

/**
 * Transfers move money between accounts. Every read of all accounts is a snapshot, so its sum is
 * constant and no balance is negative. Empty accounts may be absent.
 */
export class BankChecker extends StreamingChecker {
  readonly names = ['read', 'transfer'];
  private readonly read = this.scalars.codeOf('read');
  private readonly accounts = new BankAccounts(this.scalars);
  private sum = this.total;
  private reads = 0;
  private hasTransfers = false;
  private mayHaveMoved = false;

  /** @param total sum of all balances; absent: that of the first read */
  constructor(
    scalars: Scalars,
    private readonly total?: number,
  ) {
    super(scalars);
  }

  override begin(_operation: number, { f, tape, value }: OperationEvent): void {
    if (f !== this.read) this.accounts.transfer(tape, value);
  }

  end(operation: number, outcome: number, { f, tape, value }: OperationEvent): void {
    if (f !== this.read) {
      this.hasTransfers = true;
      this.mayHaveMoved ||= outcome !== FAIL;
      return;
    }
    if (outcome !== OK) return;
    if (!tape.isCollection(value)) {
      throw tape.unexpected(value, 'expected a read with a balance for each account');
    }
    this.reads++;
    const add = (name: string, problem: string, ...values: [string, string]): void => {
      const explain = (reader: string) => ({ text: `${reader} ${problem}`, values });
      this.log.add(name, [operation], explain, () => `read ${tape.textAt(value)}`);
    };
    let sum = 0;
    let lowest = 0;
    for (let node = value + 1; node < tape.after(value); node = tape.after(node)) {
      if (tape.kinds[value] === MAP) {
        this.accounts.read(operation, tape.codeAt(node), tape.numberAt(tape.after(node)));
        node = tape.after(node);
      }
      const balance = tape.numberAt(node);
      if (Number.isNaN(balance)) {
        if (tape.codeAt(node) !== NIL) throw tape.unexpected(node, 'expected a balance');
        add('missing-balance', 'read an account without a balance', 'a balance', 'NULL');
        return;
      }
      sum += balance;
      lowest = Math.min(lowest, balance);
    }
    this.sum ??= sum;
    if (sum !== this.sum)
      add(
        'wrong-total',
        `read balances that sum up to ${sum}, not ${this.sum}`,
        `total ${this.sum}`,
        `total ${sum}`,
      );
    if (lowest < 0)
      add('negative-balance', `read a balance of ${lowest}`, 'at least 0', `${lowest}`);
  }

  protected finish(hasStart: boolean): string | undefined {
    // After a wrong total, the first read may be the one that lacks an account.
    const knowsAccounts = hasStart && this.hasTransfers && this.log.names.length === 0;
    for (const { account, read } of knowsAccounts ? this.accounts.unexpected() : []) {
      const explain = (reader: string): string =>
        `${reader} found money in account ${account}, which neither the first read nor a transfer has`;
      this.log.add('unexpected-account', [read], explain, () => 'read');
    }
    if (this.reads === 0) return 'no read of the accounts succeeded';
    if (this.reads === 1 && this.total === undefined) {
      return 'the accounts were read only once, and no expected total was given';
    }
    if (this.total === undefined) {
      this.log.notes.push(`assumed the total ${this.sum} of the first read: --total sets another`);
    }
    return this.hasTransfers && !this.mayHaveMoved ? 'no transfer succeeded' : undefined;
  }
}

/**
 * Jepsen rejects an account that its test does not have, but a history does not list the accounts.
 * Money can only be in those of the first read, and in those that a transfer names.
 */
class BankAccounts {
  /** The first read that found money in each account. */
  private readonly holders = new Map<number, number>();
  private readonly known = new Set<number>();
  private firstRead: number | undefined = undefined;
  private hasOpaqueTransfer = false;

  constructor(private readonly scalars: Scalars) {}

  transfer(tape: Tape, value: number): void {
    for (const side of ['from', 'to']) {
      const account = tape.kinds[value] === MAP ? tape.memberOf(value, side) : -1;
      if (account < 0) this.hasOpaqueTransfer = true;
      else this.known.add(tape.codeAt(account));
    }
  }

  read(operation: number, account: number, balance: number): void {
    this.firstRead ??= operation;
    if (operation === this.firstRead) this.known.add(account);
    else if (balance !== 0 && !this.holders.has(account)) this.holders.set(account, operation);
  }

  unexpected(): { readonly account: string; readonly read: number }[] {
    if (this.hasOpaqueTransfer) return [];
    // JSON writes the same account as 9 in a transfer and "9" in a read.
    const known = new Set([...this.known].map((code) => this.scalars.textOf(code)));
    return [...this.holders]
      .map(([code, read]) => ({ account: this.scalars.textOf(code), read }))
      .filter(({ account }) => !known.has(account));
  }
}
