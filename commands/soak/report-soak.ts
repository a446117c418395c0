import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { githubNoteOfSoak } from '../../reports/ci/github.ts';
import { StoreError } from '../../runner/store/store-error.ts';
import { outOf } from '../flags/resolve.ts';
import { tellGithub } from '../shared/github-output.ts';
import { type OutputFlags, printResult } from '../shared/outcome.ts';
import { mergeSoaks } from './merge-soaks.ts';
import type { SoakEnd } from './soak.ts';
import { SOAK_FILES, type SoakFolder } from './soak-folder.ts';
import { renderSoakJunit } from './soak-junit.ts';
import type { MergeFlags } from './soak-options.ts';
import { composeSoakReport, type SoakReport } from './soak-report.ts';
import { SEED_RANGE } from './soak-seeds.ts';
import { renderSoakText } from './soak-text.ts';
import { INDEX, writeIndex } from './write-index.ts';

export interface EndedSoak {
  readonly folder: SoakFolder;
  readonly end: SoakEnd;
  readonly seeds: readonly string[];
  /** The seeds as they were written. */
  readonly range: string;
  /** The store. */
  readonly out: string;
}

/**
 * Writes the summary of a soak, its JUnit file and the index of the store. Only reports a file that
 * cannot be written: the result is printed, and the ledger has it.
 */
export function saveSoakReport({ folder, end, seeds, range, out }: EndedSoak): SoakReport {
  const report = composeSoakReport({ folder, end, seeds, range, index: join(out, INDEX) });
  const tell = (text: string): boolean => process.stderr.write(`wavetank: ${text}\n`);
  try {
    folder.write(SOAK_FILES.summary, `${JSON.stringify(report, null, 2)}\n`);
    folder.write(SOAK_FILES.junit, renderSoakJunit(report, end.results));
    folder.write(SOAK_FILES.text, renderSoakText(report, { colour: false }));
    writeIndex(out, [folder.path], tell);
  } catch (error) {
    if (!(error instanceof StoreError)) throw error;
    tell(error.message);
  }
  return existsSync(report.index) ? report : { ...report, index: '' };
}

/** Prints it, and gives the exit code: that of the worst seed. */
export function printSoakReport(report: SoakReport, flags: OutputFlags): number {
  printResult(flags, report, (look) => renderSoakText(report, look));
  tellGithub(githubNoteOfSoak(report));
  return report.exitCode;
}

/** `wavetank soak merge`: one ledger, one summary; the worst seed of all gives the exit code. */
export async function mergeCommand(folders: readonly string[], flags: MergeFlags): Promise<number> {
  const out = await outOf({ ...flags });
  const { folder, end, missing } = mergeSoaks(folders, out, flags.folder);
  for (const part of missing) process.stderr.write(`wavetank: part ${part} is missing\n`);
  const { seeds: range } = folder.record;
  const seeds = SEED_RANGE.parse(range) ?? [];
  return printSoakReport(saveSoakReport({ folder, end, seeds, range, out }), flags);
}
