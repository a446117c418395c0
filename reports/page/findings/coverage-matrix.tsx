import type { ComponentChildren, JSX } from 'preact';
import { count, counted } from '../../../base/counted.ts';
import { groupBy } from '../../../base/group-by.ts';
import type { MatrixCell } from '../../../checker/contract/coverage-matrix.ts';
import type { ContractSummary } from '../../../checker/quota/run-contract.ts';
import { describeGrowth, describeLastNew } from '../../wording/search-progress.ts';
import { Card } from '../parts/card.tsx';
import { ScrollBox } from '../parts/scroll-box.tsx';
import { type Columns, Table } from '../parts/table.tsx';
import { goTo } from '../parts/tabs.ts';
import { inPageOrder } from './findings-table.tsx';

type Row = readonly [operator: string, cells: readonly MatrixCell[]];

/** The endings that have a colour of their own, each also after a spill. */
const ENDINGS = ['completed', 'spilled', 'cancelled', 'killed', 'other'] as const;

/** Operator × event × ending, with the number of each finding in the cells where it was seen. */
export function CoverageMatrix({
  matrix,
  findings: unordered,
  unreachedOperators,
  lengthUs,
}: ContractSummary & { readonly lengthUs: number }): JSX.Element {
  const findings = inPageOrder(unordered);
  const events = [...new Set(['quota', ...matrix.map(({ event }) => event).sort()])];
  const link = (signature: string): JSX.Element => {
    const at = findings.findIndex((finding) => finding.signature === signature);
    return (
      <button
        type="button"
        class={findings[at]?.isExpected ? 'soft' : 'invalid'}
        title={signature}
        aria-label={`#${at + 1} ${signature}`}
        onClick={() => goTo(findings[at]?.name ?? '')}
      >
        #{at + 1}
      </button>
    );
  };
  const cellOf = (cells: readonly MatrixCell[]): JSX.Element | false =>
    cells.length > 0 && (
      <div class="cell">
        <Endings cells={cells} />
        {[...new Set(cells.flatMap(({ signatures }) => signatures))].map(link)}
      </div>
    );
  const columns: Columns<Row> = [
    ['operator', '', ([operator]) => <b>{operator}</b>],
    ...events.map(
      (event) =>
        [
          event === 'quota' ? 'quota alone' : event,
          '',
          ([, cells]: Row) => cellOf(cells.filter((cell) => cell.event === event)),
        ] as const,
    ),
  ];
  const rows = [...groupBy(matrix, ({ operator }) => operator)].sort(([a], [b]) =>
    a < b ? -1 : 1,
  );

  return (
    <Card id="coverage" title="Coverage" hint="generated statements under memory pressure">
      <p>
        {describeLastNew(matrix)} {describeGrowth(matrix, lengthUs)}
      </p>
      {legendWith(
        `Point at a bar for its counts.${findings.length > 0 ? ' #1 is a finding.' : ''}`,
      )}
      <ScrollBox label="Coverage matrix">
        <Table class="matrix" columns={columns} rows={rows} />
      </ScrollBox>
      {unreachedOperators.length > 0 && (
        <p class="soft">In no plan: {unreachedOperators.join(', ')}.</p>
      )}
    </Card>
  );
}

/** The operators whose memory grows with their input. */
const HOLDERS = ['HashAgg', 'HashJoin', 'MergeJoin', 'Sort', 'TopN', 'Window', 'CTE', 'Apply'];

/** The matrix in brief, for a first screen: the main operators, with all events together. */
export function OperatorEndings({ matrix }: Pick<ContractSummary, 'matrix'>): JSX.Element {
  const cellsOf = (name: string) => matrix.filter(({ operator }) => operator === name);
  const operators = counted(groupBy(matrix, ({ operator }) => operator).size, 'operator');
  return (
    <Card
      id="main-chart"
      title="How generated statements ended under memory pressure"
      hint="by an operator in their plan"
    >
      {legendWith(<a href="#coverage">See all {operators}</a>)}
      <dl class="operator-endings">
        {HOLDERS.map((name) => (
          <div>
            <dt>{name}</dt>
            <dd>
              <Endings cells={cellsOf(name)} />
            </dd>
          </div>
        ))}
      </dl>
    </Card>
  );
}

function legendWith(remark: ComponentChildren): JSX.Element {
  return (
    <div class="ending-legend soft">
      {ENDINGS.map((ending) => (
        <span key={ending}>
          <i class={`ending-${ending}`} />
          {ending}
        </span>
      ))}
      <span>{remark}</span>
    </div>
  );
}

/** The number of executions, and a bar with the share of each ending. */
function Endings({ cells }: { readonly cells: readonly MatrixCell[] }): JSX.Element {
  const totalOf = (some: readonly MatrixCell[]): number =>
    some.reduce((sum, cell) => sum + cell.count, 0);
  const groups = groupBy(
    cells,
    ({ ending }) => ENDINGS.find((name) => ending.startsWith(name)) ?? 'other',
  );
  const counts = cells
    .toSorted((a, b) => b.count - a.count)
    .map((cell) => `${count(cell.count)} ${cell.ending}`)
    .join(', ');
  return (
    <>
      <span class="total">{count(totalOf(cells))}</span>
      <span class="endings" role="img" title={counts} aria-label={counts || 'none'}>
        {ENDINGS.filter((name) => groups.has(name)).map((name) => (
          <i
            key={name}
            class={`ending-${name}`}
            style={{ flexGrow: totalOf(groups.get(name) ?? []) }}
          />
        ))}
      </span>
    </>
  );
}
