import { ER } from '../../../base/error-codes.ts';
import { ConnectionLost, SqlError } from '../../shared/errors.ts';
import { type Process, sleep, type Wait } from '../../sim/index.ts';

const POLL_US = 10_000;
/** A prewrite that arrives later exceeds its max_commit_ts. Source: TiDB `delayForAsyncCommit`. */
const ASYNC_COMMIT_WINDOW_US = 2_500_000;

interface Commit {
  readonly process: Process;
  readonly tables: ReadonlySet<number>;
}

/**
 * Keeps writes that a new index would miss from committing. TiDB lets them maintain the index in
 * intermediate schema states instead; here they fail with error 8028, as its stale writes do.
 */
export class BackfillFence {
  /** Counts the indexes that have been added. A transaction notes it at its first write. */
  epoch = 0;
  private readonly indexedAt = new Map<number, number>();
  private readonly builders = new Map<number, Process>();
  private readonly commits = new Set<Commit>();
  /** Tables with a commit whose requests may still arrive. */
  private readonly unsettled = new Set<number>();

  refuses(table: number, firstWriteEpoch: number): boolean {
    return (
      this.builders.get(table)?.alive === true || (this.indexedAt.get(table) ?? 0) > firstWriteEpoch
    );
  }

  *commit(commit: Commit, work: Wait<void>): Wait<void> {
    // A dead process must not be kept in memory.
    const [oldest] = this.commits;
    if (oldest?.process.alive === false && this.commits.delete(oldest)) this.abandon(oldest);
    this.commits.add(commit);
    try {
      yield* work;
    } catch (error) {
      if (error instanceof ConnectionLost) this.abandon(commit);
      throw error;
    } finally {
      this.commits.delete(commit);
    }
  }

  /** Builds and publishes an index once no commit can change the table. */
  *build(process: Process, table: number, work: Wait<void>): Wait<void> {
    this.builders.set(table, process);
    try {
      for (const commit of [...this.commits].filter(({ tables }) => tables.has(table))) {
        while (this.commits.has(commit) && commit.process.alive) yield* sleep(process, POLL_US);
        if (this.commits.delete(commit)) this.abandon(commit);
      }
      if (this.unsettled.has(table)) yield* sleep(process, ASYNC_COMMIT_WINDOW_US);
      this.unsettled.delete(table);
      yield* work;
      this.indexedAt.set(table, ++this.epoch);
    } finally {
      this.builders.delete(table);
    }
  }

  private abandon({ tables }: Commit): void {
    for (const table of tables) this.unsettled.add(table);
  }
}

export function schemaChanged(): SqlError {
  return new SqlError(
    ER.INFO_SCHEMA_CHANGED,
    'Information schema is changed during the execution of the statement(for example, table ' +
      'definition may be updated by other DDL ran in parallel). If you see this error often, try ' +
      'increasing `tidb_max_delta_schema_count`. [try again later]',
  );
}
