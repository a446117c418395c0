/**
 * This is the code of a run's report that runs in the browser. The first screen shows the verdict,
 * its cause, and a picture of the evidence. All charts over time share one cursor (`time/view.ts`),
 * and the panel next to them shows the state of the run at that cursor. Commands, checks and
 * settings come last. On the page of a failure, the sections that are unrelated to the failure
 * start collapsed.
 *
 * The page is one file with its data, script and styles. The layout of its views is computed in
 * `../drawing/`, which is tested without a browser.
 */

import type { JSX } from 'preact';
import { useLayoutEffect, useMemo } from 'preact/hooks';
import { findingsHeading } from '../bug-report/findings-text.ts';
import type { PageData } from '../drawing/page-data.ts';
import { busiest, timesOf } from '../drawing/page-data.ts';
import { unconcernedSections } from '../html/unconcerned-sections.ts';
import { standingOf } from '../summary/standing.ts';
import { EvidenceCard } from './evidence/evidence-card.tsx';
import { Pictures } from './evidence/pictures.tsx';
import { Statements } from './evidence/statements.tsx';
import { CoverageMatrix } from './findings/coverage-matrix.tsx';
import { FindingCards } from './findings/finding-cards.tsx';
import { hasMemorySection, Memory } from './memory/memory.tsx';
import { goToFailure, openRun, type Run, withAllEvents } from './open-run.ts';
import { mount } from './parts/mount.tsx';
import { useObserved } from './parts/observable.ts';
import { RunningNote } from './parts/running-note.tsx';
import { Section } from './parts/section.tsx';
import { FOLDED, type SectionLink } from './parts/sections.ts';
import { TopBar } from './parts/top-bar.tsx';
import { AtCursor } from './run/at-cursor.tsx';
import { Checks } from './run/checks.tsx';
import { Details } from './run/details.tsx';
import { Errors } from './run/errors.tsx';
import { Faults } from './run/faults.tsx';
import { LedgerResults } from './run/ledger-results.tsx';
import { Logs } from './run/logs.tsx';
import { hasClusterSection, RealCluster } from './run/real-cluster.tsx';
import { hasRecoverySection, Recovery } from './run/recovery.tsx';
import { Reproduce } from './run/reproduce.tsx';
import { hasResourcesSection, leadsWithResources, Resources } from './run/resources.tsx';
import { shortcutsOf } from './run/run-shortcuts.ts';
import { RunTimeline } from './run/run-timeline.tsx';
import { Totals, Verdict } from './run/verdict.tsx';
import { followAddress } from './time/address.ts';
import { TimeBar } from './time/time-bar.tsx';

function Page(data: PageData): JSX.Element {
  const opened = useMemo(() => openRun(data), []);
  const showsAll = useObserved(opened.showsAllEvents);
  const run = useMemo(() => (showsAll ? withAllEvents(opened) : opened), [showsAll]);
  // The rows have changed, so the cursor returns to the failure among them.
  useLayoutEffect(() => (showsAll ? goToFailure(run) : undefined), [run]);
  const { report, view, operations, ledger } = run;
  const { contract } = report;
  useLayoutEffect(() => followAddress(view), []);
  const series = operations[busiest(operations, report.phases)];
  const load = { atUs: series ? timesOf(series, 0) : [], rates: series?.ok ?? [] };
  const coverage = contract !== undefined && contract.matrix.length > 0 && (
    <CoverageMatrix {...contract} lengthUs={report.summary.simulatedSeconds * 1e6} />
  );
  const findings = contract !== undefined && contract.findings.length > 0 && (
    <Section id="findings" title="Findings" hint={findingsHeading(contract.findings)}>
      <FindingCards {...contract} />
    </Section>
  );
  const resources = hasResourcesSection(report) && <Resources {...run} />;
  const isSearch = leadsWithCoverage(report);
  return (
    <>
      <TopBar title="run" sections={sectionsOf(run)} shortcuts={shortcutsOf(run)}>
        <TimeBar view={view} report={report} load={load}>
          {run.failure !== undefined && (
            <button type="button" class="to-failure" onClick={() => goToFailure(run)}>
              Go to failure
            </button>
          )}
        </TimeBar>
      </TopBar>
      <main>
        {report.running !== undefined && <RunningNote what="run" {...report.running} />}
        <Verdict {...run} />
        {ledger !== undefined && <LedgerResults {...run} ledger={ledger} />}
        {leadsWithFindings(report) && findings}
        {isSearch && coverage}
        <div class="workspace">
          <EvidenceCard {...run} />
          <div class="views">
            {leadsWithResources(report) && resources}
            <Pictures {...run} />
            {standingOf(report).isFinding && <Totals {...run} />}
            <Statements {...run} />
            <RunTimeline {...run} />
            {hasRecoverySection(report) && <Recovery {...run} />}
            {hasClusterSection(report) && <RealCluster {...run} />}
            {!leadsWithResources(report) && resources}
            {hasMemorySection(report) && <Memory {...run} />}
            {run.log.logs.length > 0 && <Logs {...run} />}
          </div>
          <AtCursor {...run} />
        </div>
        {!leadsWithFindings(report) && findings}
        {!isSearch && coverage}
        <Reproduce {...run} />
        <Checks {...run} />
        <Faults {...run} />
        <Errors {...run} />
        <Details {...run} />
      </main>
    </>
  );
}

/** In the ledger the search is one client of many, so its matrix follows the timeline. */
function leadsWithCoverage({ summary }: Run['report']): boolean {
  return summary.coverage?.verificationBreaches === undefined;
}

/** The evidence of a wrong read comes before the findings that the run has besides. */
function leadsWithFindings({ headline }: Run['report']): boolean {
  return headline?.evidence?.servers === undefined;
}

function sectionsOf({ report, log }: Run): SectionLink[] {
  const hasFindings = (report.contract?.findings.length ?? 0) > 0;
  const coverage: SectionLink | false = (report.contract?.matrix.length ?? 0) > 0 && [
    'coverage',
    'Coverage',
  ];
  const resources: SectionLink | false = hasResourcesSection(report) && ['resources', 'Resources'];
  const sections: (SectionLink | false)[] = [
    ['summary', 'Summary'],
    hasFindings && leadsWithFindings(report) && ['findings', 'Findings'],
    leadsWithCoverage(report) && coverage,
    leadsWithResources(report) && resources,
    (report.retraced?.steps.length ?? 0) > 0 && ['statements', 'Statements'],
    ['timeline', 'Timeline'],
    hasRecoverySection(report) && ['downtime', 'Downtime'],
    hasClusterSection(report) && ['cluster', 'Cluster'],
    !leadsWithResources(report) && resources,
    hasMemorySection(report) && ['memory', 'Memory'],
    log.logs.length > 0 && ['logs', 'Logs'],
    hasFindings && !leadsWithFindings(report) && ['findings', 'Findings'],
    !leadsWithCoverage(report) && coverage,
    ['reproduce', 'Reproduce'],
    ['checks', 'Checks'],
    ['faults', 'Faults'],
    ['details', 'Details'],
  ];
  return sections.filter((section) => section !== false);
}

mount<PageData>('report', (data) => {
  FOLDED.set(Object.fromEntries(unconcernedSections(data.report).map((id) => [id, true])));
  return <Page {...data} />;
});
