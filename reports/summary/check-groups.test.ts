import { expect, test } from 'vitest';
import type { ReportedCheck } from '../model/run-report.ts';
import { checkGroups } from './check-groups.ts';

function check(name: string, more: Partial<ReportedCheck> = {}): ReportedCheck {
  return { name, verdict: 'valid', cause: '', ops: [], examined: 1, ...more };
}

test('checks are grouped by subject, the worst first, and a shared reason is given once', () => {
  const groups = checkGroups([
    check('run.complete'),
    check('quota.order', { examined: 0 }),
    check('quota.no-leak'),
    check('ledger.total-zero', { verdict: 'unknown', cause: 'ended early' }),
    check('ledger.final-total', { verdict: 'unknown', cause: 'ended early' }),
    check('bank.balances', { verdict: 'invalid', cause: 'wrong total' }),
    check('faults.healed'),
  ]);
  const table = groups.map(({ title, rows }) => [
    title,
    ...rows.map((row) => `${row.check.name} ${row.result} ${row.sameAs ?? row.remark}`.trim()),
  ]);
  expect(table).toEqual([
    ['bank', 'bank.balances invalid wrong total'],
    [
      'Ledger',
      'ledger.total-zero unknown ended early',
      'ledger.final-total unknown ledger.total-zero',
    ],
    ['Memory quota', 'quota.no-leak valid', 'quota.order not exercised'],
    ['Run and faults', 'run.complete valid', 'faults.healed valid'],
  ]);
});
