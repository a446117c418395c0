import type { JSX } from 'preact';
import { count } from '../../../base/counted.ts';
import type { ScenarioResult } from '../../model/scenario-result.ts';
import type { SoakPageData } from '../../model/soak-page.ts';
import { type ScenarioRow, scenarioRows } from '../../wording/scenario-rows.ts';
import { asSentence } from '../../wording/wording.ts';
import { Badge } from '../parts/badge.tsx';
import { Card } from '../parts/card.tsx';
import { type Columns, Table } from '../parts/table.tsx';

interface Row extends ScenarioRow {
  readonly required: string;
  /** While the soak runs, a scenario that has not failed has no verdict yet. */
  readonly isPending: boolean;
}

/** A row for each scenario, and for each combination of its matrix. */
export function Scenarios({ scenarios, running }: SoakPageData): JSX.Element | null {
  if (scenarios === undefined) return null;
  const rows = scenarios.flatMap((scenario) =>
    scenarioRows([scenario]).map((row) => ({
      ...row,
      required: row.isCombination ? '' : describeRequired(scenario),
      isPending: running !== undefined && row.verdict !== 'invalid',
    })),
  );
  const columns = rows.some((row) => row.verification) ? WITH_VERIFICATION : COLUMNS;
  return (
    <Card id="scenarios" title="Scenarios">
      <Table class="stack" columns={columns} rows={rows} />
    </Card>
  );
}

function describeRequired({ required }: ScenarioResult): string {
  const each = Object.entries(required).map(([name, times]) => `${name} (${count(times)})`);
  return each.length === 0 ? '' : `Requires ${each.join(', ')}.`;
}

const COLUMNS: Columns<Row> = [
  [
    'verdict',
    'tight',
    ({ verdict, isPending }) => (isPending ? 'pending' : <Badge verdict={verdict} />),
  ],
  [
    'scenario',
    'wide',
    ({ name, isCombination, problem, required, isPending }) => [
      isCombination ? <span class="soft">↳ {name}</span> : <b>{name}</b>,
      problem && !isPending && <div>{asSentence(problem)}.</div>,
      required && <div class="soft">{required}</div>,
    ],
  ],
  ['seeds', 'num', ({ seeds }) => seeds],
  ['operations', 'num', ({ operations }) => operations],
  ['quota breaches', 'tight', ({ breaches }) => breaches],
];

const WITH_VERIFICATION: Columns<Row> = [
  ...COLUMNS.slice(0, 2),
  ['verification', 'tight', ({ verification }) => verification && <b>{verification}</b>],
  ['peak', 'tight', ({ peak }) => peak && `peak ${peak}`],
  ...COLUMNS.slice(2),
];
