import { compose, type VerdictKind } from '../../checker/checker.ts';
import type { FailedCheck } from '../../reports/model/shrink-report.ts';
import { actingTimes } from '../../reports/wording/plan-outcome.ts';
import { type Observer, type PhasesInput, UNWATCHED } from '../phases/input-and-result.ts';
import { runPhasesOnNode } from '../phases/run-phases-on-node.ts';
import type { RunOptions } from '../settings/options.ts';
import { assemble } from '../simulation/assemble.ts';
import { drain } from './drain.ts';
import { type Exercised, exercisedIn } from './exercised.ts';
import { failuresIn } from './failed-check.ts';
import { loadDefinitions } from './load-definitions.ts';

/** Result of a trial: an in-memory run that only shows whether it fails. */
export interface TrialAnswer {
  readonly schema: 'wavetank.trial/1';
  readonly verdict: VerdictKind;
  /** Every failed check, starting with the one that decides the verdict. */
  readonly failures: readonly FailedCheck[];
  /** Operations of the workload, whatever their outcome, and those still in flight. */
  readonly operations: number;
  /** The completed ones by client and name, as in `3 transfer`. */
  readonly completed?: Readonly<Record<string, number>>;
  /** When each fault of its plan first acted, from the start of the safety phase; or null. */
  readonly actedAtUs?: readonly (number | null)[];
  readonly exercised?: Exercised;
  /** CPU time of the trial. */
  readonly cpuSeconds?: number;
  /** An interrupted trial is inconclusive. */
  readonly interrupted: boolean;
}

/** A run that follows another up to a point in time, and has another timing from there on. */
export interface Branch {
  /** Virtual µs from the start of the safety phase. */
  readonly atUs: number;
  /** Distinguishes the branches of one point in time. */
  readonly salt: number;
}

/** Runs in memory and returns the failures. */
export async function trial(
  options: RunOptions,
  stopping: () => boolean,
  branch?: Branch,
  step: Observer['step'] = UNWATCHED.step,
): Promise<TrialAnswer> {
  let interrupted = false;
  const before = process.cpuUsage();
  const completed: Record<string, number> = {};
  const observer: Observer = {
    ...UNWATCHED,
    operation({ process: client, f }) {
      const key = `${client} ${f}`;
      completed[key] = (completed[key] ?? 0) + 1;
    },
    step,
    stopping() {
      interrupted ||= stopping();
      return interrupted;
    },
  };
  const loaded = await loadDefinitions(options);
  const assembled = assemble(loaded.options, observer, drain, loaded.kind);
  const input = branch === undefined ? assembled : branching(assembled, branch);
  const result = await runPhasesOnNode(input);
  const { checks, tally, planStartUs } = result;
  const { ok, fail, info } = tally.operations;
  const { user, system } = process.cpuUsage(before);
  return {
    schema: 'wavetank.trial/1',
    verdict: compose(checks).verdict,
    failures: failuresIn(checks, planStartUs),
    operations: ok + fail + info + tally.unfinished,
    completed,
    actedAtUs: actingTimes(result.plan.faults, result.faults, planStartUs),
    exercised: exercisedIn(result),
    cpuSeconds: (user + system) / 1e6,
    interrupted,
  };
}

/** Reseeds only the network's latencies, so that each client chooses the same operations. */
function branching(input: ReturnType<typeof assemble>, { atUs, salt }: Branch): PhasesInput {
  const { cluster } = input;
  const safetyBegins = (startUs: number): void =>
    cluster.at(startUs + atUs, () => cluster.reseedNetwork(salt));
  return { ...input, observer: { ...input.observer, safetyBegins } };
}
