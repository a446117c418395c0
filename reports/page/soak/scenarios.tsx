import type { JSX } from 'preact';
import { formatPlace } from '../../html/moment-link.ts';
import type { ScenarioResult } from '../../model/scenario-result.ts';
import type { SoakPageData } from '../../model/soak-page.ts';
import { BREACHES, type ScenarioRow, scenarioRows } from '../../wording/scenario-rows.ts';
import { asSentence } from '../../wording/wording.ts';
import { Badge } from '../parts/badge.tsx';
import { Card } from '../parts/card.tsx';
import { type Columns, Table } from '../parts/table.tsx';

interface Row extends ScenarioRow {
  readonly required: string;
  /** As the table of seeds names it. */
  readonly label: string;
  /** While the soak runs, a scenario that has not failed has no verdict yet. */
  readonly isPending: boolean;
}

/** A row for each scenario, and for each combination of its matrix. */
export function Scenarios({ scenarios, running }: SoakPageData): JSX.Element | null {
  if (scenarios === undefined) return null;
  const rows = scenarios.flatMap((scenario) =>
    scenarioRows([scenario]).map((row) => ({
      ...row,
      label: row.isCombination ? `${scenario.name} (${row.name})` : scenario.name,
      required: row.isCombination ? '' : describeRequired(scenario),
      isPending: running !== undefined && row.verdict !== 'invalid',
    })),
  );
  const columns = rows.some((row) => row.verification) ? WITH_VERIFICATION : COLUMNS;
  return (
    <Card id="scenarios" title="Scenarios">
      <Table class="stack labelled" columns={columns} rows={rows} />
    </Card>
  );
}

function describeRequired({ required }: ScenarioResult): string {
  const names = Object.keys(required);
  return names.length === 0 ? '' : `Requires ${names.join(', ')}.`;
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
  [
    'seeds',
    'num',
    ({ seeds, label }) => <a href={formatPlace({ section: 'finished', search: label })}>{seeds}</a>,
  ],
  [BREACHES, 'breaches', ({ breaches }) => breaches],
];

const WITH_VERIFICATION: Columns<Row> = [
  ...COLUMNS.slice(0, 2),
  ['verification', 'tight', ({ verification }) => verification && <b>{verification}</b>],
  ['peak', 'tight', ({ peak }) => peak],
  ...COLUMNS.slice(2),
];
