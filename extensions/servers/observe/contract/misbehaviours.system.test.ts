import { execa } from 'execa';
import { expect, test } from 'vitest';
import { SqlError } from '../../../../cluster/shared/errors.ts';
import type { RunSummary } from '../../../../reports/model/run-summary.ts';
import { PROGRAM } from '../../../../testing/commands/program.ts';
import {
  MISBEHAVIOURS,
  type Misbehaviour,
  spoilServed,
} from '../../../../testing/runs/misbehaviours.ts';
import { quotaCommand } from '../../testing/quota-command.ts';

const { folder, server } = quotaCommand();

/** The sessions keep the server's quota, as the verification of TiDB issue 32624 does. */
async function ledgerWith(
  act: Misbehaviour['act'],
  statements: RegExp,
  probe = 'off',
): Promise<RunSummary> {
  const { port, source } = await server([], 'v8.5.0', 'SELECT 1');
  spoilServed(source, { act }, statements, 2 ** 29);
  const size = [
    // The probe needs rows to breach a quota.
    `--accounts=${probe === 'on' ? 1000 : 20}`,
    '--concurrency=2',
    '--transfers-per-second=20',
    '--run-time=500ms',
    `--quota-probe=${probe}`,
  ];
  const run = [
    PROGRAM,
    'run',
    'ledger',
    `--target=mysql://root@127.0.0.1:${port}`,
    ...size,
    '--seed=1',
    '--json',
    '--quiet',
  ];
  return JSON.parse((await execa(process.execPath, run, { cwd: folder, reject: false })).stdout);
}

function once(act: Misbehaviour['act']): Misbehaviour['act'] {
  let times = 0;
  return (...statement) => (times++ === 0 ? act(...statement) : undefined);
}

// A hang takes three minutes of wall time. `cases/shared/pressure/` tests it on virtual time.
test.each(MISBEHAVIOURS.filter(({ check }) => check !== 'quota.ends'))(
  'the verification behind --target is invalid on a server that $name',
  async ({ act, check = 'ledger.total-zero' }) => {
    expect(await ledgerWith(once(act), /max_causality_id/)).toMatchObject({
      verdict: 'invalid',
      check,
    });
  },
);

test('a server that ignores every quota is unknown', async () => {
  const summary = await ledgerWith(
    ({ send }) => send('SET @ignored = 1'),
    /^SET tidb_mem_quota_query/,
    'on',
  );
  expect(summary).toMatchObject({ verdict: 'unknown', check: 'quota.enforced' });
});

test('an unavailable region without a fault is listed, and the run stays valid', async () => {
  const summary = await ledgerWith(
    once(() => Promise.reject(new SqlError(9005, 'Region is unavailable'))),
    /max_causality_id/,
  );
  expect(summary).toMatchObject({
    verdict: 'valid',
    errors: { unexplained: [{ code: 9005, count: 1 }] },
  });
});
