/**
 * Decides when each seed of a soak starts, and by when it should end.
 *
 * Batches run in their order, and the next one takes each worker as soon as it is free:
 *
 *     worker 1   [a1][a3  ][b1][c1       ][c4   ]|
 *     worker 2   [a2    ][a4][c2   ][c3        ] |
 *                            └─── the time of c ──┘
 */

/** The seeds of one combination, or all seeds of a soak without scenarios. */
export interface ScheduledBatch {
  readonly seeds: Iterable<string>;
  /** Number of its seeds that run concurrently. */
  readonly jobs: number;
  /** Its wall time, in ms. */
  readonly forMs?: number | undefined;
  /** Whether it runs until that time is up, and the time of the soak scales it. */
  readonly isTimed?: boolean;
  /** Whether it never runs beside another batch. */
  readonly isExclusive?: boolean;
}

export interface Schedule<Batch extends ScheduledBatch> {
  readonly batches: readonly Batch[];
  /** The wall time of the soak, in ms. */
  readonly forMs: number | undefined;
  /** Wall clock, in ms. */
  now(): number;
  /** Whether no further seed may start. */
  isStopped(): boolean;
  /** Never rejects. `endsAtMs` is infinite if the seed may take as long as it needs. */
  run(seed: string, batch: Batch, endsAtMs: number): Promise<void>;
}

/** Resolves when the last seed has ended. */
export async function runSchedule<Batch extends ScheduledBatch>(
  schedule: Schedule<Batch>,
): Promise<void> {
  const { batches, forMs = Number.POSITIVE_INFINITY, now, isStopped } = schedule;
  const deadlineMs = now() + forMs;
  const workers = new Workers();
  for (const [at, batch] of batches.entries()) {
    if (batch.isExclusive || batches[at - 1]?.isExclusive) await workers.fewerThan(1);
    let endsAtMs: number | undefined;
    for (const seed of batch.seeds) {
      if (workers.busy >= batch.jobs) await workers.fewerThan(batch.jobs);
      // However little time is left, a timed batch gets one seed.
      const isOwed = endsAtMs === undefined && batch.isTimed === true;
      endsAtMs ??= endOf(batch, batches.slice(at), now(), deadlineMs);
      if (isStopped() || (now() >= endsAtMs && !isOwed)) break;
      workers.add(schedule.run(seed, batch, endsAtMs));
    }
  }
  await workers.fewerThan(1);
}

/** The timed batches share what is left of the soak's time, in the proportion of their own. */
function endOf(
  { isTimed, forMs = Number.POSITIVE_INFINITY }: ScheduledBatch,
  remaining: readonly ScheduledBatch[],
  nowMs: number,
  deadlineMs: number,
): number {
  if (!isTimed || !Number.isFinite(deadlineMs)) return Math.min(deadlineMs, nowMs + forMs);
  const totalMs = remaining.reduce((sum, one) => sum + (one.isTimed ? (one.forMs ?? 0) : 0), 0);
  return nowMs + (deadlineMs - nowMs) * (forMs / totalMs);
}

class Workers {
  busy = 0;
  private wake = (): void => {};

  add(seed: Promise<void>): void {
    this.busy++;
    void seed.finally(() => {
      this.busy--;
      this.wake();
    });
  }

  async fewerThan(limit: number): Promise<void> {
    while (this.busy >= limit) await new Promise<void>((resolve) => (this.wake = resolve));
  }
}
