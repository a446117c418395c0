/**
 * The sweep of one server: the first quota, higher ones if that fails, lower ones until the query
 * is cancelled, a search between those, and then the remedies. It ends at once when a statement
 * hangs, times out or loses its session.
 */
import { type Execution, hasKillError, hasResult } from '../../checker/quota/sweep.ts';
import type { TargetSweep } from '../../reports/model/quota-sweep.ts';
import { isServerFailure } from './connection.ts';
import type { QueryFile } from './guard/query-file.ts';
import { QueryRunner, type Remedy } from './query-runner.ts';
import { nextBetween, nextHigher, nextLower, quotaForRemedies, type Step } from './quota-steps.ts';
import { failureOf } from './setup.ts';
import type { SweepSettings } from './sweep-settings.ts';
import type { Target } from './target.ts';

/** Session variables that reduce the rows in flight, which cannot be spilled. */
const REMEDIES: readonly Remedy[] = [
  ['tidb_executor_concurrency', '1'],
  ['tidb_distsql_scan_concurrency', '1'],
  ['tidb_max_paging_size', '1024'],
  ['tidb_max_chunk_size', '128'],
];

/** Endings vary near a boundary, which could make the search long. */
const MAX_SEARCH_STEPS = 10;

export interface SweepRequest {
  readonly file: QueryFile;
  readonly settings: SweepSettings;
  readonly stop: AbortSignal;
  /** Called before each execution, and with its outcome afterwards. */
  progress(target: Target, execution: Pick<Execution, 'quotaBytes' | 'remedy'> | Execution): void;
}

/** Unwinds a sweep that must not send another statement. */
class SweepEnded extends Error {}

export class Sweep {
  readonly executions: Execution[] = [];
  /** The quotas whose rounds all ran, without remedies. */
  readonly steps: Step[] = [];
  readonly remedies: TargetSweep['remedies'][number][] = [];
  spillSwitchesOff: readonly string[] = [];
  readonly untriedRemedies: { setting: string; why: string }[] = [];
  abortReason: string | undefined = undefined;

  constructor(
    readonly target: Target,
    readonly request: SweepRequest,
  ) {}

  get hasHung(): boolean {
    return this.executions.some(({ ending }) => ending === 'hung');
  }

  /** Throws a `UsageError` if the query fails at first for another reason than memory. */
  async run(): Promise<void> {
    const runner = await this.connect();
    try {
      this.spillSwitchesOff = await runner.spillSwitchesOff();
      await this.sweepQuotas(runner);
      // Just below the boundary, a query may complete by chance.
      const failing = quotaForRemedies(this.steps);
      await this.searchBoundaries(runner);
      if (this.request.settings.triesRemedies && failing) await this.tryRemedies(runner, failing);
    } catch (error) {
      if (error instanceof SweepEnded) this.abortReason = error.message;
      else if (isServerFailure(error)) this.abortReason = `the server failed: ${error.message}`;
      else throw error;
    } finally {
      runner.close();
    }
  }

  private connect(): Promise<QueryRunner> {
    const { file, settings, stop } = this.request;
    return QueryRunner.open(this.target, file, settings, stop);
  }

  private async sweepQuotas(runner: QueryRunner): Promise<void> {
    const { settings } = this.request;
    const { steps, target } = this;
    // Two results under the same quota show whether the query is deterministic.
    const first = await this.step(runner, settings.from ?? target.quotaBytes, 2);
    for (let quota = nextHigher(steps, settings); quota; quota = nextHigher(steps, settings)) {
      await this.step(runner, quota, 2);
    }
    const falling = [first];
    for (;;) {
      const quota = nextLower(falling, settings, target.onlyLogs);
      if (quota === undefined) return;
      falling.push(await this.step(runner, quota));
    }
  }

  private async searchBoundaries(runner: QueryRunner): Promise<void> {
    for (let tried = 0; tried < MAX_SEARCH_STEPS; tried++) {
      const quota = nextBetween(this.steps);
      if (quota === undefined) return;
      await this.step(runner, quota);
    }
  }

  private async step(runner: QueryRunner, quotaBytes: number, minRounds = 1): Promise<Step> {
    const step: [Execution, ...Execution[]] = [await this.execute(runner, quotaBytes)];
    const rounds = Math.max(minRounds, this.request.settings.rounds);
    while (step.length < rounds) step.push(await this.execute(runner, quotaBytes));
    this.steps.push(step);
    return step;
  }

  private async tryRemedies(runner: QueryRunner, quotaBytes: number): Promise<void> {
    for (const remedy of REMEDIES) {
      const setting = remedy.join('=');
      const why = await runner.withRemedy(remedy, async () => {
        for (let round = 0; round < Math.max(2, this.request.settings.rounds); round++) {
          const execution = await this.execute(runner, quotaBytes, setting);
          if (!hasResult(execution) || this.isSuspect(execution)) return;
        }
        this.remedies.push({ setting, quotaBytes });
      });
      if (why !== undefined) this.untriedRemedies.push({ setting, why });
    }
  }

  /** A setting under which the server misbehaves is no remedy. */
  private isSuspect({ result, loggedPanic }: Execution): boolean {
    const mayDiffer = this.target.nondeterminism.constructs.length > 0;
    return loggedPanic !== undefined || (result === 'different' && !mayDiffer);
  }

  private async execute(runner: QueryRunner, quotaBytes: number, remedy?: string) {
    const execution = await this.record(runner, quotaBytes, remedy);
    const { ending, error = '', session = 'usable' } = execution;
    if (ending === 'failed' && hasKillError(execution)) {
      throw new SweepEnded('the sweep stopped, because another session may have killed the query');
    }
    if (ending === 'failed' && this.executions.length === 1) {
      throw failureOf(this.target, this.request.file.query, error);
    }
    if (ending === 'interrupted') throw new SweepEnded(`interrupted: ${error}`);
    if (ending === 'disconnected') await this.repeatOnNewConnection(runner, execution);
    if (ending === 'hung') {
      throw new SweepEnded('the sweep stopped at the hang; the server may need a restart');
    }
    if (ending === 'timed out') throw new SweepEnded('the sweep stopped at the time limit');
    if (ending === 'disconnected' || session !== 'usable') {
      throw new SweepEnded('the sweep stopped, because its transaction was lost');
    }
    return execution;
  }

  private async record(runner: QueryRunner, quotaBytes: number, remedy?: string) {
    const named = remedy === undefined ? {} : { remedy };
    this.request.progress(this.target, { quotaBytes, ...named });
    const execution: Execution = { ...(await runner.execute(quotaBytes)), ...named };
    this.executions.push(execution);
    this.request.progress(this.target, execution);
    return execution;
  }

  /** Only a second loss tells a server that drops the connection from a network that does. */
  private async repeatOnNewConnection(lost: QueryRunner, { quotaBytes, remedy }: Execution) {
    // The server may not have noticed the loss, and only one statement may run at a time.
    if (await lost.killLeftover()) return;
    if (remedy !== undefined || !this.executions.some(hasResult)) return;
    const runner = await this.connect();
    try {
      // Its snapshot is newer, so its result cannot be compared.
      const { result: _, ...repeated } = await runner.execute(quotaBytes);
      this.executions.push(repeated);
    } finally {
      runner.close();
    }
  }
}
