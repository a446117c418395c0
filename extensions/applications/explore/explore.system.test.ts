import { existsSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { execa } from 'execa';
import type { Pool } from 'mysql2/promise';
import { afterAll, describe, expect, test, vi } from 'vitest';
import { simulate } from '../../../library/index.ts';
import { builtFile } from '../../../package-root.ts';
import { temporaryProjects } from '../../../testing/commands/projects.ts';
import {
  type AppDefinition,
  defineApp,
  ExploreError,
  type ExploreRequest,
  explore,
} from '../index.ts';
import { createTable, faultOnApp, ONE_CLIENT, poolOf, SMALL } from '../testing/application.ts';
import { readExploration } from './read-exploration.ts';
import { runSeed } from './seed-runner.ts';
import { shrinkHere } from './shrink-here.ts';

const out = mkdtempSync(join(tmpdir(), 'wavetank-explore-'));
afterAll(() => rmSync(out, { recursive: true }));

const project = temporaryProjects();

const IDLE = { ...ONE_CLIENT, start() {}, request: () => ({ f: 'nothing', perform() {} }) };

function adding(add: (pool: Pool, id: number) => Promise<unknown>): AppDefinition<Pool> {
  return {
    ...ONE_CLIENT,
    setup: createTable,
    start: (host) => poolOf(host),
    request: (_, id) => ({ f: 'add', value: id, perform: (pool) => add(pool, id).then(() => {}) }),
  };
}

async function failureOf(request: ExploreRequest): Promise<ExploreError> {
  const error = await explore({ ...SMALL, out, ...request }).catch((thrown) => thrown);
  if (error instanceof ExploreError) return error;
  throw error;
}

const insert = (pool: Pool, id: number) => pool.query('INSERT INTO t (n) VALUES (?)', [id]);
const sample = defineApp({
  ...adding((pool, id) => insert(pool, id).catch(() => insert(pool, id))),
  skip: ['no-leaked-connection'],
  async check(query, history) {
    const [twice] = await query<{ n: number }>('SELECT n FROM t GROUP BY n HAVING COUNT(*) > 1');
    const op = history.find(({ request }) => request === twice?.n);
    return op && { cause: 'added twice', ops: [op.index] };
  },
});

const plan = [faultOnApp('cut', 30), faultOnApp('deadlock', 50)];

test('a failure is shown with its SQL, and the printed test repeats it', async () => {
  const { message, failure } = await failureOf({ case: sample, plan, shrink: false });
  expect(message).toMatch(/^seed \d+ is invalid \(app\.check\): added twice; add #\d+ lost its/);
  expect(message).toMatch(/^> .* INSERT INTO t .* → connection lost; it had committed$/m);
  expect(message).toContain('Confirmed by a second run, with the same trace');
  expect(existsSync(failure.report)).toBe(true);
  const [, pinned] = /await explore\((\{.*\})\);/s.exec(message) ?? [];
  const request: ExploreRequest = new Function('sample', `return ${pinned}`)(sample);
  const again = await failureOf({ ...request, seeds: 1, shrink: false });
  const sqlOf = (text: string) => text.match(/^[> ] 0:.*$/gm);
  expect(sqlOf(again.message)).toEqual(sqlOf(message));
});

test('shrinking keeps the episode of faults that matters, moved to the start', async () => {
  const late = { ...faultOnApp('cut', 30), at: '4s', until: '7s' };
  const request = { ...SMALL, case: sample, runTime: '9s', plan: [faultOnApp('black_hole'), late] };
  const { options, given } = await readExploration(request);
  let found = await runSeed(options, given, () => false);
  for (let seed = 2; seed < 10 && found.verdict === 'valid'; seed++) {
    found = await runSeed({ ...options, seed: String(seed) }, given, () => false);
  }
  const { after } = await shrinkHere(found, given, { events: 15_000, isOver: () => false });
  expect(after.options.plan.faults).toMatchObject([{ fault: 'cut' }]);
  expect(after.options.runTimeUs).toBeLessThanOrEqual(4_000_000);
});

test('state that outlives a run is reported with the first statement that differs', async () => {
  let counter = 0;
  const application = defineApp(adding((pool) => pool.execute('SELECT ?', [++counter])));
  const { message, failure } = await failureOf({ case: application });
  expect(failure).toMatchObject({ verdict: 'unknown', check: 'app.repeatable' });
  expect(message).toMatch(/first run: .* SELECT \? · 1\n +second run: .* SELECT \? · \d\d?\n/);
});

test('a run that differs is traced to the call that is to blame', async () => {
  const file = project('differing', {
    'app.cjs': `
      const { publicKey } = require('node:crypto').generateKeyPairSync('ed25519');
      exports.key = () => 'x'.repeat(300) + publicKey.export({ format: 'jwk' }).x;`,
  });
  const application = defineApp({
    ...IDLE,
    start: (host) => host.import<{ key(): string }>(file),
    request: () => ({ f: 'key', perform: (app) => app.key() }),
  });
  const { message } = await failureOf({ case: application });
  expect(message).toMatch(/first run: .* key #0, app-0: …x{55,}[\w-]{40,}"\n/);
  expect(message).toContain("app-0: crypto.generateKeyPairSync('ed25519'), at app.cjs:2:");
});

test('the seeds of a file run on several cores, and the lowest failing one counts', async () => {
  const file = project('parallel', {
    'case.mjs': `
      import { defineApp } from ${JSON.stringify(pathToFileURL(builtFile('app.js')))};
      export default defineApp({
        ...${JSON.stringify(ONE_CLIENT)},
        start() {},
        request: () => ({ f: 'nothing', perform() {} }),
        check: () => Math.random() < 0.15 && 'bad luck',
      });`,
  });
  const script = `
    import { explore } from ${JSON.stringify(pathToFileURL(builtFile('app.js')))};
    const request = { ...${JSON.stringify({ ...SMALL, case: file, out, shrink: false })}, seed: 1 };
    const seedOf = (jobs) => explore({ ...request, jobs, seeds: 30 }).catch((error) => error.failure.seed);
    const seed = await seedOf(3);
    const { seeds } = await explore({ ...request, jobs: 2, seeds: seed - 1 });
    console.log(JSON.stringify([seed, await seedOf(1), seeds]));`;
  const { stdout } = await execa(process.execPath, ['--input-type=module', '--eval', script]);
  const [seed, alone, seeds] = JSON.parse(stdout);
  expect([alone, seeds]).toEqual([seed, seed - 1]);
  expect(seeds).toBeGreaterThan(1);
  expect(['sample', 'case'].filter((name) => existsSync(join(out, name)))).toEqual(['sample']);
});

test('valid seeds return what they exercised', async () => {
  const explored = await explore({
    ...SMALL,
    case: defineApp(IDLE),
    seeds: 2,
    plan: [faultOnApp('kill')],
  });
  expect(explored).toMatchObject({
    seeds: 2,
    faults: { kill: 2 },
    examined: { 'app.no-crash': 4, 'app.sql': 0 },
    notes: { 'app.recovers: "nothing" worked again on every instance': 2 },
  });
});

test('a signal ends the seed that is running, and no other starts', async () => {
  const abort = new AbortController();
  const setup = vi.fn();
  const application = defineApp({
    ...IDLE,
    setup,
    request: () => ({ f: 'abort', perform: () => abort.abort() }),
  });
  const exploring = explore({ ...SMALL, case: application, runTime: '10h', signal: abort.signal });
  await expect(exploring).rejects.toMatchObject({ name: 'AbortError' });
  expect(setup).toHaveBeenCalledOnce();
});

test('shrinking that achieves nothing in its time names the option', async () => {
  const { message } = await failureOf({
    case: defineApp({ ...IDLE, check: () => 'wrong' }),
    shrink: '1ms',
  });
  expect(message).toMatch(/^Shrinking found no smaller run .* shrink: '5m'/m);
});

test('killEveryMs adds kills to the plan, unless there are no faults at all', async () => {
  const { plan: _, ...small } = SMALL;
  const request = { ...small, case: defineApp({ ...IDLE, killEveryMs: 100 }), seed: 1 };
  const { plan } = await simulate({ ...request, nemesis: 'sql_errors' });
  expect(plan).toContainEqual(expect.objectContaining({ fault: 'kill', target: 'app-0' }));
  expect((await simulate({ ...request, nemesis: [] })).plan).toEqual([]);
});

describe('a mistake is refused:', () => {
  test.each([
    [{ name: 'My App' }, '"name" must be lower case'],
    [{ start: undefined }, '"start" must be a function, or a command'],
    [{ instances: 0 }, '"instances" must be an integer from 1 to 64'],
    [
      { stubs: { 'pay.example': () => {} } },
      '"stubs" must be an object with a function for each origin',
    ],
    [{ skip: ['sql'] }, '"skip" must be a list of no-crash'],
    [{ env: { PORT: 3000 } }, '"env" must be an object with a string for each variable'],
    [{ instance: 2 }, 'instances'],
  ])('the definition %j', (change, message) => {
    expect(() => defineApp({ ...IDLE, ...change } as typeof IDLE)).toThrow(message);
  });

  test.each([
    [{ case: 'bank' }, 'must be the result of defineApp'],
    [{ seeds: 0 }, 'seeds: expected'],
    [{ isolation: 'read-committed' }, 'an application does not have this option'],
    [{ target: 'mysql://root@127.0.0.1/test' }, 'only on the simulated cluster'],
    [{ plan: [{ ...faultOnApp('kill'), target: 'app-1' }] }, 'no node "app-1"'],
  ])('the request %j', async (change, message) => {
    await expect(explore({ case: defineApp(IDLE), ...change })).rejects.toThrow(message);
  });

  test('fake timers', async () => {
    vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] });
    const exploring = explore({ case: defineApp(IDLE) }).finally(() => vi.useRealTimers());
    await expect(exploring).rejects.toThrow('switch fake timers off');
  });

  test('a nemesis of applications for another case', async () => {
    await expect(simulate({ case: 'bank', nemesis: 'flaky_sql' })).rejects.toThrow(
      'needs an application',
    );
  });
});
