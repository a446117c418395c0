import { AMOUNTS, type TransferValue } from './ledger-ops.ts';

/**
 * The rows with which a ledger starts, in the order of their insertion: the initial row of each
 * account, and then the two rows of each transfer of its past (`--ledger-age`).
 */
export class LoadedLedger {
  readonly length: number;
  readonly account: Int32Array;
  readonly cid: Int32Array;
  readonly amount: Int8Array;
  readonly balance: Int32Array;
  /** By account. */
  readonly latestCid: Int32Array;
  readonly latestBalance: Int32Array;
  /** The random upper halves of the posting groups. The lower half is the index into this. */
  private readonly groupHighs: Int32Array;

  constructor(
    readonly accounts: number,
    readonly transfers: number,
    random: { nextInt(bound: number): number },
  ) {
    this.length = accounts + 2 * transfers;
    this.account = new Int32Array(this.length);
    this.cid = new Int32Array(this.length);
    this.amount = new Int8Array(this.length);
    this.balance = new Int32Array(this.length);
    this.latestCid = new Int32Array(accounts + 1);
    this.groupHighs = new Int32Array(accounts + transfers).map(() => random.nextInt(2 ** 31));
    this.latestBalance = new Int32Array(accounts + 1);
    const append = (row: number, account: number, amount: number): void => {
      this.account[row] = account;
      this.amount[row] = amount;
      this.cid[row] = (this.latestCid[account] as number) + 1;
      this.balance[row] = (this.latestBalance[account] as number) + amount;
      this.latestCid[account] = this.cid[row];
      this.latestBalance[account] = this.balance[row];
    };
    for (let row = 0; row < accounts; row++) this.account[row] = row + 1;
    for (let row = accounts; row < this.length; row += 2) {
      const a = random.nextInt(accounts) + 1;
      const b = ((a + random.nextInt(accounts - 1)) % accounts) + 1;
      const amount = random.nextInt(AMOUNTS);
      append(row, a, amount);
      append(row + 1, b, -amount);
    }
  }

  group(row: number): bigint {
    const index = row < this.accounts ? row : Math.floor((row + this.accounts) / 2);
    return (BigInt(this.groupHighs[index] as number) << 32n) | BigInt(index);
  }

  /** @param index from 0 */
  transfer(index: number): TransferValue {
    const row = this.accounts + 2 * index;
    return {
      group: String(this.group(row)),
      a: this.account[row] as number,
      b: this.account[row + 1] as number,
      amount: this.amount[row] as number,
      cidA: this.cid[row] as number,
      cidB: this.cid[row + 1] as number,
    };
  }

  /** The row with this primary key, if one was loaded. */
  find(account: number, group: bigint): number | undefined {
    const index = Number(BigInt.asUintN(32, group));
    const first = index < this.accounts ? index : 2 * index - this.accounts;
    return [first, first + 1].find(
      (row) => this.account[row] === account && this.group(row) === group,
    );
  }
}
