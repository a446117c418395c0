import { cached } from '../../base/cached.ts';
import { SECOND_US } from '../../base/time-units.ts';
import { capabilitiesOf } from '../../cases/index.ts';
import { CHECK_RECORDS } from '../../checker/application/records.ts';
import type { Op } from '../../checker/history.ts';
import { AIMED_READ } from '../../checker/timestamps/transaction.ts';
import type { OperationSeries, Series } from '../../reports/model/run-report.ts';

/** Maximum number of buckets for a run of any length; a chart has no more pixels than that. */
const BUCKETS_MAX = 4000;
/** Bucket lengths that give round axis labels, in seconds. */
const BUCKET_SECONDS = [1, 2, 5, 10, 15, 30, 60, 120, 300, 600];
const PERCENTILES = [50, 95, 99, 100];

/** The shortest round bucket length that divides a run into at most `BUCKETS_MAX` buckets. */
export function bucketLengthUs(lengthUs: number): number {
  const fits = BUCKET_SECONDS.find((s) => lengthUs / (s * SECOND_US) <= BUCKETS_MAX);
  return (fits ?? 3600) * SECOND_US;
}

/** The operations of one kind that completed in one interval. */
class Bucket {
  readonly counts = { ok: 0, fail: 0, info: 0 };
  /** Latencies of all successful operations, until the bucket is closed. */
  latenciesUs: number[] = [];
  private closedUs: number[] | undefined = undefined;

  /** One value for each of `PERCENTILES`; none without a successful operation. */
  percentilesUs(): number[] {
    if (this.closedUs !== undefined) return this.closedUs;
    const sorted = this.latenciesUs.sort((a, b) => a - b);
    const at = (percent: number): number => Math.ceil((sorted.length * percent) / 100) - 1;
    return PERCENTILES.flatMap((percent) => sorted[at(percent)] ?? []);
  }

  close(): void {
    this.closedUs = this.percentilesUs();
    this.latenciesUs = [];
  }
}

type Completed = Pick<Op, 'f' | 'outcome' | 'invokedAtUs' | 'completedAtUs'>;

/** The series with one bucket length. */
class Resolution {
  /** Sparse where no operation completed. Only the last bucket of each kind is open. */
  private readonly byKind = new Map<string, Bucket[]>();

  constructor(readonly bucketUs: number) {}

  add(op: Completed): void {
    const buckets = cached(this.byKind, op.f, () => []);
    const index = Math.floor(op.completedAtUs / this.bucketUs);
    if (index >= buckets.length) {
      buckets.at(-1)?.close();
      buckets[index] = new Bucket();
    }
    const { counts, latenciesUs } = buckets.at(-1) as Bucket;
    counts[op.outcome]++;
    if (op.outcome === 'ok') latenciesUs.push(op.completedAtUs - op.invokedAtUs);
  }

  until(untilUs: number): Series {
    const length = Math.floor(untilUs / this.bucketUs) + 1;
    const operations = [...this.byKind].map(([f, buckets]): OperationSeries => {
      const all = Array.from({ length }, (_, i) => buckets[i]);
      const percentiles = all.map((one) => one?.percentilesUs());
      const count = (outcome: Op['outcome']) => all.map((one) => one?.counts[outcome] ?? 0);
      const latency = (nth: number) => percentiles.map((one) => one?.[nth] ?? null);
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

/**
 * Collects throughput and latency over virtual time. Memory grows with the number of buckets, not
 * of operations. Operations must be added in order of completion.
 *
 * A run may be shown or ended at any time, and percentiles cannot be merged. Every bucket length
 * is therefore collected, until it has too many buckets.
 */
export class SeriesCollector {
  /** Finest first. */
  private readonly resolutions: Resolution[];

  /** @param longestUs the bucket length that suits the whole run */
  constructor(longestUs: number) {
    const shorterUs = BUCKET_SECONDS.map((s) => s * SECOND_US).filter((us) => us < longestUs);
    this.resolutions = [...shorterUs, longestUs].map((us) => new Resolution(us));
  }

  add(op: Completed): void {
    if (CHECK_RECORDS.includes(op.f)) return;
    this.finestFor(op.completedAtUs);
    for (const resolution of this.resolutions) resolution.add(op);
  }

  /** The series up to virtual time `untilUs`. */
  until(untilUs: number): Series {
    return this.finestFor(untilUs).until(untilUs);
  }

  /** Drops the resolutions that are too fine for a run of this length. */
  private finestFor(lengthUs: number): Resolution {
    const { resolutions } = this;
    for (;;) {
      const finest = resolutions[0] as Resolution;
      if (resolutions.length === 1 || lengthUs / finest.bucketUs <= BUCKETS_MAX) return finest;
      resolutions.shift();
    }
  }
}

/** Setup and liveness operations of any case, which do not count as load. */
const HOUSEKEEPING: readonly string[] = ['setup', 'progress', AIMED_READ, ...CHECK_RECORDS];
/** The operation that verifies the database while the workload runs. */
const VERIFICATION = 'verify';

/** Counts workload operations and verifications by outcome. */
export class Tally {
  readonly operations = { ok: 0, fail: 0, info: 0 };
  readonly verifications = { ok: 0, failed: 0 };
  /** Operations that have begun and not ended. */
  unfinished = 0;
  /** Committed transfers of the ledger. */
  transfers = 0;
  /** Successful transactions by the styles that they used. */
  readonly styles: Record<string, number> = {};
  private readonly others: ReadonlySet<string>;
  private readonly countsTransfers: boolean;

  /** @param workload the name of the case */
  constructor(workload: string) {
    const { housekeeping = [], verifiesTransfers = false } = capabilitiesOf(workload);
    this.others = new Set([...HOUSEKEEPING, ...housekeeping]);
    this.countsTransfers = verifiesTransfers;
  }

  isLoad({ f }: Pick<Op, 'f'>): boolean {
    return f !== VERIFICATION && !this.others.has(f);
  }

  add(op: Pick<Op, 'f' | 'outcome' | 'styles'>): void {
    if (op.styles !== undefined && op.outcome === 'ok')
      for (const style of op.styles) this.styles[style] = (this.styles[style] ?? 0) + 1;
    if (op.f === VERIFICATION) this.verifications[op.outcome === 'ok' ? 'ok' : 'failed']++;
    else if (this.isLoad(op)) this.operations[op.outcome]++;
    if (this.countsTransfers && op.f === 'transfer' && op.outcome === 'ok') this.transfers++;
  }
}
