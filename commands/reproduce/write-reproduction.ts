import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join, relative } from 'node:path';
import type { Reproduction } from '../../reports/model/reproduction.ts';
import type { RunReport, RunSummary } from '../../reports/model/run-report.ts';
import type { ReproductionPicture } from '../../reports/page-data.ts';
import { renderReproductionHtml } from '../../reports/reproduction-html.ts';
import { FILES } from '../../runner/store/run-folder.ts';
import { StoreError } from '../../runner/store/store-error.ts';

/**
 * Writes a reproduction into a new folder, `<out>/reproduce/<time>-<issue>-<seed>`: as JSON,
 * and as a page that compares the versions. Returns the path of the page. `startedAt` is
 * ISO 8601. Throws a `StoreError` if it cannot write.
 */
export function writeReproduction(out: string, startedAt: string, report: Reproduction): string {
  const time = startedAt.replace(/[-:]|\.\d+/g, '');
  const folder = join(out, 'reproduce', `${time}-${report.issue}-${report.seed}`);
  const page = join(folder, FILES.html);
  StoreError.guard(folder, () => {
    mkdirSync(folder, { recursive: true });
    writeFileSync(join(folder, FILES.report), `${JSON.stringify(report, null, 2)}\n`);
    const pictures = report.columns.map(({ summary }) => pictureOf(folder, summary));
    writeFileSync(page, renderReproductionHtml({ report, pictures }));
  });
  return page;
}

/** Undefined if the worker died after its verdict but before its report. */
export function reportOf({ runDir }: RunSummary): RunReport | undefined {
  const path = join(runDir, FILES.report);
  return existsSync(path) ? JSON.parse(readFileSync(path, 'utf8')) : undefined;
}

function pictureOf(folder: string, summary: RunSummary | undefined): ReproductionPicture | null {
  const run = summary && reportOf(summary);
  if (summary === undefined || run === undefined) return null;
  const { memory, firstViolation } = run;
  return {
    link: relative(folder, summary.report || summary.runDir),
    untilUs: Math.max(0, ...run.phases.map((phase) => phase.untilUs)),
    faults: run.faults.map(({ atUs, untilUs, tookEffect }) => ({ atUs, untilUs, tookEffect })),
    ...(firstViolation === undefined ? {} : { firstViolation: { atUs: firstViolation.atUs } }),
    ...(memory === undefined ? {} : { memory }),
  };
}
