/** The browser side of `wavetank quota`: the verdict, the sweep of each server, and its checks. */
import type { JSX } from 'preact';
import type { QuotaReport } from '../model/quota-sweep.ts';
import { formatMinute } from '../wording/dates.ts';
import { ESTIMATE_NOTICE, verdictLabel } from '../wording/quota-table.ts';
import { FindingCards } from './findings/finding-cards.tsx';
import { Card } from './parts/card.tsx';
import { CopyableCommand } from './parts/copyable-command.tsx';
import { mount } from './parts/mount.tsx';
import { Shell } from './parts/shell.tsx';
import type { Tab } from './parts/tabs.ts';
import { rangeOf } from './quota/quota-chart.tsx';
import { SweepCard, SweepTable } from './quota/sweep-card.tsx';
import { SweepChecks } from './quota/sweep-checks.tsx';

function Page(report: QuotaReport): JSX.Element {
  const { verdict, cause, file, startedAt, targets, isEstimate, rules } = report;
  const servers = targets.map(({ version, server }) => `${version}, ${server}`).join('; ');
  const tabs: Tab[] = [
    { id: 'summary', label: 'Summary', draw: () => <Summary {...report} /> },
    {
      id: 'executions',
      label: 'Executions',
      draw: () =>
        targets.map((target) => (
          <SweepTable target={target} isEstimate={isEstimate || target.isEstimate === true} />
        )),
    },
    {
      id: 'checks',
      label: 'Checks',
      draw: () => targets.map((target) => <SweepChecks target={target} rules={rules} />),
    },
    { id: 'query', label: 'Query', draw: () => <Query {...report} /> },
  ];
  return (
    <Shell
      trail={['quota', file]}
      verdict={verdict}
      label={verdictLabel(report)}
      headline={cause}
      context={`One query under falling memory quotas on ${servers} · ${formatMinute(startedAt)}`}
      tabs={tabs}
    />
  );
}

function Summary({ targets, isEstimate }: QuotaReport): JSX.Element {
  const range = rangeOf(targets.flatMap(({ executions }) => executions));
  const command = targets.find(({ origin }) => origin)?.origin?.command;
  return (
    <>
      <div class="notes">{isEstimate && <p id="estimate">{ESTIMATE_NOTICE}</p>}</div>
      {targets.map(
        ({ findings = [], origin }) =>
          origin && <FindingCards findings={findings} origin={origin} />,
      )}
      {targets.map((target) => (
        <SweepCard target={target} range={range} isOnlyOne={targets.length === 1} />
      ))}
      {command && (
        <Card title="Run it again">
          <CopyableCommand command={command} />
        </Card>
      )}
    </>
  );
}

function Query({ file, sql, ignored = [] }: QuotaReport): JSX.Element {
  return (
    <Card id="query" title={file}>
      <pre>{sql}</pre>
      {ignored.map((text) => (
        <p key={text}>Ignored: {text}</p>
      ))}
    </Card>
  );
}

mount<QuotaReport>('report', (report) => <Page {...report} />);
