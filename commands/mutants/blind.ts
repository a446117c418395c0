import pLimit from 'p-limit';
import { hashText } from '../../cluster/sim/index.ts';
import { NEMESES } from '../../nemesis/index.ts';
import type { Versions } from '../../reports/model/run-report.ts';
import type { TrialAnswer } from '../../runner/run/trial.ts';
import { WorkerPool } from '../../runner/worker/worker-pool.ts';
import type { WorkerProgram } from '../../runner/worker/worker-process.ts';
import { ALL_CASES, optionsOfSeed } from '../soak/generate-run.ts';
import type { SoakPlan } from '../soak/soak-folder.ts';
import { GENERATOR_VERSION } from '../soak/swarm.ts';
import { ANY_RUNS } from '../soak/swarm-run-time.ts';

/**
 * Does a soak find a defect that nobody has described to it? Its seeds are run one after the other,
 * each with the defects that are still hidden, until they have cost so much CPU time.
 *
 * A run for each defect would take hours. So several are switched on at once: if that run is valid,
 * each would be by itself; if it is not, the group is halved until the culprit is left, which
 * counts if it alone makes the seed invalid.
 */

const GROUP = 12;
/** A run that takes longer, also on a busy machine, is taken for a valid one; wall ms. */
const PATIENCE_MS = 900_000;
const GRACE_MS = 1000;

/** The soak that is measured: the ordinary one. */
const PLAN: SoakPlan = {
  case: ALL_CASES,
  swarm: {
    pins: {},
    nemeses: NEMESES.map(({ name }) => name),
    runTime: ANY_RUNS,
    draws: GENERATOR_VERSION,
  },
  checkDeterminism: false,
};

export interface BlindRequest {
  readonly defects: readonly string[];
  /** CPU time of the seeds that are run for each defect, as they take without one. */
  readonly cpuSeconds: number;
  /** Workers at a time. */
  readonly jobs: number;
  readonly program: WorkerProgram;
  readonly say: (text: string) => void;
  /** Aborted when the person has had enough. */
  readonly stop: AbortSignal;
}

/** A defect that a soak has found by itself. */
export interface BlindFinding {
  readonly defect: string;
  readonly seed: string;
  readonly case: string;
  /** The check that decided, or the assertion. */
  readonly check: string;
  /** Cost of the soak by then. */
  readonly cpuSeconds: number;
}

/** Output of `wavetank mutants --blind --json`. */
export interface BlindReport {
  readonly schema: 'wavetank.blind/1';
  readonly versions: Versions;
  readonly seeds: number;
  readonly cpuSeconds: number;
  readonly found: readonly BlindFinding[];
  readonly hidden: readonly string[];
  /** Those of either list on which no draw was tuned; checks were written for all. */
  readonly heldOut: readonly string[];
  /** Seeds that were not valid without any defect. */
  readonly falseAlarms: readonly string[];
}

/** Runs seeds until they have cost the time, or all defects are found. */
export async function searchBlindly(
  request: BlindRequest,
): Promise<Omit<BlindReport, 'schema' | 'versions'>> {
  const pool = new WorkerPool(request.program);
  const search = new BlindSearch(request, pool);
  return search.run().finally(() => pool.close());
}

class BlindSearch {
  private readonly found: BlindFinding[] = [];
  private readonly falseAlarms: string[] = [];
  private hidden: readonly string[];
  private spent = 0;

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
    // A process that has just begun takes several times as long.
    await this.answerTo('0', []);
    while (this.spent < cpuSeconds && this.hidden.length > 0 && !stop.aborted) {
      const seed = String(++seeds);
      const clean = await this.answerTo(seed, []);
      this.spent += clean?.cpuSeconds ?? 0;
      if (clean?.verdict === 'invalid') this.falseAlarms.push(seed);
      if (clean?.verdict !== 'valid') continue;
      const groups = Math.ceil(this.hidden.length / GROUP);
      const mixed = mixedFor(seed, this.hidden);
      await Promise.all(
        Array.from({ length: groups }, (_, i) =>
          limit(() =>
            this.hunt(
              seed,
              mixed.filter((__, at) => at % groups === i),
            ),
          ),
        ),
      );
      const seen = new Set(this.found.map(({ defect }) => defect));
      this.hidden = this.request.defects.filter((defect) => !seen.has(defect));
      say(
        `${this.spent.toFixed(1)} s: seed ${seed}, ${seen.size} found, ${this.hidden.length} hidden`,
      );
    }
    const { found, hidden, falseAlarms } = this;
    const heldOut = this.request.defects.filter(isHeldOut);
    return { seeds, cpuSeconds: this.spent, found, hidden, heldOut, falseAlarms };
  }

  /** Finds those of a group that the seed shows. */
  private async hunt(seed: string, group: readonly string[]): Promise<void> {
    for (let left = group; left.length > 0 && (await this.disturb(seed, left)); ) {
      let suspects = left;
      while (suspects.length > 1) {
        const half = suspects.slice(0, suspects.length >> 1);
        suspects = (await this.disturb(seed, half)) ? half : suspects.slice(half.length);
      }
      const [defect = ''] = suspects;
      const failure = await this.shows(seed, [defect]);
      if (failure !== undefined) {
        const { check, rule } = failure;
        const { case: name } = optionsOfSeed(seed, PLAN);
        const seen = { seed, case: name, check: rule === '' ? check : rule };
        this.found.push({ defect, ...seen, cpuSeconds: this.spent });
      }
      left = left.filter((one) => one !== defect);
    }
  }

  /** Whether any of them does something to the run: one that hangs it hides what others do. */
  private async disturb(seed: string, defects: readonly string[]): Promise<boolean> {
    return (await this.answerTo(seed, defects))?.verdict !== 'valid';
  }

  private async shows(seed: string, defects: readonly string[]) {
    const answer = await this.answerTo(seed, defects);
    return answer?.verdict === 'invalid' ? answer.failures[0] : undefined;
  }

  private async answerTo(seed: string, bugs: readonly string[]): Promise<TrialAnswer | undefined> {
    const { stop } = this.request;
    const limits = { timeoutMs: PATIENCE_MS, graceMs: GRACE_MS, stop };
    const end = await this.pool.perform({ trial: { ...optionsOfSeed(seed, PLAN), bugs } }, limits);
    return end.kind === 'answered' && end.answer.schema === 'wavetank.trial/1'
      ? end.answer
      : undefined;
  }
}

/** In another order for each seed: a defect may hide what one of its group does. */
function mixedFor(seed: string, defects: readonly string[]): readonly string[] {
  const rank = (defect: string): number => hashText(`${seed} ${defect}`);
  return [...defects].sort((a, b) => rank(a) - rank(b));
}

/** Draws are tuned on half of the defects only; a hash of the name decides which. */
function isHeldOut(defect: string): boolean {
  return (hashText(defect) & 1) === 1;
}
