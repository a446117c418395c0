import { ActiveRun, type PhaseEnding } from './active-run.ts';
import { noteOf } from './early-end.ts';
import type { PhasesControl, PhasesInput, PhasesResult } from './input-and-result.ts';
import { tsoWaitUs, untilHangsAreDecided, untilHealed } from './liveness-waits.ts';

/**
 * The core of a run. It uses no files, clock or terminal, so it also runs in a browser:
 *
 *     setup ─▶ safety: case and plan ─▶ heal all ─▶ liveness, final reads ─▶ checks ─▶ audit
 *
 * Persistent output goes through the observer. Rejects if the observer throws, and with `Halted`
 * at `haltUs`. A failure of the case or of the database is a result, not a rejection.
 */
export async function runPhases(
  input: PhasesInput,
  control: PhasesControl = {},
): Promise<PhasesResult> {
  // A worker starts inside a Node callback, where ticks run before promises. Without this await, a
  // drain would return before user code has finished.
  await Promise.resolve();
  try {
    const run = new ActiveRun(input, control);
    return await checkedResult(run, await allPhases(run));
  } finally {
    input.embedding?.release();
  }
}

async function allPhases(run: ActiveRun): Promise<PhaseEnding> {
  const { input, context, probe } = run;
  const { target, plan, runTimeUs, case: workload } = input;
  const setup = await run.phase('setup', 0, async () => {
    await workload.setup(context);
    await probe?.prepare(plan);
    await target.afterSetup(context, workload);
  });
  // A setup failure is not a crash of the harness.
  if (setup.why !== undefined) return { why: setup.why, crashed: false };

  const { injector, deadline } = run.startFaults();
  const safety = await run.phase('safety', runTimeUs, () => workload.run(context, deadline));
  run.checker.recovery?.endSafety(run.earlyEnd === undefined);
  if (safety.why !== undefined) return safety;
  run.unusedUs = Math.max(0, deadline.atUs - input.cluster.nowUs());

  injector.healAll();
  return run.phase('liveness', tsoWaitUs(target), async () => {
    await untilHealed(input, injector, context.liveness);
    await target.afterHeal();
    await workload.finish(context);
    await untilHangsAreDecided(input, probe);
    await target.afterFinalReads();
  });
}

async function checkedResult(run: ActiveRun, ending: PhaseEnding): Promise<PhasesResult> {
  const { checker, earlyEnd } = run;
  const isComplete = ending.why === undefined;
  run.injector?.healAll();
  run.drainLogs();
  // Read before the cluster stops, because shutdown events are not part of the run.
  const outcome = run.outcome();
  const compared = checker.compareWithCluster(isComplete);
  await run.input.cluster.stop();
  // Real servers may log more while the remaining faults are healed.
  run.drainLogs();
  if (!isComplete) checker.cutHistory();
  const checks = checker.conclude({
    phases: outcome.phases.length,
    abortReason: ending.why,
    note: noteOf(earlyEnd),
    violation: run.violation,
    faults: outcome.faults,
    events: outcome.events,
  });
  return checker.finalResult({
    ...outcome,
    crashed: ending.crashed,
    breaches: checker.breaches(),
    interrupted: ending.interrupted ?? (isComplete && earlyEnd?.reason === 'interrupt'),
    aborted: ending.interrupted === true,
    contract: checker.contractSummary(),
    checks: [...checks, ...compared],
  });
}
