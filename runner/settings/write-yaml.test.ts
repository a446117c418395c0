import { expect, test } from 'vitest';
import { SECOND_US } from '../../base/time-units.ts';
import { parseConfig } from '../scenarios/config.ts';
import { resolveOptions } from './options.ts';
import type { Settings } from './settings.ts';
import { writeConfig } from './write-yaml.ts';

const EVERYTHING: Settings = {
  runTimeUs: 0.33 * SECOND_US,
  nemeses: [],
  preset: 'hot',
  tidb: 1,
  tikv: 4,
  pd: 1,
  seed: '18446744073709551615',
  scaleDenominator: 16,
  profile: 'v6.5.0',
  bugs: ['sql.limitBeforeOrder', 'txn.amendAlways'],
  accounts: 2,
  concurrency: 3,
  transfersPerSecond: 0.25,
  intervalUs: 1500,
  memoryMix: { sort: 1, join: 2, aggregate: 0, distinct: 0 },
  memQuotaBytes: 1 << 20,
  oomAction: 'log',
  serverMemoryLimit: '80%',
  tmpStorage: 'off',
};

test.each<[string, string, Settings]>([
  ['nothing but a seed', 'ledger', { seed: '7' }],
  ['one defect and one nemesis', 'ledger', { bugs: ['txn.amendAlways'], nemeses: ['loss'] }],
  ['everything', 'ledger', EVERYTHING],
  ['another case', 'list-append', { isolation: 'read-committed', keyCount: 3, runTimeUs: 1000 }],
])('a run with %s set is the same when its configuration is read back', (_, name, settings) => {
  const options = resolveOptions(name, settings, () => '7');
  const read = parseConfig('config.yaml', writeConfig(options));
  const again = resolveOptions(read.case ?? '', read.settings, () => 'no seed');
  expect(again).toEqual(options);
});
