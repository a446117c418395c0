import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { execa } from 'execa';
import { afterAll, beforeAll, expect, test, vi } from 'vitest';
import { SECOND_US } from '../../../../base/time-units.ts';
import { LEDGER_PRESETS } from '../../../../cases/index.ts';
import { LedgerCase } from '../../../../cases/ledger/ledger-case.ts';
import type { PlannedFault } from '../../../../nemesis/faults/fault.ts';
import type { RunSummary } from '../../../../reports/model/run-summary.ts';
import {
  type Observer,
  type RunState,
  UNWATCHED,
} from '../../../../runner/phases/input-and-result.ts';
import { runPhases } from '../../../../runner/phases/run-phases.ts';
import { resolveOptions } from '../../../../runner/settings/options.ts';
import { PROGRAM } from '../../../../testing/commands/program.ts';
import {
  type ExistingMariaDb,
  SERVER_NAME as NAME,
  startExistingMariaDb,
} from '../../../../testing/programs/existing-mariadb.ts';
import { openWorld } from '../../open-world.ts';
import { realTarget } from '../../real-target.ts';
import { assembleTarget } from '../../run/assemble-target.ts';

const folder = mkdtempSync(join(tmpdir(), 'wavetank-existing-test-'));
let server: ExistingMariaDb;
beforeAll(async () => {
  server = await startExistingMariaDb();
  // Other tests must not undo what these leave behind.
  vi.stubEnv('TMPDIR', folder);
});
afterAll(() => {
  vi.unstubAllEnvs();
  server.stop();
  rmSync(folder, { recursive: true });
});

function planned(fault: 'kill' | 'pause', from: number, until: number): PlannedFault {
  const times = { atUs: from * SECOND_US, untilUs: until * SECOND_US };
  return { ...times, fault, target: NAME, nemesis: 'by_hand', parameters: {} };
}

async function run(
  target: string,
  seconds: number,
  faults: PlannedFault[],
  on: Partial<Observer> = {},
) {
  const options = resolveOptions('ledger', { target, runTimeUs: seconds * SECOND_US }, () => '1');
  const input = await assembleTarget({ ...options, plan: { faults } }, { ...UNWATCHED, ...on });
  const load = { ...LEDGER_PRESETS.hot(1), concurrency: 5, transfersPerSecond: 50 };
  const result = await runPhases({ ...input, case: new LedgerCase(load) });
  const problems = result.checks.filter(({ verdict }) => verdict !== 'valid');
  return {
    ...result,
    causes: Object.fromEntries(problems.map(({ name, cause }) => [name, cause])),
  };
}

/** Starts the program with one fault that lasts until `until`. */
function startProgram(target: string, fault: string, until: string) {
  const plan = join(folder, 'plan.yaml');
  writeFileSync(plan, JSON.stringify({ faults: [{ at: '0s', until, fault, target: NAME }] }));
  const flags = ['--target', target, '--plan', plan, '--run-time=2h', '--concurrency=3'];
  const args = [PROGRAM, 'run', 'ledger', ...flags, '--seed=1', '--no-config', '--json'];
  return execa(process.execPath, args, { cwd: folder, reject: false, timeout: 60_000 });
}

/** The messages of the next start. */
async function nextStart(): Promise<string[]> {
  const said: string[] = [];
  const say = (text: string): void => void said.push(text);
  const world = await openWorld({
    target: realTarget({ target: `processes:${server.file}` }),
    passwordFile: undefined,
    say,
  });
  await world.stop();
  return said;
}

test('commands inject and undo faults, and a crash is found in the log', async () => {
  const faults = {
    kill: { do: server.command('kill'), undo: server.command('start') },
    pause: { do: server.command('pause'), undo: server.command('continue') },
  };
  let steps = 0;
  const step = ({ faults: { begun, running } }: RunState): void => {
    // A second after the last fault, the server crashes and its service manager restarts it.
    if (begun < 2 || running > 0 || ++steps !== 10) return;
    server.do('crash');
    setTimeout(() => server.do('start'), 500);
  };
  const plan = [planned('kill', 0.5, 0.6), planned('pause', 5, 5.1)];
  const result = await run(server.target({ faults, log: server.log }), 9, plan, { step });
  expect(result.causes).toEqual({
    'servers.stayed-up': expect.stringMatching(/crashed; its log says: .* got signal 11/),
  });
  expect(result.faults.map(({ tookEffect, healed }) => tookEffect && healed)).toEqual([true, true]);
  // After a slow restart, the outages of the kill and the pause are one.
  const explanations = result.outages?.map(({ fault }) => fault) ?? [];
  expect(explanations[0]).toBe(`kill ${NAME}`);
  expect(explanations.indexOf(undefined)).toBe(explanations.length - 1);
});

test('without a log, a restart that no probe has met shows in the uptime', async () => {
  const world = await openWorld({
    target: realTarget({ target: server.target({}) }),
    passwordFile: undefined,
    say() {},
  });
  await sleep(3500);
  server.do('kill');
  server.do('start');
  await server.sql('SELECT 1');
  await world.stop();
  const { crashes } = world.servers.uptime?.({ faults: [], exits: [] }) ?? {};
  expect(crashes).toMatchObject([{ description: `${NAME} restarted without a fault on it` }]);
});

test('a kill that stops nothing takes no effect, and an old crash is no finding', async () => {
  const target = server.target({ faults: { kill: { do: 'true', undo: 'true' } }, log: server.log });
  const { causes, checks } = await run(target, 1, [planned('kill', 0, 0.5)]);
  expect(Object.keys(causes)).toEqual(['faults.took-effect']);
  expect(checks).toContainEqual(expect.objectContaining({ name: 'servers.stayed-up' }));
});

test.each([
  [{ log: 'false' }, /log of .*: false: exit code 1/],
  [{ faults: { kill: { do: 'true', undo: 'no-such-program' } } }, /undo: program no-such-program/],
])('a command that cannot work is refused before the run: %j', async (kind, refusal) => {
  const faults = 'faults' in kind ? [planned('kill', 0, 1)] : [];
  await expect(run(server.target(kind), 1, faults)).rejects.toThrow(refusal);
});

test('a failed undo ends the run and the process, and the next start retries it', async () => {
  const script = join(folder, 'resume');
  writeFileSync(script, 'exit 1');
  const undo = ['sh', script, ...server.command('continue')];
  const target = server.target({ faults: { pause: { do: server.command('pause'), undo } } });
  const { exitCode, stdout, stderr } = await startProgram(target, 'pause', '100ms');
  const { verdict, checks } = JSON.parse(stdout) as RunSummary;
  expect([exitCode, verdict]).toEqual([3, 'unknown']);
  expect(checks.find(({ name }) => name === 'run.complete')?.cause).toMatch(
    /could not be healed.*undo failed: sh: exit code 1/,
  );
  expect(stderr).toContain('is still active');
  writeFileSync(script, 'exec "$@"');
  expect(await nextStart()).toEqual([`undid pause ${NAME}, which an earlier run left active`]);
});

test('after SIGKILL, the next start undoes the fault', async () => {
  const program = startProgram(`processes:${server.file}`, 'kill', '1h');
  await expect.poll(server.isUp, { interval: 100 }).toBe(false);
  program.kill('SIGKILL');
  await program;
  expect(await nextStart()).toEqual([`undid kill ${NAME}, which an earlier run left active`]);
  expect(server.isUp()).toBe(true);
});
