import type { Case } from '../../cases/index.ts';
import type { Op } from '../../checker/history.ts';
import type { RunReport } from '../../reports/model/run-report.ts';
import type { PhasesResult } from '../phases/input-and-result.ts';
import type { RunOptions } from '../settings/options.ts';
import type { LogStore } from '../store/log-files.ts';

/** A run that has ended, or that is still going on, from which a report is composed. */
export interface ReportInput {
  readonly options: RunOptions;
  readonly case: Case;
  /** Profile of the simulated nodes, or product and version of real servers. */
  readonly version: string;
  readonly result: PhasesResult;
  readonly wallSeconds: number;
  readonly peakMemoryBytes: number;
  readonly versions: RunReport['versions'];
  readonly logs: LogStore;
  readonly find: (indices: readonly number[]) => Promise<Op[]>;
  /** The user's flags that are no settings of the run, such as `--out=results`. */
  readonly keptFlags?: string | undefined;
  /** Paths as they are printed. */
  readonly paths: { readonly folder: string; readonly html: string; readonly plan: string };
}
