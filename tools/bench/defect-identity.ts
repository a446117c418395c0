/**
 * How well soaks tell defects apart. Each night has another seeded defect, and its store has the
 * soak of the night before. The stores stay in `dist/identity/`, so that a miss can be examined.
 */
import { cpSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { BUGS } from '../../cluster/shared/bugs.ts';
import { packageRoot } from '../../package-root.ts';
import { SoakFolder } from '../../runner/soak/soak-folder.ts';
import type { SoakReport } from '../../runner/soak/soak-report.ts';
import type { Figures } from './figures.ts';
import { shuffled } from './shuffled.ts';

/** Selects the defects. After a change to the grouping, choose a sample that did not suggest it. */
const SAMPLE = 'third';
const NIGHTS = 20;
const SEEDS_PER_NIGHT = 30;

/** A single failed seed is one cause, however a soak groups its failures. */
const LEAST_FAILED_SEEDS = 2;

const STORES = join(packageRoot(), 'dist', 'identity');

/** Prints a line for each night. The first only gives the second its history. */
export async function defectIdentity(program: string): Promise<Figures> {
  rmSync(STORES, { recursive: true, force: true });
  const nights: SoakReport[] = [];
  let lastSoak: string | undefined;
  for (const [at, defect] of shuffled(Object.keys(BUGS), SAMPLE).entries()) {
    if (nights.length > NIGHTS) break;
    const store = join(STORES, defect);
    if (lastSoak !== undefined) cpSync(lastSoak, join(store, 'soak', '0'), { recursive: true });
    const report = await soak(program, defect, 1 + at * SEEDS_PER_NIGHT, store);
    const causes = report.failures.map(
      ({ count, signature, knownSince }) => `${count}× ${signature}${knownSince ? ' (known)' : ''}`,
    );
    console.error(`${defect}: ${causes.join('; ') || 'not found'}`);
    if (failedSeedsOf(report) < LEAST_FAILED_SEEDS) continue;
    nights.push(report);
    lastSoak = SoakFolder.find(store, 'last').path;
  }
  const compared = nights.slice(1);
  return {
    'pairs of defects': compared.length,
    'the second is new': compared.filter(hasNewFailure).length,
    'the second has one cause': compared.filter(({ failures }) => failures.length === 1).length,
  };
}

async function soak(
  program: string,
  defect: string,
  firstSeed: number,
  store: string,
): Promise<SoakReport> {
  const seeds = `${firstSeed}..${firstSeed + SEEDS_PER_NIGHT - 1}`;
  const flags = [`--bug=${defect}`, `--seeds=${seeds}`, `--out=${store}`, '--no-shrink', '--json'];
  const { stdout } = await execa(process.execPath, [program, 'soak', '--jobs=1', ...flags], {
    reject: false,
  });
  return JSON.parse(stdout) as SoakReport;
}

function failedSeedsOf({ failures }: SoakReport): number {
  return new Set(failures.flatMap(({ seeds }) => seeds)).size;
}

function hasNewFailure({ earlierSoaks, failures }: SoakReport): boolean {
  if (earlierSoaks !== 1) throw new Error('the soak did not read the night before');
  return failures.some(({ knownSince }) => knownSince === undefined);
}
