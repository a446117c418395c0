/**
 * After all faults are healed, every kind of request that has worked before must work again on
 * every instance. Only the user's definition can generate requests, and Wavetank cannot ask it for
 * a particular kind. So the clients continue until each kind has occurred.
 */
import { cached } from '../../../../base/cached.ts';
import type { LostConnections } from '../../sql/lost-connections.ts';
import { type RequestAttempt, RequestKind } from './request-kind.ts';

/** A kind is no longer awaited after this many of its mean intervals, or this many requests. */
const [INTERVALS_MAX, REQUESTS_MAX] = [15, 300];
/**
 * Undecided responses in a row that are accepted: without a failure since the heal, and after one.
 */
const [UNDECIDED_MAX, UNDECIDED_AFTER_FAILURE_MAX] = [20, 100];
/** Fewer failures of a rare kind may be chance. */
const FAILURES_MIN = 3;
const KINDS_NOTED = 20;

/** Requests that keep failing, with the latest one. */
export interface LastingFailure {
  readonly attempt: RequestAttempt;
  readonly reason: string;
  readonly count: number;
}

/** One kind on one instance, since the heal. */
interface Progress {
  hasWorked: boolean;
  /** Responses since the latest failure. */
  undecided: number;
  failure?: LastingFailure;
}

export class Recovery {
  /** Set when all faults are healed. */
  healedUs = Number.POSITIVE_INFINITY;
  private readonly kinds = new Map<string, RequestKind>();
  /** Requests before the heal: by kind, and in all. */
  private readonly counts = new Map<string, number>();
  private total = 0;
  /** By instance: its requests since the heal, and the progress of each kind. */
  private readonly sent = new Map<string, number>();
  private readonly progress = new Map<string, Map<string, Progress>>();

  /** @param instances those that must recover */
  constructor(private readonly instances: readonly string[]) {}

  observe(attempt: RequestAttempt, lost: LostConnections): void {
    const { f, invokedAtUs, activity } = attempt;
    const assessment = cached(this.kinds, f, () => new RequestKind()).assess(attempt, lost);
    if (invokedAtUs < this.healedUs) {
      this.total++;
      this.counts.set(f, (this.counts.get(f) ?? 0) + 1);
      return;
    }
    this.sent.set(activity.instance, (this.sent.get(activity.instance) ?? 0) + 1);
    const progress = this.progressOf(activity.instance, f);
    progress.hasWorked ||= assessment.result === 'worked';
    progress.undecided = assessment.result === 'undecided' ? progress.undecided + 1 : 0;
    if (assessment.result !== 'failed') return;
    const count = (progress.failure?.count ?? 0) + 1;
    progress.failure = { attempt, reason: assessment.reason, count };
  }

  hasWorked(f: string): boolean {
    return this.kinds.get(f)?.hasWorked === true;
  }

  needsRequests(instance: string): boolean {
    if (!this.instances.includes(instance)) return false;
    return [...this.counts].some(([f, count]) => {
      const { hasWorked, undecided, failure } = this.progressOf(instance, f);
      if (hasWorked) return false;
      if (failure !== undefined) return undecided < UNDECIDED_AFTER_FAILURE_MAX;
      const limit = Math.min(REQUESTS_MAX, ((INTERVALS_MAX + undecided) * this.total) / count);
      return undecided < UNDECIDED_MAX && (this.sent.get(instance) ?? 0) < limit;
    });
  }

  /**
   * The kinds that have not worked since the heal, and still failed in the later half of that time.
   */
  lastingFailures(nowUs: number): LastingFailure[] {
    const all = [...this.progress.values()].flatMap((kinds) => [...kinds.values()]);
    return all
      .filter(({ hasWorked, undecided }) => !hasWorked && undecided < UNDECIDED_MAX)
      .flatMap(({ failure }) => failure ?? [])
      .filter(({ attempt }) => this.counts.has(attempt.f))
      .filter(
        ({ attempt, count }) =>
          count >= FAILURES_MIN && attempt.invokedAtUs > (this.healedUs + nowUs) / 2,
      );
  }

  /** What a valid result has shown of each kind. */
  note(): string {
    const names = [...this.counts.keys()].sort();
    const notes = names.slice(0, KINDS_NOTED).map((f) => {
      const open = this.instances
        .map((name) => this.progressOf(name, f))
        .find(({ hasWorked }) => !hasWorked);
      if (open === undefined) return `"${f}" worked again on every instance`;
      return open.undecided > 0
        ? `"${f}" responded again, but did not need its lost connection`
        : `"${f}" was not checked, because it was too rare after the faults`;
    });
    return [...notes, ...(names.length > KINDS_NOTED ? ['more kinds are not listed'] : [])].join(
      '; ',
    );
  }

  private progressOf(instance: string, f: string): Progress {
    const kinds = cached(this.progress, instance, () => new Map<string, Progress>());
    return cached(kinds, f, () => ({ hasWorked: false, undecided: 0 }));
  }
}
