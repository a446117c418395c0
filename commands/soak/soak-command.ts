import { formatCommand } from '../../base/format-command.ts';
import { ALL_CASES } from '../../cases/index.ts';
import { loadExtension } from '../../extensions.ts';
import { describeScenarios } from '../../reports/wording/scenario-rows.ts';
import { describeCost } from '../../runner/run/ledger-size.ts';
import { fittingJobs } from '../../runner/run/resources.ts';
import { warn } from '../../runner/run/warn.ts';
import { resolveOptions } from '../../runner/settings/options.ts';
import { targetOf } from '../../runner/settings/target.ts';
import { defaultJobs } from '../../runner/soak/execution/batches.ts';
import { localSeeds, type SeedRunner } from '../../runner/soak/execution/run-seed.ts';
import { soak } from '../../runner/soak/execution/soak.ts';
import {
  SILENT_SOAK,
  type SoakProgress,
  soakProgressOn,
} from '../../runner/soak/execution/soak-progress.ts';
import type { SoakPlan } from '../../runner/soak/folder/soak-record.ts';
import { describeSeeds } from '../../runner/soak/folder/soak-seeds.ts';
import { plansOf } from '../../runner/soak/scenarios/planned.ts';
import { hasOtherGenerator } from '../../runner/soak/swarm.ts';
import { versions } from '../../runner/store/version.ts';
import { ownProgram } from '../../runner/worker/worker-process.ts';
import { withPasteable } from '../flags/pasteable.ts';
import { Interrupt } from '../shared/interrupt.ts';
import { sayFor } from '../shared/output.ts';
import { examineFailures } from './examine-failures.ts';
import { keepPageUpdated } from './live-page.ts';
import { printSoakReport, saveSoakReport } from './report-soak.ts';
import { type ResolvedSoak, resolveSoak } from './resolve-soak.ts';
import type { SoakFlags } from './soak-options.ts';

/**
 * `wavetank soak`: takes the scenarios of the configuration, or one case, to one verdict, and returns
 * its exit code. The run of each seed is `run` of `runner/run/run.ts`, in a worker process.
 */
export async function soakCommand(caseName: string | undefined, flags: SoakFlags): Promise<number> {
  // Each scenario is expanded into its combinations, which get their seeds. That plan is saved.
  const planned = await resolveSoak(caseName, flags, sayFor(flags));
  const progress = progressOf(planned, flags);
  introduce(planned, progress);

  // Each seed generates the settings and faults that were left open, runs, and logs its result.
  const { runner, jobs } = await runnerOf(planned, progress);
  const { interrupt, stop, kill } = watchInterrupts(progress);
  const end = await soak({
    ...planned,
    runner,
    jobs,
    isQueued: planned.queue !== undefined,
    keepPassing: flags.keepPassing === true,
    untilFailure: flags.untilFailure === true,
    progress,
    watch: (soFar) => keepPageUpdated(planned, soFar, warn),
    now,
    stop,
    kill,
  });
  await undoLeftoverFaults(planned, progress);

  // The log is compared with the plan and with the required situations. That verdict is saved first,
  // because the next step can fail or be interrupted.
  const ended = { ...planned, end };
  const judged = saveSoakReport(ended);

  // The failures of the simulation are replayed for their evidence, and shrunk.
  const report = await examineFailures(
    { ended, report: judged },
    {
      jobs: planned.jobs ?? fittingJobs(),
      shrinks: flags.shrink !== false && end.ending !== 'failed',
      isQuiet: flags.quiet,
      say: (text) => progress.say(text),
      stop,
    },
  );
  interrupt.dispose();
  return printSoakReport(report, flags, planned.folder.record.shard);
}

function now(): number {
  return performance.now();
}

function progressOf({ folder, forMs }: ResolvedSoak, { quiet }: SoakFlags): SoakProgress {
  if (quiet) return SILENT_SOAK;
  const hasBase = plansOf(folder.record.plan).some(({ swarm }) => swarm.pins.base !== undefined);
  return soakProgressOn(withPasteable(process.stderr), now, forMs, hasBase);
}

/** The first interrupt aborts `stop`, and the second `kill`. */
function watchInterrupts(progress: SoakProgress) {
  const [stop, kill] = [new AbortController(), new AbortController()];
  const notify = (): void => {
    progress.say('healing and checking the running seeds (press Ctrl-C again to stop at once)');
    stop.abort();
  };
  // Workers can be killed at once, because their findings are already on disk.
  const interrupt = new Interrupt(notify, false, () => kill.abort());
  return { interrupt, stop: stop.signal, kill: kill.signal };
}

/** A worker that was killed may have left its faults active on existing servers. */
async function undoLeftoverFaults({ folder }: ResolvedSoak, progress: SoakProgress): Promise<void> {
  if (plansOf(folder.record.plan).every(({ swarm }) => targetOf(swarm.pins).isDisposable)) return;
  const { undoLeftovers } = await loadExtension('serverSoaks');
  await undoLeftovers((text) => progress.say(text));
}

/** The seed runner, and how many seeds it is given at a time. */
async function runnerOf(
  { queue, jobs, folder }: ResolvedSoak,
  progress: SoakProgress,
): Promise<{ readonly runner: SeedRunner; readonly jobs: number | undefined }> {
  if (queue === undefined) return { runner: localSeeds(ownProgram()), jobs };
  const { openQueue } = await loadExtension('queuedSoaks');
  return openQueue(queue, folder.record, (text) => progress.say(text));
}

/** One line for each size that `rows` gives. Every seed pays it. */
function costsOfTables(plans: readonly SoakPlan[]): Set<string> {
  const sized = plans.filter(({ swarm }) => swarm.pins.rows !== undefined);
  return new Set(
    sized.flatMap((one) => describeCost(resolveOptions(one.case, one.swarm.pins, () => '1')) ?? []),
  );
}

function introduce(resolved: ResolvedSoak, progress: SoakProgress): void {
  const { folder, range, queue } = resolved;
  const { plan, versions: then } = folder.record;
  const jobs = resolved.jobs ?? Math.max(...plansOf(plan).map(defaultJobs));
  const place = queue === undefined ? `${jobs} at a time` : 'on other machines';
  const cases = plan.case === ALL_CASES ? 'all cases' : plan.case;
  const subject = plan.scenarios
    ? describeScenarios(plan.scenarios.map(({ name }) => name))
    : cases;
  progress.say(`${subject}, ${describeSeeds(range)}, ${place}`);
  progress.say(`to watch: ${formatCommand('report', [folder.path])}`);
  if (resolved.repeat !== undefined) progress.say(`to repeat: ${resolved.repeat}`);
  for (const cost of costsOfTables(plansOf(plan))) progress.say(cost);
  if (hasOtherGenerator(plan.swarm))
    progress.say("the remaining seeds use today's generator, not the soak's own");
  const { wavetank } = versions();
  if (then.wavetank === wavetank) return;
  progress.say(`warning: wavetank ${then.wavetank} started this soak, and this is ${wavetank}`);
}
