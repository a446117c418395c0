import { readFileSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { execa } from 'execa';
import { expect, test } from 'vitest';
import { PROGRAM } from '../../testing/commands/program.ts';
import { temporaryFolder } from '../../testing/commands/temporary-folder.ts';

/** With this latency, each commit wakes all waiters, and so costs each of them a retry. */
const PLAN = `faults:
  - at: 1ms
    until: 20s
    fault: delay
    target: tidb-0,tidb-1
    parameters: { latencyUs: 10000, jitterUs: 0, correlation: 0 }
`;

const COMMAND = [
  'run list-append --preset=hot --run-time=20s --plan=plan.yaml --seed=1 --concurrency=280',
  '--key-count=1 --max-txn-length=1 --max-writes-per-key=5000',
  '--txn-mode=pessimistic --txn-styles=upsert',
].flatMap((line) => line.split(' '));

test('a run is valid although the clients of one row reach the lock retry limit', async () => {
  const cwd = temporaryFolder();
  writeFileSync(join(cwd, 'plan.yaml'), PLAN);
  const { all } = await execa(process.execPath, [PROGRAM, ...COMMAND], { cwd, all: true });
  expect(all).toContain('✓ valid');

  const page = resolve(cwd, /^report: (.*)/m.exec(all)?.[1] ?? '');
  const history = readFileSync(join(page, '..', 'history-000.ndjson'), 'utf8');
  expect(history).toContain('1105 pessimistic lock retry limit reached');
});
