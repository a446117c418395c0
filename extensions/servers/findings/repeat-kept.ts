/** A run that repeats the finding of a kept scenario instead of searching. */

import { UsageError } from '../../../base/usage-error.ts';
import type { ScriptJob } from '../../../cases/memory/scripts/script-session.ts';
import type { ScriptSet } from '../../../cases/memory/scripts/script-set.ts';
import { failureText } from '../../../cases/shared/responses.ts';
import { judge } from '../../../checker/contract/judge.ts';
import type { ScriptProgress } from '../../../checker/contract/script-counts.ts';
import {
  type KeptFinding,
  keptFindingAmong,
  readKeptFinding,
} from '../../../runner/scenarios/kept-finding.ts';
import type { RunOptions } from '../../../runner/settings/options.ts';
import { MAX_LOST, whyNoBaseline } from './repeater.ts';
import { repetitionsFor } from './repetitions.ts';
import { ScriptRunner } from './script-runner.ts';

/** Undefined unless the run names such a finding. Throws a `UsageError` if it cannot repeat it. */
export function keptFindingOf(options: RunOptions, isDisposable: boolean): ScriptSet | undefined {
  const { scripts = [], search } = options.caseOverrides;
  const file = keptFindingAmong(scripts);
  if (file === undefined) return undefined;
  if (scripts.length > 1 || search !== undefined || (options.jobs ?? 1) > 1)
    throw new UsageError(
      `--scripts: ${file} runs alone: leave out other scripts, --search and --jobs`,
    );
  if (!isDisposable)
    throw new UsageError(`--scripts: ${file} may change its server: use --target=local`);
  const finding = readKeptFinding(file);
  return {
    scripts: [],
    async runInstead(job) {
      job.count({ given: 1, named: 1, ...(!finding.needsBreach && { isBreachOptional: true }) });
      const progress = await repeat(finding, job).catch((error: unknown) => failureText(error));
      job.count(typeof progress === 'string' ? { script: file, missing: progress } : progress);
    },
  };
}

/**
 * As `replay` does, it repeats the script until a defect that is still there would have shown. The
 * first violation ends that. Resolves to a text if the script cannot run.
 */
async function repeat(finding: KeptFinding, job: ScriptJob): Promise<ScriptProgress | string> {
  const runner = new ScriptRunner(job.server, () => performance.now() * 1000);
  const { baseline, record: reference } = await runner.baselineOf(finding);
  const obstacle = whyNoBaseline(finding, reference);
  if (obstacle !== undefined) return obstacle;
  const needed = repetitionsFor(finding.rate);
  let executions = 0;
  let hasFailed = false;
  for (let lost = 0; executions < needed && !hasFailed && !job.isOver(); ) {
    const record = await runner.execute(baseline, true);
    job.report(record);
    hasFailed = judge(record).length > 0;
    if (hasFailed || record.ending !== 'interrupted') executions++;
    else if (++lost >= MAX_LOST) return `its preparation failed: ${record.error}`;
  }
  const isWhole = hasFailed || executions >= needed;
  return { statements: 1, executions, whole: Number(isWhole), inPart: Number(!isWhole) };
}
