import { SECOND_US } from '../../../base/time-units.ts';
import type { SchemaLog } from '../../../checker/schema-changes.ts';
import type { CaseContext } from '../case.ts';
import { Choices } from '../choices.ts';
import { ignoreFailure } from '../responses.ts';
import { AlteredTable, type Persist } from './altered-table.ts';
import { ADDED_PREFIX, clauseOf } from './changes.ts';
import { SCRATCH_COLUMNS, ScratchRows } from './scratch-rows.ts';
import { SCRATCH_SCRIPTS, type ScratchChange, type ScratchScript } from './scratch-scripts.ts';

const WRITE_PAUSE_US = SECOND_US / 4;
/** They outlive a round of GC, which must destroy nothing of them but what they have dropped. */
const KEPT_TABLES = 3;

/**
 * GC destroys a dropped range after ten minutes at the earliest, and again a day later. Backdated
 * ranges get both in its next round. That is safe once a comparison has resolved the table's locks,
 * but not for the table of a case, whose clients read old snapshots.
 */
const BACKDATE_DROPPED_RANGES =
  'UPDATE mysql.gc_delete_range SET ts = 0 WHERE job_id IN (SELECT job_id ' +
  `FROM mysql.tidb_ddl_history WHERE db_name = DATABASE() AND table_name LIKE '${ADDED_PREFIX}%')`;

interface ScratchTable {
  readonly rows: ScratchRows;
  readonly altered: AlteredTable;
  readonly waiting: ScratchChange[];
  latestClause: string;
}

/** Follows the scripts in turn, each on a new table with one writer. */
export class ScratchTables {
  /** The newest is last. */
  private readonly tables: ScratchTable[] = [];
  private readonly choices: Choices;
  private turn: number;

  constructor(
    private readonly ctx: CaseContext,
    private readonly log: SchemaLog,
    private readonly persist: Persist,
    private readonly isDisposable: boolean,
  ) {
    this.choices = new Choices(ctx.rng('scratch-tables'));
    this.turn = this.choices.between(1, SCRATCH_SCRIPTS.length);
  }

  /** Makes and checks the next change. Resolves to the error that has prevented it, if any. */
  async changeNext(): Promise<string | undefined> {
    const latest = this.tables.at(-1);
    const table = latest?.waiting.length ? latest : await this.create();
    if (typeof table === 'string') return table;
    const { rows, altered, waiting } = table;
    const { steps, failsWith, removesFrom } = waiting.shift() as ScratchChange;
    table.latestClause = clauseOf(steps);
    // The throttle is meant for the size of the case's table.
    await this.tune("SET GLOBAL tidb_ddl_reorg_max_write_speed = '0'");
    const error = await this.writeDuring(altered.alter(steps, failsWith), rows);
    if (removesFrom !== undefined) {
      rows.removedFrom.possibly = removesFrom;
      if (error === undefined) rows.removedFrom.certainly = removesFrom;
    }
    // Later changes build on this one, and an attempt without a response could overtake them.
    if (error !== undefined || altered.hasLostAttempt) waiting.length = 0;
    if (await this.compare(table)) await this.tune(BACKDATE_DROPPED_RANGES);
    return error;
  }

  async compareAll(): Promise<void> {
    for (const table of this.tables) await this.compare(table);
  }

  /** Resolves to whether both the rows and the indexes could be read. */
  private async compare({ altered, rows, latestClause }: ScratchTable): Promise<boolean> {
    const hasRows = await altered.compareRows(latestClause, (all) => rows.differenceIn(all));
    return (await altered.compareIndexes(latestClause)) && hasRows;
  }

  private async create(): Promise<ScratchTable | string> {
    const { ctx, log, persist, tables } = this;
    for (const old of tables.splice(0, tables.length + 1 - KEPT_TABLES)) {
      await this.compare(old);
      if (!old.altered.hasMismatch) await persist(`DROP TABLE IF EXISTS ${old.rows.table}`);
    }
    const name = `${ADDED_PREFIX}table_${++this.turn}`;
    const script = SCRATCH_SCRIPTS[this.turn % SCRATCH_SCRIPTS.length] as ScratchScript;
    const { primaryKey, partitions = '', changes } = script;
    const key = primaryKey ? `, PRIMARY KEY (${primaryKey}) CLUSTERED` : '';
    const rows = new ScratchRows(name);
    const created = await persist(
      `CREATE TABLE IF NOT EXISTS ${name} (${SCRATCH_COLUMNS}${key}) ${partitions}`,
    );
    if (created.error !== undefined) return created.error;
    const { error, hasLostAttempt } = await persist(rows.insertion());
    if (error !== undefined || hasLostAttempt) return error ?? 'the rows may be there twice';
    // The workers of a backfill divide a table by its regions.
    if (!partitions) await this.tune(`SPLIT TABLE ${name} BY (10), (20), (30)`);
    await this.tune(`SET GLOBAL tidb_gc_concurrency = ${this.choices.pick([-1, 8])}`);
    const altered = new AlteredTable(ctx, name, log, persist);
    await altered.compareDefinition();
    const table = { rows, altered, waiting: [...changes], latestClause: '…' };
    tables.push(table);
    return table;
  }

  /** For statements that only make the test harder, and that affect the whole cluster. */
  private async tune(sql: string): Promise<void> {
    if (this.isDisposable) await this.persist(sql);
  }

  private async writeDuring<T>(work: Promise<T>, rows: ScratchRows): Promise<T> {
    const { ctx, choices } = this;
    let isOver = false;
    const ended = work.finally(() => {
      isOver = true;
    });
    while (!isOver && !ctx.stopping()) {
      // Nodes can be one schema state apart.
      const node = choices.between(0, ctx.source.nodeCount - 1);
      const session = await ctx.source.connect(node).catch(ignoreFailure);
      if (session !== undefined) {
        session.byDefault = { affectedRows: [1] };
        await rows.move(choices, (sql) => session.execute(sql)).catch(ignoreFailure);
        session.close();
      }
      await ctx.sleepUs(WRITE_PAUSE_US);
    }
    return ended;
  }
}
