import { entryOf } from '../../checker/entry-of.ts';
import type { Op } from '../../checker/history.ts';
import type { OperationSeries, Series } from '../../reports/model/run-report.ts';
import { SECOND_US } from '../settings/duration.ts';

/** Buckets at most, for runs of any length: a chart has no more pixels. */
const BUCKETS_MAX = 4000;
/** Lengths of bucket a person can read off an axis, in seconds. */
const BUCKET_SECONDS = [1, 2, 5, 10, 15, 30, 60, 120, 300, 600];
const PERCENTILES = [50, 95, 99, 100];

/** The shortest readable bucket that cuts a run of `lengthUs` µs into at most 4,000. */
export function bucketLengthUs(lengthUs: number): number {
  const fits = BUCKET_SECONDS.find((s) => lengthUs / (s * SECOND_US) <= BUCKETS_MAX);
  return (fits ?? 3600) * SECOND_US;
}

/** The operations of one kind that ended in one stretch of time. */
class Bucket {
  readonly counts = { ok: 0, fail: 0, info: 0 };
  /** Of all that succeeded; when the bucket is closed, one for each of `PERCENTILES`. */
  latenciesUs: number[] = [];

  close(): void {
    const sorted = this.latenciesUs.sort((a, b) => a - b);
    const at = (percent: number): number => Math.ceil((sorted.length * percent) / 100) - 1;
    this.latenciesUs = PERCENTILES.flatMap((percent) => sorted[at(percent)] ?? []);
  }
}

/**
 * Throughput and latency over virtual time, collected while the run goes on: memory grows with
 * buckets, not with operations. Operations must come in order of completion.
 */
export class SeriesCollector {
  /** With holes where no operation ended; only the last bucket of a kind is open. */
  private readonly byKind = new Map<string, Bucket[]>();

  constructor(private readonly bucketUs: number) {}

  add(op: Pick<Op, 'f' | 'outcome' | 'invokedAtUs' | 'completedAtUs'>): void {
    const buckets = entryOf(this.byKind, op.f, () => []);
    const index = Math.floor(op.completedAtUs / this.bucketUs);
    if (index >= buckets.length) {
      buckets.at(-1)?.close();
      buckets[index] = new Bucket();
    }
    const { counts, latenciesUs } = buckets.at(-1) as Bucket;
    counts[op.outcome]++;
    if (op.outcome === 'ok') latenciesUs.push(op.completedAtUs - op.invokedAtUs);
  }

  /** The series up to virtual time `untilUs`. The collector must not be used after. */
  finish(untilUs: number): Series {
    const length = Math.floor(untilUs / this.bucketUs) + 1;
    const operations = [...this.byKind].map(([f, buckets]): OperationSeries => {
      buckets.at(-1)?.close();
      const all = Array.from({ length }, (_, i) => buckets[i]);
      const count = (outcome: Op['outcome']) => all.map((one) => one?.counts[outcome] ?? 0);
      const latency = (nth: number) => all.map((one) => one?.latenciesUs[nth] ?? null);
      return {
        f,
        ok: count('ok'),
        fail: count('fail'),
        info: count('info'),
        p50Us: latency(0),
        p95Us: latency(1),
        p99Us: latency(2),
        maxUs: latency(3),
      };
    });
    return { bucketUs: this.bucketUs, operations };
  }
}

/** Operations that prepare any case, or prove that its clients get on; they are not the load. */
const HOUSEKEEPING: readonly string[] = ['setup', 'progress'];
/** Those by which the ledger fills and inspects its table: in other cases `read` is the load. */
const OF_THE_LEDGER: readonly string[] = ['load', 'admin-check', 'read', 'probe'];
/** The operation by which a case verifies the database while the load goes on. */
const VERIFICATION = 'verify';

/** How many operations of the load, and how many verifications, ended how. */
export class Tally {
  readonly operations = { ok: 0, fail: 0, info: 0 };
  readonly verifications = { ok: 0, failed: 0 };
  /** Committed transfers of the ledger. */
  transfers = 0;
  private readonly others: ReadonlySet<string>;

  /** @param workload the name of the case */
  constructor(private readonly workload: string) {
    this.others = new Set([...HOUSEKEEPING, ...(workload === 'ledger' ? OF_THE_LEDGER : [])]);
  }

  add(op: Pick<Op, 'f' | 'outcome'>): void {
    if (op.f === VERIFICATION) this.verifications[op.outcome === 'ok' ? 'ok' : 'failed']++;
    else if (!this.others.has(op.f)) this.operations[op.outcome]++;
    if (this.workload === 'ledger' && op.f === 'transfer' && op.outcome === 'ok') this.transfers++;
  }
}
