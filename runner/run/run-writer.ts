import { compose } from '../../checker/checker.ts';
import type { RunReport } from '../../reports/model/run-report.ts';
import type { RunSummary } from '../../reports/model/run-summary.ts';
import { stoppedAt } from '../phases/early-end.ts';
import type { PhasesInput, PhasesResult } from '../phases/input-and-result.ts';
import { composeReport } from '../report/compose-report.ts';
import { render, withExistingPage } from '../report/render.ts';
import type { RunOptions } from '../settings/options.ts';
import { writePlan } from '../settings/write-yaml.ts';
import { HISTORY } from '../store/read/history.ts';
import type { RunRecord } from '../store/read/record.ts';
import { FILES, RunFolder } from '../store/run-folder.ts';
import { RunMarker } from '../store/run-marker.ts';
import { StoreError } from '../store/store-error.ts';
import { versions } from '../store/version.ts';
import { type ExplainRequest, isInterrupted } from './explain-failure.ts';
import { LiveReport } from './live-report.ts';
import type { CompareRequest, OpenRun, RunPlacement, SaveLate } from './open-run.ts';
import { RunObserver } from './run-observer.ts';

/** A run on Node: its options, its folder and its listeners. */
export interface NodeRunRequest extends ExplainRequest, RunPlacement {
  readonly options: RunOptions;
  /** Rewrites the report every few seconds while the run goes on, not only after a violation. */
  readonly isLive?: boolean;
  /** The user's flags that are no settings, for the command that continues a stopped ledger. */
  readonly keptFlags?: string;
  /** Writes no report if the run is valid, for a caller that then deletes the folder. */
  readonly discardsValid?: boolean;
  /** Called once the verdict is on disk, before the report is rendered. */
  onVerdict?(summary: RunSummary): void;
  /** Called with a write error that is not thrown because the run is invalid. */
  unwritable?(error: StoreError): void;
}

/** Writes the folder of a run. Its methods are in the order in which `run` calls them. */
export class RunWriter {
  readonly folder: RunFolder;
  readonly observer: RunObserver;
  private readonly marker: RunMarker;
  private record: RunRecord;
  /** Set by `begin`. */
  private input!: PhasesInput;
  private isInvalid = false;
  private hasReportedError = false;

  /** Creates the folder, and marks it as that of a running run until `close`. */
  constructor(
    private readonly request: NodeRunRequest,
    options: RunOptions,
    private readonly startedMs: number,
  ) {
    this.record = newRecord(options);
    this.folder = RunFolder.create(request.out, options, this.record.startedAt);
    this.marker = new RunMarker(this.folder);
    try {
      this.folder.writeRecord(this.record);
      this.observer = new RunObserver(this.folder, request);
    } catch (error) {
      this.close();
      throw error;
    }
  }

  /** The options that repeat the run as it happened, with its early end and its settled rate. */
  get options(): RunOptions {
    return this.record.options;
  }

  /** Saves the plan, and keeps the report up to date while the phases run. */
  begin({ input, options, saveSetup }: OpenRun): void {
    const { folder, observer } = this;
    const { isLive = false, isBrief, progress, wallLimitMs } = this.request;
    this.input = input;
    this.setOptions(options);
    const reportOf = (result: PhasesResult): Promise<RunReport> => this.reportOf(result);
    if (!isBrief)
      observer.liveReport = new LiveReport(folder, reportOf, progress.say, isLive, wallLimitMs);
    observer.onEarlyEnd = (end) => this.setOptions(stoppedAt(this.options, end));
    folder.write(FILES.plan, writePlan(input.plan));
    saveSetup?.();
  }

  /** Closes the history and the logs. */
  async endHistory({ checks }: PhasesResult): Promise<void> {
    const { options, input, observer } = this;
    if (input.rate) {
      const caseOverrides = { ...options.caseOverrides, transfersPerSecond: input.rate.settled };
      this.setOptions({ ...options, caseOverrides });
    }
    this.isInvalid = compose(checks).verdict === 'invalid';
    await this.write(() => observer.close());
    if (observer.hasFailed) this.record = { ...this.record, partialHistory: true };
  }

  /** Lets a comparison with the base save its result so far. */
  comparison(): CompareRequest {
    const { request } = this;
    return {
      options: this.options,
      say: request.progress.comparing ?? request.progress.say,
      timeLimit: request.timeLimit,
      stopping: () => isInterrupted(request),
      save: async (soFar) => {
        const draft = await this.reportOf(soFar);
        await this.writeSummary(draft);
        await this.render(draft);
      },
    };
  }

  async saveVerdict(result: PhasesResult): Promise<RunReport> {
    const report = await this.reportOf(result);
    this.marker.releaseSpace();
    // A given plan keeps its `every`, with which the printed command gives the same trace.
    if (this.input.generator && !this.options.plan)
      await this.write(() => this.folder.write(FILES.plan, writePlan(result.plan)));
    await this.writeSummary(report);
    return report;
  }

  /** Returns the report with the path of its page. */
  async saveReport(report: RunReport, { checkpoints }: PhasesResult): Promise<RunReport> {
    const { folder } = this;
    await this.write(() => {
      if (checkpoints !== undefined) folder.writeCheckpoints(checkpoints);
      folder.writeJson(FILES.metrics, report.series);
    });
    return this.render(report);
  }

  async saveExplained(report: RunReport): Promise<RunReport> {
    const { folder } = this;
    await this.write(() => folder.writeRecord({ ...folder.readRecord(), summary: report.summary }));
    return this.render(report);
  }

  close(): void {
    this.marker.remove();
  }

  /** The soak may have deleted the folder of the valid run, so its new result gets another. */
  readonly saveLate: SaveLate = async (result, lines) => {
    const record: RunRecord = { ...newRecord(this.options), partialHistory: true };
    const folder = RunFolder.create(this.request.out, record.options, record.startedAt);
    // The record makes the folder Wavetank's own, so that its logs can be rotated.
    folder.writeRecord(record);
    const observer = new RunObserver(folder, this.request);
    for (const line of lines) observer.log(line);
    await observer.close();
    const report = await this.reportOf(result, folder, observer);
    folder.write(FILES.plan, writePlan(this.input.plan));
    folder.writeRecord({ ...record, summary: report.summary });
    await render(folder, report);
  };

  private setOptions(options: RunOptions): void {
    this.record = { ...this.record, options };
  }

  private reportOf(
    result: PhasesResult,
    folder = this.folder,
    observer = this.observer,
  ): Promise<RunReport> {
    return composeReport({
      options: this.options,
      result,
      logs: observer.logs,
      case: this.input.case,
      version: this.input.version,
      versions: this.record.versions,
      wallSeconds: (performance.now() - this.startedMs) / 1000,
      peakMemoryBytes: observer.peakMemoryBytes(),
      find: (indices) => observer.history.find(indices),
      keptFlags: this.request.keptFlags,
      paths: { folder: folder.path, html: folder.file(FILES.html), plan: folder.file(FILES.plan) },
    });
  }

  private async writeSummary({ summary }: RunReport): Promise<void> {
    await this.write(() => this.folder.writeRecord({ ...this.record, summary }));
    this.request.onVerdict?.(summary);
  }

  private async render(report: RunReport): Promise<RunReport> {
    const { folder } = this;
    return (await this.write(() => render(folder, report))) ?? withExistingPage(folder, report);
  }

  /** Makes a write of the finished run. For an invalid run, the first error is only reported. */
  private async write<T>(action: () => Promise<T> | T): Promise<T | undefined> {
    try {
      return await action();
    } catch (error) {
      if (!this.isInvalid || !(error instanceof StoreError)) throw error;
      if (!this.hasReportedError) this.request.unwritable?.(error);
      this.hasReportedError = true;
      return undefined;
    }
  }
}

/** The record of a run before it starts. */
function newRecord(options: RunOptions): RunRecord {
  return {
    schema: 'wavetank.record/1',
    historyFormat: HISTORY.current,
    startedAt: new Date().toISOString(),
    versions: versions(),
    platform: `${process.platform} ${process.arch}`,
    options,
  };
}
