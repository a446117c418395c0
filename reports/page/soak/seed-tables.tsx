import type { JSX } from 'preact';
import { useLayoutEffect, useState } from 'preact/hooks';
import { count, counted } from '../../../base/counted.ts';
import { parsePlace } from '../../html/moment-link.ts';
import type { PageCase, PageSeed, RunningSeed, SoakPageData } from '../../model/soak-page.ts';
import { searchFor } from '../../wording/search.ts';
import { Badge } from '../parts/badge.tsx';
import { Card } from '../parts/card.tsx';
import { applyPlace, LISTS } from '../parts/list-state.ts';
import { useObserved } from '../parts/observable.ts';
import { IS_PRINTING } from '../parts/printing.ts';
import { ScrollBox } from '../parts/scroll-box.tsx';
import { SearchField } from '../parts/search-field.tsx';
import { type Columns, Table } from '../parts/table.tsx';
import { VerdictFilter } from '../parts/verdict-filter.tsx';

/** More rows would make typing in the filter slow. */
const ROWS_SHOWN = 200;

export function Cases({ cases }: SoakPageData): JSX.Element {
  return (
    <Card id="cases" title="Cases">
      <Table class="stack" columns={CASE_COLUMNS} rows={cases} />
    </Card>
  );
}

const CASE_COLUMNS: Columns<PageCase> = [
  ['verdict', 'tight', ({ verdict }) => <Badge verdict={verdict} />],
  ['case', 'tight', ({ name }) => <b>{name}</b>],
  ['seeds', 'tight', ({ outcomes }) => outcomes],
  ['faults', 'wide', ({ faults }) => counted(faults, 'fault')],
];

export function FinishedSeeds({ finished, seedsOmitted }: SoakPageData): JSX.Element {
  const [verdict, setVerdict] = useState<PageSeed['verdict'] | undefined>(undefined);
  const { search: words = '' } = useObserved(LISTS.finished);
  useLayoutEffect(followSearch, []);
  const matches = searchFor(words);
  const matching = finished.filter(
    ({ report: _, ...seed }) =>
      seed.verdict === (verdict ?? seed.verdict) &&
      matches(`seed ${Object.values(seed).join(' ')}`),
  );
  const shown = useObserved(IS_PRINTING) ? matching : matching.slice(0, ROWS_SHOWN);
  const tools = (
    <>
      <VerdictFilter results={finished} chosen={verdict} onChoose={setVerdict} />
      <SearchField
        things="seeds"
        examples="seed, harm, rule, nemesis, …"
        value={words}
        onSearch={(search) => LISTS.finished.set({ search })}
      />
    </>
  );
  const hint = `${count(shown.length)} of ${count(finished.length + seedsOmitted)} shown`;
  return (
    <Card id="finished" title="Seeds" hint={hint} tools={tools}>
      <ScrollBox label="Finished seeds">
        <Table class="stack labelled" columns={SEED_COLUMNS} rows={shown} />
      </ScrollBox>
      {seedsOmitted > 0 && (
        <p class="soft">
          The filter leaves out {counted(seedsOmitted, 'more seed')} of ledger.ndjson.
        </p>
      )}
    </Card>
  );
}

/** A link from the row of a scenario sets the search. */
function followSearch(): void {
  const read = (): void => applyPlace(parsePlace(location.hash));
  read();
  addEventListener('hashchange', read);
}

const SEED_COLUMNS: Columns<PageSeed> = [
  ['outcome', 'tight', ({ verdict, outcome }) => <Badge verdict={verdict} label={outcome} />],
  ['seed', 'num', ({ seed, report }) => (report ? <a href={report}>{seed}</a> : seed)],
  [
    'scenario or case',
    'configuration',
    (seed) =>
      seed.scenario === undefined || seed.scenario === seed.case
        ? seed.case
        : [seed.scenario, <div class="soft">case {seed.case}</div>],
  ],
  ['target', 'tight', ({ target }) => target],
  [
    'failure and nemeses',
    'wide',
    ({ cause, harms, nemeses }) => [
      harms && <div class="invalid">{harms}</div>,
      cause,
      <div class="soft">{nemeses || 'no nemesis'}</div>,
    ],
  ],
];

export function RunningSeeds({ seeds }: { readonly seeds: readonly RunningSeed[] }): JSX.Element {
  return (
    <Card id="seeds" title="Running seeds">
      <Table class="stack labelled" columns={RUNNING_COLUMNS} rows={seeds} />
    </Card>
  );
}

const RUNNING_COLUMNS: Columns<RunningSeed> = [
  ['seed', 'num', ({ seed }) => seed],
  ['progress', 'tight', ({ seed, part }) => <progress aria-label={`seed ${seed}`} value={part} />],
  ['virtual time', 'tight', ({ position }) => position],
  ['quota breaches', 'tight', ({ breaches }) => breaches],
  [
    'failures',
    'wide',
    ({ violations }) =>
      violations.length === 0 ? 'none' : violations.map((one) => <p class="invalid">{one}</p>),
  ],
];
