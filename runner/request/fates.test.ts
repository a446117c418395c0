import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { wavetankIn } from '../../testing/commands/command-line.ts';
import { temporaryFolder } from '../../testing/commands/temporary-folder.ts';
import { resolve } from './resolve.ts';

const BRIEF = '--run-time=1s --concurrency=2 --nemesis=none';
const LEDGER = `ledger ${BRIEF} --accounts=100`;

function wavetank(line: string) {
  return wavetankIn(temporaryFolder(), ...line.split(' '));
}

describe('a nemesis that is both named and excluded', () => {
  async function nemesesOf(config: string, flags: object): Promise<readonly string[]> {
    const file = join(temporaryFolder(), 'harness.config.yaml');
    writeFileSync(file, config);
    return (await resolve('bank', { config: file, ...flags })).options.nemeses;
  }

  test.each([
    ['exclude-nemesis: [pause]', { nemesis: 'pause' }, ['pause']],
    [
      'exclude-nemesis: [pause]\nscenarios: { s: { nemesis: [pause] } }',
      { scenario: 's' },
      ['pause'],
    ],
    ['nemesis: [pause, loss]', { excludeNemesis: 'pause' }, ['loss']],
  ])('follows the stronger place: %s', async (config, flags, expected) => {
    expect(await nemesesOf(config, flags)).toEqual(expected);
  });

  test.each([
    'exclude-nemesis: [pause]\nnemesis: [pause]',
    'exclude-nemesis: [pause]\nplan: [{ at: 0s, until: 9s, nemesis: pause }]',
  ])('is refused if one place has both: %s', async (config) => {
    await expect(nemesesOf(config, {})).rejects.toThrow('both named and excluded');
  });
});

describe('the probe of the server limit', () => {
  test.each([
    [{ tidbVersion: 'v5.5.0-nightly' }, 'has no tidb_server_memory_limit'],
    [{ onCancel: 'fail' }, 'killed on purpose'],
    [{ target: 'mysql://root@127.0.0.1:1' }, 'may damage servers'],
  ])('is refused with %o', async (flags, cause) => {
    const asked = (serverLimitProbe: string) =>
      resolve('ledger', { config: false, serverLimitProbe, ...flags });
    await expect(asked('on')).rejects.toThrow(cause);
    await expect(asked('off')).resolves.toBeDefined();
  });

  test('acts in a run that ends before its first turn', async () => {
    const flags = '--quota-probe=off --server-limit-probe=on --require=gc-trigger';
    expect((await wavetank(`run ${LEDGER} ${flags}`)).exitCode).toBe(0);
  });
});

test.each([
  `${LEDGER} --server-limit-probe=on --server-memory-limit=0`,
  `${LEDGER} --search=full --quota-probe=off`,
  `${LEDGER} --verify-from=follower --max-replicas=1`,
  `bank ${BRIEF} --follower-read=on --tikv-replicas=1`,
  `bank ${BRIEF} --isolation=read-committed --txn-mode=optimistic`,
  `bank ${BRIEF} --txn-styles=prepared,quota-cancel --oom-action=log`,
])('a setting that cannot act makes a run unknown, and stops a soak: %s', async (line) => {
  const run = await wavetank(`run ${line}`);
  expect(run).toMatchObject({ exitCode: 3, stdout: expect.stringContaining('cannot act with') });
  const soak = await wavetank(`soak ${line}`);
  expect(soak).toMatchObject({ exitCode: 2, stderr: expect.stringContaining('cannot act with') });
});

test('the list of all styles asks only for those that can act', async () => {
  const flags = { config: false, txnStyles: 'all', txnMode: 'optimistic' } as const;
  expect((await resolve('bank', flags)).options.conflicts).toBeUndefined();
});
