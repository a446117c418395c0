/**
 * The index page of a store: failures by cause, soaks, then every saved run, newest first, with its
 * verdict, its cause and a link to its report. Runs can be filtered by verdict and by text.
 */

import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import { count, counted } from '../../base/counted.ts';
import { span } from '../../base/virtual-time.ts';
import type { VerdictKind } from '../../checker/checker.ts';
import { describeHarm } from '../../rules/harm.ts';
import type { StorePageData } from '../drawing/page-data.ts';
import { describeTimes, leadingHarms } from '../failures/describe.ts';
import { describeNovelty } from '../failures/novelty.ts';
import type { FailureGroup } from '../model/failure-group.ts';
import type { IndexedRun, IndexedSoak, StoreIndex } from '../model/store-index.ts';
import { type Cause, causesOf, type FailedRuns } from '../store-index/causes.ts';
import { latestOf, titleOf } from '../store-index/latest.ts';
import { asSentence, hasWords, short, signed } from '../wording/wording.ts';
import { Trends } from './comparison/trends.tsx';
import { Badge } from './parts/badge.tsx';
import { Banner } from './parts/banner.tsx';
import { CopyableCommand } from './parts/copyable-command.tsx';
import { Harms } from './parts/harms.tsx';
import { mount } from './parts/mount.tsx';
import { NoveltyBadge } from './parts/novelty-badge.tsx';
import { ResultRows } from './parts/result-rows.tsx';
import { SearchField } from './parts/search-field.tsx';
import { Section } from './parts/section.tsx';
import type { SectionLink } from './parts/sections.ts';
import { type Columns, Table } from './parts/table.tsx';
import { TopBar } from './parts/top-bar.tsx';
import { VerdictFilter } from './parts/verdict-filter.tsx';

/** Results that the top of the page lists, the worst first. */
const LATEST_LISTED = 6;

function Page(data: StorePageData): JSX.Element {
  const { runs, runsOmitted, soaks, trends = [] } = data;
  const total = soaks.reduce((sum, soak) => sum + soak.unsavedSeeds, runs.length + runsOmitted);
  const size = `${counted(total, 'run')}, ${counted(soaks.length, 'soak')}`;
  const causes = causesOf(runs, soaks);
  const sections: SectionLink[] = [
    ['latest', 'Latest'],
    ...(causes.length > 0 ? [['causes', 'Failures'] as const] : []),
    ...(trends.length > 0 ? [['trends', 'Trend'] as const] : []),
    ...(soaks.length > 0 ? [['soaks', 'Soaks'] as const] : []),
    ['saved', 'Runs'],
  ];
  return (
    <>
      <TopBar title="store" sections={sections} />
      <main>
        <Latest runs={runs} soaks={soaks} size={size} />
        {causes.length > 0 && (
          <Section id="causes" title="Failures by cause" hint={`${count(causes.length)} distinct`}>
            <Table class="stack" columns={CAUSE_COLUMNS} rows={causes} />
          </Section>
        )}
        {trends.length > 0 && <Trends trends={trends} />}
        {soaks.length > 0 && (
          <Section id="soaks" title="Soaks">
            {soaks.map(soakArticle)}
          </Section>
        )}
        <Runs {...data} />
      </main>
    </>
  );
}

/** The verdict of the last night, and a line for each of its soaks and failed runs. */
function Latest({ runs, soaks, size }: StoreIndex & { readonly size: string }): JSX.Element {
  const latest = latestOf({ runs, soaks });
  if (latest === undefined) return <h1 id="latest">{size}</h1>;
  const { verdict, headline, lead, harms, since, results } = latest;
  const context = `since ${formatTime(since).slice(0, -3)} UTC · ${size} in total`;
  return (
    <section id="latest">
      <Banner verdict={verdict} context={context} headline={lead || headline}>
        {leadingHarms(harms).map(({ cause }) => (
          <p class="harm">{asSentence(short(cause))}</p>
        ))}
        {lead && <p>{headline}.</p>}
        <ul>{results.slice(0, LATEST_LISTED).map(latestItem)}</ul>
      </Banner>
    </section>
  );
}

function latestItem(result: IndexedRun | IndexedSoak): JSX.Element {
  const link = ('seeds' in result ? result.summary : result.report) || result.folder;
  return (
    <li>
      <Badge verdict={result.verdict} /> <a href={link}>{titleOf(result)}</a>: {short(result.cause)}
    </li>
  );
}

function Runs({ runs, runsOmitted, soaks }: StorePageData): JSX.Element {
  const [verdict, setVerdict] = useState<VerdictKind | undefined>(undefined);
  const [words, setWords] = useState('');
  const shown = runs.filter((run) => matches(run, verdict, words));
  const unsaved = soaks.reduce((sum, soak) => sum + soak.unsavedSeeds, 0);
  const tools = (
    <>
      <VerdictFilter results={runs} chosen={verdict} onChoose={setVerdict} />
      <SearchField things="runs" examples="seed, nemesis, cause, …" onSearch={setWords} />
      <span class="soft">{count(shown.length)} shown</span>
    </>
  );
  return (
    <Section id="saved" title="Saved runs" tools={tools}>
      {unsaved > 0 && (
        <p class="soft">Soaks counted {counted(unsaved, 'more run')} without saving them.</p>
      )}
      <Table id="runs" class="stack" columns={RUN_COLUMNS} rows={shown} />
      {runsOmitted > 0 && <p class="soft">{count(runsOmitted)} older runs are not on this page.</p>}
    </Section>
  );
}

function matches(run: IndexedRun, verdict: VerdictKind | undefined, words: string): boolean {
  if (verdict !== undefined && run.verdict !== verdict) return false;
  const { seed, configuration, cause, name, soak } = run;
  return hasWords(
    `${seed} ${run.case} ${run.tested ?? ''} ${configuration} ${cause} ${name} ${soak}`,
    words,
  );
}

const verdictOf = ({ verdict }: IndexedRun | FailedRuns) => <Badge verdict={verdict} />;
const linkTo = (run: IndexedRun, text: string) => <a href={run.report || run.folder}>{text}</a>;
const seeded = (defects?: string) => defects && <div class="soft">seeded defect: {defects}</div>;
const soakOf = ({ soak }: IndexedRun) => soak && <span class="soft"> (soak {soak})</span>;
const commitOf = ({ commit }: FailedRuns) => commit && <code> {commit}</code>;

const RUN_COLUMNS: Columns<IndexedRun> = [
  ['verdict', 'tight', verdictOf],
  ['started', 'tight', (run) => linkTo(run, formatTime(run.startedAt))],
  ['seed', 'num', (run) => run.seed],
  ['configuration', 'configuration', (run) => [`${run.case}, ${run.configuration}`, soakOf(run)]],
  ['target', 'configuration', (run) => run.tested],
  ['length', 'num tight', (run) => span(run.simulatedSeconds * 1e6)],
  ['wall', 'num tight', (run) => span(run.wallSeconds * 1e6)],
  ['cause', 'wide', (run) => short(run.cause)],
];

/** One row per cause, linked to the shortest run that has it. */
const CAUSE_COLUMNS: Columns<Cause> = [
  ['verdict', 'tight', ({ latest }) => verdictOf(latest)],
  ['saved runs', 'num', (cause) => count(cause.count)],
  ['harm', 'configuration', ({ harms }) => harms.map(({ harm }) => describeHarm(harm)).join(', ')],
  ['cause', 'wide', causeCell],
  ['latest', 'tight', ({ latest }) => formatTime(latest.startedAt)],
  ['first seen', 'tight', ({ first }) => [formatTime(first.startedAt), commitOf(first)]],
  ['last 14 days', 'tight', trend],
];

function causeCell({ sentence, smallest, latest, novelty }: Cause): JSX.Element {
  const { defects } = smallest ?? latest;
  const cause = short(sentence);
  return (
    <>
      <NoveltyBadge novelty={novelty} /> {smallest ? linkTo(smallest, cause) : cause}
      {seeded(defects)}
    </>
  );
}

/** `2026-11-21 09:46:31`, in UTC like the folder names. */
function formatTime(iso: string): string {
  return iso.slice(0, 19).replace('T', ' ');
}

/** A bar chart of the failures per day. */
function trend({ daily }: Cause): JSX.Element {
  const most = Math.max(...daily);
  const bars = daily.map((times, day) => {
    const height = times === 0 ? 1 : Math.max(3, (20 * times) / most);
    return <rect key={day} x={day * 6} y={20 - height} width={5} height={height} />;
  });
  const label = `failures on each of the last ${daily.length} days: ${daily.join(', ')}`;
  return (
    <svg class="trend" viewBox={`0 0 ${daily.length * 6} 20`} role="img" aria-label={label}>
      <title>{label}</title>
      {bars}
    </svg>
  );
}

/** A soak, with each distinct failure and the command that reproduces it. */
function soakArticle(soak: IndexedSoak): JSX.Element {
  const { verdict, name, simulatedSeconds, wallSeconds, summary, folder } = soak;
  const outcomes = soak.outcomes.map(([outcome, n]) => `${count(n)} ${outcome}`).join(', ');
  const times = `${span(simulatedSeconds * 1e6)} tested in ${span(wallSeconds * 1e6)}`;
  return (
    <article class="card soak">
      <h2>
        <Badge verdict={verdict} />{' '}
        <span>
          <a href={summary === '' ? folder : summary}>{name}</a>: {titleOf(soak)}, seeds{' '}
          {soak.seeds}
        </span>
      </h2>
      <p>{soak.cause}</p>
      <ResultRows rows={soak.rows} />
      <p class="soft">{outcomes === '' ? 'no result yet' : `${outcomes}; ${times}`}</p>
      {soak.failures.map((failure) => failureOfSoak(failure, soak))}
    </article>
  );
}

function failureOfSoak(failure: FailureGroup, { links, earlierSoaks }: IndexedSoak): JSX.Element {
  const { verdict, check, cause, seeds, runDir, command, seededDefects, knownSince } = failure;
  const [seed = ''] = seeds;
  const link = links[seed];
  const unlinked = runDir ? `seed ${seed}` : `seed ${seed}, not in this folder`;
  const novelty = describeNovelty(knownSince, earlierSoaks);
  const times = signed(verdict, describeTimes(failure) + (novelty && `, ${novelty}`));
  return (
    <div class="failure">
      <b class={verdict}>{times}</b> {short(`${check}: ${cause}`)} (smallest:{' '}
      {link ? <a href={link}>seed {seed}</a> : unlinked})
      <Harms failure={failure} links={links} />
      {seeded(seededDefects?.join(', '))}
      <CopyableCommand command={command} />
    </div>
  );
}

mount<StorePageData>('index', (data) => {
  // Runs that finished after the page was written are appended to it as script elements.
  const scripts = [...document.querySelectorAll('script.run')];
  const added = scripts.map(({ textContent }) => JSON.parse(textContent ?? '') as IndexedRun);
  const runs = [...new Map([...data.runs, ...added].map((run) => [run.folder, run])).values()];
  runs.sort((a, b) => Date.parse(b.startedAt) - Date.parse(a.startedAt));
  return <Page {...data} runs={runs} />;
});
