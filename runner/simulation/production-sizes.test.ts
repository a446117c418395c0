import { describe, expect, test } from 'vitest';
import { SECOND_US } from '../../base/time-units.ts';
import { ledgerOptions } from '../../cases/index.ts';
import { loadedRows } from '../../cases/ledger/ledger-options.ts';
import { runInMemory } from '../../testing/runs/run-in-memory.ts';
import { drain } from '../run/drain.ts';
import { describeCost, rejectOversizedLedger } from '../run/ledger-size.ts';
import { resolveOptions } from '../settings/options.ts';
import { scaledMemory } from '../settings/production-sizes.ts';
import { replayCommand } from '../settings/replay-command.ts';
import { TABLE_SIZE } from '../settings/scalar.ts';
import type { Settings } from '../settings/settings.ts';
import { withLoad } from '../shrink/reduce-load.ts';

const GIB = 2 ** 30;
const optionsWith = (settings: Settings) => resolveOptions('ledger', settings, () => '1');

test.each([
  ['50M', 50e6],
  ['1.1m', 1.1e6],
  ['50 million', 50e6],
  ['50,000,000', 50e6],
  ['6_000', 6000],
  ['2B', 2e9],
  ['1', undefined],
  ['1.5', undefined],
  ['1,5M', undefined],
  ['50MB', undefined],
])('the size %s of a table is read as %s', (text, rows) => {
  expect(TABLE_SIZE.parse(text)).toBe(rows);
});

describe('--rows', () => {
  test('chooses a scale, and divides the table and every memory size by it', () => {
    const memory = { memQuotaBytes: 2 * GIB, tmpStorageQuotaBytes: GIB, serverMemoryLimit: '8GB' };
    const options = optionsWith({ rows: 20_480_000, accounts: 1_024_000, ...memory });
    const { scaleDenominator } = options;
    expect(scaleDenominator).toBeGreaterThanOrEqual(512);
    expect(ledgerOptions(options).accounts * scaleDenominator).toBe(1_024_000);
    expect(loadedRows(ledgerOptions(options)) * scaleDenominator).toBe(20_480_000);
    expect(scaledMemory(options)).toEqual({
      memQuotaBytes: (2 * GIB) / scaleDenominator,
      tmpStorageQuotaBytes: GIB / scaleDenominator,
      serverMemoryLimit: `${8192 / scaleDenominator}MB`,
    });
  });

  test('costs about the same for 5 and for 500 million rows, and says what', () => {
    const loaded = [5e6, 50e6, 500e6].map((rows) =>
      loadedRows(ledgerOptions(optionsWith({ rows }))),
    );
    expect(Math.max(...loaded)).toBeLessThan(2 * Math.min(...loaded));
    expect(describeCost(optionsWith({ rows: 50e6 }))).toBe(
      '50 million rows are 48,829 at scale 1/1024; loading and checking them takes about 1.5 s and 20 MiB',
    );
  });

  test('is repeated by a command with the sizes that the user gave', () => {
    const command = replayCommand(optionsWith({ rows: 50e6, memQuotaBytes: GIB }), '');
    expect(command).toContain('--mem-quota=1GB --rows=50000000 --accounts=12500000');
  });

  test('means real rows on real servers, where a scale is refused', () => {
    const settings = { rows: 1e6, target: 'local', memQuotaBytes: GIB };
    expect(loadedRows(ledgerOptions(optionsWith(settings)))).toBe(1e6);
    expect(scaledMemory(optionsWith(settings))).toEqual({ memQuotaBytes: GIB });
    expect(() => optionsWith({ ...settings, scaleDenominator: 64 })).toThrow('leave out --scale');
  });

  test('is refused if there are more accounts than rows', () => {
    expect(() => optionsWith({ rows: 100, accounts: 200 })).toThrow('use at least --rows=200');
  });

  test('shrinks with the accounts', () => {
    const options = { ...optionsWith({ rows: 8000, accounts: 2000 }), plan: { faults: [] } };
    expect(withLoad(options, { accounts: 1000 }).caseOverrides.rows).toBe(4000);
  });

  test('is suggested for a table that does not fit, and is refused if its model does not', () => {
    expect(() => rejectOversizedLedger(optionsWith({ accounts: 50e6 }), GIB)).toThrow(
      /^--accounts=50000000: 50,000,000 rows need .*: add --rows=50000000 to run a scale model/,
    );
    expect(() => rejectOversizedLedger(optionsWith({ rows: 1e12 }), GIB)).toThrow(
      /^--rows=1000000000000: .*: use at most --rows=\d+$/,
    );
  });
});

describe('--on-cancel', () => {
  const TABLE: Settings = {
    ...{ runTimeUs: 2 * SECOND_US, concurrency: 2, nemeses: [], quotaProbe: 'off' },
    ...{ rows: 12e6, accounts: 12e6, scaleDenominator: 4096, tmpStorage: 'off' },
  };

  test.each([
    ['fail', GIB / 2, { verdict: 'invalid', check: 'ledger.verification-completes' }],
    ['fail', 64 * GIB, { verdict: 'valid' }],
    ['continue', GIB / 2, { verdict: 'valid' }],
  ] as const)('%s under a quota of %d bytes gives %j', async (onCancel, memQuotaBytes, verdict) => {
    const run = await runInMemory({ ...TABLE, onCancel, memQuotaBytes }, drain);
    expect(run.verdict).toMatchObject(verdict);
  });
});
