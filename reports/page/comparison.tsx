/** The page of two results. It opens with what differs: failures, set-up, figures and memory. */
import type { JSX } from 'preact';
import { useMemo } from 'preact/hooks';
import { formatCommand } from '../../base/format-command.ts';
import type { ComparisonPageData } from '../comparison/comparison-data.ts';
import {
  byWorsening,
  describeComparison,
  describeFailureHarms,
  describeFigure,
  describeOthers,
  hasChanged,
  isUndecided,
  looksWorse,
} from '../comparison/comparison-words.ts';
import type { ComparedFailure, ResultComparison, SetupDifference } from '../model/comparison.ts';
import { asSentence, short } from '../wording/wording.ts';
import { ComparedCharts, ComparedMemory, viewOf } from './comparison/compared-charts.tsx';
import { ChangedFigures, OtherFigures } from './comparison/compared-figures.tsx';
import { Badge } from './parts/badge.tsx';
import { Card } from './parts/card.tsx';
import { CopyableCommand } from './parts/copyable-command.tsx';
import { mount } from './parts/mount.tsx';
import { Shell } from './parts/shell.tsx';
import { type Columns, Table } from './parts/table.tsx';

function Page({ comparison, links, runs }: ComparisonPageData): JSX.Element {
  const { kind, a, b, setup, failures, figures } = comparison;
  const view = useMemo(() => viewOf(runs ?? []), [runs]);
  const others = figures.filter((figure) => !hasChanged(figure));
  const [suspect] = others.filter(isUndecided).filter(looksWorse).sort(byWorsening);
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
        {failures.map((failure) => failureOf(failure, comparison))}
        {failed && <CopyableCommand command={formatCommand('report', [failed.folder])} />}
      </Card>
      <Card id="setup" title="What differs in the set-up">
        {setup.length === 0 ? <p>Nothing.</p> : <Table columns={SETUP_COLUMNS} rows={setup} />}
      </Card>
    </div>,
    <ChangedFigures {...comparison} />,
    runs && <ComparedMemory runs={runs} view={view} />,
    others.length > 0 && (
      <p id="other-figures" class="footnote">
        <a href="#figures">{asSentence(describeOthers(others))}</a>
        {suspect && `. Perhaps worse: ${describeFigure(suspect)}.`}
      </p>
    ),
  ];
  return (
    <Shell
      trail={[`comparison of two ${kind}s`]}
      headline={`From A to B: ${headlineOf(comparison)}`}
      context={<ul id="sides">{sides}</ul>}
      tabs={[
        { id: 'summary', label: 'Differences', draw: differences },
        { id: 'figures', label: 'Other figures', draw: () => <OtherFigures {...comparison} /> },
        runs !== undefined && {
          id: 'charts',
          label: 'Charts',
          draw: () => <ComparedCharts runs={runs} view={view} />,
        },
      ]}
    />
  );
}

/** If something differs, the figures that could not be tested are left to their own line. */
function headlineOf(comparison: ResultComparison): string {
  const figures = comparison.figures.filter(hasChanged);
  const differs =
    figures.length > 0 || comparison.failures.some(({ change }) => change !== 'remains');
  return describeComparison(differs ? { ...comparison, figures } : comparison);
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
  const { change, check, cause } = failure;
  return (
    <p class="compared-failure">
      <b class={LOOKS[change]}>
        {CHANGES[change]}: {describeFailureHarms(failure, kind)}.
      </b>{' '}
      {asSentence(short(cause))} <span class="soft">({check})</span>
    </p>
  );
}

mount<ComparisonPageData>('comparison', (data) => <Page {...data} />);
