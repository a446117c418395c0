import { existsSync, mkdtempSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { renderHtml } from '../../reports/html.ts';
import { shrunkRun } from '../../runner/report/render.ts';
import { isRepeatable, readStoredReport } from '../../runner/report/stored-report.ts';
import { replaceFile } from '../../runner/store/replace-file.ts';
import { FILES, RunFolder } from '../../runner/store/run-folder.ts';
import { StoreError } from '../../runner/store/store-error.ts';
import { reproductionPage } from '../reproduce/write-reproduction.ts';
import { INDEX, writeIndex } from '../soak/write-index.ts';
import type { SavedResult } from './find-result.ts';

/** The page of a run of another trace version, beside its original one. */
const RENDERED_AGAIN = 'report-current.html';

type Notify = (text: string) => void;

/** Renders a saved result with today's viewer, and returns the path of the page. */
export function writePage(result: SavedResult, notify: Notify): string {
  const { folder } = result;
  if (result.kind === 'store') {
    writeIndex(folder, result.soaks, notify);
    return join(folder, INDEX);
  }
  if (result.kind === 'reproduction') {
    return save(join(folder, FILES.html), reproductionPage(folder, result.report), notify);
  }
  const report = readStoredReport(folder);
  const html = renderHtml(report, undefined, shrunkRun(new RunFolder(folder)));
  // The original page contains the only simulator that can repeat such a run.
  const isKept = !isRepeatable(report) && existsSync(report.summary.report);
  return save(isKept ? join(folder, RENDERED_AGAIN) : report.summary.report, html, notify);
}

/** Falls back to a temporary folder, because an archived run may be read-only. */
function save(path: string, html: string, notify: Notify): string {
  try {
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
