import type { JSX } from 'preact';
import { count, counted } from '../../../base/counted.ts';
import { short } from '../../wording/wording.ts';
import type { Run } from '../open-run.ts';
import { Card } from '../parts/card.tsx';
import { type Columns, Table } from '../parts/table.tsx';
import { TimeLink } from '../time/time-link.tsx';

/** The failed requests by their cause. The rows add up to the total. */
export function Errors({ report, view }: Run): JSX.Element | null {
  const { errors } = report.summary;
  if (errors === undefined || errors.total === 0) return null;
  const { total, conflicts, limits, kills, excused, unexplained } = errors;
  const rows = [
    ...unexplained.map((one) => ({ ...one, fault: '', symptom: short(one.example) })),
    ...excused,
    ...[
      { count: conflicts, fault: 'a conflict', symptom: 'another transaction held the row' },
      { count: limits, fault: 'a limit', symptom: 'a limit on memory, disk space or time' },
      { count: kills, fault: 'KILL', symptom: 'a client ended the statement on purpose' },
    ].flatMap((row) => (row.count > 0 ? { ...row, firstAtUs: undefined } : [])),
  ];
  const columns: Columns<(typeof rows)[number]> = [
    ['count', 'num', (row) => count(row.count)],
    [
      'first at',
      'num',
      ({ firstAtUs }) => firstAtUs !== undefined && <TimeLink view={view} atUs={firstAtUs} />,
    ],
    ['caused by', 'tight', ({ fault }) => fault || <span class="unknown">unexplained</span>],
    ['error', 'wide', ({ symptom }) => symptom],
  ];
  const hint = `${counted(total, 'failed request')} of all clients`;
  return (
    <Card id="errors" title="Errors" hint={hint}>
      <Table class="stack labelled" columns={columns} rows={rows} />
    </Card>
  );
}
