import type { JSX } from 'preact';
import { counted } from '../../../base/counted.ts';
import { SECOND_US } from '../../../base/time-units.ts';
import { span } from '../../../base/virtual-time.ts';
import type { LoadFigures, RecoveryPeriod } from '../../../checker/recovery/summary.ts';
import { downtimeOfRun } from '../../summary/run-subjects.ts';
import type { Run } from '../open-run.ts';
import { Card } from '../parts/card.tsx';
import { DOWNTIME_HINT, DowntimeTable } from '../parts/downtime-table.tsx';
import { ScrollBox } from '../parts/scroll-box.tsx';
import { type Columns, Table } from '../parts/table.tsx';
import { TimeLink } from '../time/time-link.tsx';

const STYLES = { recovered: '', collapsed: 'invalid', 'not checked': 'unknown' };

export function hasRecoverySection({ summary }: Run['report']): boolean {
  return (downtimeOfRun(summary) ?? summary.recovery) !== undefined;
}

/** How long each kind of fault kept clients waiting, and whether their load came back. */
export function Recovery({ report, view }: Run): JSX.Element {
  const { recovery: periods } = report.summary;
  const downtime = downtimeOfRun(report.summary);
  const columns: Columns<RecoveryPeriod> = [
    ['at', 'num', ({ at }) => <TimeLink view={view} atUs={at * SECOND_US} />],
    ['for', 'num tight', ({ at, until }) => span((until - at) * SECOND_US)],
    ['period', 'tight', ({ kind }) => kind],
    ['operations/s', 'num tight', compared(({ perSecond }) => String(perSecond))],
    [
      'latency',
      'num tight',
      compared(({ latencyMs }) => (latencyMs ? span(1000 * latencyMs) : '–')),
    ],
    ['errors', 'num tight', compared(({ errorShare }) => `${Math.round(100 * errorShare)} %`)],
    ['result', 'wide', resultOf],
  ];
  return (
    <Card id="downtime" title="Downtime" hint={downtime && DOWNTIME_HINT}>
      {downtime && <DowntimeTable rows={downtime} />}
      {periods && (
        <details open={periods.some(({ result }) => result === 'collapsed')}>
          <summary>
            Recovery in {counted(periods.length, 'period')}, with the undisturbed load in
            parentheses
          </summary>
          <ScrollBox label="Recovery">
            <Table class="stack labelled" columns={columns} rows={periods} />
          </ScrollBox>
        </details>
      )}
    </Card>
  );
}

function compared(textOf: (figures: LoadFigures) => string): (period: RecoveryPeriod) => string {
  return ({ load, baseline }) => `${textOf(load)} (${textOf(baseline)})`;
}

function resultOf({ result, reason }: RecoveryPeriod): JSX.Element {
  return <span class={STYLES[result]}>{reason ? `${result}: ${reason}` : result}</span>;
}
