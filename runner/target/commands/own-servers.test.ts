import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { afterAll, beforeAll, expect, test, vi } from 'vitest';
import { LEDGER_PRESETS } from '../../../cases/index.ts';
import { LedgerCase } from '../../../cases/ledger/ledger.ts';
import type { Plan } from '../../../nemesis/plan.ts';
import { PROGRAM } from '../../../testing/program.ts';
import {
  STRANGE_NAME as NAME,
  type StrangeServers,
  startStrange,
} from '../../../testing/servers/strange-mariadb.ts';
import { resolveOptions } from '../../settings/options.ts';
import { simulate } from '../../simulation/simulate.ts';
import { type RunState, UNWATCHED } from '../../simulation/simulation.ts';
import { assembleTarget } from '../assemble-target.ts';
import { openWorld } from '../open-world.ts';

const SECOND_US = 1_000_000;

let servers: StrangeServers;
beforeAll(async () => {
  servers = await startStrange();
}, 60_000);
afterAll(() => servers.stop());

function planOf(
  fault: Plan['faults'][number]['fault'],
  from: number,
  until: number,
): Plan['faults'][number] {
  const times = { atUs: from * SECOND_US, untilUs: until * SECOND_US };
  return { ...times, fault, target: NAME, nemesis: 'by_hand', parameters: {} };
}

test('faults by commands strike and heal; a kill by others is seen apart', async () => {
  const faults = [planOf('kill', 0.5, 1), planOf('pause', 4, 5.5)];
  const runTimeUs = 8 * SECOND_US;
  const target = `processes:${servers.file}`;
  const options = resolveOptions('ledger', { target, runTimeUs }, () => '1');
  let looks = 0;
  const step = ({ faults: { begun, running } }: RunState): void => {
    // A second after the last fault a colleague kills the server.
    if (begun < 2 || running > 0 || ++looks !== 10) return;
    servers.do('kill');
    setTimeout(() => servers.do('start'), 500);
  };
  const input = await assembleTarget({ ...options, plan: { faults } }, { ...UNWATCHED, step });
  const workload = new LedgerCase({
    ...LEDGER_PRESETS.hot(1),
    concurrency: 5,
    transfersPerSecond: 50,
  });
  const result = await simulate({ ...input, case: workload });
  expect(result.checks.filter(({ verdict }) => verdict !== 'valid')).toEqual([]);
  const ends = result.faults.map(({ tookEffect, healed }) => tookEffect && healed);
  expect(ends).toEqual([true, true]);
  expect(result.outages?.map(({ fault }) => fault)).toEqual([
    `kill ${NAME}`,
    `pause ${NAME}`,
    undefined,
  ]);
  for (const { waitedUs } of result.outages ?? []) expect(waitedUs).toBeGreaterThan(300_000);
}, 60_000);

test('a harness that is killed leaves the fault to be undone by the next start', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'wavetank-killed-'));
  // Other tests start, too.
  vi.stubEnv('TMPDIR', folder);
  const plan = join(folder, 'plan.yaml');
  const fault = { at: '0s', until: '1h', fault: 'kill', target: NAME };
  writeFileSync(plan, JSON.stringify({ faults: [fault] }));
  const target = `processes:${servers.file}`;
  const words = [
    'run',
    'ledger',
    '--target',
    target,
    '--plan',
    plan,
    '--no-config',
    '--run-time=2h',
  ];
  const harness = spawn(process.execPath, [PROGRAM, ...words], { cwd: folder, stdio: 'ignore' });
  const ended = once(harness, 'exit');
  while (servers.isUp() && harness.exitCode === null) await sleep(50);
  harness.kill('SIGKILL');
  await ended;
  expect(servers.isUp()).toBe(false);
  const said: string[] = [];
  const say = (text: string): void => void said.push(text);
  const world = await openWorld({ target, passwordFile: undefined, demand: () => {}, say });
  await world.stop();
  expect(said).toEqual([`undid kill ${NAME}, of a run that was killed`]);
  expect(servers.isUp()).toBe(true);
  vi.unstubAllEnvs();
  rmSync(folder, { recursive: true });
}, 60_000);
