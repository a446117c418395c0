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
  /** The top of the page then names the server and its verdict. */
  readonly isOnlyOne: boolean;
}

type Row = ReturnType<typeof summaryOf> & { readonly quota: string };

/** The conclusions of one server's sweep, above its chart. */
export function SweepCard({ target, range, isOnlyOne }: SweepCardProps): JSX.Element {
  const { version, server, verdict } = target;
  const rows = quotaRows([target]);
  const steps = rows.filter(({ remedy }) => remedy === undefined).flatMap(({ cells }) => cells);
  const [answer = 'The query did not run.', ...others] =
    steps.length > 0 ? conclusionsOf(target) : [];
  const hint = !isOnlyOne && [<Badge verdict={verdict} />, ` ${version}, ${server}`];
  return (
    <Card title={answer} hint={hint}>
      <p>{others.join(' ')}</p>
      {steps.length > 0 && <QuotaChart steps={steps} range={range} />}
    </Card>
  );
}

/** The figures of one server's sweep, with a row for each quota. */
export function SweepTable(props: { target: TargetSweep; isEstimate: boolean }): JSX.Element {
  const { target, isEstimate } = props;
  const columns: Columns<Row> = [
    ['quota', '', ({ quota }) => quota],
    ['ending', '', ({ ending }) => ending],
    ['memory', 'num tight', ({ memory }) => memory],
    ['disk', 'num tight', ({ disk }) => disk],
    !isEstimate && ['time', 'num tight', ({ time }) => time],
    ['result', '', ({ result }) => result],
  ];
  const summaries = quotaRows([target]).map((row) => ({
    quota: labelOf(row, target.executions),
    ...summaryOf(row.cells.flat()),
  }));
  return (
    <Card title={`${target.version}, ${target.server}`}>
      <ScrollBox label={`Endings on ${target.server}`}>
        <Table columns={columns} rows={summaries} />
      </ScrollBox>
    </Card>
  );
}
