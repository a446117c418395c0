/** The facts from which the index decides whether one result has repeated another. */
import { createHash } from 'node:crypto';
import type { IndexedSoak } from '../../../reports/model/store-index.ts';
import { formatSeedSet } from '../../../reports/store-index/seed-set.ts';
import type { RunOptions } from '../../settings/options.ts';
import type { SoakFolder } from '../folder/soak-folder.ts';
import type { SoakPlan, SoakRecord } from '../folder/soak-record.ts';
import { plannedSeeds, readSoakState } from '../state/soak-state.ts';
import { SeedVerdicts } from '../summary/seed-verdicts.ts';
import type { SoakReport } from '../summary/soak-report.ts';

const DIGEST_CHARS = 16;

/**
 * These do not change what a seed does. They name the build under test, which a fix changes, or they
 * decide its verdict, its place or its end. Seeded defects stand for a build.
 */
const NOT_OF_THE_TEST = new Set([
  ...['bugs', 'base', 'startsBase', 'version', 'expectedFindings', 'required'],
  ...['out', 'passwordFile', 'scenario', 'stopAtUs'],
]);

export function settingsOfRun(options: RunOptions): string {
  return digestOf(ofTheTest(options));
}

export function settingsOfPlan({ case: name, checkDeterminism, swarm }: SoakPlan): string {
  return digestOf([name, checkDeterminism, ofTheTest({ ...swarm, pins: ofTheTest(swarm.pins) })]);
}

/** One commit has one build, so there another binary or case file is another test, and no fix. */
export function digestOfPlan({ plan, seeds, versions, digests }: SoakRecord): string {
  return digestOf([plan, seeds, versions.commit && [versions.commit, digests]]);
}

/** A summary before 0.11.0 has only the numbers of its seeds. */
export function verdictsOfSeeds(
  soak: SoakFolder,
  { seeds, ending, cutShort }: SoakReport,
): Pick<IndexedSoak, 'passedSeeds' | 'failedSeeds'> {
  const { passed, failed, done, outcomes, endedEarly } = seeds;
  if (passed !== undefined) return { passedSeeds: passed, failedSeeds: failed ?? '' };
  if (outcomes.valid < done) {
    // Only the log, if it was kept, says which seeds those were.
    const verdicts = new SeedVerdicts();
    for (const result of readSoakState(soak).log()) verdicts.add(result);
    const logged = verdicts.fields();
    return logged.failed === '' ? {} : { passedSeeds: logged.passed, failedSeeds: logged.failed };
  }
  if (ending !== 'complete' || endedEarly || cutShort) return { failedSeeds: '' };
  const planned = BigUint64Array.from(plannedSeeds(soak), BigInt).sort();
  return { passedSeeds: formatSeedSet(planned), failedSeeds: '' };
}

function ofTheTest(settings: object): object {
  return Object.fromEntries(Object.entries(settings).filter(([key]) => !NOT_OF_THE_TEST.has(key)));
}

/** The order of keys depends on that of the user's flags, so they are sorted. */
function digestOf(value: unknown): string {
  const text = JSON.stringify(value, (_, item: unknown) =>
    typeof item === 'object' && item !== null && !Array.isArray(item)
      ? Object.fromEntries(Object.entries(item).sort(([a], [b]) => (a < b ? -1 : 1)))
      : item,
  );
  return createHash('sha256').update(text).digest('hex').slice(0, DIGEST_CHARS);
}
