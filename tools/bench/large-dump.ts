/** The cost of `run memory --scripts` for a dump, against that for a dump of a tenth of its size. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { execa } from 'execa';
import { sum } from 'simple-statistics';
import type { Figures } from './figures.ts';

/** Each row has an INSERT of its own, which is the most expensive form of a dump. */
const ROWS = 500;

export async function largeDump(program: string): Promise<Figures> {
  const small = await cpuSecondsOf(program, ROWS);
  const large = await cpuSecondsOf(program, 10 * ROWS);
  return { 'CPU seconds': large, 'CPU against a tenth of the rows': large / small };
}

async function cpuSecondsOf(program: string, rows: number): Promise<number> {
  const cwd = mkdtempSync(join(tmpdir(), 'wavetank-bench-'));
  const dump = [
    'CREATE TABLE t (id INT PRIMARY KEY, note VARCHAR(40));',
    ...Array.from({ length: rows }, (_, id) => `INSERT INTO t VALUES (${id}, 'note ${id % 97}');`),
    'SELECT note, COUNT(*) FROM t GROUP BY note;',
  ];
  writeFileSync(join(cwd, 'dump.sql'), dump.join('\n'));
  // At this rate the script is not repeated. A run that it does not finish exits with an error.
  const flags = ['--scripts=dump.sql', '--run-time=2m', '--transfers-per-second=0.001'];
  const run = [process.execPath, program, 'run', 'memory', ...flags, '--nemesis=none', '--seed=1'];
  const timed = ['-c', 'TIMEFORMAT="%U %S"; time "$@"', 'bash', ...run, '--quiet'];
  const { stderr } = await execa('bash', timed, { cwd, lines: true });
  rmSync(cwd, { recursive: true });
  return sum(String(stderr.at(-1)).split(' ').map(Number));
}
