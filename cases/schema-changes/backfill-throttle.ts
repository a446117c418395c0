import { SECOND_US } from '../../base/time-units.ts';
import type { Session } from '../../cluster/shared/session.ts';
import { numberOf } from '../responses.ts';

const BACKFILL_SECONDS = 6;
/** An entry for each of three replicas. */
const BYTES_PER_ROW = 3 * 48;
const LEAST_ROWS = 16;
/** A job keeps the speed of its submission, and may wait this long for its backfill. */
const QUEUE_US = 120 * SECOND_US;

/**
 * A test's table would be backfilled at once, and no fault would meet that. These variables are
 * global, and releases before v8.5 lack the last.
 */
export class BackfillThrottle {
  private first: { readonly rows: number; readonly atUs: number } | undefined = undefined;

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
    await session.execute(
      'SET GLOBAL tidb_ddl_reorg_batch_size = 32, GLOBAL tidb_ddl_reorg_worker_cnt = 1',
    );
    await session.execute(`SET GLOBAL tidb_ddl_reorg_max_write_speed = '${speed}'`);
  }
}
