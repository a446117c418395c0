import type { JSX } from 'preact';
import {
  describeChange,
  describeMatched,
  formatFigure,
  hasChanged,
  isUndecided,
  testedValues,
} from '../../comparison/comparison-words.ts';
import type { ComparedFigure, FigureResult, ResultComparison } from '../../model/comparison.ts';
import { Card } from '../parts/card.tsx';
import { type Columns, Table } from '../parts/table.tsx';

/** The figures that the samples decide, those that changed first. */
export function ComparedFigures({ figures, notes }: ResultComparison): JSX.Element | null {
  const decided = figures.filter((figure) => !isUndecided(figure));
  if (decided.length + notes.length === 0) return null;
  return (
    <Card id="figures" title="Figures">
      {decided.length > 0 && <Table class="stack labelled" columns={COLUMNS} rows={decided} />}
      {notes.map((note) => (
        <p class="footnote">{note}</p>
      ))}
    </Card>
  );
}

const LOOKS: Partial<Record<FigureResult, string>> = { worse: 'invalid', better: 'valid' };

const COLUMNS: Columns<ComparedFigure> = [
  [
    'figure',
    'figure wide',
    (figure) => [figure.name, <div class="soft">{describeMatched(figure)}</div>],
  ],
  ['A', 'num tight', (figure) => formatFigure(testedValues(figure).a, figure.unit)],
  ['B', 'num tight', (figure) => formatFigure(testedValues(figure).b, figure.unit)],
  ['result', 'tight', resultOf],
];

function resultOf(figure: ComparedFigure): JSX.Element {
  if (!hasChanged(figure)) return <span class="soft">{figure.result}</span>;
  return (
    <b class={LOOKS[figure.result]}>
      {describeChange(figure)} {figure.result}
    </b>
  );
}
