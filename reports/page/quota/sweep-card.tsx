import type { JSX } from 'preact';
import type { TargetSweep } from '../../model/quota-sweep.ts';
import { conclusionsOf, labelOf, quotaRows, summaryOf } from '../../wording/quota-table.ts';
import { Badge } from '../parts/badge.tsx';
import { Card } from '../parts/card.tsx';
import { ScrollBox } from '../parts/scroll-box.tsx';
import { type Columns, Table } from '../parts/table.tsx';
import { QuotaChart, type Range } from './quota-chart.tsx';

interface SweepCardProps {
  readonly target: TargetSweep;
  readonly range: Range;
  readonly isEstimate: boolean;
}

type Row = ReturnType<typeof summaryOf> & { readonly quota: string };

/** The conclusions of one server's sweep, above its chart and its table. */
export function SweepCard({ target, range, isEstimate }: SweepCardProps): JSX.Element {
  const { version, server, verdict } = target;
  const rows = quotaRows([target]);
  const steps = rows.filter(({ remedy }) => remedy === undefined).flatMap(({ cells }) => cells);
  const columns: Columns<Row> = [
    ['quota', '', ({ quota }) => quota],
    ['ending', '', ({ ending }) => ending],
    ['memory', 'num', ({ memory }) => memory],
    ['disk', 'num', ({ disk }) => disk],
    !isEstimate && ['time', 'num', ({ time }) => time],
    ['result', '', ({ result }) => result],
  ];
  const summaries = rows.map((row) => ({
    quota: labelOf(row, target.executions),
    ...summaryOf(row.cells.flat()),
  }));
  return (
    <Card title={`${version}, ${server}`} hint={<Badge verdict={verdict} />}>
      <p>{steps.length === 0 ? 'The query did not run.' : conclusionsOf(target).join(' ')}</p>
      {steps.length > 0 && (
        <div class="sweep">
          <QuotaChart steps={steps} range={range} />
          <ScrollBox label={`Endings on ${server}`}>
            <Table columns={columns} rows={summaries} />
          </ScrollBox>
        </div>
      )}
    </Card>
  );
}
