import { availableParallelism } from 'node:os';
import { formatCommand } from '../../base/format-command.ts';
import { ALL_CASES } from '../../cases/index.ts';
import { loadExtension } from '../../extensions.ts';
import { describeScenarios } from '../../reports/wording/scenario-rows.ts';
import { warn } from '../../runner/run/warn.ts';
import { targetOf } from '../../runner/settings/target.ts';
import { defaultJobs } from '../../runner/soak/execution/batches.ts';
import { localSeeds, type SeedRunner } from '../../runner/soak/execution/run-seed.ts';
import { soak } from '../../runner/soak/execution/soak.ts';
import {
  SILENT_SOAK,
  type SoakProgress,
  soakProgressOn,
} from '../../runner/soak/execution/soak-progress.ts';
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

/** `wavetank soak`: runs many seeds in worker processes. The worst outcome sets the exit code. */
export async function soakCommand(caseName: string | undefined, flags: SoakFlags): Promise<number> {
  const resolved = await resolveSoak(caseName, flags, sayFor(flags));
  const { folder, seeds, timeoutMs, forMs, queue } = resolved;
  const pins = plansOf(folder.record.plan).map(({ swarm }) => swarm.pins);
  const targets = pins.map((own) => targetOf(own));
  const now = (): number => performance.now();
  const hasBase = pins.some(({ base }) => base !== undefined);
  const stream = withPasteable(process.stderr);
  const progress = flags.quiet === true ? SILENT_SOAK : soakProgressOn(stream, now, forMs, hasBase);
  introduce(resolved, progress);
  const { runner, jobs } = await runnerOf(resolved, progress);
  const [stop, kill] = [new AbortController(), new AbortController()];
  const notify = (): void => {
    progress.say('healing and checking the running seeds (press Ctrl-C again to stop at once)');
    stop.abort();
  };
  // Workers can be killed at once, because their findings are already on disk.
  const interrupt = new Interrupt(notify, false, () => kill.abort());
  const keepPassing = flags.keepPassing === true;
  const end = await soak({
    folder,
    seeds,
    jobs,
    timeoutMs,
    forMs,
    keepPassing,
    progress,
    now,
    runner,
    watch: (soFar) => keepPageUpdated(resolved, soFar, warn),
    stop: stop.signal,
    kill: kill.signal,
    untilFailure: flags.untilFailure === true,
    isQueued: queue !== undefined,
  });
  if (targets.some(({ isDisposable }) => !isDisposable)) {
    const { undoLeftovers } = await loadExtension('serverSoaks');
    await undoLeftovers((text) => progress.say(text));
  }
  // Save the results before shrinking, which can fail or be interrupted.
  const ended = { ...resolved, end };
  let report = saveSoakReport(ended);
  if (report.failures.length > 0 && targets.some(({ isSimulated }) => isSimulated)) {
    const examination = {
      jobs: resolved.jobs ?? availableParallelism(),
      stop: stop.signal,
      say: (text: string) => progress.say(text),
      isQuiet: flags.quiet,
      shrinks: flags.shrink !== false && end.ending !== 'failed',
    };
    report = await examineFailures({ ended, report }, examination);
  }
  interrupt.dispose();
  return printSoakReport(report, flags, folder.record.shard);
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
  if (hasOtherGenerator(plan.swarm))
    progress.say("the remaining seeds use today's generator, not the soak's own");
  const { wavetank } = versions();
  if (then.wavetank === wavetank) return;
  progress.say(`warning: wavetank ${then.wavetank} started this soak, and this is ${wavetank}`);
}
