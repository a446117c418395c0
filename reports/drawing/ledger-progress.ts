import type { Series } from '../model/run-report.ts';

/** The ledger's transfers and verifications over a run. */
export interface LedgerProgress {
  readonly atUs: readonly number[];
  /** Transfers that had committed by each time. */
  readonly transfers: readonly number[];
  /** One for each bucket in which a verification ended; `ok` if one of them returned a total. */
  readonly verifications: readonly Verification[];
}

/** A point on the line of transfers, in the middle of a bucket. */
interface Verification {
  readonly atUs: number;
  readonly transfers: number;
  readonly ok: boolean;
}

/** Maximum number of points of the line. A running total loses nothing visible by sampling. */
const POINTS = 600;

export function ledgerProgress({ bucketUs, operations }: Series): LedgerProgress {
  const transfer = operations.find(({ f }) => f === 'transfer');
  const verify = operations.find(({ f }) => f === 'verify');
  const buckets = Math.max(transfer?.ok.length ?? 0, verify?.ok.length ?? 0);
  const step = Math.ceil(buckets / POINTS);
  const [atUs, transfers] = [[0], [0]];
  const verifications: Verification[] = [];
  let total = 0;
  for (let bucket = 0; bucket < buckets; bucket++) {
    const added = transfer?.ok[bucket] ?? 0;
    total += added;
    if ((bucket + 1) % step === 0 || bucket === buckets - 1) {
      atUs.push((bucket + 1) * bucketUs);
      transfers.push(total);
    }
    const ok = (verify?.ok[bucket] ?? 0) > 0;
    if (ok || (verify?.fail[bucket] ?? 0) + (verify?.info[bucket] ?? 0) > 0) {
      verifications.push({ atUs: (bucket + 0.5) * bucketUs, transfers: total - added / 2, ok });
    }
  }
  return { atUs, transfers, verifications };
}
