import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { ownFolder } from '../../../testing/commands/temporary-folder.ts';
import { sampleResult } from '../../../testing/samples/sample-soak.ts';
import { ResultsLog } from './results-log.ts';

function logWith(text: string): string {
  const path = join(ownFolder(), 'ledger.ndjson');
  writeFileSync(path, text);
  return path;
}

function lineOf(...result: Parameters<typeof sampleResult>): string {
  return JSON.stringify(sampleResult(...result));
}

function seedsIn(path: string): string[] {
  return [...new ResultsLog(path)].map(({ seed, outcome }) => `${seed} ${outcome}`);
}

test('a log has the worst result of each seed, in the order of the seeds', () => {
  const lines = [lineOf('10'), lineOf('9'), lineOf('10', { outcome: 'invalid' }), lineOf('10')];
  expect(seedsIn(logWith(`${lines.join('\n')}\n`))).toEqual(['9 valid', '10 invalid']);
});

test('lines of any length and with any characters are read across chunks', () => {
  const causes = [700_000, 1_500_000, 1, 300_000].map((length) => 'é'.repeat(length));
  const path = logWith(causes.map((cause, at) => `${lineOf(`${at}`, { cause })}\n`).join(''));
  const lengths = [...new ResultsLog(path)].map(({ cause }) => cause.length);
  expect(lengths).toEqual(causes.map(({ length }) => length));
});

test.each([
  ['a byte order mark and CRLF', `\ufeff${lineOf('1')}\r\n${lineOf('2')}\r\n`],
  ['no last line end', `${lineOf('1')}\n${lineOf('2')}`],
  ['an incomplete last line', `${lineOf('1')}\n${lineOf('2')}\n{"seed":"3","outc`],
  ['damaged lines', `${lineOf('1')}\n\0\0\n\n[]\n{"seed":"7"}\n${lineOf('2')}\n`],
])('a log with %s is read unchanged, and can be continued', (_, text) => {
  const path = logWith(text);
  expect(seedsIn(path)).toEqual(['1 valid', '2 valid']);
  expect(readFileSync(path, 'utf8')).toBe(text);
  const log = new ResultsLog(path);
  log.append(sampleResult('3'));
  log.flush();
  expect([...log]).toHaveLength(3);
  expect(seedsIn(path)).toEqual(['1 valid', '2 valid', '3 valid']);
});

test('a line of a later release is refused', () => {
  expect(() => new ResultsLog(logWith('{"format":99}\n'))).toThrow('upgrade Wavetank');
});
