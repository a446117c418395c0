import { counted } from '../../base/counted.ts';
import type { InspectedRows } from '../../cluster/inspect/held-rows.ts';
import type { Truth } from '../../cluster/inspect/truth.ts';
import type { Column } from '../../cluster/shared/columns/column.ts';
import { CheckGuard, guardMethods } from '../../rules/guard.ts';
import { say } from '../../rules/message.ts';
import type { StatedViolation } from '../../rules/violation.ts';
import { type Check, type CheckCollector, defineCheck } from '../check.ts';
import { symptom } from '../evidence-parts.ts';
import type { Op } from '../history.ts';
import { LEDGER_F, type ReadInteger, type ReadValue } from '../ledger/ledger-ops.ts';
import { halvesOf } from '../typed-arrays/int64-halves.ts';
import { type DivergedReplicas, evidenceOfReplicas } from './replica-rows.ts';

const TABLE = 'ledger_accounts';
const COLUMNS = ['account_id', 'posting_group_id', 'causality_id', 'amount', 'balance'];
const ACCOUNTS_SHOWN = 8;
const TWO_32 = 4294967296;

export const ROWS_CHECK: Check<RowsRead> = defineCheck('truth.rows', (collector, rows) =>
  rows.report(collector),
);

/** An order-independent digest of rows: their count and the sum of their hashes. */
class Digest {
  rows = 0;
  sum = 0;

  add(hash: number): void {
    this.rows++;
    this.sum = (this.sum + hash) | 0;
  }

  equals({ rows, sum }: Digest): boolean {
    return this.rows === rows && this.sum === sum;
  }
}

/** Digests by account. The latest is cached, because consecutive rows usually share an account. */
class Accounts {
  readonly all = new Map<string, Digest>();
  private latest = new Digest();
  private account: unknown = undefined;

  /** @param account a name, or N for `accN` */
  of(account: string | number): Digest {
    if (account === this.account) return this.latest;
    const name = typeof account === 'number' ? `acc${account}` : account;
    this.account = account;
    this.latest = this.all.get(name) ?? new Digest();
    if (this.latest.rows === 0) this.all.set(name, this.latest);
    return this.latest;
  }
}

/**
 * Compares the rows of the ledger's final read with those that the stores hold at its timestamp.
 * This finds a wrong result that violates no ledger rule, and a follower that has lost rows before
 * it becomes leader.
 */
export class RowsRead {
  static {
    guardMethods(RowsRead, ({ guard }, error) => guard.caught(error), ['add']);
  }

  readonly guard = new CheckGuard();
  private accounts = new Accounts();
  private attempt = 0;
  /** The last slice of a completed read. */
  private end: (Pick<Op, 'index' | 'completedAtUs'> & { readonly readTs: number }) | undefined =
    undefined;

  constructor(private readonly truth: Truth) {}

  add({ f, value, index, completedAtUs }: Op): void {
    const slice = value as Partial<ReadValue> | null;
    if (f !== LEDGER_F.read || slice?.readTs === undefined) return;
    const { attempt, last, readTs, accounts, groups, cids, amounts, balances } = slice as ReadValue;
    if (attempt !== this.attempt) this.accounts = new Accounts();
    this.attempt = attempt;
    for (let i = 0; i < accounts.length; i++) {
      let hash = withRead(0, groups[i] as string);
      hash = withRead(hash, cids[i] as ReadInteger);
      hash = withRead(hash, amounts[i] as ReadInteger);
      this.accounts.of(accounts[i] as string).add(withRead(hash, balances[i] as ReadInteger));
    }
    if (last) this.end = { index, completedAtUs, readTs: readTs as number };
  }

  /** Whether the table was read to its end. */
  get isComplete(): boolean {
    return this.end !== undefined;
  }

  /** Reports the first difference, and returns the number of rows compared. */
  report(collector: CheckCollector): number {
    collector.failure = this.guard.failure;
    // A slice that could not be read would look like missing rows.
    if (this.end === undefined || collector.failure !== undefined) return 0;
    const { index, completedAtUs, readTs } = this.end;
    const held = new Accounts();
    const found = this.difference(held, readTs) ?? this.misread(held, index);
    if (found !== undefined) collector.add(completedAtUs, () => found);
    let rows = 0;
    for (const account of held.all.values()) rows += account.rows;
    return rows;
  }

  /** Adds up the rows of the stores, and compares the replicas of each region. */
  private difference(held: Accounts, readTs: number): StatedViolation | undefined {
    let found: StatedViolation | undefined;
    for (const { id, replicas } of this.truth.held(TABLE)) {
      const [latest, ...others] = replicas;
      const all = digestOf(latest, readTs, held);
      for (const other of others) {
        const { completeTs } = other;
        const expected = completeTs < readTs ? digestOf(latest, completeTs) : all;
        const digest = digestOf(other, Math.min(completeTs, readTs));
        if (found !== undefined || digest.equals(expected)) continue;
        const compared = { columns: COLUMNS, readTs: Math.min(completeTs, readTs) };
        found = describeReplicas({ region: id, latest, other, ...compared });
      }
    }
    return found;
  }

  private misread(held: Accounts, op: number): StatedViolation | undefined {
    const { all: read } = this.accounts;
    const none = new Digest();
    const names = new Set([...held.all.keys(), ...read.keys()]);
    const wrong = [...names].filter(
      (name) => !(held.all.get(name) ?? none).equals(read.get(name) ?? none),
    );
    const [account] = wrong;
    if (account === undefined) return undefined;
    const returned = (read.get(account) ?? none).rows;
    const stored = (held.all.get(account) ?? none).rows;
    const difference =
      returned === stored
        ? say`entries of ${{ key: account }} that differ from those in the stores`
        : say`${{ count: returned, unit: 'entry' }} of ${{ key: account }}, but the stores hold ${stored}`;
    const more = wrong.length === 1 ? '' : ` (and ${wrong.length - 1} more accounts differ)`;
    const shown = wrong.slice(0, ACCOUNTS_SHOWN);
    const rowOf = (name: string, { rows, sum } = none): string[] => [
      name,
      String(rows),
      (sum >>> 0).toString(16),
    ];
    const rows = {
      title: 'Accounts in the stores (expected) and in the final read (observed)',
      columns: ['account', 'entries', 'checksum'],
      rows: shown.map((name) => ({
        expected: rowOf(name, held.all.get(name)),
        observed: rowOf(name, read.get(name)),
      })),
      total: wrong.length,
    };
    const observed = `${counted(wrong.length, 'account')} with other entries`;
    return {
      message: say`the final read returned ${difference}${more}`,
      ops: [op],
      evidence: { ...symptom('the rows that the stores hold', observed), keys: shown, rows },
    };
  }
}

function describeReplicas(replicas: DivergedReplicas): StatedViolation {
  const { region, latest, other } = replicas;
  const evidence = evidenceOfReplicas(replicas);
  const { rows, total } = evidence.rows;
  const [account, , entry] = rows.find(({ observed }) => observed === undefined)?.expected ?? [];
  const example = account === undefined ? '' : `, and has lost entry ${entry} of ${account}`;
  const message = [
    ...say`${{ node: other.store }} differs from ${{ node: latest.store }} in ${{ count: total, unit: 'row' }} of region ${region}`,
    ...say`${example}, although it has applied the same writes`,
  ];
  return { message, evidence };
}

/** The rows of a replica, added to `accounts` one by one. */
function digestOf(held: InspectedRows, readTs: number, accounts?: Accounts): Digest {
  const digest = new Digest();
  held.each(COLUMNS, readTs, (columns, row) => {
    let hash = 0;
    for (let i = 1; i < columns.length; i++) hash = withStored(hash, columns[i] as Column, row);
    digest.add(hash);
    accounts?.of(columns[0]?.get(row) as string).add(hash);
  });
  return digest;
}

function withRead(hash: number, value: ReadInteger): number {
  if (typeof value !== 'string') return withNumber(hash, value);
  const { high, low } = halvesOf(value);
  return mixed(mixed(hash, low), high);
}

/** Like `withRead` for a value in a column, but without creating a BigInt. */
function withStored(hash: number, column: Column, row: number): number {
  if (column.kind === 'int' && column.bigs !== undefined && column.nulls?.[row] !== 1) {
    const { words } = column;
    return mixed(mixed(hash, words[2 * row] as number), words[2 * row + 1] as number);
  }
  return withNumber(hash, column.get(row) as number | null);
}

function withNumber(hash: number, value: number | null): number {
  if (value === null) return mixed(hash, 1);
  return mixed(mixed(hash, value | 0), Math.floor(value / TWO_32));
}

function mixed(hash: number, bits: number): number {
  const product = Math.imul(hash ^ bits, 0x9e3779b1);
  return (product ^ (product >>> 15)) + 0x6d2b79f5;
}
