import { expect, test } from 'vitest';
import { SECOND_US } from '../../../base/time-units.ts';
import { render } from '../../../rules/render.ts';
import { drain } from '../../../runner/run/drain.ts';
import { runInMemory } from '../../../testing/runs/run-in-memory.ts';
import { type Process, SimWorld, sleep, type Wait } from '../../sim/index.ts';
import type { KvReply, KvRequest } from '../../tikv/request.ts';
import { violationIn } from '../assertions.ts';
import { Invariants } from '../events/invariants.ts';
import { EventBudget } from './event-budget.ts';

const REQUEST: KvRequest = {
  region: 7,
  epoch: { version: 1, confVer: 1 },
  body: { kind: 'gc', safePoint: 1 },
};
const REFUSAL: KvReply = { regionError: { kind: 'RegionNotFound' } };

/** Runs tasks on tidb-0 against a store, and returns the message of the violation, if any. */
function violationOf(tasks: (process: Process) => Wait<void>[], reply = REFUSAL) {
  const world = new SimWorld('1', { minUs: 100, tailUs: 50 });
  const nameOf = (node: number): string => (node === 0 ? 'tidb-0' : 'tikv-0');
  const nowUs = (): number => world.nowUs;
  const { rules } = new Invariants(nowUs, nameOf);
  world.scheduler.watchdog = new EventBudget({ rules, nameOf, nowUs, statements: () => 0 });
  world.start(1, 'tikv-0').handle({ onCall: (call) => call.respond(reply, 0) });
  const process = world.start(0, 'tidb-0');
  for (const task of tasks(process)) process.spawn(task);
  try {
    world.scheduler.runUntil(20 * SECOND_US);
    return undefined;
  } catch (error) {
    const violation = violationIn(error, world.nowUs);
    if (violation === undefined) throw error;
    return render(violation.message, violation.evidence);
  }
}

function* retry(process: Process, backoffUs = 0): Wait<void> {
  for (;;) {
    process.request(1, REQUEST, 0, SECOND_US);
    yield;
    if (backoffUs > 0) yield* sleep(process, backoffUs);
  }
}

test('a retry without backoff is named with its node, request, key and error', () => {
  expect(violationOf((process) => [retry(process)])).toMatch(
    /tidb-0 sent gc for region 7 to tikv-0 1,000 times in \d+ ms, and got RegionNotFound$/,
  );
});

test('as many failures are no loop if each client backs off', () => {
  const clients = (process: Process) => Array.from({ length: 200 }, () => retry(process, 100_000));
  expect(violationOf(clients)).toBeUndefined();
});

test('requests that succeed are no loop, as in a long statement', () => {
  expect(violationOf((process) => [retry(process)], {})).toBeUndefined();
});

test('a loop that stops virtual time ends when the whole budget is spent', () => {
  function* spin(process: Process): Wait<void> {
    for (;;) yield* sleep(process, 0);
  }
  expect(violationOf((process) => [spin(process)])).toMatch(
    /^the run spent 2,000,000 events without progress; the busiest loop: tidb-0 ran a timer/i,
  );
});

test('a stack overflow in a retry names the request that was retried', () => {
  const descend = (): number => 1 + descend();
  function* overflow(process: Process): Wait<void> {
    process.request(1, REQUEST, 0, SECOND_US);
    yield;
    descend();
  }
  expect(violationOf((process) => [overflow(process)])).toMatch(
    /call stack overflowed when tidb-0 sent gc for region 7 to tikv-0, and got RegionNotFound$/,
  );
});

test('the seeded defect txn.staleRouteRetried ends a run as a livelock', async () => {
  const settings = { preset: 'hot', accounts: 20, concurrency: 2, quotaProbe: 'off' } as const;
  const parameters = { scheduler: 'random-merge-scheduler' };
  const merges = { nemesis: 'merges', fault: 'scheduler', target: 'pd', parameters } as const;
  const plan = { faults: [{ ...merges, atUs: 100_000, untilUs: 4 * SECOND_US }] };
  const defective = { ...settings, runTimeUs: 4 * SECOND_US, bugs: ['txn.staleRouteRetried'] };
  const { verdict } = await runInMemory({ ...defective, seed: '2' }, drain, plan);
  expect(verdict.cause).toMatch(/a retry without backoff .* and got RegionNotFound/i);
});
