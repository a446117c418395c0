import { expect, test } from 'vitest';
import { wavetankIn } from '../../testing/commands/command-line.ts';
import { wholeProgram } from '../../testing/commands/whole-program.ts';
import { rejectUnfollowed } from './equivalents.ts';

function plan(line: string): ReturnType<typeof wavetankIn> {
  return wavetankIn('.', 'plan', ...line.split(' '), '--no-config');
}

test.each(['vbank', 'ondup', 'txn-rand-pessimistic', 'stale-read', 'follower-read', '-w set'])(
  '%s names a command that works, and what that lacks',
  async (name) => {
    const refused = await plan(`${name} -pk_type=string`);
    const [, nearest = ''] =
      /the nearest lacks .*wavetank run (.*)/.exec(refused.stderr) ??
      expect.unreachable(refused.stderr);
    expect([refused.exitCode, (await plan(`${nearest} --run-time=1m`)).exitCode]).toEqual([2, 0]);
  },
);

test.each([
  ['-w bank --concurrency 3n --time-limit 90', 2, /run bank.*--concurrency=15.*--run-time=90s/s],
  ['bank -tidb-server 127.0.0.1:1', 2, /--target=mysql:/],
  ['bank -failpoint.tidb=tikvclient/twoPCShortLockTTL=return', 0, /point txn\.short-ttl$/],
  ['bank -failpoint.tidb= -replica-read=follower -nemesis=', 0, /^[^\n]*: -failpoint\.tidb$/],
  ['--workload=append', 2, /: npx wavetank run list-append$/],
  ['--workload=table', 2, /unknown case "table": expected one of ledger/],
  ['bank --time-limit=soon --test-count=0', 2, /--run-time=<duration>\n.*--seeds=<a\.\.b>$/],
  ['pbank -case=multi_bank', 2, /lacks a table for each account/],
  ['bank -nemesis=loss,kill_tiflash_1node_5min', 2, /Wavetank has no TiFlash: leave it out$/],
  ['bank -nemesis=kill_dm_1node', 2, /Wavetank has no DM/],
  ['bank -nemesis=errno_tikv', 2, /makes a disk return errors/],
  ['case:cdc-bank', 2, /Wavetank has no TiCDC$/],
  ['bank -tiflash-replicas=2', 0, /-tiflash-replicas: Wavetank has no TiFlash$/],
  ['bank -tiflash-replicas=0 -nemesis=', 0, /^[^\n]*: -tiflash-replicas$/],
])('%s exits with %i, and names any equivalent', async (line, exitCode, message) => {
  expect(await plan(line)).toMatchObject({ exitCode, stderr: expect.stringMatching(message) });
});

test("none of Wavetank's own flags is taken for another tool's", () => {
  const commands = wholeProgram(() => {}).commands.filter((each) =>
    ['run', 'plan', 'soak'].includes(each.name()),
  );
  const own = commands.flatMap(({ options }) =>
    options.flatMap(({ long, short }) => [long ?? '', short ?? '']),
  );
  expect(own).toContain('--concurrency');
  expect(() => rejectUnfollowed(own)).not.toThrow();
});
