/** Saves the replay of a killed run as that run's result. */

import { existsSync, mkdirSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import type { RunReport } from '../../reports/model/run-report.ts';
import type { PhasesInput, PhasesResult } from '../phases/input-and-result.ts';
import { composeReport } from '../report/compose-report.ts';
import { render } from '../report/render.ts';
import type { RunOptions } from '../settings/options.ts';
import { writePlan } from '../settings/write-yaml.ts';
import { moveOwn, removeOwn } from '../store/claim/own-files.ts';
import { makeFolder } from '../store/make-folder.ts';
import { HISTORY } from '../store/read/history.ts';
import { FILES, RunFolder } from '../store/run-folder.ts';
import { StoreError } from '../store/store-error.ts';
import { SILENT } from './progress.ts';
import { RunObserver } from './run-observer.ts';

const SCRATCH = '.replay';
const HISTORY_FILE = /^history-\d+\.ndjson(?:\.gz)?$/;

/**
 * The replay heals the faults and runs the final reads, so its history and logs are longer than
 * the saved ones. They replace those only once the replay has proved to be the same run.
 */
export class ReplayedFiles {
  readonly observer: RunObserver;
  private readonly scratch: RunFolder;
  private readonly startedMs = performance.now();

  /** Throws a `StoreError` if the folder is read-only. */
  constructor(private readonly folder: RunFolder) {
    this.scratch = new RunFolder(folder.file(SCRATCH));
    StoreError.guard(this.scratch.path, () => {
      this.discard();
      mkdirSync(this.scratch.file(FILES.logs), { recursive: true });
    });
    this.observer = new RunObserver(this.scratch, { progress: SILENT, stopping: () => false });
  }

  /** @param options with the time at which the workload has ended */
  async save(options: RunOptions, input: PhasesInput, result: PhasesResult): Promise<RunReport> {
    const { folder, observer } = this;
    const { partialHistory: _, ...record } = folder.readRecord();
    await observer.close();
    const report = await composeReport({
      options,
      result,
      logs: observer.logs,
      case: input.case,
      version: input.version,
      versions: record.versions,
      wallSeconds: (performance.now() - this.startedMs) / 1000,
      peakMemoryBytes: observer.peakMemoryBytes(),
      find: (indices) => observer.history.find(indices),
      paths: { folder: folder.path, html: folder.file(FILES.html), plan: folder.file(FILES.plan) },
    });
    StoreError.guard(folder.path, () => this.replaceSavedFiles());
    if (input.generator && !options.plan) folder.write(FILES.plan, writePlan(result.plan));
    folder.writeRecord({
      ...record,
      options,
      historyFormat: HISTORY.current,
      summary: report.summary,
    });
    folder.writeCheckpoints(result.checkpoints ?? []);
    folder.writeJson(FILES.metrics, report.series);
    return render(folder, report);
  }

  discard(): void {
    if (existsSync(this.scratch.path)) this.scratch.discard();
  }

  private replaceSavedFiles(): void {
    const { folder, scratch } = this;
    const old = readdirSync(folder.path).filter((name) => HISTORY_FILE.test(name));
    for (const name of old) removeOwn(folder.file(name));
    removeOwn(folder.file(FILES.logs));
    makeFolder(folder.file(FILES.logs));
    for (const name of readdirSync(scratch.file(FILES.logs)))
      moveOwn(scratch.file(join(FILES.logs, name)), folder.file(join(FILES.logs, name)));
    removeOwn(scratch.file(FILES.logs));
    for (const name of readdirSync(scratch.path)) moveOwn(scratch.file(name), folder.file(name));
  }
}
