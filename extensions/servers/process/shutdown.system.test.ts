import { setTimeout as sleep } from 'node:timers/promises';
import { expect, onTestFinished, test, vi } from 'vitest';
import { crashViolation } from '../../../checker/contract/panics.ts';
import type { ArmedFault } from '../../../nemesis/inject/index.ts';
import { sampleFault } from '../fault/fault-support.ts';
import { StartedServers } from '../start/processes/started-servers.ts';
import { MockPd } from '../testing/mock-pd.ts';
import { readClusterFile } from './cluster-file.ts';
import { EXIT_LIMIT_MS } from './shutdown.ts';

const EVICTION = 'evict-leader-scheduler';

/** A server that prints its port, and evaluates an expression on SIGTERM. */
function serverThat(onSigterm: string, wrapper: readonly string[] = []): object {
  const listen = 'console.log("{port}"); require("net").createServer().listen({port}, "127.0.0.1")';
  const script = `process.on("SIGTERM", () => (${onSigterm})); ${listen}`;
  return { ports: ['port'], command: [...wrapper, process.execPath, '-e', script] };
}

async function start(file: object): Promise<StartedServers> {
  const parsed = readClusterFile('servers.yaml', JSON.stringify(file));
  const servers = await StartedServers.start(parsed, { say() {} });
  onTestFinished(() => servers.stop());
  return servers;
}

function inject(servers: StartedServers, ...fault: Parameters<typeof sampleFault>): ArmedFault {
  const armed = servers.arm(sampleFault(...fault)) as ArmedFault;
  expect(armed.inject()).toBeUndefined();
  return armed;
}

async function heal(fault: ArmedFault, isDone = fault.isOver): Promise<void> {
  for (; !isDone(); await sleep(10)) fault.heal();
}

test.each([
  ['exits', 'process.exit(0)', []],
  ['exits after its start script', 'setTimeout(process.exit, 400)', ['sh', '-c', '"$@"; :', 'sh']],
])('a server that %s on SIGTERM is restarted without a finding', async (_, handler, wrapper) => {
  const servers = await start({ servers: { tidb: serverThat(handler, wrapper) } });
  await heal(inject(servers, 'stop', 'tidb-0'));
  expect(servers.uptime()).toMatchObject({ crashes: [], note: '' });
});

test.each([
  ['panics', 'console.error("panic: closed twice"), process.exit(2)', /SIGTERM.*closed twice/],
  ['fails silently', 'process.exit(1)', /exit code 1 after SIGTERM/],
])('a server that %s on its way out is a finding', async (_, handler, observed) => {
  const servers = await start({ servers: { tidb: serverThat(handler) } });
  await heal(inject(servers, 'restart', 'tidb-0'));
  expect(servers.uptime().crashes.map(crashViolation)).toMatchObject([
    { rule: 'servers.stayed-up', observed: expect.stringMatching(observed) },
  ]);
});

test.each([
  ['is a finding', [], { crashes: [{ message: 'tidb did not exit after SIGTERM' }] }],
  [
    'is not checked while a server that it needs is down',
    ['tikv-0'],
    { crashes: [], note: expect.stringContaining('not checked: a shutdown of tidb-0') },
  ],
])('a server that does not exit is killed, and %s', async (_, down, expected) => {
  const servers = await start({ servers: { tikv: serverThat('0'), tidb: serverThat('0') } });
  for (const name of down) inject(servers, 'kill', name);
  vi.useFakeTimers({ toFake: ['setTimeout'] });
  onTestFinished(() => void vi.useRealTimers());
  const stop = inject(servers, 'stop', 'tidb-0');
  vi.advanceTimersByTime(EXIT_LIMIT_MS).useRealTimers();
  await heal(stop);
  expect(servers.uptime()).toMatchObject(expected);
});

async function duringEviction() {
  const pd = await MockPd.start();
  onTestFinished(() => pd.stop());
  const tikv = serverThat('process.exit(0)');
  const servers = await start({ 'pd-api': pd.address, servers: { tikv } });
  servers.drainLogs((_, port) => pd.storeAddresses.set(1, `127.0.0.1:${port}`));
  const restart = inject(servers, 'restart', 'tikv-0');
  await heal(restart, () => pd.schedulers.has(EVICTION));
  return { pd, servers, restart };
}

test('a store is stopped only when it leads nothing, and may lead again afterwards', async () => {
  const { pd, servers, restart } = await duringEviction();
  expect(servers.watch()[0]?.downtimes).toEqual([]);
  pd.firstRegion = [2, 1, 3];
  await heal(restart);
  expect(servers.watch()[0]?.downtimes).toMatchObject([{ why: 'stopped' }]);
  expect(restart.effect?.()).toMatch(/^evicted 1 leader in/);
  expect(pd.schedulers).not.toContain(EVICTION);
});

test('a run that is interrupted during an eviction removes it', async () => {
  const { pd, servers } = await duringEviction();
  await servers.restore();
  expect(pd.schedulers).not.toContain(EVICTION);
});
