import { counted } from '../../base/counted.ts';
import type { InspectedRows } from '../../cluster/inspect/held-rows.ts';
import type { DifferingRows, Evidence } from '../../rules/evidence.ts';
import { differingRows } from '../evidence-parts.ts';

/** Two replicas of a region that hold different rows at a timestamp. */
export interface DivergedReplicas {
  readonly region: number;
  /** The replica that has applied the most; its rows count as the expected ones. */
  readonly latest: InspectedRows;
  readonly other: InspectedRows;
  readonly columns: readonly string[];
  readonly readTs: number;
}

export function evidenceOfReplicas(
  replicas: DivergedReplicas,
): Evidence & { readonly rows: DifferingRows } {
  const { region, latest, other, columns, readTs } = replicas;
  const [expected = [], observed = []] = [latest, other].map((held) => {
    const cells: string[][] = [];
    held.each(columns, readTs, (values, row) => {
      cells.push(values.map((column) => String(column.get(row) ?? 'NULL')));
    });
    return cells;
  });
  const title = `Rows on ${latest.store} (expected) and on ${other.store} (observed)`;
  const rows = differingRows({ title, columns }, expected, observed);
  return {
    kind: 'symptom',
    component: 'region',
    expected: `the same ${counted(expected.length, 'row')} as on ${latest.store}`,
    observed: `${counted(observed.length, 'row')} on ${other.store}; ${rows.total} differ`,
    nodes: [other.store, latest.store],
    region,
    rows,
  };
}
