import type { JSX } from 'preact';
import { count } from '../../../base/counted.ts';
import { describeAffected } from '../../failures/describe.ts';
import type { ReportedCheck } from '../../model/run-report.ts';
import type { Run } from '../open-run.ts';
import { OperationLink } from './operation-link.tsx';

/** The tab Operations lists the others. */
const LINKS = 40;

/** The size of the damage: the operations that each violated check has found affected. */
export function Affected({ report }: Run): JSX.Element | null {
  const checks = report.checks.filter(({ verdict, affected }) => verdict === 'invalid' && affected);
  if (checks.length === 0) return null;
  return (
    <div id="affected" class="notes">
      {checks.map(linksOf)}
    </div>
  );
}

function linksOf({ name, affected }: ReportedCheck): JSX.Element {
  const { total = 0, unit = '', ops = [] } = affected ?? {};
  const all = ops.length < total ? `${count(ops.length)} of them` : `all ${count(total)}`;
  return (
    <p key={name}>
      <b>{describeAffected({ total, unit })}</b> <span class="soft">({name})</span>{' '}
      {ops.slice(0, LINKS).map((index) => [<OperationLink search={`#${index}`} />, ' '])}
      {ops.length > 1 && <OperationLink search={name}>list {all}</OperationLink>}
    </p>
  );
}
