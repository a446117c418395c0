import type { JSX } from 'preact';
import { describeAllHarms } from '../../summary/run-title.ts';
import { warningsOf } from '../../summary/run-warnings.ts';
import { earlyEndOf, pendingTrace, standingOf } from '../../summary/standing.ts';
import { formatShrunkSize } from '../../text/shrink-text.ts';
import {
  hasMetKnownPanic,
  isKnownIssue,
  KNOWN_ISSUE,
  panickedStatement,
  panicLine,
} from '../../wording/panics.ts';
import type { Run } from '../open-run.ts';
import { Advice } from '../parts/advice.tsx';
import { ShrunkLink } from './smallest.tsx';

/** What a reader must know before the chart or the evidence. Most runs have none of it. */
export function Notes({ report, shrunk }: Run): JSX.Element {
  const { summary } = report;
  const { isFinding } = standingOf(report);
  const pending = pendingTrace(report);
  // Without this note, a reader would search for a defect that was enabled on purpose.
  const defects = (summary.seededDefects ?? []).map(({ name, effect }) => (
    <span key={name}>
      <code>{name}</code> ({effect}).{' '}
    </span>
  ));
  return (
    <div class="notes">
      {isKnownIssue(report) ? (
        <p id="known-issue">
          <b>
            This is <a href={KNOWN_ISSUE.url}>{KNOWN_ISSUE.name}</a>.
          </b>{' '}
          {KNOWN_ISSUE.fixed}
        </p>
      ) : (
        isFinding && !panickedStatement(report) && <p>{panicLine(report)}</p>
      )}
      {hasMetKnownPanic(summary) && <p id="known-panic">This run {KNOWN_ISSUE.met}.</p>}
      {pending && (
        <p id="pending-trace">
          <b>This page is incomplete.</b> {pending.purpose}: <code>{pending.command}</code>
        </p>
      )}
      {shrunk?.report !== undefined && (
        <p id="shrunk">
          It also fails with only {formatShrunkSize(shrunk)}. <ShrunkLink {...shrunk} />
        </p>
      )}
      {defects.length > 0 && (
        <p class="soft">
          <code>--bug</code> has put a defect into the cluster on purpose: {defects}
        </p>
      )}
      {summary.isWavetankDefect && <Advice isWavetankDefect subject="the run" />}
      {!isFinding && <Consequences report={report} />}
    </div>
  );
}

/** The other harms, the warnings and the way to accept a failure. They follow its evidence. */
export function Consequences({ report }: Pick<Run, 'report'>): JSX.Element {
  const { unexpected = [], acceptable } = report.summary;
  return (
    <>
      <p id="all-harms">{describeAllHarms(report.summary)}</p>
      <p id="early-end">{earlyEndOf(report)}</p>
      {warningsOf(report.summary).map((text) => (
        <p key={text}>
          <b>Warning:</b> {text}.
        </p>
      ))}
      {acceptable && <Advice unexpected={unexpected} acceptable={acceptable} subject="the run" />}
    </>
  );
}
