import { existsSync } from 'node:fs';
import { briefFinding, type ContractFinding } from '../../checker/contract/finding.ts';
import type { Op } from '../../checker/history.ts';
import { violationIssues } from '../../reports/bug-report/violation-issue.ts';
import { renderJunit } from '../../reports/ci/junit.ts';
import { indicesToEmbed, shortened } from '../../reports/drawing/operations/excerpt.ts';
import type { ShrunkRun } from '../../reports/drawing/page-data.ts';
import { renderHtml } from '../../reports/html/html.ts';
import type { HistoryExcerpt } from '../../reports/model/history-excerpt.ts';
import type { RunReport } from '../../reports/model/run-report.ts';
import { isForeign } from '../store/claim/own-files.ts';
import { writeExpectedFindings } from '../store/expected-findings-file.ts';
import { recogniseFindings, writeFindings } from '../store/finding-files.ts';
import { historyFormatOf } from '../store/history-files.ts';
import { historyLines } from '../store/history-lines.ts';
import { parseOp } from '../store/read/history.ts';
import { FILES, type RunFolder } from '../store/run-folder.ts';
import { readShrinkReport, shrunkPaths } from '../store/shrunk-files.ts';
import { isInUse, StoreError } from '../store/store-error.ts';
import { contributionRows } from './contribution-row.ts';
import { filesOf } from './run-files.ts';

/**
 * Saves a report and renders it into its folder. A rendering error does not change the verdict: it
 * becomes a warning in the summary, both on disk and in the returned report. Throws a `StoreError`
 * if the folder cannot be written.
 */
export function render(folder: RunFolder, given: RunReport): RunReport {
  const { warnings: _earlier, ...summary } = given.summary;
  const report = { ...given, summary };
  recogniseFindings(folder.path);
  folder.writeReport(report);
  const scripts = report.checks.flatMap(
    (check) => (check.evidence?.script ?? check.knownDefectScript)?.join('\n') ?? [],
  );
  if (scripts.length > 0) folder.write(FILES.script, `${scripts.join('\n\n')}\n`);
  for (const [at, issue] of violationIssues(report).entries())
    folder.write(at === 0 ? FILES.issue : FILES.issue.replace('.', `-${at + 1}.`), issue);
  if (report.contract) writeFindings(folder.path, report.contract.findings, report.contract.origin);
  if (report.contract && !report.contract.origin.isSimulated)
    writeExpectedFindings(folder.path, expectedNextOf(report));
  const warnings = [
    ...tryWrite(folder, FILES.html, () => pageOf(folder, report, true)),
    ...tryWrite(folder, FILES.junit, () => renderJunit(withExistingPage(folder, report))),
  ];
  if (warnings.length === 0) return report;
  const degraded = withExistingPage(folder, { ...report, summary: { ...summary, warnings } });
  folder.writeReport(degraded);
  folder.writeRecord({ ...folder.readRecord(), summary: degraded.summary });
  return degraded;
}

/** The user's own entries, and the new ones that may be offered. */
function expectedNextOf({ contract, summary }: RunReport): string[] {
  const { unexpected = [], acceptable = [] } = summary;
  const kept = contract?.expectedNext?.filter((entry) => !unexpected.includes(entry)) ?? [];
  return [...kept, ...acceptable];
}

/** The report with the same findings, after they were repeated or shrunk. */
export function withFindings(report: RunReport, findings: readonly ContractFinding[]): RunReport {
  const { contract, summary } = report;
  if (contract === undefined) return report;
  return {
    ...report,
    contract: { ...contract, findings },
    summary: { ...summary, findings: findings.map(briefFinding) },
  };
}

/** Clears the path of the HTML report unless the file exists, so that no output names it. */
export function withExistingPage(folder: RunFolder, report: RunReport): RunReport {
  if (existsSync(folder.file(FILES.html))) return report;
  return { ...report, summary: { ...report.summary, report: '' } };
}

/** Returns a warning if rendering fails, or if the file is the user's or open in another program. */
function tryWrite(folder: RunFolder, file: string, toText: () => string): string[] {
  try {
    folder.write(file, toText());
    return [];
  } catch (error) {
    if (error instanceof StoreError) {
      if (!isInUse(error.cause) && !isForeign(folder.file(file))) throw error;
      return [`${file} could not be written: ${error.why}`];
    }
    const reason = error instanceof Error ? error.message : String(error);
    return [`${file} could not be written: ${reason}`];
  }
}

/** The page of a report, with links to what is in its folder. */
export function pageOf(folder: RunFolder, report: RunReport, willHaveJunit = false): string {
  const files = filesOf(folder.path, willHaveJunit);
  // A page that is rewritten every few seconds must not read the history each time.
  const operations = report.running ? undefined : excerptOf(folder.path, report);
  return renderHtml(report, undefined, shrunkRun(folder), files, operations);
}

/** The smallest run with the same failure, if the run was shrunk. */
function shrunkRun({ path }: RunFolder): ShrunkRun | undefined {
  const found = readShrinkReport(path);
  return (
    found && {
      ...found,
      ...shrunkPaths(path, found),
      words: contributionRows(found.contributions),
    }
  );
}

/** The operations that the page of a run embeds; undefined if its folder has none. */
function excerptOf(folder: string, report: RunReport): HistoryExcerpt | undefined {
  const operations: Op[] = [];
  let isWhole = false;
  try {
    const format = historyFormatOf(folder);
    isWhole = historyLines(folder, indicesToEmbed(report), (line) =>
      operations.push(shortened(parseOp(line, format))),
    );
  } catch {
    // A damaged history must not cost the page, which then says that it has only a part.
  }
  return operations.length === 0 ? undefined : { operations, isWhole };
}
