/**
 * `npm run local-coverage -- <folder of a soak>`: how a soak with `--target local --keep-passing`
 * has spent its time, and which past bugs had their ingredients in one seed.
 */
import { join } from 'node:path';
import { SECOND_US } from '../../base/time-units.ts';
import type { PhaseName, RunReport } from '../../reports/model/run-report.ts';
import { readStoredReport } from '../../runner/report/stored-report.ts';
import { ResultsLog } from '../../runner/soak/folder/results-log.ts';
import { SOAK_FILES } from '../../runner/soak/folder/soak-folder.ts';
import { PAST_BUGS } from './past-bugs.ts';
import { SeedIngredients } from './seed-ingredients.ts';

function print(line = ''): void {
  process.stdout.write(`${line}\n`);
}

function secondsIn(phase: PhaseName, { phases }: RunReport): number {
  const { fromUs = 0, untilUs = 0 } = phases.find(({ name }) => name === phase) ?? {};
  return Math.round((untilUs - fromUs) / SECOND_US);
}

const [folder = '.'] = process.argv.slice(2);
const log = new ResultsLog(join(folder, SOAK_FILES.results));
const results = [...log];
if (results.length === 0 || results.some(({ runDir }) => runDir === ''))
  throw new Error(`${folder} lacks the runs of a soak: run one with --keep-passing`);
const seeds = results.map((result) => {
  const report = readStoredReport(join(folder, result.runDir));
  return { ...result, report, ingredients: new SeedIngredients(report) };
});

print('| seed | case | outcome | earlier seeds | setup | workload | heal and audit | ended at |');
print('| --- | --- | --- | --: | --: | --: | --: | --: |');
for (const { seed, outcome, report, earlierSeeds = [], soakSeconds } of seeds) {
  const phases = (['setup', 'safety', 'liveness'] as const).map((name) => secondsIn(name, report));
  const times = [...phases, Math.round(soakSeconds)].map((seconds) => `${seconds} s`);
  print(`| ${[seed, report.summary.case, outcome, earlierSeeds.length, ...times].join(' | ')} |`);
}
const workload = seeds.reduce((sum, { report }) => sum + secondsIn('safety', report), 0);
print(`\n${Math.floor((100 * workload) / log.elapsedSeconds)} % of the time was workload.\n`);

print('| bug | needs | seeds |\n| --- | --- | --- |');
let reached = 0;
for (const { id, needs, isIn } of PAST_BUGS) {
  const matching = seeds.filter(({ ingredients }) => isIn?.(ingredients));
  if (matching.length > 0) reached++;
  print(`| ${id} | ${needs} | ${matching.map(({ seed }) => seed).join(', ')} |`);
}
print(`\n${reached} of ${PAST_BUGS.length} past bugs had their ingredients in one seed.`);
