import fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { readCheckedYaml, scalarSchema } from './checked-yaml.ts';
import { formatDuration, parseDuration } from './duration.ts';
import {
  BYTES,
  durationOf,
  formatScale,
  MEMORY_LIMIT,
  parseScale,
  parseSeed,
  RATE,
  type Scalar,
  TABLE_SIZE,
  wholeNumber,
} from './scalar.ts';
import { TARGET } from './settings.ts';
import { nearMatches } from './suggest.ts';

describe('a duration', () => {
  test.each([
    ['90s', 90_000_000],
    ['1h30m', 5_400_000_000],
    ['250ms', 250_000],
    ['250us', 250],
    ['0s', 0],
    ['1.5h', 5_400_000_000],
    ['1d', 86_400_000_000],
    ['6 h', 21_600_000_000],
    ['1 hour 30 minutes', 5_400_000_000],
    ['90 Sec', 90_000_000],
    ['5 μs', 5],
  ])('%s is %d µs', (text, us) => {
    expect(parseDuration(text)).toBe(us);
  });

  test.each([
    '',
    '90',
    '-5s',
    '1,5h',
    '1h30',
    'six hours',
    '5parsecs',
    '1e3s',
    's',
    '99999999d9s0',
  ])('%j is not one', (text) => {
    expect(parseDuration(text)).toBeUndefined();
  });

  test('may be written as a report prints a time', () => {
    expect(parseDuration('1:02:03.250')).toBe(3_723_250_000);
    expect(parseDuration('1:60:00')).toBeUndefined();
  });

  test('is printed so that it reads back as the same', () => {
    fc.assert(
      fc.property(fc.integer({ min: 0, max: 1_000_000_000_000 }), (us) => {
        expect(parseDuration(formatDuration(us))).toBe(us);
      }),
      { seed: 1 },
    );
  });
});

describe('a dot that may separate thousands', () => {
  test.each<[string, Scalar<unknown>]>([
    ['500.000', TABLE_SIZE],
    ['1.500K', TABLE_SIZE],
    ['500.000', BYTES],
    ['1.000MB', BYTES],
    ['8.000 MB', MEMORY_LIMIT],
    ['2.500', RATE],
    ['3.600s', durationOf(0)],
    ['1.000', wholeNumber(1, 10_000)],
  ])('is refused in %s, as a flag and in YAML', (text, scalar) => {
    expect(scalar.parse(text)).toBeUndefined();
    expect(() => readCheckedYaml('a.yaml', text, scalarSchema(scalar))).toThrow(text);
  });

  test('is not seen in an ordinary fraction', () => {
    expect(['1.5', '1.125', '0.500'].map(RATE.parse)).toEqual([1.5, 1.125, 0.5]);
    expect(TABLE_SIZE.parse('1.25M')).toBe(1_250_000);
  });
});

describe('a scale', () => {
  test.each([
    ['1', 1],
    ['1/1', 1],
    ['1/64', 64],
    ['1/1048576', 1_048_576],
  ])('%s is one %dth', (text, denominator) => {
    expect(parseScale(text)).toBe(denominator);
  });

  test.each(['0', '1/0', '3/4', '1/3', '64', '2', '-1', '1/-2', '0.5', '1/2097152', '1/', ''])(
    '%j is refused',
    (text) => {
      expect(parseScale(text)).toBeUndefined();
    },
  );

  test('is printed as it is written', () => {
    expect([formatScale(1), formatScale(64)]).toEqual(['1', '1/64']);
  });
});

describe('a seed', () => {
  test('keeps all of its 64 bits', () => {
    expect(parseSeed('18446744073709551615')).toBe('18446744073709551615');
    expect(parseSeed('9007199254740993')).toBe('9007199254740993');
    expect(parseSeed('0xffffffffffffffff')).toBe('18446744073709551615');
    expect(parseSeed('007')).toBe('7');
  });

  test.each(['18446744073709551616', '-1', '1.5', '1e3', 'abc', '', '0x'])('is not %j', (text) => {
    expect(parseSeed(text)).toBeUndefined();
  });
});

describe('a target', () => {
  test.each([
    'sim',
    'mysql://root@127.0.0.1:4000/test',
    'mysql://a@db.example',
    'processes:p.yaml',
  ])('may be %s', (text) => {
    expect(TARGET.parse(text)).toBe(text);
  });

  test.each(['processes:', 'simm', ''])('is not %j', (text) => {
    expect(TARGET.parse(text)).toBeUndefined();
  });

  test.each(['mysql://a:secret@h', 'mysql//a:secret@h', 'mysql:/a:secret@h', 'mysq://a:secret@h'])(
    'is not %j, and the refusal does not repeat the password',
    (text) => {
      expect(() => TARGET.parse(text)).toThrow(/^(?!.*secret)./s);
    },
  );
});

describe('a suggestion', () => {
  const names = ['random_kill', 'kill_tikv_1node_5min', 'shuffle-leader-scheduler'];

  test('is made for a mistyped name, dashes and underscores being one', () => {
    expect(nearMatches('random-kil', names)).toEqual(['random_kill']);
    expect(nearMatches('shuffle_leader_scheduler', names)).toEqual(['shuffle-leader-scheduler']);
  });

  test('is not made for a word that resembles no name', () => {
    expect(nearMatches('earthquake', names)).toEqual([]);
  });
});
