/** The page of two results. It opens with what differs: failures, set-up, figures and memory. */

import type { JSX } from 'preact';
import { useMemo } from 'preact/hooks';
import { formatCommand } from '../../base/format-command.ts';
import type { ComparisonPageData } from '../comparison/comparison-data.ts';
import {
  describeComparison,
  describeFailureHarms,
  describeScenarioChanges,
} from '../comparison/comparison-words.ts';
import { plainSentence } from '../failures/tell.ts';
import type { ComparedFailure, ResultComparison, SetupDifference } from '../model/comparison.ts';
import { asSentence, short } from '../wording/wording.ts';
import { ComparedCharts, ComparedMemory, viewOf } from './comparison/compared-charts.tsx';
import { ComparedFigures } from './comparison/compared-figures.tsx';
import { Badge } from './parts/badge.tsx';
import { Card } from './parts/card.tsx';
import { CopyableCommand } from './parts/copyable-command.tsx';
import { mount } from './parts/mount.tsx';
import { Shell } from './parts/shell.tsx';
import { type Columns, Table } from './parts/table.tsx';

function Page({ comparison, links, index, runs }: ComparisonPageData): JSX.Element {
  const { kind, a, b, setup, failures } = comparison;
  const view = useMemo(() => viewOf(runs ?? []), [runs]);
  const failed = [b, a].find(({ verdict }) => verdict !== 'valid');
  const sides = [a, b].map(({ title, verdict, folder }, at) => (
    <li>
      <b>{at === 0 ? 'A' : 'B'}</b> <Badge verdict={verdict} />{' '}
      {links[at] ? <a href={links[at]}>{title}</a> : title} {folder}
    </li>
  ));
  const differences = () => [
    <div class="sides">
      <Card id="failures" title="Failures">
        {failures.length === 0 && <p>Neither has one.</p>}
        {describeScenarioChanges(comparison).map((change) => (
          <p>Scenario {change}</p>
        ))}
        {failures.map((failure) => failureOf(failure, comparison))}
        {failed && <CopyableCommand command={formatCommand('report', [failed.folder])} />}
      </Card>
      <Card id="setup" title="What differs in the set-up">
        {setup.length === 0 ? (
          <p>Nothing.</p>
        ) : (
          <Table class="stack labelled" columns={SETUP_COLUMNS} rows={setup} />
        )}
      </Card>
    </div>,
    <ComparedFigures {...comparison} />,
    runs && <ComparedMemory runs={runs} view={view} />,
  ];
  return (
    <Shell
      trail={[`comparison of two ${kind}s`]}
      headline={`From A to B: ${describeComparison(comparison)}`}
      parents={[['all results', index]]}
      context={<ul id="sides">{sides}</ul>}
      tabs={[
        { id: 'summary', label: 'Differences', draw: differences },
        runs !== undefined && {
          id: 'charts',
          label: 'Charts',
          draw: () => <ComparedCharts runs={runs} view={view} />,
        },
      ]}
    />
  );
}

/** A commit is recognised by its first digits. */
function settingOf(name: string, value: string): JSX.Element {
  const isHash = name === 'commit' && /^[\da-f]{40}$/.test(value);
  return <span title={value}>{(isHash ? value.slice(0, 8) : value) || '–'}</span>;
}

const SETUP_COLUMNS: Columns<SetupDifference> = [
  ['', 'tight soft', ({ name }) => name],
  ['A', '', ({ name, a }) => settingOf(name, a)],
  ['B', '', ({ name, b }) => settingOf(name, b)],
];

const LOOKS: Readonly<Record<ComparedFailure['change'], string>> = {
  appeared: 'invalid',
  disappeared: 'valid',
  remains: 'invalid',
  undecided: 'unknown',
};

const CHANGES: Readonly<Record<ComparedFailure['change'], string>> = {
  appeared: 'Only in B',
  disappeared: 'Only in A',
  remains: 'In both',
  undecided: 'In A, and B could not have shown it',
};

function failureOf(failure: ComparedFailure, { kind }: ResultComparison): JSX.Element {
  const { change, cause } = failure;
  return (
    <p class="compared-failure">
      <b class={LOOKS[change]}>
        {CHANGES[change]}: {describeFailureHarms(failure, kind)}.
      </b>{' '}
      {asSentence(short(plainSentence(cause)))}
    </p>
  );
}

mount<ComparisonPageData>('comparison', (data) => <Page {...data} />);
