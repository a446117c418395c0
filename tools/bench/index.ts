/**
 * `npm run bench`: measures each scenario several times in its own process, and prints the median
 * and the range. Absolute figures depend on the machine, so compare their ratio to the bare loop of
 * the same run.
 *
 *     npm run bench                 everything but those of `ON_REQUEST`
 *     npm run bench -- verify-1m    one scenario
 *
 * The scenarios `verify-…` compare with other databases. `npm install --prefix tools/bench/peers`
 * installs those from npm; MariaDB comes from the system. Missing ones are skipped.
 */

import { writeFileSync } from 'node:fs';
import Table from 'cli-table3';
import { median } from 'simple-statistics';
import { tuneCompiler } from '../../runner/run/compiler.ts';
import { unknownName } from '../../runner/settings/suggest.ts';
import { EXIT } from '../../runner/store/exit-code.ts';
import { type EngineName, runEngine } from './analytic.ts';
import { extensionScenarios } from './extension-scenarios.ts';
import type { Figures } from './figures.ts';
import { describeGrowth } from './long-run.ts';
import { inOwnProcess } from './own-process.ts';
import { SCENARIOS, type ScenarioName } from './scenarios.ts';
import { isValidHistory } from './timestamp-history.ts';

/** Measurements of each scenario. */
const REPEATS = 3;

/** These take a quarter of an hour or more, or need real servers. */
const ON_REQUEST: readonly string[] = [
  'long-30h-tipocket',
  'long-100h',
  'long-start-seeds',
  'long-start-sizes',
  'long-local',
  'long-fitted',
  'long-defects',
  'long-identity',
  'long-shrinking',
  'long-soak',
  'long-laws',
  'long-comparisons',
] satisfies ScenarioName[];

/** These need what their extension needs, so they also run only on request. */
const OF_EXTENSIONS = extensionScenarios();

async function measure(name: string): Promise<Figures> {
  return JSON.parse(await inOwnProcess('--measure', name)) as Figures;
}

async function main(wanted: readonly string[]): Promise<void> {
  const known = Object.keys({ ...SCENARIOS, ...OF_EXTENSIONS });
  const odd = wanted.find((name) => !known.includes(name));
  if (odd !== undefined) {
    console.error(unknownName('scenario', odd, known).message);
    process.exit(EXIT.usage);
  }
  const names =
    wanted.length === 0
      ? Object.keys(SCENARIOS).filter((name) => !ON_REQUEST.includes(name))
      : wanted;
  const all: Record<string, Record<string, number>> = {};
  const table = new Table({
    head: ['scenario', 'figure', 'median', 'min', 'max'],
    style: { head: [], border: [] },
    colAligns: ['left', 'left', 'right', 'right', 'right'],
  });
  for (const name of names) {
    const runs: Figures[] = [];
    // These scenarios take minutes, and average over many queries, seeds or hours.
    const repeats = /^(?:verify|app|long)-/.test(name) ? 1 : REPEATS;
    for (let i = 0; i < repeats; i++) runs.push(await measure(name));
    all[name] = {};
    for (const figure of Object.keys(runs[0] as Figures)) {
      const values = runs.map((run) => run[figure] as number);
      all[name][figure] = median(values);
      const range = [median(values), Math.min(...values), Math.max(...values)];
      table.push([name, figure, ...range.map(show)]);
    }
  }
  console.log(table.toString());
  const bare = all['bare-loop']?.['events per second'];
  const ledger = all['ledger-unpaced']?.['events per second'];
  if (bare !== undefined && ledger !== undefined) {
    console.log(
      `an event of the unpaced ledger costs ${show(bare / ledger)} events of the bare loop`,
    );
  }
  for (const variant of ['', '-tipocket']) {
    const [short, long] = [all[`long-3h${variant}`], all[`long-30h${variant}`]];
    if (short && long)
      console.log(`long-30h${variant} against 3 h: ${describeGrowth(short, long)}`);
  }
  writeFileSync('bench.json', `${JSON.stringify(all, null, 2)}\n`);
  console.log('written to bench.json');
}

function show(value: number): string {
  if (value >= 1000) return Math.round(value).toLocaleString('en-US');
  return value.toPrecision(3);
}

tuneCompiler();
const [flag, name, rows] = process.argv.slice(2);
if (flag === '--measure') {
  const figures = await (OF_EXTENSIONS[String(name)] ?? SCENARIOS[name as ScenarioName])();
  process.stdout.write(JSON.stringify(figures));
} else if (flag === '--engine') {
  const result = await runEngine(name as EngineName, Number(rows));
  if (result !== undefined) process.stdout.write(JSON.stringify(result));
} else if (flag === '--history') {
  const isValid = await isValidHistory(String(name));
  process.stdout.write(JSON.stringify([isValid, process.resourceUsage().maxRSS / 1024]));
} else await main(process.argv.slice(2));
