import { describe, expect, test } from 'vitest';
import { CASES } from '../../cases/index.ts';
import { caseFor } from '../../runner/phases/case-for.ts';
import { parseSettings } from '../../runner/request/parse-flags.ts';
import { resolveOptions } from '../../runner/settings/options.ts';
import { shownSettings } from '../../runner/settings/replay-command.ts';
import { withDoubleDashes } from './arguments.ts';
import { defaultOf } from './setting-options.ts';

describe('flags in tipocket’s spelling', () => {
  test('get their second dash, with a value or without', () => {
    expect(withDoubleDashes(['run', 'ledger', '-run-time=6h', '-tikv-replicas', '4'])).toEqual([
      'run',
      'ledger',
      '--run-time=6h',
      '--tikv-replicas',
      '4',
    ]);
    expect(withDoubleDashes(['-nemesis=random_kill,-x', '-json'])).toEqual([
      '--nemesis=random_kill,-x',
      '--json',
    ]);
  });

  test('of one letter, negative numbers and arguments after -- are unchanged', () => {
    const args = ['-h', '-V', '--json', '-5', '-', '--', '-run-time=6h'];
    expect(withDoubleDashes(args)).toEqual(args);
  });
});

describe('defaults in the help text', () => {
  const cases = Object.keys(CASES);

  test.each(cases)('are those of a run of %s', (name) => {
    const options = resolveOptions(name, {}, () => '1');
    const own = shownSettings(options).filter(
      (setting) => setting.name !== 'seed' && setting.name !== 'nemeses',
    );
    expect(defaultOf('nemeses')).toContain(
      name === 'ledger'
        ? `${options.nemeses} for a simulated or local ledger`
        : `otherwise ${options.nemeses}`,
    );
    for (const setting of own) expect(defaultOf(setting.name)).toBe(setting.value);
    const settings = new Map(caseFor(options).settings);
    for (const setting of ['accounts', 'concurrency', 'isolation', 'keyCount'] as const) {
      const value = settings.get(setting);
      if (value !== undefined) expect(defaultOf(setting)).toContain(value);
    }
  });
});

describe('settings from flags', () => {
  test('are parsed according to the table of settings', () => {
    const flags = { runTime: '6h', nemesis: 'random_kill, none', tikvReplicas: '4', seed: '0x10' };
    expect(parseSettings(flags)).toEqual({
      runTimeUs: 21_600_000_000,
      nemeses: ['random_kill', 'none'],
      tikv: 4,
      seed: '16',
    });
  });

  test.each([
    ['scale', '0', '--scale: expected 1 or 1/N with N a power of two, such as 1/64, got "0"'],
    ['runTime', '10', '--run-time: expected a duration such as 90s, 1h30m or 250ms, got "10"'],
    ['runTime', '0s', '--run-time: expected a duration of at least 1ms, got "0s"'],
    ['interval', '0s', '--interval: expected a duration of at least 1us, got "0s"'],
    ['thinkTime', '2h', '--think-time: expected a duration from 0s to 1h, got "2h"'],
    ['memQuota', '0', '--mem-quota: expected a whole number of bytes from 1 to 8191TB, got "0"'],
    [
      'scale',
      '1/2097152',
      '--scale: expected 1/N with N a power of two from 1 to 1048576, got "1/2097152"',
    ],
    ['pdReplicas', '0', '--pd-replicas: expected a whole number from 1 to 64, got "0"'],
    [
      'txnMode',
      'hopeful',
      '--txn-mode: expected one of pessimistic, optimistic, mixed, got "hopeful"',
    ],
  ])('--%s %s is refused', (flag, value, message) => {
    expect(() => parseSettings({ [flag]: value })).toThrow(message);
  });
});
