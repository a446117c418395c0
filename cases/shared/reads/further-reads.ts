import { ER } from '../../../base/error-codes.ts';
import { cellsOf, identityOf, type RowCells } from '../../../checker/timestamps/selection.ts';
import type { Cell, FurtherRead } from '../../../checker/timestamps/transaction.ts';
import type { CaseContext } from '../case.ts';
import type { Choices } from '../choices.ts';
import { ifDeclared } from '../responses.ts';
import type { PlainTransaction } from '../statements/plain-transaction.ts';
import type { TxnTraits } from '../styles/index.ts';
import type { RowWrite } from '../styles/write-forms.ts';
import { mayHave, supports } from '../target-context.ts';
import { evaluated, type ReadTable } from './index.ts';
import { drawQuery, type RowQuery } from './queries.ts';

/** So many of the latest writes are likely to be concurrent. */
const OF_OTHERS = 12;
/** More would keep the locks of a long transaction for much longer. */
const READS_MAX = 6;

/** Follows the rows of one transaction, and reads them and others between its statements. */
export class FurtherReads {
  readonly done: FurtherRead[] = [];
  /** The rows that it reads or writes. One has values only if it has written just those. */
  private readonly own = new Map<string, RowCells>();
  private readonly strays: RowCells[] = [];
  private readonly written: Cell[] = [];
  /** Of its reads without a lock; undefined unless it has the style. */
  private kind: FurtherRead['kind'] | undefined = undefined;
  private isPessimistic = false;
  private isStale = false;

  constructor(
    private readonly txn: PlainTransaction,
    private readonly client: { readonly ctx: CaseContext; readonly choices: Choices },
    private readonly table: ReadTable,
    private readonly traits: TxnTraits,
  ) {}

  async begin(hasStyle: boolean, isPessimistic: boolean, isStale: boolean): Promise<void> {
    for (const row of this.traits.rows?.() ?? []) this.note(evaluated(row));
    if (!hasStyle) return;
    this.isStale = isStale;
    this.isPessimistic = isPessimistic && !isStale;
    // A style, an option or the server's default may have set it.
    const isolation = this.isPessimistic && (await this.variable('transaction_isolation'));
    this.kind = isolation === 'READ-COMMITTED' ? 'statement' : 'snapshot';
    this.table.lacksMetadataLock ??=
      supports(this.client.ctx, 'DDL jobs') &&
      (await this.variable('tidb_enable_metadata_lock')) === '0';
    await this.maybeRead();
  }

  /** Called just before the write is sent. */
  writing({ table, rows, change }: RowWrite): void {
    const { layout } = this.table;
    for (const row of rows.map(evaluated)) {
      this.note(change === undefined ? row : cellsOf(row, layout.key));
      this.written.push(layout.keyOf(row));
    }
    this.strays.push(evaluated(table.strayOf(rows[0])));
  }

  /** @param isLast whether only COMMIT follows, so that a new lock cannot lead to a deadlock */
  async maybeRead(isLast = false): Promise<void> {
    const { client, table, txn, written, kind } = this;
    if (kind === undefined || this.done.length >= READS_MAX || client.choices.oneIn(2)) return;
    const query = this.nextQuery(isLast);
    const visibility = query?.lock && this.isPessimistic ? 'locked' : kind;
    if (query === undefined || !this.isSupported(visibility)) return;
    // A plan that is cached without a metadata lock misses own writes (TiDB issue 64351).
    const mayMissWrites = table.lacksMetadataLock === true && mayHave(client.ctx, 'stale plan');
    const isUncached = query.isUncached || this.isStale || (mayMissWrites && written.length > 0);
    const read = await table.read(
      (sql, possible) => txn.send(sql, possible),
      { ...query, isUncached },
      {
        kind: visibility,
        sentAtUs: client.ctx.nowUs(),
        written: [...written],
      },
    );
    if (read) this.done.push(read);
  }

  private isSupported(kind: FurtherRead['kind']): boolean {
    const { ctx } = this.client;
    const followsWrite = this.isPessimistic && this.written.length > 0;
    if (followsWrite && !supports(ctx, 'reads after pessimistic writes')) return false;
    if (kind === 'snapshot') return !(this.traits.updatesLocked && this.isPessimistic);
    // TiDB would read newer rows by the transaction's old columns and partitions.
    return !(this.table.lacksMetadataLock && ctx.newIndexesOf);
  }

  private nextQuery(isLast: boolean): RowQuery | undefined {
    const { client, table, own, isPessimistic } = this;
    const { isReadOnly } = this.traits;
    const locks = !isReadOnly && client.choices.oneIn(3);
    const mayExceed = !locks || (isLast && isPessimistic);
    const others = mayExceed ? client.choices.some(table.latestRows(OF_OTHERS), 0, 3) : [];
    const strays = locks ? [] : this.strays.slice(-1);
    // By the value of another transaction, a unique index would lead to this one's version.
    const rows = [...own.values(), ...others, ...strays].map(
      (row) => (!isReadOnly && own.get(identityOf(table.layout, row))) || row,
    );
    if (rows.length === 0) return undefined;
    let query = drawQuery(client, table, rows, mayExceed);
    // Beside a write buffer, TiDB reverses the ranges of such a scan while it is sending them.
    const mayReverse = !isReadOnly && mayHave(client.ctx, 'reversed ranges');
    if (mayReverse && query.order && query.anyOf.length > 1)
      query = { ...query, order: { ...query.order, isDescending: false } };
    if (!locks) return query;
    const isHeld = query.nearby.every((row) => this.written.includes(table.layout.keyOf(row)));
    return { ...query, lock: isHeld || !isPessimistic ? 'FOR UPDATE' : 'FOR UPDATE NOWAIT' };
  }

  private note(row: RowCells): void {
    this.own.set(identityOf(this.table.layout, row), row);
    if (!this.traits.isReadOnly) this.table.note(row, this.txn.session.latestTransaction);
  }

  private async variable(name: string): Promise<string> {
    const errors = [ER.UNKNOWN_SYSTEM_VARIABLE];
    const result = await this.txn.session
      .ask(`SELECT @@${name}`, { errors })
      .catch(ifDeclared(errors));
    return String(result?.rows[0]?.[0]);
  }
}
