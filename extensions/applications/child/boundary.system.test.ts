import { existsSync, readFileSync } from 'node:fs';
import { execa } from 'execa';
import { describe, expect, test } from 'vitest';
import { builtFile } from '../../../package-root.ts';
import { temporaryProjects } from '../../../testing/commands/projects.ts';
import type { Host } from '../index.ts';
import { faultOnApp, inProcess, runApp } from '../testing/application.ts';

const project = temporaryProjects();
const request = () => ({ f: 'nothing', perform() {} });

/** A process that has ended has no command line, even if nothing has reaped it. */
function isRunning(pid: string): boolean {
  try {
    return readFileSync(`/proc/${pid}/cmdline`).length > 0;
  } catch {
    return false;
  }
}

/** Runs a module in the process of an instance, and returns its default export and the run. */
async function inChild(name: string, source: string) {
  const file = project(name, { 'main.mjs': source });
  return inProcess(async (host) =>
    JSON.parse(JSON.stringify((await host.import<{ default?: unknown }>(file)).default ?? null)),
  );
}

test('each process has its own packages, globals, environment and pid', async () => {
  const file = project('own', {
    'main.cjs': `
      const { STARTED = null } = process.env;
      process.env.STARTED = 'yes';
      globalThis.starts = (globalThis.starts ?? 0) + 1;
      exports.facts = () => [require('counter').next(), starts, STARTED, process.pid, require('os').hostname()];`,
    'node_modules/counter/index.js': 'let n = 0; exports.next = () => ++n;',
  });
  const facts: unknown[] = [];
  await runApp({
    instances: 2,
    reload: ['counter'],
    start: async (host) => facts.push((await host.import<{ facts(): unknown }>(file)).facts()),
    request,
  });
  expect(facts).toEqual([
    [1, 1, null, 1003, 'app-0'],
    [1, 1, null, 1004, 'app-1'],
  ]);
  expect(['STARTED' in process.env, 'starts' in globalThis]).toEqual([false, false]);
});

test('clocks, timers and real work follow virtual time, and randomness the seed', async () => {
  const source = `
    import { randomUUID } from 'node:crypto';
    import { createReadStream } from 'node:fs';
    import { buffer } from 'node:stream/consumers';
    import { createGzip } from 'node:zlib';
    const [wall, mark] = [Date.now(), performance.mark('start')];
    await buffer(createReadStream(import.meta.filename).pipe(createGzip()));
    await new Promise((resolve) => AbortSignal.timeout(90_000).addEventListener('abort', resolve));
    export default {
      times: [Date.now() - wall, Math.round(performance.measure('all', mark.name).duration)],
      years: [new Date(performance.timeOrigin).getFullYear(), new Intl.DateTimeFormat('en').format()],
      random: [Math.random(), randomUUID()],
    };`;
  const [first, second] = [await inChild('time', source), await inChild('time', source)];
  expect(first.value).toMatchObject({ times: [90_000, 90_000], years: [2022, '2/22/2022'] });
  expect([second.value, second.run.verdict]).toEqual([first.value, 'valid']);
});

test('a kill ends the real process, and so does the end of the run', async () => {
  const file = project('kill', {
    'main.cjs': "exports.pid = require('fs').readlinkSync('/proc/self');",
  });
  const pids: string[] = [];
  const start = async (host: Host) => pids.push((await host.import<{ pid: string }>(file)).pid);
  await runApp({ start, request }, { plan: [faultOnApp('kill')] });
  expect(new Set(pids).size).toBe(2);
  await expect.poll(() => pids.filter(isRunning), { timeout: 30_000 }).toEqual([]);
});

test('a child in an endless loop does not outlive a simulator that is killed', async () => {
  const file = project('endless', {
    'main.cjs': `
      const fs = require('fs');
      fs.writeFileSync(__filename + '.pid', fs.readlinkSync('/proc/self'));
      for (;;);`,
  });
  const script = `
    const { defineApp, explore } = require(${JSON.stringify(builtFile('app.cjs'))});
    const start = 'node ${file}';
    explore({ case: defineApp({ name: 'endless', start, request() {} }) });`;
  const simulator = execa(process.execPath, ['--eval', script], { reject: false });
  const pidOf = () => (existsSync(`${file}.pid`) ? readFileSync(`${file}.pid`, 'utf8') : '');
  await expect.poll(pidOf).not.toBe('');
  simulator.kill('SIGKILL');
  await expect.poll(() => isRunning(pidOf()), { timeout: 30_000 }).toBe(false);
});

test('the exports of the setup stay usable, but its timers and sockets are gone', async () => {
  const file = project('setup', {
    'main.cjs': `
      let ticks = 0;
      setInterval(() => ticks++, 100);
      exports.ticks = () => ticks;
      exports.hash = async (text) => text.length;`,
  });
  let helpers = { ticks: () => -1, hash: async (_text: string) => -1 };
  const seen: number[] = [];
  await runApp({
    setup: async (host) => (helpers = await host.import(file)),
    start() {},
    request,
    check: async () => void seen.push(await helpers.hash('abc'), helpers.ticks()),
  });
  expect(seen).toEqual([3, 0]);
});

describe('only the instance ends, and its last output is shown:', () => {
  test.each([
    ['process.abort()', /^app-0 called process\.abort\(\), at main\.mjs:3:/],
    [
      'Promise.reject(new Error("lost"))',
      /^app-0 died of an unhandled rejection: lost, at main\.mjs/,
    ],
  ])('%s', async (ending, cause) => {
    const { run } = await inChild(
      ending.slice(0, 7),
      `import { writeSync } from 'node:fs';
      process.stdout.write('\\x1b[31mred\\x1b[0m\\n'), writeSync(2, 'raw\\n');
      if (process.pid === 1003) setTimeout(() => ${ending}, 50);`,
    );
    expect(run.cause).toMatch(cause);
    const { evidence } = run.result.checks.find(({ name }) => name === 'app.no-crash') ?? {};
    expect(evidence?.output?.slice(0, 2)).toEqual(['red', 'raw']);
  });
});

test('no program, thread or real socket is started, and each attempt is named', async () => {
  const { value, run } = await inChild(
    'refused',
    `import { execSync, fork } from 'node:child_process';
    import { once } from 'node:events';
    import { connect } from 'node:net';
    import { Worker } from 'node:worker_threads';
    const codeOf = (work) => { try { work(); } catch ({ code }) { return code; } };
    export default [
      codeOf(() => fork(import.meta.filename)),
      codeOf(() => new Worker('', { eval: true })),
      codeOf(() => execSync('true')),
      (await once(connect('absent.sock'), 'error'))[0].code,
    ];`,
  );
  expect(value).toEqual([...Array(3).fill('ERR_ACCESS_DENIED'), 'ENOENT']);
  expect(run).toMatchObject({ verdict: 'unknown', check: 'app.repeatable' });
  expect(run.cause).toContain('app-0 used a child process, at main.mjs:7:');
});
