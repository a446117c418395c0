import type { JSX } from 'preact';
import { clockMs } from '../../../base/virtual-time.ts';
import { githubNoteOfRun } from '../../ci/github.ts';
import { describeLead } from '../../failures/describe.ts';
import { harmsOfRun } from '../../failures/of-run.ts';
import { rowsOfRun } from '../../summary/run-rows.ts';
import { earlierStepOf, faultsAtCause } from '../../wording/plan-outcome.ts';
import { asSentence, violatedOrNot } from '../../wording/wording.ts';
import { EvidenceCard } from '../evidence/evidence-card.tsx';
import { Pictures } from '../evidence/pictures.tsx';
import { Statements } from '../evidence/statements.tsx';
import type { Run } from '../open-run.ts';
import { Affected } from '../operations/affected.tsx';
import { Card } from '../parts/card.tsx';
import { CopyButton } from '../parts/copy-button.tsx';
import { CopyableCommand } from '../parts/copyable-command.tsx';
import { ResultRows, RowSigns } from '../parts/result-rows.tsx';
import { Tile } from '../parts/tiles.tsx';
import { TimeLink } from '../time/time-link.tsx';
import { Findings } from './findings.tsx';
import { Consequences, Notes } from './notes.tsx';
import { leadsWithResources, Resources } from './resources.tsx';
import { Workspace } from './workspace.tsx';

/** The first tab of a failed run: the harm, the rule, the time, a command, and the evidence. */
export function Failure(run: Run): JSX.Element {
  const { report } = run;
  const { summary, headline } = report;
  const harm = describeLead(harmsOfRun(summary.violations ?? []));
  return (
    <>
      <div class="tiles of-failure">
        {harm && (
          <Tile label="Failure" value={<span id="harm">{harm}</span>} verdict={summary.verdict}>
            <RowSigns rows={rowsOfRun(report)} />
          </Tile>
        )}
        {headline && headline.rule !== '' && (
          <Tile id="rule" label={violatedOrNot(summary.verdict)} value={headline.violated}>
            {asSentence(headline.rule)}.
          </Tile>
        )}
        <FirstSeen {...run} />
        <Repeat {...run} />
      </div>
      <Affected {...run} />
      <Notes {...run} />
      {leadsWithFindings(report) && <Findings {...run} />}
      <Workspace run={run} tab="summary" aside={<EvidenceCard {...run} />}>
        {leadsWithResources(report) && <Resources {...run} />}
        <Pictures {...run} />
        <Statements {...run} />
        <Card id="totals" title="The rest of the run">
          <ResultRows rows={rowsOfRun(report)} />
          <Consequences report={report} />
        </Card>
      </Workspace>
    </>
  );
}

/** The evidence of a wrong read comes before the findings that the run has besides. */
export function leadsWithFindings({ headline }: Run['report']): boolean {
  return headline?.evidence?.servers === undefined;
}

function FirstSeen({ report, view }: Run): JSX.Element | null {
  const { faults, firstViolation: first } = report;
  if (first === undefined) return null;
  const stepAtUs = earlierStepOf(report);
  return (
    <Tile id="first-seen" label="First seen in the run at" value={clockMs(first.atUs)}>
      {stepAtUs !== undefined && ['Caused at ', <TimeLink view={view} atUs={stepAtUs} />, '. ']}
      {faultsAtCause(faults, first, stepAtUs)}
    </Tile>
  );
}

/** The first command that repeats a failure, and the failure as text for an issue. */
function Repeat({ report }: Run): JSX.Element {
  const [first] = report.commands;
  const markdown = (
    <CopyButton label="Copy as Markdown" text={() => githubNoteOfRun(report).summary} />
  );
  return (
    <Tile id="repeat" label={first?.purpose ?? 'Report it'}>
      {first && <CopyableCommand command={first.command} purpose="the command that repeats it" />}
      {markdown}
    </Tile>
  );
}
