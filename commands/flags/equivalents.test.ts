import { expect, test } from 'vitest';
import { wavetankIn } from '../../testing/command-line.ts';
import { buildProgram } from '../program.ts';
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
  ['bank -failpoint.tidb= -replica-read=follower', 0, /^[^\n]*: -failpoint\.tidb$/],
])('%s exits with %i, and names any equivalent', async (line, exitCode, message) => {
  expect(await plan(line)).toMatchObject({ exitCode, stderr: expect.stringMatching(message) });
});

test("none of Wavetank's own flags is taken for another tool's", () => {
  const commands = buildProgram(() => {}).commands.filter((each) =>
    ['run', 'plan', 'soak'].includes(each.name()),
  );
  const own = commands.flatMap(({ options }) =>
    options.flatMap(({ long, short }) => [long ?? '', short ?? '']),
  );
  expect(own).toContain('--concurrency');
  expect(() => rejectUnfollowed(own)).not.toThrow();
});
