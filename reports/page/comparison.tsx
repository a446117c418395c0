/** The page of two results: their set-up, their failures, their figures, and the charts of runs. */
import type { JSX } from 'preact';
import type { ComparisonPageData } from '../comparison/comparison-data.ts';
import { describeComparison, describeFailureHarms } from '../comparison/comparison-words.ts';
import type { ComparedFailure, ResultComparison, SetupDifference } from '../model/comparison.ts';
import { asSentence, short } from '../wording/wording.ts';
import { ComparedCharts } from './comparison/compared-charts.tsx';
import { ComparedFigures } from './comparison/compared-figures.tsx';
import { Badge } from './parts/badge.tsx';
import { mount } from './parts/mount.tsx';
import { Section } from './parts/section.tsx';
import type { SectionLink } from './parts/sections.ts';
import { type Columns, Table } from './parts/table.tsx';
import { TopBar } from './parts/top-bar.tsx';

function Page({ comparison, links, runs }: ComparisonPageData): JSX.Element {
  const { a, b, setup, failures } = comparison;
  const sections: SectionLink[] = [
    ['setup', 'Set-up'],
    ['failures', 'Failures'],
    ['figures', 'Figures'],
    ...(runs ? [['charts', 'Charts'] as const] : []),
  ];
  const sides = [a, b].map(({ title, verdict, folder }, at) => (
    <li>
      <b>{at === 0 ? 'A' : 'B'}</b> <Badge verdict={verdict} />{' '}
      {links[at] ? <a href={links[at]}>{title}</a> : title} <span class="soft">{folder}</span>
    </li>
  ));
  return (
    <>
      <TopBar title="comparison" sections={sections} />
      <main class="comparison">
        <h1 id="cause">From A to B: {describeComparison(comparison)}</h1>
        <ul id="sides">{sides}</ul>
        <div class="sides">
          <Section id="setup" title="What differs in the set-up">
            {setup.length === 0 ? <p>Nothing.</p> : <Table columns={SETUP_COLUMNS} rows={setup} />}
          </Section>
          <Section id="failures" title="Failures">
            {failures.length === 0 && <p>Neither has one.</p>}
            {failures.map((failure) => failureOf(failure, comparison))}
          </Section>
        </div>
        <ComparedFigures {...comparison} />
        {runs && <ComparedCharts runs={runs} comparison={comparison} />}
      </main>
    </>
  );
}

const SETUP_COLUMNS: Columns<SetupDifference> = [
  ['', 'tight soft', ({ name }) => name],
  ['A', '', ({ a }) => a || '–'],
  ['B', '', ({ b }) => b || '–'],
];

const LOOKS: Readonly<Record<ComparedFailure['change'], string>> = {
  appeared: 'invalid',
  disappeared: 'valid',
  remains: 'unknown',
};

function failureOf(failure: ComparedFailure, { kind }: ResultComparison): JSX.Element {
  const { change, check, cause } = failure;
  return (
    <p class="failure">
      <b class={LOOKS[change]}>
        {change}: {describeFailureHarms(failure, kind)}.
      </b>{' '}
      {asSentence(short(cause))} <span class="soft">({check})</span>
    </p>
  );
}

mount<ComparisonPageData>('comparison', (data) => <Page {...data} />);
