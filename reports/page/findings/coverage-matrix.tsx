import type { JSX } from 'preact';
import { count } from '../../../base/counted.ts';
import { groupBy } from '../../../base/group-by.ts';
import type { MatrixCell } from '../../../checker/contract/coverage-matrix.ts';
import type { ContractSummary } from '../../../checker/quota/run-contract.ts';
import { describeGrowth, describeLastNew } from '../../wording/search-progress.ts';
import { Card } from '../parts/card.tsx';
import { ScrollBox } from '../parts/scroll-box.tsx';
import { type Columns, Table } from '../parts/table.tsx';
import { goTo } from '../parts/tabs.ts';

type Row = readonly [operator: string, cells: readonly MatrixCell[]];

/** The endings that have a colour of their own, each also after a spill. */
const ENDINGS = ['completed', 'spilled', 'cancelled', 'killed', 'other'] as const;

/** Operator × event × ending, with the number of each finding in the cells where it was seen. */
export function CoverageMatrix({
  matrix,
  findings,
  unreachedOperators,
  lengthUs,
}: ContractSummary & { readonly lengthUs: number }): JSX.Element {
  const events = [...new Set(['quota', ...matrix.map(({ event }) => event).sort()])];
  const link = (signature: string): JSX.Element => {
    const at = findings.findIndex((finding) => finding.signature === signature);
    return (
      <button
        type="button"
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
      <div class="ending-legend soft">
        {ENDINGS.map((ending) => (
          <span key={ending}>
            <i class={`ending-${ending}`} />
            {ending}
          </span>
        ))}
        <span>Point at a bar for its counts.{findings.length > 0 && ' #1 is a finding.'}</span>
      </div>
      <ScrollBox label="Coverage matrix">
        <Table class="matrix" columns={columns} rows={rows} />
      </ScrollBox>
      {unreachedOperators.length > 0 && (
        <p class="soft">In no plan: {unreachedOperators.join(', ')}.</p>
      )}
    </Card>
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
      <span class="endings" role="img" title={counts} aria-label={counts}>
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
