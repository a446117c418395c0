import { inspect } from 'node:util';
import type { RunReport } from '../../../reports/model/run-report.ts';
import { oneLine, shortened } from '../../../reports/terminal/terminal.ts';
import { describeWait } from '../../../reports/text/evidence-text.ts';
import { formatRunSize } from '../../../reports/text/shrink-text.ts';
import { statementLines } from '../../../reports/text/statements-text.ts';
import { camelCased } from '../../../runner/request/parse-flags.ts';
import { isCodeFile } from '../../../runner/settings/case-name.ts';
import { formatDuration } from '../../../runner/settings/duration.ts';
import { changedSettings } from '../../../runner/settings/replay-command.ts';
import type { PlannedOptions } from '../../../runner/shrink/failing-run.ts';
import { sizeOfRun } from '../../../runner/shrink/reduce-load.ts';
import { NO_SUSPECTS, SUSPECTS_SHOWN } from '../workload/suspects/suspects.ts';
import type { PinnedFault } from './request.ts';
import type { SeedRun } from './seed-runner.ts';
import type { Shrunk } from './shrink-here.ts';

/** A fix changes the timing of a run, so a pinned plan is tried with this many seeds. */
const PINNED_SEEDS = 20;
const OUTPUT_CHARS = 200;

/** The seed, the verdict and the cause. */
export function headingOf({ options, verdict, check, cause }: SeedRun): string {
  return `seed ${options.seed} is ${verdict} (${check}): ${cause.split('\n').map(oneLine).join('\n  | ')}`;
}

/** The size of the smaller run and its cause, or why there is none. */
export function shrinkLines({ before, after, isComplete }: Shrunk, report: RunReport): string[] {
  if (before === after) {
    const advice = " in its time. To allow more, pass a limit such as shrink: '5m'";
    return [`Shrinking found no smaller run that fails${isComplete ? '' : advice}.`];
  }
  return [
    `Shrunk from ${formatRunSize(sizeOfRun(before))}`,
    `         to ${formatRunSize(sizeOfRun(after))}:`,
    oneLine(report.summary.cause),
  ];
}

/** The requests involved and their SQL, and the other checks that failed. */
export function storyLines({ sequence, headline, checks }: RunReport): string[] {
  const others = checks.filter(
    ({ name, verdict }) => verdict === 'invalid' && name !== headline?.violated,
  );
  const { wait = [], expected = '', note, output = [] } = headline?.evidence ?? {};
  return [
    ...(expected.endsWith(SUSPECTS_SHOWN) ? [`${SUSPECTS_SHOWN}:`] : []),
    ...(expected.endsWith(NO_SUSPECTS) ? [`${NO_SUSPECTS}.`] : []),
    ...(sequence === undefined ? [] : statementLines(sequence)),
    ...wait.map((link) => oneLine(describeWait(link))),
    ...(output.length === 0 ? [] : [`The last output of ${headline?.evidence?.nodes?.[0]}:`]),
    ...output.map((line) => `  | ${shortened(oneLine(line), OUTPUT_CHARS)}`),
    ...(note === undefined ? [] : [`Note: ${note}`]),
    ...others.map(({ name, cause }) => `Also ${name}: ${oneLine(cause)}`),
  ];
}

export function reportLines({ summary, commands }: RunReport): string[] {
  return [
    ...(summary.report === '' ? [] : [`Report: ${summary.report}`]),
    ...commands.slice(0, 2).map(({ purpose, command }) => `${purpose}: ${command}`),
  ];
}

/** The call of `explore` that repeats a run. */
export function pinLines(options: PlannedOptions, name: string): string[] {
  const literal = (value: unknown): string =>
    inspect(value, { breakLength: Infinity, compact: true });
  const settings = changedSettings(options)
    .filter((setting) => setting.name !== 'nemeses')
    .map(
      ({ flag, value }) =>
        `${camelCased(flag)}: ${literal(/^\d{1,15}$/.test(value) ? Number(value) : value)}`,
    );
  const faults = options.plan.faults.map(
    ({ atUs, untilUs, fault, target, parameters, nemesis }) => {
      const [at = '', until = ''] = [atUs, untilUs].map(formatDuration);
      const given = Object.keys(parameters).length > 0 && { parameters };
      const pinned: PinnedFault = { at, until, fault, target, ...given, nemesis };
      return `      ${literal(pinned)},`;
    },
  );
  const application = isCodeFile(options.case) ? literal(name) : camelCased(name);
  return [
    'Pin it as a regression test:',
    '  await explore({',
    `    case: ${application}, ${settings.join(', ')}, seeds: ${PINNED_SEEDS},`,
    ...(faults.length === 0 ? ['    plan: [],'] : ['    plan: [', ...faults, '    ],']),
    '  });',
  ];
}

export function paragraphs(...groups: readonly (readonly string[])[]): string {
  return groups
    .filter(({ length }) => length > 0)
    .map((lines) => lines.join('\n'))
    .join('\n\n');
}
