import fc from 'fast-check';
import { expect, test } from 'vitest';
import { parse, stringify } from 'yaml';
import { parseConfig } from './config.ts';
import { SECOND_US } from './duration.ts';
import { resolveOptions } from './options.ts';
import type { Settings } from './settings.ts';
import { writeConfig, yamlOf } from './write-yaml.ts';

const EVERYTHING: Settings = {
  ...{ runTimeUs: 0.33 * SECOND_US, nemeses: [], preset: 'hot', tidb: 1, tikv: 4, pd: 1 },
  ...{ seed: '18446744073709551615', scaleDenominator: 16, profile: 'v6.5.0' },
  ...{ bugs: ['sql.limitBeforeOrder', 'txn.amendAlways'], accounts: 2, concurrency: 3 },
  ...{ transfersPerSecond: 0.25, intervalUs: 1500 },
  memoryMix: { sort: 1, join: 2, aggregate: 0, distinct: 0 },
  ...{ memQuotaBytes: 1 << 20, oomAction: 'log', serverMemoryLimit: '80%', tmpStorage: 'off' },
};

test.each<[string, string, Settings]>([
  ['nothing but a seed', 'ledger', { seed: '7' }],
  ['one defect and one nemesis', 'ledger', { bugs: ['txn.amendAlways'], nemeses: ['loss'] }],
  ['everything', 'ledger', EVERYTHING],
  ['another case', 'list-append', { isolation: 'serializable', keyCount: 3, runTimeUs: 1000 }],
])('a run with %s set is the same when its configuration is read back', (_, name, settings) => {
  const options = resolveOptions(name, settings, () => '7');
  const read = parseConfig('config.yaml', writeConfig(options));
  const again = resolveOptions(read.case ?? '', read.settings, () => 'no seed');
  expect(again).toEqual(options);
});

test('YAML is spelt as the library spells it, and any value is read back', () => {
  const texts = ['1h2m', '1/64', '80%', 'a=1,b=2', '/a/b.ts', '0.5', '1e3', '0o7', 'True', ''];
  const usual = { faults: [{ after: { nth: -2 }, at: undefined, texts }], none: [], seed: 7n };
  expect(yamlOf(usual)).toBe(stringify(usual));
  const blocks = fc.dictionary(fc.string(), fc.jsonValue({ maxDepth: 3 }), { minKeys: 1 });
  fc.assert(
    fc.property(blocks, (block) => {
      expect(JSON.stringify(parse(yamlOf(block)))).toBe(JSON.stringify(block));
    }),
  );
});
