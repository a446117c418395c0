/**
 * `npm run test:libraries [-- --seeds N --batch N name…]`: runs an application on each supported
 * library, and each third-party program, under faults. A library runs 20 seeds of 8 virtual
 * seconds, and a program 20 seeds with two instances. Both get the default faults.
 *
 * A library passes if no statement is refused, the balances and the results of all reads are right,
 * and every seed has the same trace hash in a warm process as in a fresh one. A crash, a hang or a
 * leaked connection is only printed, because it is a defect of the library and not of its support.
 * A program fails if a seed is unknown or does not repeat, or if the seeds miss its known bug.
 */
import { createHash } from 'node:crypto';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { build } from 'esbuild';
import { execa } from 'execa';
import { counted } from '../../../base/counted.ts';
import { packageRoot } from '../../../package-root.ts';
import { judge, totals } from './judge.ts';
import type { LibrarySeedResult } from './seed-result.ts';
import { APPS, programs, supportedLibraries } from './supported.ts';

/** Inside the package, where `wavetank` resolves to the build. */
const PROGRAM = join(packageRoot(), 'dist', 'libraries', 'run-seeds.js');
const LIMITER = 'rate-limiter-flexible';
/**
 * The check that a real bug of a program violates. The seeds must find it.
 *
 * - Better Auth leaves an organization without a member.
 * - With express-session, a request succeeds although its session was not saved.
 * - An instance of Keyv that starts without a database never recovers.
 *
 * Wavetank has also found these bugs, which the seeds need not show:
 *
 * - An instance of Verrou that starts without a database dies of an unhandled rejection.
 * - On TiDB the job queue runs a job twice, because `SKIP LOCKED` locks nothing. It passes with
 *   `database: 'mysql'`.
 * - On a single connection, concurrent requests to the rate limiter share a transaction, and two
 *   get the same count. It passes with a pool.
 */
const KNOWN_BUGS = new Map([
  ['better-auth', 'app.check'],
  ['express-session', 'app.check'],
  ['keyv', 'app.recovers'],
]);
/** The programs' cases are loaded as TypeScript by Node itself, and one package needs it too. */
const PROGRAMS_NODE = 24;

const applications = supportedLibraries().set(LIMITER, join(APPS, `${LIMITER}.ts`));
if (Number.parseInt(process.versions.node, 10) >= PROGRAMS_NODE) {
  for (const [name, file] of programs()) applications.set(name, file);
} else {
  process.stdout.write(
    `not run, without Node ${PROGRAMS_NODE}: ${[...programs().keys()].join(', ')}\n`,
  );
}
const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    seeds: { type: 'string', default: '20' },
    // Seeds for each new process. More than one saves time, but only the first of them is fresh.
    batch: { type: 'string', default: '1' },
  },
});
const seeds = Array.from({ length: countOf('seeds') }, (_, i) => String(i + 1));
const batch = countOf('batch');

await build({
  entryPoints: [join(APPS, 'run-seeds.ts')],
  outfile: PROGRAM,
  bundle: true,
  format: 'esm',
  platform: 'node',
  external: ['wavetank'],
});
for (const name of positionals.length > 0 ? positionals : applications.keys()) await check(name);

function countOf(flag: keyof typeof values): number {
  if (/^[1-9]\d*$/.test(values[flag])) return Number(values[flag]);
  throw new Error(`--${flag} must be a positive integer`);
}

async function check(name: string): Promise<void> {
  const file = applications.get(name);
  if (file === undefined) throw new Error(`${name} is not one of ${[...applications.keys()]}`);
  // Seed 0 only warms the process up.
  const warm = (await inOneProcess(file, ['0', ...seeds])).slice(1);
  const fresh: LibrarySeedResult[] = [];
  for (let at = 0; at < seeds.length; at += batch) {
    fresh.push(...(await inOneProcess(file, seeds.slice(at, at + batch).reverse())));
  }
  const { errors, findings } = judge(warm, fresh, KNOWN_BUGS.get(name));
  const hashes = createHash('sha256').update(warm.map(({ hash }) => hash).join());
  const figures = [
    `${counted(warm.length, 'seed')} on Node ${process.versions.node}`,
    `digest ${hashes.digest('hex').slice(0, 8)}`,
    ...[...totals(warm)].map(([what, count]) => `${count} ${what}`),
  ];
  const lines = [
    `${errors.length === 0 ? 'ok' : 'FAILED'} ${name}: ${figures.join(', ')}`,
    ...errors.map((text) => `error: ${text}`),
    ...findings.map((text) => `finding: ${text}`),
  ];
  process.stdout.write(`${lines.join('\n  ')}\n`);
  if (errors.length > 0) process.exitCode = 1;
}

async function inOneProcess(file: string, wanted: readonly string[]): Promise<LibrarySeedResult[]> {
  const { stdout } = await execa(process.execPath, [PROGRAM, file, ...wanted], { lines: true });
  const results = stdout.filter((line) => line.startsWith('seed {'));
  if (results.length !== wanted.length) throw new Error(`${file} ended before its last seed`);
  return results.map((line) => JSON.parse(line.slice('seed '.length)));
}
