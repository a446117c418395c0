import pLimit from 'p-limit';
import { hashText } from '../../cluster/sim/index.ts';
import type { Versions } from '../../reports/model/run-report.ts';
import type { TrialAnswer } from '../../runner/run/trial.ts';
import { optionsOfSeed } from '../../runner/soak/generate-run.ts';
import { plainSoak } from '../../runner/soak/plain-soak.ts';
import { WorkerPool } from '../../runner/worker/worker-pool.ts';
import type { WorkerProgram } from '../../runner/worker/worker-process.ts';

/**
 * Measures which seeded defects an ordinary soak finds without a recipe. Seeds run in order, each
 * with the defects that are still undetected, until the CPU budget is spent.
 *
 * One run per defect would take hours, so this many are enabled together. If that run is valid,
 * each is assumed to be valid alone. Otherwise the group is bisected, and a defect counts as found
 * if it makes the seed invalid on its own.
 */

const GROUP_SIZE = 12;
/** A run that exceeds this wall time (ms) does not count as a detection. */
const TIMEOUT_MS = 900_000;
const GRACE_MS = 1000;
/** The search gives up after this many seeds in a row whose worker failed without any defect. */
const UNANSWERED_MAX = 3;

const PLAN = plainSoak();

export interface BlindRequest {
  readonly defects: readonly string[];
  /** CPU budget for the seeds, measured on their runs without a defect. */
  readonly cpuSeconds: number;
  /** Number of worker processes. */
  readonly jobs: number;
  readonly program: WorkerProgram;
  readonly say: (text: string) => void;
  /** Aborted on an interrupt. */
  readonly stop: AbortSignal;
}

/** A defect that the soak found. */
export interface FoundDefect {
  readonly defect: string;
  readonly seed: string;
  readonly case: string;
  /** The deciding check or invariant. */
  readonly check: string;
  /** CPU time that the soak had used by then. */
  readonly cpuSeconds: number;
}

/** Output of `npm run mutants -- --blind --json`. */
export interface BlindReport {
  readonly schema: 'wavetank.blind/1';
  readonly versions: Versions;
  readonly seeds: number;
  readonly cpuSeconds: number;
  readonly found: readonly FoundDefect[];
  readonly hidden: readonly string[];
  /** Defects, found or not, that the generator was not tuned on. Checks were written for all. */
  readonly heldOut: readonly string[];
  /** Seeds that were invalid without any defect. */
  readonly falseAlarms: readonly string[];
}

/** Runs seeds until the CPU budget is spent or all defects are found. */
export async function searchBlindly(
  request: BlindRequest,
): Promise<Omit<BlindReport, 'schema' | 'versions'>> {
  const pool = new WorkerPool(request.program);
  const search = new BlindSearch(request, pool);
  return search.run().finally(() => pool.close());
}

class BlindSearch {
  private readonly found: FoundDefect[] = [];
  private readonly falseAlarms: string[] = [];
  private hidden: readonly string[];
  private spent = 0;
  private lastFailure = '';

  constructor(
    private readonly request: BlindRequest,
    private readonly pool: WorkerPool,
  ) {
    this.hidden = request.defects;
  }

  async run(): Promise<Omit<BlindReport, 'schema' | 'versions'>> {
    const { cpuSeconds, jobs, stop, say } = this.request;
    const limit = pLimit(jobs);
    let seeds = 0;
    let unanswered = 0;
    // Warm-up: a fresh process is several times slower.
    await this.runTrial('0', []);
    while (this.spent < cpuSeconds && this.hidden.length > 0 && !stop.aborted) {
      const seed = String(++seeds);
      const clean = await this.runTrial(seed, []);
      // Such seeds use none of the budget, so the search would never end.
      unanswered = clean === undefined && !stop.aborted ? unanswered + 1 : 0;
      if (unanswered === UNANSWERED_MAX)
        throw new Error(`the workers of ${unanswered} seeds in a row failed: ${this.lastFailure}`);
      this.spent += clean?.cpuSeconds ?? 0;
      if (clean?.verdict === 'invalid') this.falseAlarms.push(seed);
      if (clean?.verdict !== 'valid') continue;
      const groups = Math.ceil(this.hidden.length / GROUP_SIZE);
      const mixed = shuffledFor(seed, this.hidden);
      await Promise.all(
        Array.from({ length: groups }, (_, i) =>
          limit(() =>
            this.bisect(
              seed,
              mixed.filter((__, at) => at % groups === i),
            ),
          ),
        ),
      );
      const seen = new Set(this.found.map(({ defect }) => defect));
      this.hidden = this.request.defects.filter((defect) => !seen.has(defect));
      say(
        `${this.spent.toFixed(1)} s: seed ${seed}, ${seen.size} found, ${this.hidden.length} left`,
      );
    }
    const { found, hidden, falseAlarms } = this;
    const heldOut = this.request.defects.filter(isHeldOut);
    return { seeds, cpuSeconds: this.spent, found, hidden, heldOut, falseAlarms };
  }

  /** Finds the defects of a group that the seed exposes. */
  private async bisect(seed: string, group: readonly string[]): Promise<void> {
    for (let left = group; left.length > 0 && (await this.affectsRun(seed, left)); ) {
      let suspects = left;
      while (suspects.length > 1) {
        const half = suspects.slice(0, suspects.length >> 1);
        suspects = (await this.affectsRun(seed, half)) ? half : suspects.slice(half.length);
      }
      const [defect = ''] = suspects;
      const failure = await this.failureOf(seed, [defect]);
      if (failure !== undefined) {
        const { check, rule } = failure;
        const { case: name } = optionsOfSeed(seed, PLAN);
        const seen = { seed, case: name, check: rule === '' ? check : rule };
        this.found.push({ defect, ...seen, cpuSeconds: this.spent });
      }
      left = left.filter((one) => one !== defect);
    }
  }

  /** Whether the run is anything but valid. A defect that hangs the run masks the others. */
  private async affectsRun(seed: string, defects: readonly string[]): Promise<boolean> {
    return (await this.runTrial(seed, defects))?.verdict !== 'valid';
  }

  private async failureOf(seed: string, defects: readonly string[]) {
    const answer = await this.runTrial(seed, defects);
    return answer?.verdict === 'invalid' ? answer.failures[0] : undefined;
  }

  private async runTrial(seed: string, bugs: readonly string[]): Promise<TrialAnswer | undefined> {
    const { stop } = this.request;
    const limits = { timeoutMs: TIMEOUT_MS, graceMs: GRACE_MS, stop };
    const end = await this.pool.perform({ trial: { ...optionsOfSeed(seed, PLAN), bugs } }, limits);
    if ('cause' in end) this.lastFailure = end.cause;
    return end.kind === 'answered' && end.answer.schema === 'wavetank.trial/1'
      ? end.answer
      : undefined;
  }
}

/** Shuffles differently for each seed, because a defect can mask another in its group. */
function shuffledFor(seed: string, defects: readonly string[]): readonly string[] {
  const rank = (defect: string): number => hashText(`${seed} ${defect}`);
  return [...defects].sort((a, b) => rank(a) - rank(b));
}

/** The generator is tuned on only half of the defects, selected by a hash of the name. */
function isHeldOut(defect: string): boolean {
  return (hashText(defect) & 1) === 1;
}
