import { existsSync } from 'node:fs';
import { basename, join } from 'node:path';
import { counted } from '../../base/counted.ts';
import { ifPossible } from '../../base/if-possible.ts';
import { span } from '../../base/virtual-time.ts';
import { leadingHarms } from '../../reports/failures/describe.ts';
import { linkTo } from '../../reports/html/link.ts';
import { fillPage, readTemplate } from '../../reports/html/template.ts';
import type { FailureGroup } from '../../reports/model/failure-group.ts';
import type { RunningSeed, SoakPageData } from '../../reports/model/soak-page.ts';
import { SOAK_FILES } from '../../runner/soak/folder/soak-folder.ts';
import { linksOfFailures, withReplay } from '../../runner/soak/summary/failure-links.ts';
import type { SoakReport } from '../../runner/soak/summary/soak-report.ts';
import { leadOfSoak, rowsOfSoak, situationsOfSoak } from '../../runner/soak/summary/soak-rows.ts';
import type { SoakSummary } from '../../runner/soak/summary/soak-summary.ts';
import {
  caseOf,
  extentOf,
  seedsOf,
  summaryRows,
  testedBySoak,
} from '../../runner/soak/summary/soak-totals.ts';
import { FILES } from '../../runner/store/run-folder.ts';
import { readShrinkReport } from '../../runner/store/shrunk-files.ts';
import { resumeCommand } from './next-commands.ts';
import { seedLists } from './seed-lists.ts';
import { notSeenLines, renderSoakText } from './soak-text.ts';

/** With a queue, hundreds of seeds wait for a worker. */
const RUNNING_SHOWN = 128;

/**
 * Renders the page of the soak in `report.folder`.
 *
 * @param running the seeds in progress, if the soak has not ended
 */
export function renderSoakPage(
  report: SoakReport,
  summary: SoakSummary,
  running?: readonly RunningSeed[],
): string {
  const ended = pageOf(report, summary);
  const data = running === undefined ? ended : whileRunning(ended, report, running);
  const state = running === undefined || data.verdict === 'invalid' ? data.verdict : 'running';
  const text = renderSoakText(report, { colour: false, verbose: true });
  return fillPage(readTemplate('soak'), {
    title: `${state} · soak of ${data.case} · Wavetank`,
    plain: running === undefined ? text : `This soak is in progress: ${data.cause}\n`,
    data,
  });
}

function pageOf(report: SoakReport, summary: SoakSummary): SoakPageData {
  const { verdict, cause, startedAt, folder, index } = report;
  const files = [
    ['all runs and soaks', index],
    ...[SOAK_FILES.summary, SOAK_FILES.junit, SOAK_FILES.results].map(
      (name) =>
        [
          name === SOAK_FILES.results ? 'the result of each seed' : name,
          join(folder, name),
        ] as const,
    ),
  ] as const;
  return {
    verdict,
    cause,
    lead: leadOfSoak(report),
    leading: leadingHarms(report.harms).map(({ cause: sentence, runDir = '' }) => ({
      cause: sentence,
      link: linkInRun(report, runDir, FILES.html),
    })),
    name: basename(folder),
    case: caseOf(report),
    tested: testedBySoak(report),
    seeds: seedsOf(report),
    startedAt,
    extent: extentOf(report),
    scenarios: report.scenarios,
    rows: rowsOfSoak(report),
    situations: situationsOfSoak(report, summary.plan),
    downtime: report.coverage?.downtime,
    failures: report.failures.map((group) => withReplay(folder, withExistingFiles(report, group))),
    earlierSoaks: report.earlierSoaks ?? 0,
    links: linksOfFailures(report, folder),
    shrunkLinks: shrunkLinksOf(report),
    notSeen: notSeenLines(report),
    ...seedLists(report, summary),
    totals: report.seeds.done === 0 ? [] : summaryRows(report),
    resume: resumeCommand(report),
    files: files
      // The index is written after this page.
      .filter(([, path]) => (path === index ? index !== '' : existsSync(path)))
      .map(([name, path]) => [name, linkTo(path, folder)]),
  };
}

/** A violation in a running seed already decides the verdict. */
function whileRunning(
  page: SoakPageData,
  report: SoakReport,
  seeds: readonly RunningSeed[],
): SoakPageData {
  const failing = seeds.filter(({ violations }) => violations.length > 0).length;
  const finished = report.seeds.done === 0 ? 'no seed has finished yet' : `so far ${report.cause}`;
  const found = failing === 0 ? '' : `; failures in ${counted(failing, 'running seed')}`;
  return {
    ...page,
    verdict: failing > 0 ? 'invalid' : page.verdict,
    cause: finished + found,
    extent: report.seeds.done === 0 ? `running for ${span(report.wallSeconds * 1e6)}` : page.extent,
    totals: page.totals.filter(([name]) => name !== 'seeds'),
    notSeen: [],
    resume: '',
    running: { updatedAt: new Date().toISOString(), seeds: seeds.slice(0, RUNNING_SHOWN) },
  };
}

/** The shrunk command reads files of the run, which CI keeps only in that night's artifact. */
function withExistingFiles({ folder }: SoakReport, group: FailureGroup): FailureGroup {
  const { smallest: _, ...withoutShrunk } = group;
  return existsSync(join(folder, group.runDir)) ? group : withoutShrunk;
}

function shrunkLinksOf(report: SoakReport): SoakPageData['shrunkLinks'] {
  const shrunk = report.failures.filter(({ smallest }) => smallest !== undefined);
  const linkOf = (runDir: string): string =>
    linkInRun(
      report,
      runDir,
      ifPossible(() => readShrinkReport(join(report.folder, runDir)))?.report,
    );
  return Object.fromEntries(shrunk.map(({ seeds: [seed], runDir }) => [seed, linkOf(runDir)]));
}

/** Empty if the run was not saved, or lacks the file. */
function linkInRun({ folder }: SoakReport, runDir: string, file: string | undefined): string {
  if (runDir === '' || file === undefined) return '';
  const path = join(folder, runDir, file);
  return existsSync(path) ? linkTo(path, folder) : '';
}
