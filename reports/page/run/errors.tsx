import type { JSX } from 'preact';
import { count, counted } from '../../../base/counted.ts';
import { short } from '../../wording/wording.ts';
import type { Run } from '../open-run.ts';
import { Card } from '../parts/card.tsx';
import { ScrollBox } from '../parts/scroll-box.tsx';
import { type Columns, Table } from '../parts/table.tsx';
import { TimeLink } from '../time/time-link.tsx';

/** The failed requests that have no known cause, and those that a fault explains. */
export function Errors({ report, view }: Run): JSX.Element | null {
  const { errors } = report.summary;
  if (errors === undefined || errors.total === 0) return null;
  const { total, conflicts, limits, kills, excused, unexplained } = errors;
  const rows = [
    ...unexplained.map((one) => ({ ...one, fault: '', symptom: short(one.example) })),
    ...excused,
  ];
  const columns: Columns<(typeof rows)[number]> = [
    ['count', 'num', (row) => count(row.count)],
    ['first at', 'num', ({ firstAtUs }) => <TimeLink view={view} atUs={firstAtUs} />],
    ['caused by', 'tight', ({ fault }) => fault || <span class="unknown">unexplained</span>],
    ['error', 'wide', ({ symptom }) => symptom],
  ];
  const sum = (groups: readonly { count: number }[]) => groups.reduce((n, one) => n + one.count, 0);
  const parts = Object.entries({
    'caused by faults': sum(excused),
    'caused by conflicts': conflicts,
    'caused by limits': limits,
    'ended by KILL': kills,
    unexplained: sum(unexplained),
  }).flatMap(([cause, n]) => (n > 0 ? `${count(n)} ${cause}` : []));
  const hint = `${counted(total, 'failed request')}, including those of verifications and probes: ${parts.join(', ')}.`;
  return (
    <Card id="errors" title="Errors" hint={hint}>
      {rows.length > 0 && (
        <ScrollBox label="Errors">
          <Table columns={columns} rows={rows} />
        </ScrollBox>
      )}
    </Card>
  );
}
