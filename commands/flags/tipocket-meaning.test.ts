import { expect, test } from 'vitest';
import type { RunSummary } from '../../reports/model/run-summary.ts';
import { refusalOf } from '../../runner/settings/fates.ts';
import { targetOf } from '../../runner/settings/target.ts';
import { wavetankIn } from '../../testing/commands/command-line.ts';
import { temporaryFolder } from '../../testing/commands/temporary-folder.ts';
import { readArguments } from './arguments.ts';

const NO_FAULTS = '--nemesis=none';

test.each([
  ['/bin/ledger', [NO_FAULTS]],
  ['tipocket case:bank2', [NO_FAULTS]],
  ['list-append -run-time=1m', [NO_FAULTS]],
  ['bank -purge', [NO_FAULTS]],
  ['/bin/ledger -accounts 9000', ['--rows=9000', NO_FAULTS]],
  ['/bin/ledger --accounts=9000 --nemesis=loss', ['--rows=9000']],
  ['ledger -accounts=5 -accounts=9000 -nemesis=loss', ['--rows=9000']],
  ['ledger -accounts=9000 --rows=1M --plan plan.yaml', []],
  ['bank2 -accounts=9000 -nemesis=loss', ['--scale=1']],
  ['bank -accounts=9000 -nemesis=loss --scale=1/8', []],
  ['ledger -run-time=6h -tikv-replicas=4 -nemesis=random_kill --accounts 100', []],
  ['ledger --accounts=9000 --run-time=1m -json', []],
  ['memory -run-time=1m', []],
  ['ledger --out bin/results', []],
])('to keep its meaning, %s gets the flags %j', (line, added) => {
  const words = line.split(' ');
  const { args, notes } = readArguments(['run', ...words]);
  const isAdded = (arg: string): boolean =>
    /^--(rows|scale|nemesis)=/.test(arg) && !words.includes(arg) && !words.includes(arg.slice(1));
  expect(args.filter(isAdded)).toEqual(added);
  expect(notes.some((note) => note.includes('no faults'))).toBe(added.includes(NO_FAULTS));
});

test('a pasted ledger has its accounts under the quota of 1 GiB, and no faults', async () => {
  const line = 'run /bin/ledger -accounts=2000 -concurrency=2 -run-time=1s';
  const own = ['--seed=1', '--quota-probe=off', '--json'];
  const { stdout } = await wavetankIn(temporaryFolder(), ...line.split(' '), ...own);
  const { verdict, counters }: RunSummary = JSON.parse(stdout);
  expect(verdict).toBe('valid');
  expect(counters).toMatchObject({
    size: { quotaBytes: { [2 ** 30]: 1 }, fewestRows: { 2000: 1 } },
  });
  expect(stdout).toMatch(/"faults": ?0/);
});

test('the scale of a pasted bank also suits real servers', () => {
  const tested = { case: 'bank', target: targetOf({ target: 'local' }) };
  expect(refusalOf(tested, 'scaleDenominator', 1)).toBeUndefined();
  expect(refusalOf(tested, 'scaleDenominator', 2)).toBeDefined();
});
