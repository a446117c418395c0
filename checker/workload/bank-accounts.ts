import type { Scalars } from '../recorded/scalars.ts';
import { MAP, type Tape } from '../recorded/tape.ts';

/**
 * Jepsen rejects an account that its test does not have, but a history does not list the accounts.
 * Money can only be in those of the first read, and in those that a transfer names.
 */
export class BankAccounts {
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
