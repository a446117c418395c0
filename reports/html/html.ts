import { readFileSync } from 'node:fs';
import { shortened } from '../drawing/operations/excerpt.ts';
import {
  type RunFiles,
  type ShrunkRun,
  type StorePageData,
  toPageData,
} from '../drawing/page-data.ts';
import type { HistoryExcerpt } from '../model/history-excerpt.ts';
import type { RunReport } from '../model/run-report.ts';
import type { IndexedRun, IndexedSoak, StoreIndex } from '../model/store-index.ts';
import { standingOf } from '../summary/standing.ts';
import { renderText } from '../text/text.ts';
import { signed } from '../wording/wording.ts';
import { escapeHtml, fillPage, readTemplate, simulationPath } from './template.ts';

/**
 * Renders a run as one self-contained HTML file that needs no server or network. `template` is the
 * page built by `build-page.ts`; tests pass their own. Throws if the page was not built.
 */
export function renderHtml(
  report: RunReport,
  template = readTemplate('report'),
  shrunk?: ShrunkRun,
  files?: RunFiles,
  operations = keyOperationsOf(report),
): string {
  const { summary } = report;
  return fillPage(template, {
    title: `${standingOf(report).verdict} · ${summary.case} · seed ${summary.seed} · Wavetank`,
    plain: renderText(report, { colour: false, verbose: true }),
    data: { ...toPageData(report, shrunk), files },
    operations,
    ...(report.options === undefined ? {} : { simulation: readFileSync(simulationPath(), 'utf8') }),
  });
}

/** Without its history, a page has the few operations that its checks refer to. */
function keyOperationsOf({ keyOperations }: RunReport): HistoryExcerpt {
  return { operations: keyOperations.map(({ op }) => shortened(op)), isWhole: false };
}

/** Maximum number of runs on the index page, so that it still opens quickly. */
const RUNS_SHOWN = 2000;

/**
 * Renders the index page of a store: every soak and run with its verdict, its cause and a link to
 * its report. Links are relative to the store's folder.
 */
export function renderStoreHtml(index: StoreIndex, template = readTemplate('store')): string {
  const { soaks } = index;
  const runs = index.runs.slice(0, RUNS_SHOWN);
  const data: StorePageData = { ...index, runs, runsOmitted: index.runs.length - runs.length };
  const plain = `${[...soaks, ...runs].map(row).join('\n')}\n`;
  return fillPage(template, { title: 'Runs and soaks · Wavetank', plain, data });
}

/** HTML to append to an existing index page for a run that finished after it was written. */
export function renderAddedRun(run: IndexedRun): string {
  const data = JSON.stringify(run).replaceAll('<', '\\u003c');
  const plain = escapeHtml(row(run));
  return (
    `<script type="application/json" class="run">${data}</script>\n` +
    `<noscript><pre>${plain}</pre></noscript>\n`
  );
}

function row(indexed: IndexedRun | IndexedSoak): string {
  const { verdict, case: name, startedAt, cause, folder, tested } = indexed;
  const title = 'seeds' in indexed ? `soak, seeds ${indexed.seeds}` : `seed ${indexed.seed}`;
  return `${signed(verdict)}  ${startedAt}  ${name}${tested ? ` on ${tested}` : ''}, ${title}: ${cause}  ${folder}`;
}
