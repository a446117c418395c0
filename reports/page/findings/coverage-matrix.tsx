import type { JSX } from 'preact';
import { count } from '../../../base/counted.ts';
import type { MatrixCell } from '../../../checker/contract/coverage-matrix.ts';
import type { ContractSummary } from '../../../checker/contract/run-contract.ts';
import { groupBy } from '../../group-by.ts';
import { describeGrowth, describeLastNew } from '../../search-progress.ts';
import { ScrollBox } from '../parts/scroll-box.tsx';
import { Section } from '../parts/section.tsx';
import { goToSection } from '../parts/sections.ts';
import { type Columns, Table } from '../parts/table.tsx';

type Row = readonly [operator: string, cells: readonly MatrixCell[]];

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
        aria-label={signature}
        onClick={() => goToSection(findings[at]?.name ?? '')}
      >
        #{at + 1}
      </button>
    );
  };
  const endings = (cells: readonly MatrixCell[]): JSX.Element[] =>
    cells
      .toSorted((a, b) => b.count - a.count)
      .map((cell) => (
        <div key={cell.ending}>
          {count(cell.count)} {cell.ending} {cell.signatures.map(link)}
        </div>
      ));
  const columns: Columns<Row> = [
    ['operator', '', ([operator]) => <b>{operator}</b>],
    ...events.map(
      (event) =>
        [
          event === 'quota' ? 'quota alone' : event,
          '',
          ([, cells]: Row) => endings(cells.filter((cell) => cell.event === event)),
        ] as const,
    ),
  ];
  const rows = [...groupBy(matrix, ({ operator }) => operator)].sort(([a], [b]) =>
    a < b ? -1 : 1,
  );

  return (
    <Section id="coverage" title="Coverage" hint="generated statements under memory pressure">
      <p>
        {describeLastNew(matrix)} {describeGrowth(matrix, lengthUs)}
      </p>
      <ScrollBox label="Coverage matrix">
        <Table class="matrix" columns={columns} rows={rows} />
      </ScrollBox>
      {unreachedOperators.length > 0 && (
        <p class="soft">In no plan: {unreachedOperators.join(', ')}.</p>
      )}
    </Section>
  );
}
