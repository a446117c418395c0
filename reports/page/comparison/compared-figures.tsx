import type { JSX } from 'preact';
import { count } from '../../../base/counted.ts';
import {
  describeChange,
  describeOthers,
  describeResult,
  formatFigure,
  hasChanged,
} from '../../comparison/comparison-words.ts';
import type { ComparedFigure, FigureResult, ResultComparison } from '../../model/comparison.ts';
import { ScrollBox } from '../parts/scroll-box.tsx';
import { Section } from '../parts/section.tsx';
import { type Columns, Table } from '../parts/table.tsx';

/** The figures that have changed. All others are folded, unless they are all that the page has. */
export function ComparedFigures({ figures, notes, kind }: ResultComparison): JSX.Element {
  const changed = figures.filter(hasChanged);
  const others = figures.filter((figure) => !hasChanged(figure));
  return (
    <Section id="figures" title="Figures" hint="the largest change first">
      {changed.length > 0 && tableOf(changed, 'figures that have changed')}
      {notes.map((note) => (
        <p class="footnote">{note}</p>
      ))}
      {others.length > 0 && (
        <details open={changed.length === 0 && kind === 'soak'}>
          <summary>{describeOthers(others)}</summary>
          {tableOf(others, 'other figures')}
        </details>
      )}
      {figures.length === 0 && <p>Neither result has recorded any.</p>}
    </Section>
  );
}

function tableOf(figures: readonly ComparedFigure[], label: string): JSX.Element {
  return (
    <ScrollBox label={label}>
      <Table columns={COLUMNS} rows={figures} />
    </ScrollBox>
  );
}

const LOOKS: Partial<Record<FigureResult, string>> = { worse: 'invalid', better: 'valid' };

const COLUMNS: Columns<ComparedFigure> = [
  ['figure', 'figure', ({ name }) => name],
  ['result', 'tight', resultOf],
  ['A', 'num tight', ({ a, unit }) => formatFigure(a, unit)],
  ['B', 'num tight', ({ b, unit }) => formatFigure(b, unit)],
  [
    'samples',
    'num tight soft',
    ({ samples }) => samples[0] > 0 && samples.map(count).join(' and '),
  ],
  ['p', 'num tight soft', ({ p }) => p !== undefined && (p < 0.001 ? '< 0.001' : p.toFixed(3))],
];

function resultOf(figure: ComparedFigure): JSX.Element {
  if (!hasChanged(figure)) return <span class="soft">{describeResult(figure)}</span>;
  return (
    <b class={LOOKS[figure.result]}>
      {describeChange(figure)} {figure.result}
    </b>
  );
}
