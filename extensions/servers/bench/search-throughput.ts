import { join, resolve } from 'node:path';
import { execa } from 'execa';
import { builtFile } from '../../../package-root.ts';
import { removeOwn } from '../../../runner/store/claim/own-files.ts';
import { temporaryFolder } from '../../../runner/store/claim/temporary-folders.ts';
import { readHistory } from '../../../runner/store/history-files.ts';
import { readRunReport } from '../../../runner/store/read/report.ts';
import type { Figures } from '../../../tools/bench/figures.ts';
import { RATE, searchFigures } from './search-figures.ts';

export async function measure(): Promise<Figures> {
  const { BASELINE, SEARCH_TIME = '10m', SEARCH_SEEDS = '1,2' } = process.env;
  if (!BASELINE) throw new Error("set BASELINE to the path of the other build's program");
  const seeds = SEARCH_SEEDS.split(',');
  const builds = [
    { name: 'baseline', program: resolve(BASELINE), means: new Map<string, number>() },
    { name: 'this build', program: builtFile('cli.js'), means: new Map<string, number>() },
  ] as const;
  for (const [turn, seed] of seeds.entries()) {
    for (const { program, means } of turn % 2 === 0 ? builds : builds.toReversed()) {
      for (const [figure, value] of Object.entries(await search(program, seed, SEARCH_TIME)))
        means.set(figure, (means.get(figure) ?? 0) + value / seeds.length);
    }
  }
  const [baseline, own] = builds;
  const figures = new Set([...baseline.means.keys(), ...own.means.keys()]);
  return Object.fromEntries([
    [`${RATE}, ratio`, Number(own.means.get(RATE)) / Number(baseline.means.get(RATE))],
    ...[...figures].flatMap((figure) =>
      builds.map(({ name, means }) => [`${figure}, ${name}`, means.get(figure) ?? 0]),
    ),
  ]);
}

async function search(program: string, seed: string, time: string): Promise<Figures> {
  const cwd = temporaryFolder('bench');
  try {
    const flags = ['--target=local', `--for=${time}`, `--seed=${seed}`, '--json'];
    const run = execa(process.execPath, [program, 'run', 'memory', ...flags], {
      cwd,
      reject: false,
      stderr: ['pipe', 'inherit'],
    });
    // The verdict is saved by then, and the reduction of findings is not measured.
    for await (const line of run.iterable({ from: 'stderr' }))
      if (line.startsWith('reducing and repeating')) run.kill('SIGINT');
    const { stdout, exitCode } = await run;
    if (stdout === '') throw new Error(`${program} exited with ${exitCode}, without a result`);
    const folder = resolve(cwd, JSON.parse(stdout).runDir);
    const report = readRunReport(join(folder, 'report.json'));
    return await searchFigures(report, readHistory(folder));
  } finally {
    removeOwn(cwd);
  }
}
