import { performance } from 'node:perf_hooks';
import { type EngineResult, ownPeakMib, secondsSince, timed } from './engine.ts';
import { duckdb } from './engine-duckdb.ts';
import { mariadb } from './engine-mariadb.ts';
import { sqlite } from './engine-sqlite.ts';
import { growing, wavetank } from './engine-wavetank.ts';
import { kernelTotal, ledgerRows } from './ledger-rows.ts';
import { inOwnProcess } from './own-process.ts';

/**
 * Engines that run the ledger's verification query: one aggregation and one self-join. Each loads
 * the same rows in its own process, and all must return the same result.
 */
const ENGINES = {
  kernel,
  wavetank,
  duckdb,
  'better-sqlite3': (rows: number) => sqlite(rows, 'key'),
  'better-sqlite3, no key': (rows: number) => sqlite(rows, 'no key'),
  mariadb: (rows: number) => mariadb(rows, 'key'),
  'mariadb, no key': (rows: number) => mariadb(rows, 'no key'),
} as const;

export type EngineName = keyof typeof ENGINES;

const IN_PEERS = '`npm install --prefix tools/bench/peers` installs it';
const IN_SYSTEM = 'the system has no mariadbd (Debian: mariadb-server)';

/** How to install the engines that are not dependencies of the project. */
const MISSING: Readonly<Partial<Record<EngineName, string>>> = {
  duckdb: IN_PEERS,
  'better-sqlite3': IN_PEERS,
  'better-sqlite3, no key': IN_PEERS,
  mariadb: IN_SYSTEM,
  'mariadb, no key': IN_SYSTEM,
};

/** Runs one engine in this process; undefined if it is not installed. */
export function runEngine(name: EngineName, rows: number): Promise<EngineResult | undefined> {
  return ENGINES[name](rows);
}

/** Queries all engines over `rows` rows, and returns figures by name. Throws if results differ. */
export async function analytic(rows: number): Promise<Readonly<Record<string, number>>> {
  const figures: Record<string, number> = {};
  let total: string | undefined;
  for (const name of Object.keys(ENGINES) as EngineName[]) {
    const result = await runInOwnProcess(name, rows);
    if (result === undefined || result === 'failed') {
      process.stderr.write(`${name} is skipped: ${result ?? MISSING[name]}\n`);
      continue;
    }
    total ??= result.total;
    if (result.total !== total)
      throw new Error(`${name} returned ${result.total}, expected ${total}`);
    figures[`${name}, s`] = Math.min(...result.querySeconds);
    figures[`${name}: core seconds`] = Math.min(...result.coreSeconds);
    figures[`${name}: first run, s`] = result.querySeconds[0] as number;
    figures[`${name}: load, s`] = result.loadSeconds;
    figures[`${name}: peak memory, MiB`] = result.peakMib;
    Object.assign(figures, result.more);
  }
  for (const name of Object.keys(ENGINES)) {
    if (name === 'wavetank' || figures[`${name}, s`] === undefined) continue;
    for (const figure of [', s', ': core seconds']) {
      const own = figures[`wavetank${figure}`] as number;
      figures[`wavetank / ${name}${figure}`] = own / (figures[`${name}${figure}`] as number);
    }
  }
  return { ...figures, ...(await growing(rows)) };
}

/** A peer that fails has printed its error, and is skipped. Undefined if it is not installed. */
async function runInOwnProcess(
  name: EngineName,
  rows: number,
): Promise<EngineResult | 'failed' | undefined> {
  try {
    const stdout = await inOwnProcess('--engine', name, String(rows));
    return stdout === '' ? undefined : (JSON.parse(stdout) as EngineResult);
  } catch (error) {
    if (MISSING[name] === undefined) throw error;
    return 'failed';
  }
}

/** Two loops over typed arrays: the baseline for all engines. */
async function kernel(rows: number): Promise<EngineResult> {
  const startMs = performance.now();
  const ledger = ledgerRows(rows);
  const loadSeconds = secondsSince(startMs);
  const timings = await timed(async () => String(kernelTotal(ledger)));
  return { ...timings, loadSeconds, peakMib: ownPeakMib() };
}
