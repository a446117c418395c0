import { basename, join, relative } from 'node:path';
import type { ReproductionPicture } from '../../reports/drawing/page-data.ts';
import { drawnVerifications } from '../../reports/drawing/verifications.ts';
import { renderReproductionHtml } from '../../reports/html/reproduction-html.ts';
import type { Reproduction } from '../../reports/model/reproduction.ts';
import type { RunReport } from '../../reports/model/run-report.ts';
import type { RunSummary } from '../../reports/model/run-summary.ts';
import { markPanics } from '../../runner/report/mark-panics.ts';
import { replaceFile } from '../../runner/store/claim/own-files.ts';
import { documented } from '../../runner/store/json-fields.ts';
import { newFolder } from '../../runner/store/make-folder.ts';
import { REPRODUCTION } from '../../runner/store/read/report.ts';
import { FILES, RunFolder } from '../../runner/store/run-folder.ts';

/** Folder of all reproductions inside the store. */
export const REPRODUCTIONS = 'reproduce';

/**
 * Writes a reproduction into a new folder, `<out>/reproduce/<time>-<issue>-<seed>`: as JSON,
 * and as a page that compares the versions. Returns the path of the page. `startedAt` is
 * ISO 8601. Throws a `StoreError` if it cannot write.
 */
export function writeReproduction(out: string, startedAt: string, report: Reproduction): string {
  const folder = newFolder(join(out, REPRODUCTIONS), `${report.issue}-${report.seed}`, startedAt);
  const page = join(folder, FILES.html);
  replaceFile(
    join(folder, FILES.report),
    `${JSON.stringify(REPRODUCTION.stamp(documented(report)), null, 2)}\n`,
  );
  replaceFile(page, reproductionPage(folder, report));
  return page;
}

/** The page of a reproduction in `folder`, with charts for the runs that still exist. */
export function reproductionPage(folder: string, report: Reproduction): string {
  const pictures = report.columns.map(({ summary }) => pictureOf(folder, summary));
  return renderReproductionHtml({ report, pictures });
}

/** Undefined if the worker died after its verdict but before its report. */
export function reportOf({ runDir }: Pick<RunSummary, 'runDir'>): RunReport | undefined {
  return new RunFolder(runDir).readReport();
}

function pictureOf(folder: string, summary: RunSummary | undefined): ReproductionPicture | null {
  if (summary === undefined) return null;
  // The store may have been moved since, so the run is looked up in it.
  const runDir = join(folder, '..', '..', summary.case, basename(summary.runDir));
  const run = reportOf({ runDir });
  if (run === undefined) return null;
  const { memory, firstViolation } = markPanics(run);
  return {
    link: relative(folder, summary.report === '' ? runDir : join(runDir, FILES.html)),
    untilUs: Math.max(0, ...run.phases.map((phase) => phase.untilUs)),
    faults: run.faults.map(({ atUs, untilUs, tookEffect }) => ({ atUs, untilUs, tookEffect })),
    ...(firstViolation === undefined ? {} : { firstViolation: { atUs: firstViolation.atUs } }),
    ...(memory === undefined ? {} : { memory }),
    verifications: drawnVerifications(run),
  };
}
