import type { JSX } from 'preact';
import { count } from '../../../base/counted.ts';
import {
  byWorsening,
  describeChange,
  describeMatched,
  describeOthers,
  formatFigure,
  hasChanged,
  isUndecided,
  MORE_SAMPLES,
} from '../../comparison/comparison-words.ts';
import type { ComparedFigure, FigureResult, ResultComparison } from '../../model/comparison.ts';
import { Card } from '../parts/card.tsx';
import { ScrollBox } from '../parts/scroll-box.tsx';
import { type Columns, Table } from '../parts/table.tsx';

/** The figures that have changed. */
export function ChangedFigures({ figures }: ResultComparison): JSX.Element | null {
  const changed = figures.filter(hasChanged);
  if (changed.length === 0) return null;
  return (
    <Card id="changed" title="Figures that changed" hint="the largest change first">
      {tableOf(changed, 'figures that have changed')}
    </Card>
  );
}

/** The figures without a clear change. Those that could not be tested are one folded line. */
export function OtherFigures({ figures, notes }: ResultComparison): JSX.Element {
  const unchanged = figures.filter(({ result }) => result === 'no clear difference');
  const undecided = figures.filter(isUndecided).sort(byWorsening);
  return (
    <Card id="figures" title="Figures without a clear change">
      {unchanged.length > 0 && tableOf(unchanged, 'figures with no clear difference')}
      {undecided.length > 0 && (
        <details open={unchanged.length === 0}>
          <summary>{describeOthers(undecided, 'Not tested')}</summary>
          <p class="soft">{MORE_SAMPLES}</p>
          {tableOf(undecided, 'figures that were not tested')}
        </details>
      )}
      {notes.map((note) => (
        <p class="footnote">{note}</p>
      ))}
      {unchanged.length + undecided.length === 0 && <p>There are none.</p>}
    </Card>
  );
}

function tableOf(figures: readonly ComparedFigure[], label: string): JSX.Element {
  return (
    <ScrollBox label={label}>
      <Table class="stack labelled" columns={COLUMNS} rows={figures} />
    </ScrollBox>
  );
}

const LOOKS: Partial<Record<FigureResult, string>> = { worse: 'invalid', better: 'valid' };

const COLUMNS: Columns<ComparedFigure> = [
  [
    'figure',
    'figure wide',
    (figure) => [figure.name, <div class="soft">{describeMatched(figure)}</div>],
  ],
  ['result', 'tight', resultOf],
  ['A', 'num tight', ({ a, unit }) => formatFigure(a, unit)],
  ['B', 'num tight', ({ b, unit }) => formatFigure(b, unit)],
  [
    'samples',
    'num tight soft',
    ({ samples }) => samples.some(Boolean) && samples.map(count).join(' and '),
  ],
  ['p', 'num tight soft', ({ p }) => p !== undefined && (p < 0.001 ? '< 0.001' : p.toFixed(3))],
];

function resultOf(figure: ComparedFigure): JSX.Element {
  if (!hasChanged(figure)) return <span class="soft">{figure.result}</span>;
  return (
    <b class={LOOKS[figure.result]}>
      {describeChange(figure)} {figure.result}
    </b>
  );
}
