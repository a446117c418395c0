import { ActiveRun, type PhaseEnding } from './active-run.ts';
import { noteOf } from './early-end.ts';
import type { PhasesControl, PhasesInput, PhasesResult } from './input-and-result.ts';
import { tsoWaitUs, untilHangsAreDecided, untilHealed } from './liveness-waits.ts';

/**
 * Takes a run through all its phases. This function uses no files, wall clock or terminal, so it
 * also works in a browser.
 *
 *     setup ─▶ safety ─▶ heal all faults ─▶ liveness, final reads ─▶ checks ─▶ audit
 *
 * In the *safety* phase the workload runs while the planned faults are injected. In the *liveness*
 * phase every client must succeed again. Everything that is saved goes through `input.observer`.
 * The promise rejects if that observer throws, and it rejects with `Halted` when virtual time
 * reaches `control.haltUs`. A failure of the workload or of the database does not reject the
 * promise, but is reported in the result.
 */
export async function runPhases(
  input: PhasesInput,
  control: PhasesControl = {},
): Promise<PhasesResult> {
  // A worker process calls this function from a Node callback, where `process.nextTick` callbacks
  // run before pending promises. The simulator uses `nextTick` to wait until the workload's
  // promises have run (`runner/run/drain.ts`). This await moves the run into a promise callback;
  // without it, the first such wait would end too early.
  await Promise.resolve();
  try {
    const run = new ActiveRun(input, control);
    return await checkFinishedRun(run, await executePhases(run));
  } finally {
    input.embedding?.release();
  }
}

/** Runs the setup, safety and liveness phases, and stops at the first that cannot finish. */
async function executePhases(run: ActiveRun): Promise<PhaseEnding> {
  const { input, context, probe } = run;
  const { target, plan, runTimeUs, case: workload } = input;
  const setup = await run.phase('setup', 0, async () => {
    await workload.setup(context);
    await probe?.prepare(plan);
    await target.afterSetup(context, workload);
  });
  // An error during the setup ends the run, but is not reported as a crash of Wavetank itself.
  if (setup.why !== undefined) return { why: setup.why, crashed: false };

  const { injector, deadline } = run.startFaults();
  const safety = await run.phase('safety', runTimeUs, () => workload.run(context, deadline));
  run.regionEvents.end();
  run.checker.recovery?.endSafety(run.earlyEnd === undefined);
  if (safety.why !== undefined) return safety;
  // The run time of a kept finding is only a limit, and its own check counts the repetitions.
  if (!input.context.scripts?.runInstead)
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

/** Stops the cluster and runs the final checks, also if the run was aborted in some phase. */
async function checkFinishedRun(run: ActiveRun, ending: PhaseEnding): Promise<PhasesResult> {
  const { checker, earlyEnd } = run;
  const isComplete = ending.why === undefined;
  run.injector?.healAll();
  run.drainLogs();
  // The outcome is collected before the cluster stops, because the events of the shutdown must not
  // count as part of the run.
  const outcome = run.outcome();
  const clusterChecks = checker.compareWithCluster(isComplete);
  await run.input.cluster.stop();
  // The logs are collected once more, because real servers may write further lines while they are
  // being stopped and their remaining faults are healed.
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
    pressure: checker.pressure(true),
    mechanisms: checker.mechanisms(),
    interrupted: ending.interrupted ?? (isComplete && earlyEnd?.reason === 'interrupt'),
    aborted: ending.interrupted === true,
    contract: checker.contractSummary(),
    checks: [...checks, ...clusterChecks],
  });
}
