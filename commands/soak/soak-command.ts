import { formatCommand, formatFlags } from '../../base/format-command.ts';
import { loadExtension } from '../../extensions.ts';
import { configFileOf } from '../../runner/request/config-file.ts';
import { warn } from '../../runner/run/warn.ts';
import { ALL_CASES } from '../../runner/soak/all-cases.ts';
import { localSeeds, type SeedRunner } from '../../runner/soak/execution/run-seed.ts';
import { soak } from '../../runner/soak/execution/soak.ts';
import {
  SILENT_SOAK,
  type SoakProgress,
  soakProgressOn,
} from '../../runner/soak/execution/soak-progress.ts';
import { ENDLESS_SEEDS } from '../../runner/soak/folder/soak-seeds.ts';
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
  const { folder, seeds, target, timeoutMs, forMs } = resolved;
  const now = (): number => performance.now();
  const hasBase = folder.plan.swarm.pins.base !== undefined;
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
    ...target.soak.limits,
    // A seed that is cut short must still have the time for its repetitions.
    ...(hasBase && { checksMs: timeoutMs }),
  });
  if (!target.isDisposable) {
    const { undoLeftovers } = await loadExtension('serverSoaks');
    await undoLeftovers((text) => progress.say(text));
  }
  // Save the results before shrinking, which can fail or be interrupted.
  const ended = { ...resolved, end };
  let report = saveSoakReport(ended);
  if (report.failures.length > 0 && target.isSimulated) {
    const examination = {
      jobs: resolved.jobs,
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
  { queue, jobs, folder, forMs }: ResolvedSoak,
  progress: SoakProgress,
): Promise<{ readonly runner: SeedRunner; readonly jobs: number }> {
  if (queue === undefined) return { runner: localSeeds(ownProgram()), jobs };
  const { openQueue } = await loadExtension('queuedSoaks');
  return openQueue(queue, folder.record, forMs, (text) => progress.say(text));
}

function introduce(resolved: ResolvedSoak, progress: SoakProgress): void {
  const { folder, range, jobs, queue, generated } = resolved;
  const { plan, versions: then } = folder.record;
  const place = queue === undefined ? `${jobs} at a time` : 'on other machines';
  const name = plan.case === ALL_CASES ? 'all cases' : plan.case;
  const seeds = range === ENDLESS_SEEDS ? 'from 1' : range;
  progress.say(
    `${name}, seeds ${seeds}, ${place}; to watch: ${formatCommand('report', [folder.path])}`,
  );
  if (hasOtherGenerator(plan.swarm))
    progress.say("the remaining seeds use today's generator, not the soak's own");
  if (generated.length > 0) {
    progress.say(
      `each seed generates its own ${generated.join(', ')}; to use your values instead, add ` +
        formatFlags({ config: configFileOf() || undefined }),
    );
  }
  const { wavetank } = versions();
  if (then.wavetank === wavetank) return;
  progress.say(`warning: wavetank ${then.wavetank} started this soak, and this is ${wavetank}`);
}
