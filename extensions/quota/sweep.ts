/**
 * The sweep of one server: the first quota, higher ones if that fails, lower ones until the query
 * is cancelled, a search between those, the remedies, and then quotas down to the first allocation.
 * After a wrong result, EXPLAIN ANALYZE looks for the operator behind it.
 * It goes on after a finding, on a new connection if necessary, but ends when a statement hangs or
 * times out: the server is the user's, and each hung statement would stay on it.
 */

import type { SecretColumns } from '../../cases/memory/scripts/secret-columns.ts';
import { locateByRows } from '../../cases/shared/pressure/row-experiment.ts';
import {
  type Attribution,
  type Execution,
  hasKillError,
  hasResult,
} from '../../checker/contract/execution.ts';
import { judge } from '../../checker/contract/judge.ts';
import { panicViolation } from '../../checker/contract/panics.ts';
import type { TargetSweep } from '../../reports/model/quota-sweep.ts';
import { isServerFailure } from '../servers/connect/server-queries.ts';
import type { SweepTarget } from './inspect-server.ts';
import type { QueryFile } from './query-file.ts';
import { QueryRunner, type Remedy, type SweepRecord } from './query-runner.ts';
import {
  isRight,
  nextBetween,
  nextHigher,
  nextLower,
  probingQuotas,
  type QuotaStep,
  quotaForRemedies,
} from './quota-steps.ts';
import { failureOf } from './setup.ts';
import type { SweepSettings } from './sweep-settings.ts';

/** Session variables that reduce the rows in flight, which cannot be spilled. */
const REMEDIES: readonly Remedy[] = [
  ['tidb_executor_concurrency', '1'],
  ['tidb_distsql_scan_concurrency', '1'],
  ['tidb_max_paging_size', '1024'],
  ['tidb_max_chunk_size', '128'],
];

/** Endings vary near a boundary, which could make the search long. */
const MAX_SEARCH_STEPS = 10;

const MAX_LOST_SESSIONS = 5;

/** Two profiles of the heap fit only into an execution of this length. */
const PROFILED_SECONDS = 0.2;

export interface SweepRequest {
  readonly file: QueryFile;
  readonly settings: SweepSettings;
  readonly stop: AbortSignal;
  /** Called before each execution, and with its outcome afterwards. */
  progress(
    target: SweepTarget,
    execution: Pick<Execution, 'quotaBytes' | 'remedy'> | Execution,
  ): void;
}

/** Unwinds a sweep that must not send another statement. */
class SweepEnded extends Error {}

export class Sweep {
  readonly executions: SweepRecord[] = [];
  plan = '';
  definitions: readonly string[] = [];
  secrets: SecretColumns | undefined = undefined;
  /** The cause of its wrong results, if an experiment has found it. */
  attribution: Attribution | undefined = undefined;
  /** Undefined after its session was lost. */
  private runner: QueryRunner | undefined = undefined;
  private lostSessions = 0;
  /** The quotas whose rounds all ran, without remedies. */
  readonly steps: QuotaStep[] = [];
  readonly remedies: TargetSweep['remedies'][number][] = [];
  spillSwitchesOff: readonly string[] = [];
  emptyTables: readonly string[] = [];
  readonly untriedRemedies: { setting: string; why: string }[] = [];
  abortReason: string | undefined = undefined;

  constructor(
    readonly target: SweepTarget,
    readonly request: SweepRequest,
  ) {}

  get hasHung(): boolean {
    return this.executions.some(({ ending }) => ending === 'hung');
  }

  /** Throws a `UsageError` if the query fails at first for another reason than memory. */
  async run(): Promise<void> {
    this.target.observer.monitor.logged();
    await this.target.observer.monitor.ignorePresent();
    const runner = await this.connect();
    try {
      Object.assign(this, await runner.describe());
      this.spillSwitchesOff = await runner.spillSwitchesOff();
      this.emptyTables = await runner.emptyTables();
      await this.sweepQuotas();
      // Just below the boundary, a query may complete by chance.
      const failing = quotaForRemedies(this.steps);
      await this.searchBoundaries();
      const mayAdvise = this.request.settings.triesRemedies && this.emptyTables.length === 0;
      if (mayAdvise && failing) await this.tryRemedies(failing);
      const isProbed = !this.target.isServed && !this.target.onlyLogs;
      for (const quota of isProbed ? probingQuotas(this.steps, this.request.settings) : [])
        await this.step(quota);
      await this.locateWrongResult();
    } catch (error) {
      if (error instanceof SweepEnded) this.abortReason = error.message;
      else if (isServerFailure(error)) this.abortReason = `the server failed: ${error.message}`;
      else throw error;
    } finally {
      this.runner?.close();
    }
  }

  private async connect(): Promise<QueryRunner> {
    const { file, settings, stop } = this.request;
    const runner = await QueryRunner.open(this.target, file, settings, stop);
    this.runner = runner;
    // A new transaction has a new snapshot, and so needs a reference of its own.
    const reference = this.executions.find(hasResult);
    if (reference !== undefined) await this.execute(reference.quotaBytes);
    return runner;
  }

  private async sweepQuotas(): Promise<void> {
    const { settings } = this.request;
    const { steps, target } = this;
    // Two results under the same quota show whether the query is deterministic.
    const first = await this.step(settings.from ?? target.quotaBytes, 2);
    for (let quota = nextHigher(steps, settings); quota; quota = nextHigher(steps, settings)) {
      await this.step(quota, 2);
    }
    const falling = [first];
    for (;;) {
      const quota = nextLower(falling, settings, target.onlyLogs);
      if (quota === undefined) return;
      falling.push(await this.step(quota));
    }
  }

  private async searchBoundaries(): Promise<void> {
    for (let tried = 0; tried < MAX_SEARCH_STEPS; tried++) {
      const quota = nextBetween(this.steps);
      if (quota === undefined) return;
      await this.step(quota);
    }
  }

  private async step(quotaBytes: number, minRounds = 1): Promise<QuotaStep> {
    const step: [Execution, ...Execution[]] = [await this.execute(quotaBytes)];
    const rounds = Math.max(minRounds, this.request.settings.rounds);
    while (step.length < rounds) step.push(await this.execute(quotaBytes));
    this.steps.push(step);
    return step;
  }

  private async tryRemedies(quotaBytes: number): Promise<void> {
    for (const remedy of REMEDIES) {
      const setting = remedy.join('=');
      const why = await (this.runner ?? (await this.connect())).withRemedy(remedy, async () => {
        for (let round = 0; round < Math.max(2, this.request.settings.rounds); round++) {
          const execution = await this.execute(quotaBytes, setting);
          if (!isRight(execution)) return;
        }
        this.remedies.push({ setting, quotaBytes });
      });
      if (why !== undefined) this.untriedRemedies.push({ setting, why });
    }
  }

  /** An analysis is no step of the sweep, so it is listed only if it breaks the contract. */
  private async locateWrongResult(): Promise<void> {
    const wrong = this.executions.filter(({ result, remedy }) => result === 'different' && !remedy);
    const reference = this.executions.find(({ result }) => result === 'reference');
    if (wrong.length === 0 || reference === undefined) return;
    let attempts = 0;
    this.attribution = await locateByRows(async (isPressured) => {
      const { quotaBytes } = isPressured
        ? (wrong[attempts++ % wrong.length] as SweepRecord)
        : reference;
      const { record, plan } = await (this.runner ?? (await this.connect())).analyze(quotaBytes);
      if (judge(record).length > 0) this.executions.push(record);
      this.proceedAfter(record);
      return hasResult(record) ? { plan, spilledBy: record.spilledBy } : undefined;
    });
  }

  private async execute(quotaBytes: number, remedy?: string) {
    const runner = this.runner ?? (await this.connect());
    const execution = await this.record(runner, quotaBytes, remedy);
    this.proceedAfter(execution);
    return execution;
  }

  /** Throws if the sweep must end, and closes a session that can no longer be used. */
  private proceedAfter(execution: SweepRecord): void {
    const { ending, error = '', session = 'usable' } = execution;
    if (ending === 'failed' && hasKillError(execution)) {
      throw new SweepEnded('the sweep stopped, because another session may have killed the query');
    }
    if (
      ending === 'failed' &&
      this.executions.length === 1 &&
      !execution.panics?.some(panicViolation)
    ) {
      throw failureOf(this.target, this.request.file.query, error);
    }
    if (ending === 'interrupted') throw new SweepEnded(`interrupted: ${error}`);

    if (ending === 'hung') {
      throw new SweepEnded('the sweep stopped at the hang; the server may need a restart');
    }
    if (ending === 'timed out') throw new SweepEnded('the sweep stopped at the time limit');
    if (ending === 'disconnected' || session !== 'usable') {
      this.runner?.close();
      this.runner = undefined;
      const isHopeless =
        ++this.lostSessions === MAX_LOST_SESSIONS || !this.executions.some(hasResult);
      if (isHopeless || execution.errorCaveat)
        throw new SweepEnded('the sweep stopped, because its transaction was lost');
    }
  }

  private async record(
    runner: QueryRunner,
    quotaBytes: number,
    remedy?: string,
  ): Promise<SweepRecord> {
    const { target, executions } = this;
    const named = remedy === undefined ? {} : { remedy };
    this.request.progress(target, { quotaBytes, ...named });
    const last = executions.at(-1);
    const measuresHeap = last !== undefined && hasResult(last) && last.seconds >= PROFILED_SECONDS;
    const executed = await runner.execute(quotaBytes, measuresHeap);
    // The server may not have noticed the loss, and only one statement may run at a time.
    const isLostOnTheWay = executed.ending === 'disconnected' && (await runner.killLeftover());
    const execution = {
      ...executed,
      ...named,
      ...(isLostOnTheWay && {
        errorCaveat:
          'the server was still running the query, so the network or a proxy has closed it',
      }),
    };
    await target.observer.monitor.attribute(execution);
    executions.push(execution);
    this.request.progress(target, execution);
    return execution;
  }
}
