import { cached } from '../../base/cached.ts';
import type { ReleaseFeature } from '../../base/releases.ts';
import { SECOND_US } from '../../base/time-units.ts';
import { type DdlJob, isBackfilling } from './ddl-jobs.ts';

/** An ingestion opens its engines and reads its first rows in this time. */
const INGEST_START_US = 3 * SECOND_US;
const ADJUSTABLE = ['add index', 'modify column'];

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

  /** Backfills take turns: one is paused and continues from its checkpoint, the next is resized. */
  commandFor(job: DdlJob, nowUs: number): string | undefined {
    const { id, type, state, comments } = job;
    if (state === 'paused') return `ADMIN RESUME DDL JOBS ${id}`;
    if (this.steered.has(id) || !this.isUnderWay(job, nowUs)) return undefined;
    if (this.steered.add(id).size % 2 === 1)
      return this.has('paused jobs') ? `ADMIN PAUSE DDL JOBS ${id}` : undefined;
    return this.has('altered jobs') && ADJUSTABLE.includes(type) && !comments.includes('DXF')
      ? `ADMIN ALTER DDL JOBS ${id} THREAD = 6, BATCH_SIZE = 64, MAX_WRITE_SPEED = '1MiB'`
      : undefined;
  }
}
