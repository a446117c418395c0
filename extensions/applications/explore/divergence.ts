/** Explains why two runs of one seed differ. */
import { clockMs } from '../../../base/virtual-time.ts';
import { parameterText } from '../../../cluster/wire/bound-values.ts';
import { oneLine } from '../../../reports/terminal/terminal.ts';
import { frameText, userFrames } from '../node/source-positions.ts';
import type { AppRun } from '../workload/app-run.ts';
import { appRunOf, type SeedRun } from './seed-runner.ts';

/** Characters that are shown before the first one that differs, and in all. */
const [BEFORE_CHARS, SHOWN_CHARS] = [60, 160];
const CALLS_SHOWN = 3;

/** Something that a run has done. */
interface Step {
  readonly atUs: number;
  /** Its instance and its request. */
  readonly label: string;
  readonly text: string;
}

/** The first difference and the calls that may have caused it, in lines. */
export function describeDivergence(first: SeedRun, second: SeedRun): string[] {
  const [a, b] = [appRunOf(first.result), appRunOf(second.result)];
  if (a === undefined || b === undefined) return [];
  const [x, y] = firstDifference(stepsOf(a), stepsOf(b));
  const untilUs = Math.min(x?.atUs ?? Infinity, y?.atUs ?? Infinity);
  const at = commonLength(x?.text ?? '', y?.text ?? '');
  const difference =
    (x ?? y) === undefined
      ? ['Their SQL and the results of their requests are the same.']
      : [
          'The first difference:',
          `  first run:  ${lineOf(x, at)}`,
          `  second run: ${lineOf(y, at)}`,
        ];
  const calls = differingCalls(a, b, untilUs);
  const causes =
    calls.length === 0
      ? usualCauses(a)
      : ['Before it, these calls differ, the latest first:', ...calls];
  return [...difference, '', ...causes];
}

function stepsOf({ observations }: AppRun<unknown>): Step[] {
  const statements = observations.statements.map(({ atUs, instance, activity, sql, params }) => ({
    atUs,
    label: `${activity.name}, ${instance}`,
    text: [sql, ...params.map(parameterText)].join(' · '),
  }));
  const results = observations.results.map(({ atUs, activity, text }) => ({
    atUs,
    label: `${activity.name}, ${activity.instance}`,
    text: `returned ${text}`,
  }));
  return [...statements, ...results].sort((x, y) => x.atUs - y.atUs);
}

function firstDifference(a: readonly Step[], b: readonly Step[]): (Step | undefined)[] {
  const isSame = (i: number): boolean => a[i]?.atUs === b[i]?.atUs && a[i]?.text === b[i]?.text;
  const at = (a.length > b.length ? a : b).findIndex((_, i) => !isSame(i));
  return [a[at], b[at]];
}

function commonLength(a: string, b: string): number {
  let length = 0;
  while (length < a.length && a[length] === b[length]) length++;
  return length === a.length && length === b.length ? 0 : length;
}

/** Shows the part of a long text at which it differs. */
function lineOf(step: Step | undefined, differsAt: number): string {
  if (step === undefined) return 'nothing';
  const { atUs, label, text } = step;
  const from = differsAt < SHOWN_CHARS - BEFORE_CHARS ? 0 : differsAt - BEFORE_CHARS;
  const end = from + SHOWN_CHARS;
  const part = `${from > 0 ? '…' : ''}${text.slice(from, end)}${end < text.length ? '…' : ''}`;
  return `${clockMs(atUs)} ${label}: ${oneLine(part)}`;
}

function differingCalls(a: AppRun<unknown>, b: AppRun<unknown>, untilUs: number): string[] {
  const lines = new Map<string, string>();
  for (const [i, call] of [...a.machine.calls.entries()].reverse()) {
    const other = b.machine.calls[i];
    if (call.atUs > untilUs || other === undefined || other.data === call.data) continue;
    const text = call.describe();
    if (!lines.has(text))
      lines.set(text, `  ${clockMs(call.atUs)} ${call.instance}: ${oneLine(text)}`);
  }
  return [...lines.values()].slice(0, CALLS_SHOWN);
}

/** With the packages of the test's own process that may hold a pool of random bytes. */
function usualCauses({ machine }: AppRun<unknown>): string[] {
  const packages = new Map<string, string>();
  for (const draw of machine.draws) {
    const [frame] = userFrames(draw);
    if (frame === undefined || !frame.file.includes('node_modules')) continue;
    const text = frameText(frame);
    packages.set(text.replace(/^((?:@[^/]+\/)?[^/]+).*/, '$1'), text);
  }
  return [
    'Some state outlives a run, or does not come from the seed. Usually it is one of these:',
    '- A variable of the test: reset it in setup.',
    '- A module that the test imports statically: load it with host.import.',
    ...(packages.size === 0
      ? []
      : [`  These drew random values: ${[...packages.values()].join(', ')}`]),
    '- A file that the application writes, or randomness of a native add-on.',
  ];
}
