import { clockMs } from '../../base/virtual-time.ts';
import { frameText, userFrames } from '../modules/source-positions.ts';
import { type Statement, textOf } from '../sql/statement.ts';
import { AppRun } from '../workload/app-run.ts';
import type { SeedRun } from './seed-runner.ts';

/** Explains why two runs of one seed differ, in lines. */
export function describeDivergence(first: SeedRun, second: SeedRun): string[] {
  const [a = [], b = []] = [first, second].map((run) => appRunOf(run)?.observations.statements);
  const lineOf = (statement: Statement | undefined): string =>
    statement ? `${clockMs(statement.atUs)} ${statement.instance} ${textOf(statement)}` : 'nothing';
  const at = (a.length > b.length ? a : b).findIndex((_, i) => lineOf(a[i]) !== lineOf(b[i]));
  const difference =
    at < 0
      ? ['Their SQL is the same, but the results of their requests, or their timers, differ.']
      : [
          'The first statement that differs:',
          `  first run:  ${lineOf(a[at])}`,
          `  second run: ${lineOf(b[at])}`,
        ];
  return [...difference, '', ...causesOf(first)];
}

/** The usual causes of a run that does not repeat, with the packages that may hold state. */
export function causesOf(run: SeedRun): string[] {
  const packages = new Map<string, string>();
  for (const draw of appRunOf(run)?.machine.draws ?? []) {
    const [frame] = userFrames(draw);
    if (frame === undefined || !frame.file.includes('node_modules')) continue;
    const text = frameText(frame);
    packages.set(text.replace(/^((?:@[^/]+\/)?[^/]+).*/, '$1'), text);
  }
  const users =
    packages.size === 0 ? [] : [`  These drew random values: ${[...packages.values()].join(', ')}`];
  return [
    'Some state outlives a run, or does not come from the seed. Usually it is one of these:',
    '- A variable of the test, or a module that it imports statically: reset it in setup.',
    "- A package with a counter or a pool of random bytes: list it in the definition's reload.",
    ...users,
    '- A package that kept Date.now or Math.random before the run: load wavetank/app/setup first.',
  ];
}

function appRunOf({ result: { embedding } }: SeedRun): AppRun<unknown> | undefined {
  return embedding instanceof AppRun ? embedding : undefined;
}
