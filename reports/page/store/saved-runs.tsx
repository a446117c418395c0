/** The saved runs of a store: one by one, and grouped by the cause of their failure. */

import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import { count, counted } from '../../../base/counted.ts';
import { span } from '../../../base/virtual-time.ts';
import type { VerdictKind } from '../../../checker/checker.ts';
import { describeHarm } from '../../../rules/harm-words.ts';
import type { StorePageData } from '../../drawing/page-data.ts';
import { plainSentence } from '../../failures/tell.ts';
import type { IndexedRun } from '../../model/store-index.ts';
import { type Cause, causesOf, type FailedRuns } from '../../store-index/causes.ts';
import { searchFor } from '../../wording/search.ts';
import { short } from '../../wording/wording.ts';
import { Badge } from '../parts/badge.tsx';
import { Card } from '../parts/card.tsx';
import { ScrollBox } from '../parts/scroll-box.tsx';
import { SearchField } from '../parts/search-field.tsx';
import { type Columns, Table } from '../parts/table.tsx';
import { VerdictFilter } from '../parts/verdict-filter.tsx';

export function Causes({ runs, soaks }: StorePageData): JSX.Element {
  const causes = causesOf(runs, soaks);
  return (
    <Card id="causes" title="Failures" hint={`${count(causes.length)} distinct, of all nights`}>
      <ScrollBox label="Failures">
        <Table class="stack labelled" columns={CAUSE_COLUMNS} rows={causes} />
      </ScrollBox>
    </Card>
  );
}

export function Runs({ runs, runsOmitted, soaks }: StorePageData): JSX.Element {
  const [verdict, setVerdict] = useState<VerdictKind | undefined>(undefined);
  const [words, setWords] = useState('');
  const matches = searchFor(words);
  const shown = runs.filter(
    (run) => run.verdict === (verdict ?? run.verdict) && matches(textOf(run)),
  );
  const unsaved = soaks.reduce((sum, soak) => sum + soak.unsavedSeeds, 0);
  const tools = (
    <>
      <VerdictFilter results={runs} chosen={verdict} onChoose={setVerdict} />
      <SearchField things="runs" examples="seed, harm, rule, nemesis, …" onSearch={setWords} />
      <span class="soft">{count(shown.length)} shown</span>
    </>
  );
  return (
    <Card id="saved" title="Saved runs" tools={tools}>
      {unsaved > 0 && (
        <p class="soft">Soaks counted {counted(unsaved, 'more run')} without saving them.</p>
      )}
      <ScrollBox label="Saved runs">
        <Table id="runs" class="stack labelled" columns={RUN_COLUMNS} rows={shown} />
      </ScrollBox>
      {runsOmitted > 0 && <p class="soft">{count(runsOmitted)} older runs are not on this page.</p>}
    </Card>
  );
}

export function Comparisons({ comparisons = [] }: StorePageData): JSX.Element | null {
  if (comparisons.length === 0) return null;
  return (
    <Card id="comparisons" title="Comparisons">
      {comparisons.map((link) => (
        <p>
          <a href={link}>{decodeURIComponent(link).replace(/^.*\/|_\w+\.html$/g, '')}</a>
        </p>
      ))}
    </Card>
  );
}

/** All that its row shows, and the harms and rules of its violations. */
function textOf(run: IndexedRun): string {
  const { verdict, seed, tested, configuration, cause, name, soak, violations = [] } = run;
  const harms = violations.map(
    ({ harm, ...one }) => `${harm ? `${harm} ${describeHarm({ ...one, harm })}` : ''} ${one.rule}`,
  );
  const place = [formatTime(run.startedAt), name, soak && `soak ${soak}`];
  return [verdict, `seed ${seed}`, run.case, tested, configuration, cause, ...place, ...harms].join(
    ' ',
  );
}

const verdictOf = ({ verdict }: IndexedRun | FailedRuns) => <Badge verdict={verdict} />;
const linkTo = (run: IndexedRun, text: string) => <a href={run.report || run.folder}>{text}</a>;
const seeded = (defects?: string) => defects && <div class="soft">seeded defect: {defects}</div>;
const soakOf = ({ soak }: IndexedRun) => soak && <span class="soft"> (soak {soak})</span>;
/** A browser would break a date at its hyphens. */
const wholeWord = (word: string) => [<b>{word}</b>, ' '];
const commitOf = ({ commit }: FailedRuns) => commit && <code> {commit}</code>;

const RUN_COLUMNS: Columns<IndexedRun> = [
  ['verdict', 'tight', verdictOf],
  ['started', 'tight', (run) => linkTo(run, formatTime(run.startedAt))],
  ['seed', 'num', (run) => run.seed],
  ['configuration', 'configuration', (run) => [`${run.case}, ${run.configuration}`, soakOf(run)]],
  ['target', 'configuration', (run) => run.tested],
  ['length', 'num tight', (run) => span(run.simulatedSeconds * 1e6)],
  ['wall', 'num tight', (run) => span(run.wallSeconds * 1e6)],
  ['result', 'wide cause', (run) => short(run.cause)],
];

/** One row per cause, linked to the shortest run that has it. */
const CAUSE_COLUMNS: Columns<Cause> = [
  ['verdict', 'tight', ({ latest }) => verdictOf(latest)],
  ['saved runs', 'num', (cause) => count(cause.count)],
  ['harm', 'configuration', ({ harms }) => harms.map((harm) => describeHarm(harm)).join(', ')],
  ['failure', 'wide cause', causeCell],
  ['latest', 'tight', ({ latest }) => formatTime(latest.startedAt)],
  ['first seen', 'tight', ({ first }) => [formatTime(first.startedAt), commitOf(first)]],
  ['last 14 days', 'tight', trend],
];

function causeCell({ sentence, smallest, latest, novelty }: Cause): JSX.Element {
  const { defects } = smallest ?? latest;
  const cause = short(plainSentence(sentence));
  return (
    <>
      {smallest ? linkTo(smallest, cause) : cause}
      {novelty && <p class="last-night">Last night: {novelty.split(' ').map(wholeWord)}</p>}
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
