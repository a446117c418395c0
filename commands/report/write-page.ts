import { existsSync, mkdtempSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, dirname, join } from 'node:path';
import { formatCommand } from '../../base/format-command.ts';
import { renderQuotaHtml } from '../../reports/html/quota-html.ts';
import { oneLine } from '../../reports/terminal/terminal.ts';
import { pageOf } from '../../runner/report/render.ts';
import { isRepeatable, readStoredReport } from '../../runner/report/stored-report.ts';
import { INDEX, SOAK_FILES, SoakFolder } from '../../runner/soak/folder/soak-folder.ts';
import { writeIndex } from '../../runner/soak/results-folder/write-index.ts';
import { readSoak } from '../../runner/soak/state/read-soak.ts';
import { replaceFile } from '../../runner/store/claim/own-files.ts';
import { writeFindings } from '../../runner/store/finding-files.ts';
import { makeFolder } from '../../runner/store/make-folder.ts';
import { FILES, RunFolder } from '../../runner/store/run-folder.ts';
import { type RunStatus, readRunStatus, whyUnfinished } from '../../runner/store/run-status.ts';
import { StoreError } from '../../runner/store/store-error.ts';
import { reproductionPage } from '../reproduce/write-reproduction.ts';
import { renderSoakPage } from '../soak/soak-page.ts';
import type { SavedResult } from './find-result.ts';

/** The page of a run of another trace version, beside its original one. */
const RENDERED_AGAIN = 'report-current.html';

export type Notify = (text: string) => void;

/**
 * Renders a saved result with today's viewer, and returns the path of the page. Says so if the run
 * or the soak has not ended.
 */
export function writePage(result: SavedResult, notify: Notify): string {
  const { folder } = result;
  if (result.kind === 'store') {
    writeIndex(folder, [], notify);
    return join(folder, INDEX);
  }
  if (result.kind === 'sweep')
    return savePage(join(folder, FILES.html), renderQuotaHtml(result.report), notify);
  if (result.kind === 'reproduction') {
    return savePage(join(folder, FILES.html), reproductionPage(folder, result.report), notify);
  }
  return result.kind === 'soak' ? soakPage(folder, notify) : runPage(folder, notify);
}

function runPage(folder: string, notify: Notify): string {
  const report = readStoredReport(folder);
  const { running, summary } = report;
  if (running !== undefined) {
    notify('this run is still in progress; its page reloads until it ends');
    // The run rewrites its page, and its last version must not be replaced by an older one.
    if (existsSync(summary.report)) return summary.report;
  }
  const status = existsSync(join(folder, FILES.run)) && readRunStatus(new RunFolder(folder));
  if (status && status.state === 'killed') notify(describeKilled(folder, status));
  // A killed run has saved its findings only in its report.
  if (report.contract && !existsSync(join(folder, FILES.findings)))
    writeFindings(folder, report.contract.findings, report.contract.origin);
  const html = pageOf(new RunFolder(folder), report);
  // The original page contains the only simulator that can repeat such a run.
  const isKept = !isRepeatable(report) && existsSync(summary.report);
  return savePage(isKept ? join(folder, RENDERED_AGAIN) : summary.report, html, notify);
}

function describeKilled(folder: string, status: RunStatus): string {
  const { verdict, cause } = status;
  if (verdict === 'invalid') return `${whyUnfinished(status)}; it is invalid: ${oneLine(cause)}`;
  return `${cause}. To check the part that ran: ${formatCommand('replay', [folder])}`;
}

function soakPage(path: string, notify: Notify): string {
  const folder = SoakFolder.openAny(path) ?? SoakFolder.open(path);
  const page = folder.file(SOAK_FILES.page);
  const { status, report, summary } = readSoak(folder);
  if (status === 'running') {
    notify('this soak is still in progress; its page reloads until it ends');
    // Only the soak itself knows its running seeds.
    return existsSync(page) ? page : savePage(page, renderSoakPage(report, summary(), []), notify);
  }
  const verdict = `it is ${report.verdict}: ${oneLine(report.cause)}`;
  if (status === 'killed') notify(`this soak was killed. To continue it: ${report.resume}`);
  if (status === 'damaged' || (status === 'killed' && report.verdict === 'invalid'))
    notify(verdict);
  return savePage(page, renderSoakPage(report, summary()), notify);
}

/** Falls back to a temporary folder, because an archived run may be read-only. */
export function savePage(path: string, html: string, notify: Notify): string {
  try {
    StoreError.guard(path, () => makeFolder(dirname(path)));
    replaceFile(path, html);
    return path;
  } catch (error) {
    if (!(error instanceof StoreError)) throw error;
    notify(`${error.message}; using a temporary folder`);
    const folder = StoreError.guard(tmpdir(), () => mkdtempSync(join(tmpdir(), 'wavetank-')));
    const elsewhere = join(folder, basename(path));
    replaceFile(elsewhere, html);
    return elsewhere;
  }
}
