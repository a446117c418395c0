import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { wavetankIn } from '../../testing/commands/command-line.ts';
import { readArguments } from './arguments.ts';

const folder = mkdtempSync(join(tmpdir(), 'wavetank-passwords-'));
afterAll(() => rmSync(folder, { recursive: true }));
writeFileSync(join(folder, 'q.sql'), 'SELECT 1');

const ADDRESSES = [
  'mysql://app:sesame@127.0.0.1:1/shop',
  'mysql://app:ses/ame@127.0.0.1:1/shop',
  'mysql://app:@sesame@127.0.0.1:1',
  'mysql://me@corp:12/sesame@127.0.0.1:1',
  'mysql://app:ses,a:me@127.0.0.1:1',
  'mysql://app:sesame',
  'mysql://app@127.0.0.1:1/shop?password=sesame',
  '"mysql://app:sesame@127.0.0.1:1"',
  'mysql+pymysql://app:sesame@127.0.0.1:1/shop',
  'mysql2://app:sesame@127.0.0.1:1',
  'postgres://app:sesame@127.0.0.1:1',
  'app:sesame@tcp(127.0.0.1:1)/shop',
  'app:sesame@127.0.0.1:1',
  'app/sesame@127.0.0.1:1',
  'jdbc:mysql://127.0.0.1:1/shop?user=app&password=sesame',
  'Server=127.0.0.1;Port=1;Uid=app;Pwd=sesame',
  'mysql -h 127.0.0.1 -P 1 -u app -psesame',
  'kubernetes:app:ses/ame@tidb/basic',
];
const FLAGS = [
  ...ADDRESSES.map((address) => [`--target=${address}`]),
  ['--password=sesame'],
  ['--password', 'sesame'],
  ['--db-password=sesame'],
  ['-psesame'],
  ['-pses!ame'],
  ['--traget=app:sesame@127.0.0.1:1'],
  ['mysql://app:sesame@127.0.0.1:1'],
];

async function expectSilentRefusal(...args: readonly string[]): Promise<void> {
  const { exitCode, stdout, stderr } = await wavetankIn(folder, ...args);
  expect(exitCode, args.join(' ')).toBe(2);
  expect(stdout + stderr, args.join(' ')).not.toMatch(/\bp?ses|\bame/);
}

test.each([
  ['run', 'ledger'],
  ['preflight', 'ledger'],
  ['quota', 'q.sql'],
  ['reproduce', '32624'],
])('%s repeats no password of its command line', async (...command) => {
  for (const flags of FLAGS) await expectSilentRefusal(...command, ...flags);
});

test('no password in a configuration or a servers file is repeated', async () => {
  for (const address of ADDRESSES) {
    writeFileSync(join(folder, 'c.yaml'), `target: ${JSON.stringify(address)}`);
    await expectSilentRefusal('run', 'ledger', '--config=c.yaml');
    const servers = 'servers: { db: { running: { db1: "127.0.0.1:1" } } }';
    writeFileSync(join(folder, 's.yaml'), `address: ${JSON.stringify(address)}\n${servers}`);
    await expectSilentRefusal('run', 'ledger', '--target=processes:s.yaml');
  }
});

test('lists of addresses, password files and the passwords of Redis and serve are accepted', () => {
  const list = '--target=mysql://a@old:4000/shop,mysql://a@new:4000,a@tcp(db:4000)/shop';
  const others = ['--password-file=p', '-loki-password=x', '--queue=redis://:x@localhost:6379'];
  expect(() => readArguments(['soak', list, ...others])).not.toThrow();
  expect(readArguments(['serve', '--password=x']).args).toEqual(['serve', '--password=x']);
});
