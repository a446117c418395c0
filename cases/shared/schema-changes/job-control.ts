import { cached } from '../../../base/cached.ts';
import type { ReleaseFeature } from '../../../base/releases.ts';
import { SECOND_US } from '../../../base/time-units.ts';
import type { Session } from '../../../cluster/shared/session.ts';
import { type DdlJob, isBackfilling } from './ddl-jobs.ts';

/** An ingestion opens its engines and reads its first rows in this time. */
const INGEST_START_US = 3 * SECOND_US;
const ADJUSTABLE = ['add index', 'modify column'];
/** A distributed job cannot be altered, even if it has fallen back to transactions. */
const FIXED = /DXF|txn-merge/;
const RESIZED = "THREAD = 6, BATCH_SIZE = 64, MAX_WRITE_SPEED = '1MiB'";

/** Interferes with backfills as an operator would. None of it may change their results. */
export class JobControl {
  private readonly firstSeenUs = new Map<string, number>();
  private readonly steered = new Set<string>();

  constructor(private readonly has: (feature: ReleaseFeature) => boolean) {}

  /** A job shows its state before it has work to lose. Only a throttled one can be waited for. */
  isUnderWay(job: DdlJob, nowUs: number): boolean {
    if (!isBackfilling(job)) return false;
    if (!job.comments.includes('ingest') || job.rows !== '0') return true;
    return nowUs - cached(this.firstSeenUs, job.id, () => nowUs) >= INGEST_START_US;
  }

  /** Each backfill is either paused and resumed, or resized. */
  async steer(session: Session, job: DdlJob, nowUs: number): Promise<void> {
    const { id, type, state, comments } = job;
    if (state === 'paused') await session.execute(`ADMIN RESUME DDL JOBS ${id}`);
    if (this.steered.has(id) || !this.isUnderWay(job, nowUs)) return;
    this.steered.add(id);
    // A repeated ingestion can take its own entries for duplicates (TiDB issue 49233).
    const pauses = comments.includes('ingest')
      ? !/UNIQUE/.test(`${(await session.execute(`ADMIN SHOW DDL JOB QUERIES ${id}`)).rows}`)
      : this.steered.size % 2 === 1;
    if (pauses && this.has('paused jobs')) await session.execute(`ADMIN PAUSE DDL JOBS ${id}`);
    else if (this.has('altered jobs') && ADJUSTABLE.includes(type) && !FIXED.test(comments))
      await session.execute(`ADMIN ALTER DDL JOBS ${id} ${RESIZED}`);
  }
}
