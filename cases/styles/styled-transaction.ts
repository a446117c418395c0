import { ER } from '../../base/error-codes.ts';
import { SECOND_US } from '../../base/time-units.ts';
import { SqlError } from '../../cluster/shared/errors.ts';
import type { QueryResult, Session } from '../../cluster/shared/session.ts';
import type { CaseContext } from '../case.ts';
import type { Choices } from '../choices.ts';
import type { SqlRow } from '../workload-table.ts';
import { WrappedSession } from '../wrapped-session.ts';
import {
  NEW_INDEX_READ,
  type TxnStyle,
  type TxnTraits,
  UNDONE_WORKS,
  WRITE_FORMS,
} from './index.ts';
import { withMarkers } from './prepared.ts';
import { beginStaleRead } from './stale-read.ts';
import { UNDONE_WORK } from './undone-work.ts';
import { allowsForm, type RowWrite, upsertFromJoin, writeAs } from './write-forms.ts';

const ON_ROWS = /^\s*(?:SELECT(?! @@)|INSERT|UPDATE|DELETE|REPLACE)\b/;
/** The table of a query, with its hint. A read by primary key stays one. */
const TABLE_READ =
  /(?<=^SELECT .* FROM )(\w+)\b(?! FORCE INDEX \(PRIMARY\))(?: \w+ INDEX \(\w+\))?/;
const NO_RESULT: QueryResult = {
  columns: [],
  rows: [],
  affectedRows: 0,
  lastInsertId: 0,
  warnings: 0,
};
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
}

/** Writes rows in the style of their transaction. */
export function writeRows(session: Session, write: RowWrite): Promise<unknown> {
  return session instanceof StyledTransaction ? session.write(write) : session.execute(write.sql);
}

/** The session of one transaction. It takes the usual statements, from BEGIN to COMMIT. */
export class StyledTransaction extends WrappedSession {
  /** The styles that have been carried out. */
  readonly used = new Set<TxnStyle | typeof NEW_INDEX_READ>();
  /** Whether a write was sent under autocommit. */
  hasSentCommit = false;
  private isPessimistic = true;
  private readonly written: SqlRow[] = [];

  constructor(
    private readonly plain: Session,
    private readonly client: StyledClient,
    private readonly traits: TxnTraits,
    private readonly drawn: Set<TxnStyle>,
  ) {
    super(plain);
  }

  override async execute(sql: string): Promise<QueryResult> {
    if (sql.startsWith('BEGIN')) return this.begin(sql);
    if (sql === 'COMMIT' && this.used.has('autocommit')) return NO_RESULT;
    if (!ON_ROWS.test(sql)) return super.execute(sql);
    return (await this.readByNewIndex(sql)) ?? this.send(sql);
  }

  async write(write: RowWrite): Promise<void> {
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
    await (form === undefined ? this.send(write.sql) : writeAs(form, this, write));
    if (form !== undefined) this.used.add(form);
    if (autocommits) return;
    this.written.push(...write.rows);
    if (form === 'upsert' && choices.oneIn(4))
      await this.send(upsertFromJoin(write.table, write.rows[0]));
    if (choices.oneIn(2)) await this.undoWork(write);
  }

  private async begin(sql: string): Promise<QueryResult> {
    const { drawn, used, plain } = this;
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
    if (autocommits) used.add('autocommit');
    else if (isStale && (await beginStaleRead(plain, wait))) used.add('stale-read');
    else return super.execute(sql);
    return NO_RESULT;
  }

  private async setVariables(): Promise<void> {
    const { changed } = this.client;
    for (const [style, name, value] of VARIABLES) {
      if (this.used.has(style)) {
        if (!changed.has(name))
          changed.set(name, String((await super.execute(`SELECT @@${name}`)).rows[0]?.[0]));
        await super.execute(`SET SESSION ${name} = '${value}'`);
      } else if (changed.has(name)) {
        await super.execute(`SET SESSION ${name} = '${changed.get(name)}'`);
        changed.delete(name);
      }
    }
  }

  /** A connection keeps its prepared statements, so they outlive schema changes. */
  private send(sql: string): Promise<QueryResult> {
    if (!this.drawn.has('prepared')) return super.execute(sql);
    this.used.add('prepared');
    return super.execute(...withMarkers(sql));
  }

  /** Only without locks, because a scan would not lock an absent key as a point get does. */
  private async readByNewIndex(sql: string): Promise<QueryResult | undefined> {
    const { ctx, choices } = this.client;
    const table = this.traits.isReadOnly ? TABLE_READ.exec(sql)?.[1] : undefined;
    const indexes = table === undefined ? [] : (ctx.newIndexesOf?.(table) ?? []);
    if (indexes.length === 0 || choices.oneIn(3)) return undefined;
    try {
      const result = await this.send(
        sql.replace(TABLE_READ, `$1 FORCE INDEX (${choices.pick(indexes)})`),
      );
      this.used.add(NEW_INDEX_READ);
      return result;
    } catch (error) {
      // The schema of its snapshot or of its node may not have the index.
      if (error instanceof SqlError && error.code === ER.KEY_DOES_NOT_EXITS) return undefined;
      throw error;
    }
  }

  private async undoWork({ table, rows: [row] }: RowWrite): Promise<void> {
    const { plain: session, written } = this;
    const { ctx, choices, process, server } = this.client;
    const connect = (): Promise<Session> => ctx.source.connect(server);
    for (const work of UNDONE_WORKS) {
      if (!this.drawn.delete(work) || (work === 'lock-timeout' && !this.isPessimistic)) continue;
      await UNDONE_WORK[work]({ session, choices, table, row, written, process, connect });
      this.used.add(work);
    }
  }
}
