/** The page of a soak: what has changed, each distinct failure, its cases and seeds, coverage. */
import type { JSX } from 'preact';
import { counted } from '../../base/counted.ts';
import { describeHarm } from '../../rules/harm.ts';
import { describeTimes } from '../failures/describe.ts';
import { describeNovelty } from '../failures/novelty.ts';
import type { FailureGroup } from '../model/failure-group.ts';
import type { RunningSeed, SoakPageData } from '../model/soak-page.ts';
import { headlineLines } from '../text/evidence-text.ts';
import { formatRunSize } from '../text/shrink-text.ts';
import { asSentence, short } from '../wording/wording.ts';
import { Advice } from './parts/advice.tsx';
import { Badge } from './parts/badge.tsx';
import { Banner } from './parts/banner.tsx';
import { CopyableCommand } from './parts/copyable-command.tsx';
import { DOWNTIME_HINT, DowntimeTable } from './parts/downtime-table.tsx';
import { Harms } from './parts/harms.tsx';
import { mount } from './parts/mount.tsx';
import { NoveltyBadge } from './parts/novelty-badge.tsx';
import { ResultRows } from './parts/result-rows.tsx';
import { RunningNote } from './parts/running-note.tsx';
import { ScrollBox } from './parts/scroll-box.tsx';
import { Section } from './parts/section.tsx';
import type { SectionLink } from './parts/sections.ts';
import { type Columns, Table } from './parts/table.tsx';
import { Terms } from './parts/terms.tsx';
import { TopBar } from './parts/top-bar.tsx';
import { Cases, FinishedSeeds } from './soak/seed-tables.tsx';

function Page(soak: SoakPageData): JSX.Element {
  const { verdict, cause, failures, running, extent, rows, resume, files, downtime } = soak;
  const started = `${soak.startedAt.slice(0, 16).replace('T', ' ')} UTC`;
  const sections: SectionLink[] = [
    ['summary', 'Summary'],
    ...(failures.length > 0 ? [['failures', 'Failures'] as const] : []),
    ...(running === undefined ? [] : [['seeds', 'Running'] as const]),
    ...(downtime === undefined ? [] : [['downtime', 'Downtime'] as const]),
    ...(soak.cases.length > 0
      ? ([
          ['cases', 'Cases'],
          ['finished', 'Seeds'],
        ] as const)
      : []),
    ['coverage', 'Coverage'],
  ];
  return (
    <>
      <TopBar title="soak" sections={sections} />
      <main>
        {running && <RunningNote what="soak" updatedAt={running.updatedAt} />}
        <section id="summary">
          <Banner
            verdict={running === undefined || verdict === 'invalid' ? verdict : 'running'}
            context={`soak of ${soak.case} on ${soak.tested} · ${soak.seeds} · ${started}`}
            headline={soak.lead || cause}
          >
            {soak.leading.map(leadingHarm)}
            {soak.lead && <p>{asSentence(cause)}.</p>}
            <Changes {...soak} />
            <ResultRows rows={rows} />
            <p class="soft">{asSentence(extent)}.</p>
          </Banner>
        </section>
        {failures.length > 0 && (
          <Section id="failures" title="Failures" hint={counted(failures.length, 'distinct cause')}>
            {failures.map((failure, at) => failureCard(soak, failure, at))}
          </Section>
        )}
        {running && (
          <Section id="seeds" title="Running seeds">
            <Table class="stack" columns={SEED_COLUMNS} rows={running.seeds} />
          </Section>
        )}
        {downtime && (
          <Section id="downtime" title="Downtime" hint={DOWNTIME_HINT}>
            <DowntimeTable rows={downtime} />
          </Section>
        )}
        {soak.cases.length > 0 && [<Cases {...soak} />, <FinishedSeeds {...soak} />]}
        <Section id="coverage" title="Coverage">
          {soak.totals.length === 0 && <p class="soft">A seed counts once it has finished.</p>}
          <details>
            <summary>Statistics, and what no seed has reached</summary>
            <Terms class="facts totals" terms={soak.totals} />
          </details>
          {resume && labelled('Continue the soak', resume)}
        </Section>
        <footer>
          {files.map(([name, link], i) => [i > 0 && ' · ', <a href={link}>{name}</a>])}
        </footer>
      </main>
    </>
  );
}

function leadingHarm({ cause, link }: SoakPageData['leading'][number]): JSX.Element {
  const sentence = asSentence(short(cause));
  return <p class="harm">{link ? <a href={link}>{sentence}</a> : sentence}</p>;
}

/** One line for each failure that is new, that continues, and that has not recurred. */
function Changes({ failures, notSeen, earlierSoaks }: SoakPageData): JSX.Element {
  const current = failures.map(({ knownSince, cause, harms }, at) => (
    <li>
      <NoveltyBadge novelty={describeNovelty(knownSince, earlierSoaks)} />{' '}
      {harms.length > 0 && (
        <b>{asSentence(harms.map(({ harm }) => describeHarm(harm)).join(', '))}: </b>
      )}
      <a href={`#failure-${at}`}>{asSentence(short(cause))}</a>
    </li>
  ));
  const gone = notSeen.map((text) => <li class="soft">{asSentence(short(text))}</li>);
  return <ul id="changes">{[...current, ...gone]}</ul>;
}

function failureCard(soak: SoakPageData, failure: FailureGroup, at: number): JSX.Element {
  const { links, shrunkLinks, earlierSoaks } = soak;
  const { verdict, check, cause, headline, knownSince, seeds, smallest } = failure;
  const novelty = describeNovelty(knownSince, earlierSoaks);
  const { seededDefects = [], also = [] } = failure;
  const [first = '', ...others] = seeds;
  const [evidence, report] = [headlineLines(headline), links[first]];
  const shrunkReport = smallest && shrunkLinks[first];
  const more = failure.count > seeds.length ? ', …' : '';
  const otherSeed = (seed: string, i: number) => {
    const link = links[seed];
    return [i > 0 && ', ', link ? <a href={link}>{seed}</a> : seed];
  };
  return (
    <article id={`failure-${at}`} class="card failure">
      <p>
        <Badge verdict={verdict} label={describeTimes(failure)} />{' '}
        <NoveltyBadge novelty={novelty} /> <code>{check}</code>
      </p>
      <h3>{asSentence(short(cause))}</h3>
      <Harms failure={failure} links={links} />
      {evidence.length > 0 && (
        <ScrollBox label={`Evidence of failure ${at + 1}`}>
          <pre>{evidence.join('\n')}</pre>
        </ScrollBox>
      )}
      <p>
        {report ? <a href={report}>Open the report of seed {first}</a> : `Seed ${first}: no report`}
        {shrunkReport && [' · ', <a href={shrunkReport}>the report of its shrunk run</a>]}
        {others.length > 0 && (
          <span class="soft">
            {' '}
            · also seeds {others.map(otherSeed)}
            {more}
          </span>
        )}
      </p>
      <Advice {...failure} subject={`failure ${at + 1}`} />
      {seededDefects.length > 0 && <p class="soft">Seeded defect: {seededDefects.join(', ')}</p>}
      {also.length > 0 && <p class="soft">Also reported as {also.join('; ')}</p>}
      {failure.notShrunk && <p class="soft">Not shrunk: {failure.notShrunk}</p>}
      {smallest && labelled(`Shrunk to ${formatRunSize(smallest.after)}`, smallest.command)}
      <details open={smallest === undefined}>
        <summary>Run seed {first} again</summary>
        <CopyableCommand command={failure.command} purpose={`command of seed ${first}`} />
      </details>
    </article>
  );
}

function labelled(label: string, command: string): JSX.Element {
  return (
    <div class="labelled">
      <p>{label}:</p>
      <CopyableCommand command={command} purpose={label} />
    </div>
  );
}

const SEED_COLUMNS: Columns<RunningSeed> = [
  ['seed', 'num', ({ seed }) => seed],
  ['progress', 'tight', ({ seed, part }) => <progress aria-label={`seed ${seed}`} value={part} />],
  ['virtual time', 'tight', ({ position }) => position],
  ['quota breaches', 'tight', ({ breaches }) => breaches],
  [
    'violations',
    'wide',
    ({ violations }) =>
      violations.length === 0 ? 'none' : violations.map((one) => <p class="invalid">{one}</p>),
  ],
];

mount<SoakPageData>('report', (soak) => <Page {...soak} />);
