import type { JSX } from 'preact';
import type { QuotaReport, TargetSweep } from '../../model/quota-sweep.ts';
import { examinedBy } from '../../summary/check-counts.ts';
import { type CheckRow, checkGroups } from '../../summary/check-groups.ts';
import { Badge } from '../parts/badge.tsx';
import { Card } from '../parts/card.tsx';
import { type Columns, Table } from '../parts/table.tsx';

interface SweepChecksProps {
  readonly target: TargetSweep;
  readonly rules: QuotaReport['rules'];
}

/** The checks of one server, and what could not be examined there. */
export function SweepChecks({ target, rules }: SweepChecksProps): JSX.Element {
  const { version, server, checks, notExamined } = target;
  const finding = ({ check, remark }: CheckRow) => [
    rules[check.name],
    <div class={check.verdict === 'valid' ? 'soft' : check.verdict}>{remark}</div>,
  ];
  const columns: Columns<CheckRow> = [
    ['result', 'tight', resultOf],
    ['check', 'tight', ({ check }) => <code>{check.name}</code>],
    ['rule and finding', 'wide', finding],
    ['examined', 'num tight', ({ check }) => examinedBy(check)],
  ];
  return (
    <Card title={`${version}, ${server}`}>
      <Table
        class="stack"
        columns={columns}
        rows={checkGroups(checks).flatMap(({ rows }) => rows)}
      />
      {notExamined.length > 0 && (
        <ul>
          {notExamined.map((text) => (
            <li key={text}>Not examined: {text}</li>
          ))}
        </ul>
      )}
    </Card>
  );
}

function resultOf({ check, result }: CheckRow): JSX.Element {
  if (result === 'not exercised') return <span class="badge soft">– {result}</span>;
  return <Badge verdict={check.verdict} label={result} />;
}
