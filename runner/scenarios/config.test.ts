import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { UsageError } from '../../base/usage-error.ts';
import { TXN_STYLES } from '../../cases/shared/styles/index.ts';
import { resolveOptions } from '../settings/options.ts';
import { parseConfig } from './config.ts';

const FILE = 'harness.config.yaml';
const DURATION = 'expected a duration such as 90s, 1h30m or 250ms';
const SCALE = 'expected 1/N with N a power of two from 1 to 1048576';

/** The lines a person sees for a configuration with mistakes. */
function complaints(text: string): string[] {
  try {
    parseConfig(FILE, text);
  } catch (error) {
    if (error instanceof UsageError) return error.message.split('\n');
    throw error;
  }
  return [];
}

describe('a configuration', () => {
  test('gives the settings it names and no others', () => {
    const text = [
      'case: ledger',
      'seed: 18446744073709551615',
      'run-time: 1h30m',
      'nemesis: [random_kill]',
      'cluster:',
      '  scale: 1/1024',
      '  tikv: 4',
      'ledger:',
      '  interval: 2s',
    ].join('\n');
    expect(parseConfig('c.yaml', text)).toEqual({
      case: 'ledger',
      settings: {
        seed: '18446744073709551615',
        runTimeUs: 5_400_000_000,
        nemeses: ['random_kill'],
        scaleDenominator: 1024,
        tikv: 4,
        intervalUs: 2_000_000,
      },
    });
  });

  test('takes values as people write them', () => {
    const text = [
      'run-time: 6 h',
      'nemesis: random_kill, loss',
      'preset: Hot',
      'memory:',
      '  quota: 1 GiB',
      '  tmp-storage: false',
      '  server-limit: 40 %',
      'ledger:',
      '  accounts: 20_000',
    ].join('\r\n');
    expect(parseConfig('c.yaml', text).settings).toEqual({
      runTimeUs: 21_600_000_000,
      nemeses: ['random_kill', 'loss'],
      preset: 'hot',
      memQuotaBytes: 2 ** 30,
      tmpStorage: 'off',
      serverMemoryLimit: '40%',
      accounts: 20_000,
    });
  });

  test('may be empty', () => {
    expect(parseConfig('c.yaml', '# nothing yet\n')).toEqual({ settings: {} });
  });

  test('that comes with the package has scenarios, and changes no default of a plain run', () => {
    const text = readFileSync(new URL('../../harness.config.yaml', import.meta.url), 'utf8');
    expect(parseConfig(FILE, text)).toEqual({ settings: {}, scenarios: expect.any(Array) });
  });

  const mistakes: [sentence: string, text: string, lines: string[]][] = [
    [
      'an unknown key',
      'case: ledger\ncluster:\n  pdd: 3\n',
      [`${FILE}:3:3 cluster.pdd: unknown key "pdd": did you mean cluster.pd?`],
    ],
    [
      'a key without its section, a flag, and a word that is nothing',
      'tikv: 4\ntikv-replicas: 4\nchaos: 1\n',
      [
        `${FILE}:1:1 tikv: unknown key "tikv": did you mean cluster.tikv?`,
        `${FILE}:2:1 tikv-replicas: unknown key "tikv-replicas": did you mean cluster.tikv?`,
        expect.stringMatching(/:3:1 chaos: unknown key "chaos": expected one of case, run-time,/),
      ],
    ],
    [
      'the name of a nemesis that there is not',
      'case: ledger\nnemesis: [random_kil, ./mine.ts]\n',
      [`${FILE}:2:1 nemesis: unknown nemesis "random_kil": did you mean random_kill?`],
    ],
    [
      'a text where a number belongs',
      'cluster:\n  tikv: four\n',
      [`${FILE}:2:3 cluster.tikv: expected a whole number from 1 to 64, got "four"`],
    ],
    [
      'a block where a value belongs',
      'run-time:\n  hours: 6\n',
      [`${FILE}:1:1 run-time: ${DURATION}, got a block of keys`],
    ],
    [
      'a value where a block belongs',
      'cluster: 3\n',
      [`${FILE}:1:1 cluster: expected a block of keys, got 3`],
    ],
    [
      'a block where a list belongs',
      'nemesis:\n  random_kill: true\n',
      [`${FILE}:1:1 nemesis: expected a list, got a block of keys`],
    ],
    [
      'a bad item of a list',
      'nemesis:\n  - random_kill\n  - []\n',
      [`${FILE}:3:5 nemesis[1]: expected a name, got a list`],
    ],
    [
      'several mistakes, in the order of the lines',
      'seed: -1\ncluster:\n  scale: 1/3\n  pdd: 1\npreset: hott\n',
      [
        `${FILE}:1:1 seed: expected a whole number from 0 to 18446744073709551615, got -1`,
        `${FILE}:3:3 cluster.scale: ${SCALE}, got "1/3"`,
        `${FILE}:4:3 cluster.pdd: unknown key "pdd": did you mean cluster.pd?`,
        `${FILE}:5:1 preset: expected one of oom, hot, got "hott"; did you mean hot?`,
      ],
    ],
    [
      'a key twice',
      'seed: 1\nseed: 2\n',
      [`${FILE}:2:1 "seed" is already set in line 1: remove one of the two`],
    ],
    [
      'a list where the keys belong',
      '- ledger\n',
      [`${FILE}:1:1 expected a block of keys, got a list`],
    ],
  ];
  test.each(mistakes)(
    'with %s is refused with the place and the expected value',
    (_, text, lines) => {
      expect(complaints(text)).toEqual(lines);
    },
  );
});

test('an expected finding needs no quotes, but a known kind', () => {
  const { settings } = parseConfig(FILE, 'expected-findings:\n  - hang: sortexec.SortExec.Close');
  expect(settings.expectedFindings).toEqual(['hang: sortexec.SortExec.Close']);
  expect(complaints('expected-findings: ["hnag: typo"]')[0]).toContain('begins with its kind');
});

test.each([
  'Use this:\n```yaml\nseed: 7\n```\nThen run it.',
  '```yaml\r\nseed: 7\r\n```\r\n',
  'seed: 7\n```',
])('YAML in a Markdown fence is read: %j', (text) => {
  expect(parseConfig(FILE, text).settings).toEqual({ seed: '7' });
});

test('a second code block is refused instead of ignored', () => {
  expect(complaints('```\nseed: 7\n```\n```\nseed: 8\n```')[0]).toContain(
    ':4:1 the file has a second',
  );
});

test.each([
  ['none', []],
  ['[all]', TXN_STYLES.filter((style) => style !== 'stale-read')],
])('txn-styles: %s stands for that list of the simulated styles', (text, txnStyles) => {
  const { settings } = parseConfig(FILE, `transactions:\n  txn-styles: ${text}`);
  expect(resolveOptions('bank', settings, () => '1').caseOverrides).toEqual({ txnStyles });
});

test.each([
  ['expected-findings:\n', undefined],
  ['expected-findings:\nexpected-findings:\n  - pd.ids\n', ['pd.ids']],
  [
    'expected-findings: [pd.ids]\nseed: 1\nexpected-findings:\n  - "pd.ids"\n  - tso.window\n',
    ['pd.ids', 'tso.window'],
  ],
  [
    'expected-findings: pd.ids,raft.lease\r\nexpected-findings:\r\n  - errors.explained: 9005',
    ['pd.ids', 'raft.lease', 'errors.explained: 9005'],
  ],
])('the lists of expected findings in %j add up', (text, entries) => {
  expect(parseConfig(FILE, text).settings.expectedFindings).toEqual(entries);
});

test('a wrong entry in a second list of expected findings is located', () => {
  const [problem] = complaints('expected-findings: [pd.ids]\nexpected-findings:\n  - pd.idz');
  expect(problem).toContain(`${FILE}:3:5 `);
});

test("YAML's merge key copies the keys of another scenario", () => {
  const text =
    'scenarios:\n  a: &base { case: bank, run-time: 1s }\n  b: { <<: *base, case: bank2 }';
  const [, b] = parseConfig('c.yaml', text).scenarios ?? [];
  expect(b).toMatchObject({ case: 'bank2', settings: { runTimeUs: 1e6 } });
});

test('every path begins beside the file', () => {
  const text = `case: ./own.mjs
nemesis: [pause, ./nap.mjs]
target: processes:servers.yaml
base: v8.5.3
out: results
memory: { scripts: [sql] }
scenarios: { a: { matrix: { case: [bank, ./other.mjs] } } }`;
  const { settings, scenarios, ...top } = parseConfig('ci/c.yaml', text);
  const inCi = (name: string): string => join('ci', name);
  expect(top.case).toBe(inCi('own.mjs'));
  expect(settings).toEqual({
    nemeses: ['pause', inCi('nap.mjs')],
    target: `processes:${inCi('servers.yaml')}`,
    base: 'v8.5.3',
    out: inCi('results'),
    scripts: [inCi('sql')],
  });
  expect(scenarios?.[0]?.matrix[0]?.values.map((one) => one.case)).toEqual([
    'bank',
    inCi('other.mjs'),
  ]);
});
