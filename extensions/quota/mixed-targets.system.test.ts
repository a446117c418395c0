import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { expect, test } from 'vitest';
import type { QuotaReport } from '../../reports/model/quota-sweep.ts';
import { renderQuotaText } from '../../reports/text/quota-text.ts';
import { PROGRAM } from '../../testing/commands/program.ts';
import { LocalMachine } from '../servers/testing/local-machine.ts';

const QUERY = `CREATE TABLE t (a INT PRIMARY KEY, b INT);
INSERT INTO t VALUES (1, 3), (2, 2), (3, 1);
SELECT a FROM t ORDER BY b;`;

test('the simulation and a local server each get a column, and only one is an estimate', async () => {
  const machine = new LocalMachine('mock-tidb');
  const { folder: cwd, environment: env } = machine;
  writeFileSync(join(cwd, 'query.sql'), QUERY);
  const flags = ['--target=sim,local', '--from=64KiB', '--rounds=1', '--no-remedies', '--json'];
  const words = [PROGRAM, 'quota', 'query.sql', ...flags];
  const { stdout } = await execa(process.execPath, words, { cwd, env, reject: false });
  const report: QuotaReport = JSON.parse(stdout);
  expect(report.isEstimate).toBe(false);
  expect(report.targets.map(({ isEstimate }) => isEstimate)).toEqual([true, undefined]);
  expect(report.targets.every(({ executions }) => executions.length > 1)).toBe(true);
  expect(renderQuotaText(report, { colour: false }).match(/\(estimate\)/g)).toHaveLength(1);
  expect(machine.leftovers()).toEqual([]);
});
