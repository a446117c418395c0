/**
 * The browser side of a reproduction: the same seed on several versions, side by side. First the
 * issue, then each verdict above memory against the quota on one scale; then the log of the worst
 * statement next to the log in the issue, and that statement in detail.
 */
import type { ComponentChildren, JSX } from 'preact';
import { useMemo } from 'preact/hooks';
import { formatCommand } from '../../base/format-command.ts';
import type { ReproductionPageData, ReproductionPicture } from '../drawing/page-data.ts';
import type { ColumnResult } from '../model/reproduction.ts';
import { costOf, ISSUE_SUMMARY, outcomeOf } from '../wording/reproduction-outcome.ts';
import { SIMULATED_TIDB } from '../wording/target-wording.ts';
import { highestOf } from './charts/chart-spec.ts';
import { MemoryCloseUp } from './memory/memory-close-up.tsx';
import { Card } from './parts/card.tsx';
import { CopyableCommand } from './parts/copyable-command.tsx';
import { mount } from './parts/mount.tsx';
import { Section } from './parts/section.tsx';
import { Shell } from './parts/shell.tsx';
import { LogComparison } from './reproduction/log-comparison.tsx';
import { chartOf, VersionResult } from './reproduction/version-result.tsx';
import { View } from './time/view.ts';

function Page({ report, pictures }: ReproductionPageData): JSX.Element {
  const toUs = Math.max(1, ...pictures.map((picture) => picture?.untilUs ?? 0));
  const view = useMemo(() => new View({ fromUs: 0, toUs }), [toUs]);
  const { verdict, words, cause } = outcomeOf(report);
  // The peak of all runs sets the shared scale.
  const reach = pictures
    .flatMap((picture) => (picture && chartOf(picture)) ?? [])
    .reduce((most, spec) => Math.max(most, highestOf(spec)), 0);
  const sides = (
    of: (column: ColumnResult, picture?: ReproductionPicture) => ComponentChildren,
  ) => (
    <div class="sides">
      {report.columns.map((column, i) => of(column, pictures[i] ?? undefined))}
    </div>
  );
  const [affected] = report.columns;
  const summary = () => [
    <div class="notes">
      <p id="issue">{ISSUE_SUMMARY}</p>
    </div>,
    sides((column, picture) => (
      <VersionResult column={column} picture={picture} view={view} reach={reach} />
    )),
    affected && (
      <Card title={`Run the ledger on ${affected.title} again`}>
        <CopyableCommand command={repeatCommand(affected)} purpose="the next command" />
      </Card>
    ),
    report.quick && (
      <p id="quick" class="footnote">
        This is the quick scenario. {report.quick.join(' ')}
      </p>
    ),
  ];
  const statements = () =>
    sides(({ title }, picture) => (
      <Section title={title}>
        {picture?.memory?.worst && <MemoryCloseUp worst={picture.memory.worst} view={view} />}
      </Section>
    ));
  const commands = () =>
    report.columns.map(({ title, summary: result, command }) => (
      <Card title={title} hint={result && costOf(result)}>
        <CopyableCommand command={command} purpose={title} />
      </Card>
    ));
  return (
    <Shell
      trail={['reproduction', `TiDB issue ${report.issue}`]}
      verdict={verdict}
      label={words}
      headline={cause}
      context={`The ledger on ${SIMULATED_TIDB} · seed ${report.seed}`}
      tabs={[
        { id: 'summary', label: 'Summary', draw: summary },
        { id: 'log', label: 'Log', draw: () => <LogComparison {...report} /> },
        { id: 'statement', label: 'Statement', draw: statements },
        { id: 'reproduce', label: 'Reproduce', draw: commands },
      ]}
    />
  );
}

/** The tab Reproduce has the command with all settings. */
function repeatCommand({ summary, command }: ColumnResult): string {
  return summary?.runDir ? formatCommand('replay', [summary.runDir]) : command;
}

mount<ReproductionPageData>('comparison', (data) => <Page {...data} />);
