import { expect, test } from 'vitest';
import { defineCase } from './index.ts';
import { type RunRequest, simulate } from './run.ts';

test.each([
  ['an unknown setting', { runTim: '1s' }, 'unknown option "runTim": did you mean runTime?'],
  ['a case without a name', { case: {} }, 'wrong case: "name" must be lower case with dashes'],
  ['a nemesis without faults', { nemesis: [{ name: 'x' }] }, 'wrong nemesis: "generate" must be'],
])('a request with %s is rejected', async (_, request, message) => {
  await expect(simulate(request as RunRequest)).rejects.toThrow(message);
});

test.each([
  ['a table', 'CREATE TABEL k (id INT)', 'SELECT 1', /^setup failed: .* 1064 .* near "TABEL k/],
  [
    'an operation',
    'CREATE TABLE k (id INT)',
    'DELETE FORM k',
    /^safety failed: .* 1064 .* near "k"/,
  ],
])('a typo in the SQL of %s ends the run immediately', async (_, table, statement, reason) => {
  const typing = defineCase({
    name: 'typing',
    summary: '',
    tables: [table],
    rules: { none: () => undefined },
    client: () => () => ({ f: 'type', value: null, perform: (db) => db.execute(statement) }),
  });
  const { checks } = await simulate({ case: typing, seed: 1, runTime: '1h' });
  expect(checks.find(({ name }) => name === 'run.complete')?.cause).toMatch(reason);
});

test('simulate is unknown without a required situation, as a saved run is', async () => {
  const { verdict, cause } = await simulate({
    case: 'bank',
    seed: 1,
    runTime: '1s',
    require: ['long-outage'],
  });
  expect([verdict, cause]).toEqual([
    'unknown',
    expect.stringContaining('never arose: long-outage'),
  ]);
});

test('a plan can be given as its steps', async () => {
  const plan = [{ at: '0s', until: '50ms', fault: 'pause', target: 'tikv-1' }];
  const run = await simulate({ case: 'bank', seed: 1, runTime: '100ms', plan });
  expect(run.plan).toMatchObject([{ fault: 'pause', target: 'tikv-1', untilUs: 50_000 }]);
  await expect(simulate({ plan: [{ at: 'soon' }] })).rejects.toThrow('faults[0].at: expected');
});
