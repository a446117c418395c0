/** The cost of declaring runs as many short scenarios, against the same runs in a plain soak. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { execa } from 'execa';
import { sum } from 'simple-statistics';
import { stringify } from 'yaml';
import { ResultsLog } from '../../runner/soak/folder/results-log.ts';
import { SOAK_FILES } from '../../runner/soak/folder/soak-folder.ts';
import type { Figures } from './figures.ts';

const SCENARIOS = 50;
const SCENARIO = { case: 'bank', 'run-time': '5s', runs: 1 };
const PLAIN = ['bank', '--run-time=5s', `--seeds=1..${SCENARIOS * SCENARIO.runs}`, '--no-config'];
const ROUNDS = 2;

interface Cost {
  readonly cpuSeconds: number;
  readonly wallSeconds: number;
  readonly hashes: string;
}

export async function manyScenarios(program: string): Promise<Figures> {
  const declared: Cost[] = [];
  const plain: Cost[] = [];
  for (let round = 0; round < ROUNDS; round++) {
    declared.push(await costOf(program, []));
    plain.push(await costOf(program, PLAIN));
  }
  if (new Set([...declared, ...plain].map(({ hashes }) => hashes)).size > 1)
    throw new Error('the scenarios and the plain soak did not make the same runs');
  const cpuOf = (costs: readonly Cost[]): number => sum(costs.map((cost) => cost.cpuSeconds));
  return {
    'CPU seconds': cpuOf(declared) / ROUNDS,
    'CPU against the plain soak': cpuOf(declared) / cpuOf(plain),
    'busy cores of 2': cpuOf(declared) / sum(declared.map((cost) => cost.wallSeconds)),
  };
}

async function costOf(program: string, args: readonly string[]): Promise<Cost> {
  const cwd = mkdtempSync(join(tmpdir(), 'wavetank-bench-'));
  const entries = Array.from({ length: SCENARIOS }, (_, at) => [`bank-${at}`, { ...SCENARIO }]);
  const config = stringify({ scenarios: Object.fromEntries(entries) });
  writeFileSync(join(cwd, 'harness.config.yaml'), config);
  const soak = [process.execPath, program, 'soak', ...args, '--jobs=2', '--folder=soak', '--quiet'];
  // Unlike Node, the shell reports the CPU time of the workers too.
  const timed = ['-c', 'TIMEFORMAT="%R %U %S"; time "$@"', 'bash', ...soak];
  const { stderr } = await execa('bash', timed, { cwd, lines: true });
  const [wallSeconds = 0, ...cpu] = String(stderr.at(-1)).split(' ').map(Number);
  const results = [...new ResultsLog(join(cwd, 'soak', SOAK_FILES.results))];
  rmSync(cwd, { recursive: true });
  return { cpuSeconds: sum(cpu), wallSeconds, hashes: results.map(({ hash }) => hash).join() };
}
