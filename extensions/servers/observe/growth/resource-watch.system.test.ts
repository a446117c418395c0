import { resolve } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { SECOND_US } from '../../../../base/time-units.ts';
import { httpRequest } from '../../connect/http-request.ts';
import type { ServerProcess } from '../../process/server-process.ts';
import { StartedServers } from '../../start/processes/started-servers.ts';
import { ResourceWatch } from './resource-watch.ts';

const STEP_US = 10 * SECOND_US;

async function startMock(): Promise<ServerProcess> {
  const command = [
    process.execPath,
    resolve('extensions/servers/testing/leaking-pd.mjs'),
    '{client}',
  ];
  const pd = { count: 1, ports: ['client'], command, 'when-alone': [], environment: {}, files: {} };
  const file = { user: 'root', 'keep-up': 0, 'set-up': [], servers: { pd } };
  const servers = await StartedServers.start(file, { say() {} });
  onTestFinished(() => servers.stop());
  return servers.processes[0] as ServerProcess;
}

function request({ http }: ServerProcess, path: string): Promise<unknown> {
  return httpRequest(`http://127.0.0.1:${http?.port}${path}`, 10_000);
}

/** A run on a virtual clock, with a leak at each step. `resting` is called in each wait. */
async function run(
  server: ServerProcess,
  steps: number,
  resting?: () => Promise<unknown>,
): Promise<ResourceWatch> {
  let nowUs = 0;
  let sample = async (): Promise<unknown> => undefined;
  const clock = {
    nowUs: () => nowUs,
    every(_: number, action: typeof sample): void {
      sample = action;
    },
    async sleep(us: number): Promise<void> {
      nowUs += us;
      await resting?.();
    },
  };
  const watch = new ResourceWatch([server], clock, { hasOutage: false, endedCount: 0 });
  watch.startLoad(steps * STEP_US);
  for (; nowUs < steps * STEP_US; nowUs += STEP_US) await request(server, '/leak').then(sample);
  await watch.finish(() => {});
  return watch;
}

function forBoth(result: object): object[] {
  return [result, result];
}

test('leaks that one seed is too short for fail the next seed on the same server', async () => {
  const server = await startMock();
  expect((await run(server, 9)).results()).toMatchObject(
    forBoth({ verdict: 'valid', examined: 0, note: 'pd-0 had less than 2 min of load' }),
  );
  const watch = await run(server, 9);
  const stack = ['github.com/tikv/pd/server.(*Server).watch.func1', '\t/src/server.go:12'];
  expect(watch.results()).toMatchObject([
    { rule: 'servers.no-goroutine-leak', variant: 'server.Server.watch', evidence: { stack } },
    { rule: 'servers.no-socket-leak', variant: 'pd' },
  ]);
  const { goroutines, memory } = watch.samples.items.at(-1)?.servers['pd-0'] ?? {};
  expect(goroutines).toBe(19);
  expect(memory).toBeGreaterThan(2 ** 20);
});

test('what a server releases at rest is no leak', async () => {
  const server = await startMock();
  const watch = await run(server, 15, () => request(server, '/release'));
  expect(watch.results()).toMatchObject(forBoth({ verdict: 'valid', examined: 1 }));
  expect(watch.growth).toEqual([]);
});

test('the growth of a killed process is named, and its successor starts again', async () => {
  const server = await startMock();
  let restarted: Promise<unknown> | undefined;
  const restart = async (): Promise<void> => {
    server.kill();
    await server.untilExited();
    server.launch(false);
    await server.untilHealthy();
  };
  const watch = await run(server, 15, () => (restarted ??= restart()));
  expect(watch.results()).toMatchObject(forBoth({ verdict: 'valid', skipped: 1 }));
  expect(watch.growth).toMatchObject(forBoth({ explanation: expect.stringContaining('ended') }));
});
