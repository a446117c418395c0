import { UsageError } from '../../base/usage-error.ts';
import { loadExtension } from '../../extensions.ts';
import type { ColumnResult } from '../../reports/model/reproduction.ts';
import { wrap } from '../../reports/terminal/wrap.ts';
import { renderReproduction } from '../../reports/text/reproduce-text.ts';
import { ISSUE_SUMMARY } from '../../reports/wording/reproduction-outcome.ts';
import { configuredTarget } from '../../runner/request/configured-target.ts';
import { parseJobs, parseSettings, wallMs } from '../../runner/request/parse-flags.ts';
import { outOf } from '../../runner/request/resolve.ts';
import { serverOptionsOf } from '../../runner/settings/fates.ts';
import { oneNamed } from '../../runner/settings/suggest.ts';
import { targetOf } from '../../runner/settings/target.ts';
import { EXIT } from '../../runner/store/exit-code.ts';
import { ownProgram } from '../../runner/worker/worker-process.ts';
import { LongWork } from '../shared/long-work.ts';
import { printResult } from '../shared/output.ts';
import { reproduce } from './reproduce.ts';
import { REPRODUCE_DEFAULTS, type ReproduceFlags } from './reproduce-options.ts';
import { fullScenario, quickScenario } from './scenario.ts';
import { writeReproduction } from './write-reproduction.ts';

const KNOWN = ['32624'];

/** `wavetank reproduce 32624`: exit code 0 if the issue appears on the affected version only. */
export async function reproduceCommand(issue: string, flags: ReproduceFlags): Promise<number> {
  oneNamed('issue', issue, KNOWN);
  const given = { ...(await configuredTarget(flags)), ...parseSettings(flags) };
  const { target: _target, out: _out, seed = REPRODUCE_DEFAULTS.seed, ...settings } = given;
  if (!targetOf(given).isSimulated) {
    const { reproduceOnTarget } = await loadExtension('serverReproduction');
    return reproduceOnTarget(issue, serverOptionsOf(given), flags);
  }
  if (given.profile !== undefined)
    throw new UsageError(
      '--tidb-version: the simulation compares its own versions: add --target=local',
    );
  const jobs = parseJobs(flags) ?? REPRODUCE_DEFAULTS.jobs;
  const timeoutMs = wallMs('timeout', flags.timeout) ?? REPRODUCE_DEFAULTS.timeoutMs;
  const out = await outOf(flags);
  const startedAt = new Date().toISOString();
  const scenario = flags.quick ? quickScenario(settings) : fullScenario(settings);
  const parts = new Map(scenario.columns.map(({ title }) => [title, 0]));
  const work = new LongWork(flags, () => ({
    parts: [...parts].map(([title, part]) => `${title} ${Math.floor(part * 100)}%`),
    done: [...parts.values()].reduce((sum, part) => sum + part, 0) / parts.size,
  }));
  const { say, stop } = work;
  if (flags.verbose) say(wrap(ISSUE_SUMMARY));
  const hint = flags.quick ? '' : '; this takes minutes, --quick takes seconds';
  say(`simulating ${parts.size} runs with seed ${seed}${hint}`);
  const report = await reproduce({
    issue,
    seed,
    scenario,
    jobs,
    timeoutMs,
    out,
    program: ownProgram(),
    stop,
    reached: (title, part) => void parts.set(title, part),
    done: (column) => {
      parts.set(column.title, 1);
      say(wrap(oneLine(column)));
    },
  }).finally(() => work.end());
  const page = writeReproduction(out, startedAt, report);
  if (flags.json) say(`comparison: ${page}`);
  printResult(flags, report, (look) => renderReproduction(report, look, page));
  if (report.interrupted === true) return EXIT.unknown;
  return report.reproduced ? EXIT.valid : EXIT.invalid;
}

function oneLine({ title, summary, trouble }: ColumnResult): string {
  return `${title}: ${summary === undefined ? trouble : summary.verdict}`;
}
