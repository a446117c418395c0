import type { Session } from '../../../cluster/shared/session.ts';
import { ADDED_PREFIX } from './changes.ts';

/** A job in the queue of TiDB's DDL owner. */
export interface DdlJob {
  readonly id: string;
  readonly table: string;
  /** Such as `add index`. */
  readonly type: string;
  /** Such as `write reorganization`. */
  readonly schemaState: string;
  /** Such as `running`. */
  readonly state: string;
  readonly rows: string;
  /** From v8.5, its kind of backfill, such as `ingest, DXF`. */
  readonly comments: string;
}

/** Source: TiDB `model.JobState`. A job that is `done` still waits for all nodes. */
const ENDED = ['synced', 'cancelled', 'rollback done'];

export function isBackfilling({ schemaState, state }: DdlJob): boolean {
  return schemaState === 'write reorganization' && state === 'running';
}

export function describeJob({ id, type, state, schemaState, rows }: DdlJob): string {
  return `job ${id} (${type}) is ${state} in the schema state ${schemaState}, after ${rows} rows`;
}

/** Of a table in the session's database, and of the scratch tables. */
export async function unfinishedJobs(session: Session, table: string): Promise<DdlJob[]> {
  const { columns, rows } = await session.execute(
    'ADMIN SHOW DDL JOBS 1 WHERE db_name = DATABASE() AND ' +
      `(table_name = '${table}' OR table_name LIKE '${ADDED_PREFIX}%')`,
  );
  const jobs = rows.map((row): DdlJob => {
    const field = (name: string): string => String(row[columns.indexOf(name)]);
    return {
      id: field('JOB_ID'),
      table: field('TABLE_NAME'),
      type: field('JOB_TYPE'),
      schemaState: field('SCHEMA_STATE'),
      state: field('STATE'),
      rows: field('ROW_COUNT'),
      comments: field('COMMENTS'),
    };
  });
  return jobs.filter(({ state, type }) => !ENDED.includes(state) && !type.includes('subjob'));
}

export async function isDdlOwner(session: Session): Promise<boolean> {
  return (await session.execute('SELECT tidb_is_ddl_owner()')).rows[0]?.[0] === 1;
}
