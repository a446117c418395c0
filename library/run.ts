import type { Application, CaseDefinition } from '../cases/shared/case-definition.ts';
import type { Op } from '../checker/history.ts';
import type { PlannedFault } from '../nemesis/faults/fault.ts';
import type { Nemesis } from '../nemesis/nemesis.ts';
import { renderText } from '../reports/text/text.ts';
import { UNWATCHED } from '../runner/phases/input-and-result.ts';
import { runPhasesOnNode } from '../runner/phases/run-phases-on-node.ts';
import { judgeRun } from '../runner/report/judge-run.ts';
import { drain } from '../runner/run/drain.ts';
import { loadDefinitions } from '../runner/run/load-definitions.ts';
import { SILENT } from '../runner/run/progress.ts';
import { run as runAndKeep } from '../runner/run/run.ts';
import { assemble } from '../runner/simulation/assemble.ts';
import { addToIndex, startIndex } from '../runner/soak/results-folder/write-index.ts';
import { readRequest } from './read-request.ts';
import type { RunFlags } from './run-flags.ts';

/** The input of a run: the case, the nemeses, and the flags of `wavetank run`. */
export interface RunRequest extends Omit<RunFlags, 'nemesis'> {
  /** A definition, the path of a file that exports one, or a built-in name; default `ledger`. */
  readonly case?: CaseDefinition | Application | string;
  /** Definitions, paths or names; the default is that of `--nemesis`. Empty: no faults. */
  readonly nemesis?: readonly (Nemesis | string)[] | string;
  /** A fault plan instead of nemeses: its file, or its steps as that file would list them. */
  readonly plan?: string | readonly object[];
  /** A configuration file. None is read by default, except for a `scenario`. */
  readonly config?: string;
  /** The name of a scenario in `config`, or else in `harness.config.yaml`. */
  readonly scenario?: string;
  /** An `AbortSignal` that ends the run early. The history up to that point is still checked. */
  readonly signal?: { readonly aborted: boolean };
}

/** Verdict of one check, or of a whole run. */
type Verdict = 'valid' | 'unknown' | 'invalid';

/** The result of one check. */
export interface Checked {
  /** For example `tickets.drawn-once`. */
  readonly name: string;
  readonly verdict: Verdict;
  /** One sentence: what is wrong, or why the check could not decide. Empty when valid. */
  readonly cause: string;
  /** `index` of each operation that shows the violation. */
  readonly ops: readonly number[];
  /** Number of cases that it examined. A valid check with none was not exercised. */
  readonly examined?: number;
  /** Singular noun for one such case, such as `transfer`. */
  readonly unit?: string;
}

/** The result of a run in memory. */
export interface Simulated {
  readonly verdict: Verdict;
  /** One sentence: what is wrong. Empty for a valid run. */
  readonly cause: string;
  readonly checks: readonly Checked[];
  /** Every operation of the clients, in order of completion. */
  readonly history: readonly Op[];
  /** The planned faults, with times relative to the start of the safety phase. */
  readonly plan: readonly PlannedFault[];
  /** Pass this seed to repeat the run. */
  readonly seed: string;
  /** Trace hash: two runs with equal hashes were identical. */
  readonly hash: string;
}

/** The result of a run that was saved to a folder. */
export interface Kept extends Omit<Simulated, 'history' | 'plan'> {
  /** Folder with the history, the plan, the logs and `run.json`. */
  readonly folder: string;
  /** Path of the HTML report; empty if it could not be written. */
  readonly report: string;
  /** The result as the terminal prints it, for the message of a failed test. */
  readonly text: string;
}

/** Runs a case in memory. Throws a `UsageError` for an invalid setting. */
export async function simulate(request: RunRequest = {}): Promise<Simulated> {
  const { options: requested, given } = await readRequest(request);
  const { options, kind } = await loadDefinitions(requested, given);
  const history: Op[] = [];
  const observer = {
    ...UNWATCHED,
    operation: (op: Op) => void history.push(op),
    stopping: () => request.signal?.aborted === true,
  };
  const input = assemble(options, observer, drain, kind);
  const result = await runPhasesOnNode(input);
  const { verdict, cause, checks } = judgeRun(result, options);
  const { hash } = result;
  return { verdict, cause, checks, history, plan: input.plan.faults, seed: options.seed, hash };
}

/** Runs a case and saves its folder with a report. Throws a `UsageError` for an invalid setting. */
export async function run(request: RunRequest = {}): Promise<Kept> {
  const stopping = (): boolean => request.signal?.aborted === true;
  const resolved = await readRequest(request);
  const onVerdict = (): void => startIndex(resolved.out);
  const saved = await runAndKeep({
    ...resolved,
    stopping,
    onVerdict,
    progress: SILENT,
  });
  const { summary, checks } = saved;
  for (const warning of summary.warnings ?? []) process.emitWarning(warning, 'WavetankWarning');
  addToIndex(resolved.out, summary.runDir, SILENT.say);
  const { verdict, seed, hash, runDir: folder, report } = summary;
  const cause = verdict === 'valid' ? '' : summary.cause;
  const text = renderText(saved, { colour: false });
  return { verdict, cause, checks, seed, hash, folder, report, text };
}
