import { SECOND_US } from '../../../base/time-units.ts';
import type { Session } from '../../../cluster/shared/session.ts';
import { numberOf } from '../responses.ts';

const BACKFILL_SECONDS = 6;
/** An entry for each of three replicas. */
const BYTES_PER_ROW = 3 * 48;
const LEAST_ROWS = 16;
/** Jobs take turns with these numbers of workers. */
const WORKERS = [4, 2, 8, 1];
/** Each batch is a transaction, and more of them would keep later changes waiting. */
const BATCHES = 16;
const BATCH_ROWS = { least: 32, most: 1024 };
/** A job keeps the speed of its submission, and may wait this long for its backfill. */
const QUEUE_US = 120 * SECOND_US;

/**
 * A test's table would be backfilled at once, and no fault would meet that. These variables are
 * global, and releases before v8.5 lack the last.
 */
export class BackfillThrottle {
  private first: { readonly rows: number; readonly atUs: number } | undefined = undefined;
  private jobs = 0;

  constructor(private readonly table: string) {}

  /** The first call only notes the size of the table, from which later ones see how it grows. */
  async adjust(session: Session, nowUs: number): Promise<void> {
    const { first, table } = this;
    const rows = numberOf((await session.execute(`SELECT COUNT(*) FROM ${table}`)).rows[0]?.[0]);
    this.first ??= { rows, atUs: nowUs };
    if (first === undefined) return;
    const growth = ((rows - first.rows) * QUEUE_US) / Math.max(1, nowUs - first.atUs);
    const speed = Math.ceil(
      (Math.max(LEAST_ROWS, rows + growth) * BYTES_PER_ROW) / BACKFILL_SECONDS,
    );
    const batch = Math.min(BATCH_ROWS.most, Math.max(BATCH_ROWS.least, Math.ceil(rows / BATCHES)));
    const workers = WORKERS[this.jobs++ % WORKERS.length];
    await session.execute(
      `SET GLOBAL tidb_ddl_reorg_batch_size = ${batch}, GLOBAL tidb_ddl_reorg_worker_cnt = ${workers}`,
    );
    await session.execute(`SET GLOBAL tidb_ddl_reorg_max_write_speed = '${speed}'`);
  }
}
