import { readShrinkReport } from '../../commands/shrink/keep-shrunk.ts';
import { contributionInWords } from '../../commands/shrink/shrink-report.ts';
import { renderJunit } from '../../reports/ci/junit.ts';
import { renderHtml } from '../../reports/html.ts';
import type { RunReport } from '../../reports/model/run-report.ts';
import type { ShrunkRun } from '../../reports/page-data.ts';
import { FILES, type RunFolder } from '../store/run-folder.ts';
import { StoreError } from '../store/store-error.ts';

/**
 * Saves a report, and renders it into its folder. A rendering that fails is told, not thrown: the
 * verdict stands, and everything can be rendered again from `report.json`. A full disk is thrown.
 */
export function render(folder: RunFolder, report: RunReport, tell: (text: string) => void): void {
  folder.write(FILES.report, JSON.stringify(report));
  const renderings = [
    [FILES.html, () => renderHtml(report, undefined, shrunkRun(folder))],
    [FILES.junit, () => renderJunit(report)],
  ] as const;
  for (const [file, toText] of renderings) {
    try {
      folder.write(file, toText());
    } catch (error) {
      if (error instanceof StoreError) throw error;
      tell(
        `${file} could not be written: ${error instanceof Error ? error.message : String(error)}`,
      );
    }
  }
}

function shrunkRun({ path }: RunFolder): ShrunkRun | undefined {
  const found = readShrinkReport(path);
  return found && { ...found, words: found.contributions.map(contributionInWords) };
}
