import type { CaseName } from '../cases/index.ts';
import { compose, type Verdict } from '../checker/checker.ts';
import type { Op } from '../checker/history.ts';
import type { ProtocolSource, SessionSource } from '../cluster/shared/session.ts';
import type { Plan } from '../nemesis/plan.ts';
import type { LogLine } from '../reports/model/run-report.ts';
import { type RunOptions, resolveOptions } from '../runner/settings/options.ts';
import type { Settings } from '../runner/settings/settings.ts';
import { assemble } from '../runner/simulation/assemble.ts';
import { simulate } from '../runner/simulation/simulate.ts';
import { type SimulationResult, UNWATCHED } from '../runner/simulation/simulation.ts';

/** A whole run, and everything that came out of it, with no file written. */
export interface RunInMemory {
  readonly options: RunOptions;
  readonly result: SimulationResult;
  readonly verdict: Verdict;
  readonly ops: readonly Op[];
  readonly logs: readonly LogLine[];
}

/**
 * Runs a case in memory. No Node in it, so that a test can bundle it for a browser.
 *
 * @param settings as flags would give them; absent ones have their defaults, the seed is 1
 * @param plan faults given by hand instead of drawn from the nemeses
 * @param drain lets user code run: a turn of `setImmediate` on Node, of a message channel elsewhere
 * @param over sessions that the case is given, made from those of the cluster
 */
export async function runInMemory(
  settings: Settings,
  drain: () => Promise<void>,
  plan?: Plan,
  over: (source: ProtocolSource) => SessionSource = (source) => source,
  caseName: CaseName = 'ledger',
): Promise<RunInMemory> {
  const resolved = resolveOptions(caseName, settings, () => '1');
  const options = plan === undefined ? resolved : { ...resolved, plan };
  const ops: Op[] = [];
  const logs: LogLine[] = [];
  const observer = {
    ...UNWATCHED,
    operation: (op: Op) => void ops.push(op),
    log: (line: LogLine) => void logs.push(line),
  };
  const input = assemble(options, observer, drain);
  const result = await simulate({ ...input, source: over(input.cluster.source) });
  return { options, result, verdict: compose(result.checks), ops, logs };
}
