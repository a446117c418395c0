import type { JSX } from 'preact';
import { githubNoteOfRun } from '../../ci/github.ts';
import { describeLead } from '../../failures/describe.ts';
import { harmsOfRun } from '../../failures/of-run.ts';
import { rowsOfRun } from '../../summary/run-rows.ts';
import { describeAllHarms, leadOfRun, type RunLead } from '../../summary/run-title.ts';
import { warningsOf } from '../../summary/run-warnings.ts';
import { earlyEndOf, pendingTrace, standingOf } from '../../summary/standing.ts';
import { formatRunSize } from '../../text/shrink-text.ts';
import { isKnownIssue, KNOWN_ISSUE, panickedStatement, panicLine } from '../../wording/panics.ts';
import { earlierStepOf, faultsAtCause } from '../../wording/plan-outcome.ts';
import { targetName } from '../../wording/target-name.ts';
import { lengthOfRun } from '../../wording/target-wording.ts';
import { asSentence, short, violatedOrNot } from '../../wording/wording.ts';
import type { Run } from '../open-run.ts';
import { Advice } from '../parts/advice.tsx';
import { Banner } from '../parts/banner.tsx';
import { CopyButton } from '../parts/copy-button.tsx';
import { CopyableCommand } from '../parts/copyable-command.tsx';
import { ResultRows, RowSigns } from '../parts/result-rows.tsx';
import { TimeLink } from '../time/time-link.tsx';
import { ShrunkLink } from './smallest.tsx';

/** The top of the page: the verdict, the worst harm, its cause, and the faults at that time. */
export function Verdict({ report, view, shrunk }: Run): JSX.Element {
  const { summary, headline } = report;
  const { verdict, sentence, isFinding } = standingOf(report);
  const time = lengthOfRun(summary).brief;
  const context = `${summary.case} on ${targetName(summary)} · seed ${summary.seed} · ${time}`;
  const pending = pendingTrace(report);
  const worst = describeLead(harmsOfRun(summary.violations ?? []));
  const { harms, relation } = leadOfRun(summary);
  const { symptom = '' } = headline ?? {};
  const isSymptomUnsaid = symptom !== '' && !harms.some((one) => one.sentence.startsWith(symptom));
  // Without this note, a reader would search for a defect that was enabled on purpose.
  const defects = (summary.seededDefects ?? []).map(({ name, effect }) => (
    <span key={name}>
      <code>{name}</code>, {effect}.{' '}
    </span>
  ));
  return (
    <section id="summary">
      <Banner
        verdict={verdict}
        lead={harms.map(harmLine)}
        context={[
          worst && [<b id="harm">{worst}</b>, ' · '],
          context,
          isFinding && <RowSigns rows={rowsOfRun(report)} />,
        ]}
        headline={relation ? `${relation}: ${sentence}` : sentence}
      >
        {isFinding && headline !== undefined && headline.rule !== '' && (
          <p>
            {violatedOrNot(summary.verdict)}: <code>{headline.violated}</code>, {headline.rule}.
          </p>
        )}
        {isSymptomUnsaid && <p>Symptom: {short(symptom)}.</p>}
        {headline?.suspect !== undefined && <p>Suspect: {short(headline.suspect)}.</p>}
        <FirstSeen report={report} view={view} />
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
        {!isFinding && <Totals report={report} />}
        {pending && (
          <p id="pending-trace" class="shortfall">
            <b>This page is incomplete.</b> {pending.purpose}: <code>{pending.command}</code>
          </p>
        )}
        {shrunk?.report !== undefined && (
          <p id="shrunk">
            It also fails with only {formatRunSize(shrunk.after)}. <ShrunkLink {...shrunk} />
          </p>
        )}
        {defects.length > 0 && <p class="seeded">This run has a seeded defect: {defects}</p>}
        {summary.isWavetankDefect && <Advice isWavetankDefect subject="the run" />}
        {isFinding && <Repeat report={report} />}
      </Banner>
    </section>
  );
}

function FirstSeen({ report, view }: Pick<Run, 'report' | 'view'>): JSX.Element | null {
  const { faults, firstViolation: first } = report;
  if (first === undefined) return null;
  const stepAtUs = earlierStepOf(report);
  const caused = stepAtUs !== undefined && (
    <>
      , caused at <TimeLink view={view} atUs={stepAtUs} />
    </>
  );
  return (
    <p>
      First seen at <TimeLink view={view} atUs={first.atUs} />
      {caused}. {faultsAtCause(faults, first, stepAtUs)}
    </p>
  );
}

function harmLine({ harm, sentence }: RunLead['harms'][number]): JSX.Element {
  return (
    <p class="harm">
      {asSentence(harm)}: {short(sentence)}
    </p>
  );
}

/** The rows of the result, and its warnings. In a failure they follow the picture of the cause. */
export function Totals({ report }: Pick<Run, 'report'>): JSX.Element {
  const { unexpected = [], acceptable } = report.summary;
  return (
    <div id="totals">
      <ResultRows rows={rowsOfRun(report)} />
      <p id="all-harms">{describeAllHarms(report.summary)}</p>
      <p id="early-end">{earlyEndOf(report)}</p>
      {warningsOf(report.summary).map((text) => (
        <p key={text} class="shortfall">
          <b>Warning:</b> {text}.
        </p>
      ))}
      {acceptable && <Advice unexpected={unexpected} acceptable={acceptable} subject="the run" />}
    </div>
  );
}

/** The first command that repeats a failure, and the failure as text for an issue. */
function Repeat({ report }: Pick<Run, 'report'>): JSX.Element {
  const [first] = report.commands;
  return (
    <div id="repeat" class="screen-only">
      {first && <CopyableCommand command={first.command} purpose="the command that repeats it" />}
      <CopyButton label="Copy as Markdown" text={() => githubNoteOfRun(report).summary} />
    </div>
  );
}
