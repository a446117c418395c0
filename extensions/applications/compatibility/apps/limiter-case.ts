/**
 * The clients of rate-limiter-flexible, and the check that its limit holds. To see it fail with a
 * single connection, replace `createPool` with `createConnection` in `rate-limiter-flexible.ts`,
 * and give the connection an `error` listener.
 */
import { ok, strictEqual } from 'node:assert';
import type { Op } from 'wavetank';
import { defineApp } from 'wavetank/app';
import type * as Limiter from './rate-limiter-flexible.ts';

const USERS = ['ann', 'bob', 'cid'];
const POINTS = 20;

export function limiterCase(file: URL) {
  return defineApp({
    name: 'limiter',
    settleMs: 1000,
    setup: async (host) => (await host.import<typeof Limiter>(file)).createLimiter(POINTS, false),
    async start(host) {
      const { createLimiter, consume } = await host.import<typeof Limiter>(file);
      const limiter = await createLimiter(POINTS, true);
      return (user: string) => consume(limiter, user);
    },
    request(random) {
      const user = USERS[random.nextInt(USERS.length)] ?? '';
      return { f: 'consume', value: user, perform: (consume) => consume(user) };
    },
    async check(query, history) {
      for (const user of USERS) {
        const requests = history.filter(({ request }) => request === user);
        const decisions = decisionsOf(requests.filter(({ outcome }) => outcome === 'ok'));
        const allowed = decisions.filter((decision) => decision.allowed).length;
        ok(allowed <= POINTS, `${user} was allowed ${allowed} requests`);
        const distinct = new Set(decisions.map(({ consumed }) => consumed)).size;
        strictEqual(distinct, decisions.length, `two requests of ${user} consumed the same point`);
        const sql = 'SELECT points FROM rtlmtrflx.rlflx WHERE `key` = ?';
        const [{ points } = { points: 0 }] = await query<{ points: number }>(sql, [
          `rlflx:${user}`,
        ]);
        ok(points >= decisions.length && points <= requests.length, `${user} has ${points} points`);
      }
    },
  });
}

export function limiterCounts(succeeded: readonly Op[]): Record<string, number> {
  const allowed = decisionsOf(succeeded).filter((decision) => decision.allowed).length;
  return { allowed, refused: succeeded.length - allowed };
}

function decisionsOf(succeeded: readonly Op[]): Limiter.Decision[] {
  return succeeded.map(({ value }) => value as Limiter.Decision);
}
