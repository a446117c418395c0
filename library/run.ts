import type { CaseDefinition } from '../cases/case-definition.ts';
import { compose } from '../checker/checker.ts';
import type { Op } from '../checker/history.ts';
import { camelCased } from '../commands/flags/parse-flags.ts';
import { type Resolved, resolve } from '../commands/flags/resolve.ts';
import { addToIndex } from '../commands/soak/write-index.ts';
import type { PlannedFault } from '../nemesis/fault.ts';
import type { Nemesis } from '../nemesis/nemesis.ts';
import { type Given, loadDefinitions } from '../runner/run/load-definitions.ts';
import { SILENT } from '../runner/run/progress.ts';
import { drain, run as runAndKeep } from '../runner/run/run.ts';
import { nameInProgram } from '../runner/settings/case-name.ts';
import { SETTING_LIST } from '../runner/settings/settings.ts';
import { unknownName } from '../runner/settings/suggest.ts';
import { assemble } from '../runner/simulation/assemble.ts';
import { simulateOnNode } from '../runner/simulation/simulate-on-node.ts';
import { UNWATCHED } from '../runner/simulation/simulation.ts';
import type { RunFlags } from './run-flags.ts';

/** The input of a run: the case, the nemeses, and the flags of `wavetank run`. */
export interface RunRequest extends Omit<RunFlags, 'nemesis'> {
  /** A definition, the path of a file that exports one, or a built-in name; default `ledger`. */
  readonly case?: CaseDefinition | string;
  /** Definitions, paths or names; default `random_kill`. An empty list means no faults. */
  readonly nemesis?: readonly (Nemesis | string)[] | string;
  /** A file with a fault plan, instead of nemeses. */
  readonly plan?: string;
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
}

/** Runs a case in memory. Throws a `UsageError` for an invalid setting. */
export async function simulate(request: RunRequest = {}): Promise<Simulated> {
  const { options: requested, given } = await read(request);
  const { options, kind } = await loadDefinitions(requested, given);
  const history: Op[] = [];
  const observer = {
    ...UNWATCHED,
    operation: (op: Op) => void history.push(op),
    stopping: () => request.signal?.aborted === true,
  };
  const input = assemble(options, observer, drain, kind);
  const { checks, hash } = await simulateOnNode(input);
  const { verdict, cause } = compose(checks);
  return { verdict, cause, checks, history, plan: input.plan.faults, seed: options.seed, hash };
}

/** Runs a case and saves its folder with a report. Throws a `UsageError` for an invalid setting. */
export async function run(request: RunRequest = {}): Promise<Kept> {
  const stopping = (): boolean => request.signal?.aborted === true;
  const resolved = await read(request);
  const { summary, checks } = await runAndKeep({ ...resolved, stopping, progress: SILENT });
  for (const warning of summary.warnings ?? []) process.emitWarning(warning, 'WavetankWarning');
  addToIndex(resolved.out, summary.runDir, SILENT.say);
  const { cause } = compose(checks);
  const { verdict, seed, hash, runDir: folder, report } = summary;
  return { verdict, cause, checks, seed, hash, folder, report };
}

const OPTIONS = ['case', 'plan', 'signal', ...SETTING_LIST.map(([, { flag }]) => camelCased(flag))];

/** Parses settings with the command line's flag parser, so both accept the same values. */
async function read(request: RunRequest): Promise<Resolved & { readonly given: Given }> {
  const { case: chosen, nemesis, signal: _, ...rest } = request;
  const definition = typeof chosen === 'object' ? chosen : undefined;
  const name = typeof chosen === 'object' ? nameInProgram(chosen.name) : chosen;
  const nemeses = typeof nemesis === 'string' ? nemesis.split(',') : nemesis;
  const named = nemeses?.filter((each) => typeof each === 'string');
  const unrecognized = Object.keys(rest).find((option) => !OPTIONS.includes(option));
  if (unrecognized !== undefined) throw unknownName('option', unrecognized, OPTIONS);
  const flags = { ...rest, nemesis: named?.length === 0 ? 'none' : named };
  const texts = Object.entries(flags)
    .filter(([, value]) => value !== undefined)
    .map(([flag, value]) => [flag, String(value)]);
  const resolved = await resolve(name, { ...Object.fromEntries(texts), config: false });
  return { ...resolved, given: { definition, nemeses } };
}
