import { ER } from '../../../base/error-codes.ts';
import { SECOND_US } from '../../../base/time-units.ts';
import type {
  PossibleResponses,
  PossibleRows,
  ReturnedRow,
} from '../../../checker/statements/record.ts';
import type { QueryResult } from '../../../cluster/shared/session.ts';
import type { CaseContext } from '../case.ts';
import type { Choices } from '../choices.ts';
import { FurtherReads } from '../reads/further-reads.ts';
import type { ReadTable } from '../reads/index.ts';
import { ifDeclared } from '../responses.ts';
import { countsOf, PRESENT } from '../statements/affected-rows.ts';
import { PlainTransaction } from '../statements/plain-transaction.ts';
import { withMarkers } from '../statements/prepared.ts';
import type { RecordedSession } from '../statements/recorded-session.ts';
import { beginStaleRead } from '../statements/stale-read.ts';
import type { SqlRow } from '../workload-table.ts';
import {
  NEW_INDEX_READ,
  type TxnStyle,
  type TxnTraits,
  UNDONE_WORKS,
  WRITE_FORMS,
} from './index.ts';
import { UNDONE_WORK } from './undone-work.ts';
import {
  allowsForm,
  type RowWrite,
  type SendWrite,
  upsertFromJoin,
  writeAs,
} from './write-forms.ts';

/** The table of a query, with its hint. A read by primary key stays one. */
const TABLE_READ =
  /(?<=^SELECT .* FROM )(\w+)\b(?! FORCE INDEX \(PRIMARY\))(?: \w+ INDEX \(\w+\))?/;
const MAX_STALENESS_US = 3 * SECOND_US;

/** The styles that are a session variable, with its value. */
const VARIABLES = [
  ['read-committed', 'transaction_isolation', 'READ-COMMITTED'],
  ['follower-read', 'tidb_replica_read', 'follower'],
] as const;

/** The client of a transaction. */
export interface StyledClient {
  readonly ctx: CaseContext;
  readonly choices: Choices;
  readonly process: number;
  /** Index of its TiDB node. */
  readonly server: number;
  /** The session variables that a style has changed, with their usual values. */
  readonly changed: Map<string, string>;
  /** Whether a plain BEGIN is optimistic. */
  readonly isOptimistic: boolean;
  /** Absent if nothing reads beside the workload. */
  readonly readTable: ReadTable | undefined;
}

/** A transaction that varies the statements of its case by the styles that it has drawn. */
export class StyledTransaction extends PlainTransaction {
  /** The styles that have been carried out. */
  readonly used = new Set<TxnStyle | typeof NEW_INDEX_READ>();
  readonly further: FurtherReads | undefined;
  private isPessimistic = true;
  private readonly written: SqlRow[] = [];

  constructor(
    session: RecordedSession,
    private readonly client: StyledClient,
    private readonly traits: TxnTraits,
    private readonly drawn: Set<TxnStyle>,
  ) {
    super(session);
    this.further = client.readTable && new FurtherReads(this, client, client.readTable, traits);
  }

  override async query(sql: string, rows: PossibleRows): Promise<readonly ReturnedRow[]> {
    const byNewIndex = this.throughNewIndex(sql);
    // The schema of its snapshot or of its node may not have the index.
    const errors = [ER.KEY_DOES_NOT_EXITS];
    const result =
      byNewIndex && (await this.send(byNewIndex, { rows, errors }).catch(ifDeclared(errors)));
    if (result) this.used.add(NEW_INDEX_READ);
    const returned = result ? result.rows : await super.query(sql, rows);
    if (this.further) await this.further.maybeRead();
    return returned;
  }

  override async commit(): Promise<void> {
    if (this.further) await this.further.maybeRead(true);
    if (this.used.has('autocommit')) this.session.endAutocommit();
    else await super.commit();
  }

  override async write(write: RowWrite): Promise<void> {
    const { choices } = this.client;
    const autocommits = this.used.has('autocommit');
    const forms = WRITE_FORMS.filter(
      (form) =>
        this.drawn.has(form) &&
        allowsForm(write, form) &&
        !(autocommits && form === 'delete-insert'),
    );
    const form = forms.length > 0 ? choices.pick(forms) : undefined;
    // Before the write, undone work leaves locks and flags on the keys that the write then uses.
    if (!autocommits && choices.oneIn(3)) await this.undoWork(write);
    this.hasSentCommit = autocommits;
    this.further?.writing(write);
    const send: SendWrite = (statement) => this.sendWrite(statement);
    await (form === undefined ? send(write) : writeAs(form, send, write));
    if (form !== undefined) this.used.add(form);
    if (autocommits) return;
    this.written.push(...write.rows);
    if (form === 'upsert' && choices.oneIn(4)) {
      const affectedRows = countsOf(this.session, 'upsert', ['equal']);
      // After a lost lock, the join copies another transaction's new row into the cached one.
      const possible = { affectedRows, affectedAfterLostLock: 2, isContended: true };
      await this.send(upsertFromJoin(write.table, write.rows[0]), possible);
    }
    if (this.further) await this.further.maybeRead();
    if (choices.oneIn(2)) await this.undoWork({ ...write, before: PRESENT });
  }

  override async begin(sql: string): Promise<void> {
    const { drawn, used, session } = this;
    const { ctx, choices, isOptimistic } = this.client;
    const { isReadOnly, allowsAutocommit, locksItsReads } = this.traits;
    this.isPessimistic = sql === 'BEGIN' ? !isOptimistic : !sql.includes('OPTIMISTIC');
    const isStale = isReadOnly && drawn.has('stale-read');
    const autocommits = allowsAutocommit && drawn.has('autocommit') && !isStale;
    // TiDB applies READ COMMITTED only to pessimistic transactions.
    const hasIsolation = this.isPessimistic && !isStale && !autocommits;
    if (drawn.has('read-committed') && hasIsolation && (allowsAutocommit || locksItsReads))
      used.add('read-committed');
    if (drawn.has('follower-read') && isReadOnly) used.add('follower-read');
    await this.setVariables();
    const wait = (): Promise<void> => ctx.sleepUs(choices.between(1, MAX_STALENESS_US));
    if (autocommits) {
      used.add('autocommit');
      session.beginAutocommit();
    } else if (isStale && (await beginStaleRead(session, wait))) used.add('stale-read');
    else await super.begin(sql);
    // Under autocommit, an operation has the timestamp of only one statement.
    const readsFurther = drawn.has('further-reads') && !autocommits;
    if (this.further)
      await this.further.begin(readsFurther, this.isPessimistic, used.has('stale-read'));
  }

  private async setVariables(): Promise<void> {
    const { changed } = this.client;
    for (const [style, name, value] of VARIABLES) {
      if (this.used.has(style)) {
        if (!changed.has(name))
          changed.set(name, String((await this.session.execute(`SELECT @@${name}`)).rows[0]?.[0]));
        await this.session.execute(`SET SESSION ${name} = '${value}'`);
      } else if (changed.has(name)) {
        await this.session.execute(`SET SESSION ${name} = '${changed.get(name)}'`);
        changed.delete(name);
      }
    }
  }

  /** A connection keeps its prepared statements, so they outlive schema changes. */
  override send(sql: string, possible: PossibleResponses): Promise<QueryResult> {
    if (!this.drawn.has('prepared')) return super.send(sql, possible);
    this.used.add('prepared');
    return this.session.execute(...withMarkers(sql), possible);
  }

  /** Only without locks, because a scan would not lock an absent key as a point get does. */
  private throughNewIndex(sql: string): string | undefined {
    const { ctx, choices } = this.client;
    if (ctx.newIndexesOf === undefined || !this.traits.isReadOnly) return undefined;
    const indexes = ctx.newIndexesOf(TABLE_READ.exec(sql)?.[1] ?? '');
    if (indexes.length === 0 || choices.oneIn(3)) return undefined;
    return sql.replace(TABLE_READ, `$1 FORCE INDEX (${choices.pick(indexes)})`);
  }

  private async undoWork(write: RowWrite): Promise<void> {
    const { session, written } = this;
    const { ctx, choices, process, server } = this.client;
    const connect = (): Promise<RecordedSession> => ctx.source.connect(server);
    const send: SendWrite = (statement) => this.sendWrite(statement, true);
    const [table, row] = [write.table, write.rows[0]];
    const request = { session, send, choices, write, table, row, written, process, connect };
    for (const work of UNDONE_WORKS) {
      if (!this.drawn.delete(work) || (work === 'lock-timeout' && !this.isPessimistic)) continue;
      await UNDONE_WORK[work](request);
      this.used.add(work);
      if (this.further) await this.further.maybeRead();
    }
  }
}
