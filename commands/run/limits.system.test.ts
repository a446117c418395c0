/** Input past a limit of `docs/3-reference/limits.md` is refused briefly, naming the limit. */
import { mkdtempSync, rmSync, truncateSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { wavetankIn } from '../../testing/commands/command-line.ts';

const home = mkdtempSync(join(tmpdir(), 'wavetank-limits-'));
afterAll(() => rmSync(home, { recursive: true }));

/** The message of a usage error. */
async function refusal(...args: string[]): Promise<string> {
  const { exitCode, stderr } = await wavetankIn(home, ...args);
  expect(exitCode).toBe(2);
  expect(stderr.length).toBeLessThan(10_000);
  return stderr;
}

function file(text: string): string {
  writeFileSync(join(home, 'input'), text);
  return 'input';
}

const unknownKeys = (count: number): string =>
  Array.from({ length: count }, (_, i) => `k${i}: 1\n`).join('');

test.each(['plan', 'run'])(
  '%s refuses a run time that generates too many faults',
  async (command) => {
    expect(await refusal(command, '--run-time=100000h')).toContain('at most 100,000 faults');
  },
);

test.each([
  ['plan', '--config', '256 KiB'],
  ['plan', '--plan', '32 MiB'],
])('%s %s refuses a file of 200 MB', async (command, flag, limit) => {
  truncateSync(join(home, file('a')), 200_000_000);
  expect(await refusal(command, flag, 'input')).toContain(`larger than the limit of ${limit}`);
});

test.each([
  ['20,000 unknown keys', unknownKeys(20_000), /and 19,98\d more; at most 20 problems are listed$/],
  ['a very long line', 'a'.repeat(200_000), /expected a block of keys, got "a{200}…"$/],
  ['a very long key', `? ${'a'.repeat(200_000)}\n: 1`, /unknown key "a{200}…"/],
  ['deep brackets', '['.repeat(100_000), /nested deeper than the limit of 100 levels$/],
  ['deep lists', `${'- '.repeat(100_000)}a`, /nested deeper than the limit of 100 levels$/],
  ['a duplicate key', 'seed: 1\nseed: 2', /input:2:1 "seed" is already set in line 1/],
  ['two documents', 'seed: 1\n---\nseed: 2', /input:2:1 the file has a second YAML document/],
])('a configuration or plan with %s is refused', async (_, text, message) => {
  expect(await refusal('plan', '--config', file(text))).toMatch(message);
  expect(await refusal('plan', '--plan', file(text))).toMatch(message);
});

test('a plan file with too many faults is refused before it is parsed', async () => {
  const text = `faults:\n${'- { at: 1s, until: 2s, fault: kill, target: pd-0 }\n'.repeat(100_001)}`;
  expect(await refusal('plan', '--plan', file(text))).toContain('at most 100,000 faults: remove');
});

test('control characters in the name of a rule do not reach the terminal', async () => {
  const rule = JSON.stringify('a\u001b[31m\n::error::b');
  writeFileSync(
    join(home, 'named.mjs'),
    `export default {
      name: 'named', summary: 'a rule with control characters', concurrency: 1, tables: [],
      client: () => () => ({ f: 'read', value: null, perform: (session) => session.execute('SELECT 1').then(() => 1) }),
      rules: { [${rule}]: () => ({ cause: ${rule}, ops: [0] }) },
    };`,
  );
  for (const line of [
    'run ./named.mjs --seed=1 --run-time=10ms --nemesis=none --verbose',
    'check last',
  ]) {
    const { stdout, stderr } = await wavetankIn(home, ...line.split(' '));
    expect(stdout).toContain('named.a␛[31m ::error::b');
    expect(stdout + stderr).not.toContain('\u001b');
    expect(stdout + stderr).not.toMatch(/^::error/m);
  }
});
