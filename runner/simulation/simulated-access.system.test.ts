import { expect, test } from 'vitest';
import { SECOND_US } from '../../base/time-units.ts';
import { generateServerSettings } from '../../cases/memory/generate/scenarios.ts';
import { Choices } from '../../cases/shared/choices.ts';
import { SECOND_EVENTS } from '../../checker/contract/scenario.ts';
import { SKIPPED } from '../../checker/contract/search-log.ts';
import { Rng } from '../../cluster/sim/rng.ts';
import type { LoadableCluster } from '../../cluster/surface.ts';
import { textsOf } from '../../reports/bug-report/finding-texts.ts';
import { reportInMemory } from '../../testing/runs/failure-in-memory.ts';
import { runInMemory } from '../../testing/runs/run-in-memory.ts';
import { UNWATCHED } from '../phases/input-and-result.ts';
import { drain } from '../run/drain.ts';
import { resolveOptions } from '../settings/options.ts';
import type { Settings } from '../settings/settings.ts';
import { assemble } from './assemble.ts';

const SHORT: Settings = { nemeses: [], runTimeUs: 2 * SECOND_US, transfersPerSecond: 2 };

function search(settings: Settings = {}) {
  return runInMemory({ ...SHORT, ...settings }, drain, undefined, undefined, 'memory');
}

function optionsWith(settings: Settings) {
  return resolveOptions('memory', { ...SHORT, ...settings }, () => '1');
}

test('a healthy cluster is valid under every simulated event, and skips nothing', async () => {
  const settings = { runTimeUs: 30 * SECOND_US, scaleDenominator: 256, transfersPerSecond: 10 };
  const { verdict, result, ops } = await search({ ...settings, tmpStorageQuotaBytes: 16_000 });
  expect(verdict).toMatchObject({ verdict: 'valid' });
  expect(ops.filter(({ f }) => f === SKIPPED)).toEqual([]);
  const reached = new Set(result.contract?.matrix.map(({ event }) => event));
  expect(SECOND_EVENTS.filter((event) => !reached.has(event))).toEqual(['slow reader']);
});

test('no search fills the heap where the kill of a verification would fail the run', () => {
  const eventsWith = (onCancel: 'continue' | 'fail') => {
    const options = resolveOptions('ledger', { ...SHORT, accounts: 10, onCancel }, () => '1');
    return assemble(options, UNWATCHED, drain).server?.events;
  };
  expect(eventsWith('continue')).toContain('server limit');
  expect(eventsWith('fail')).not.toContain('server limit');
});

test('the same seed gives the same trace and history', async () => {
  const [first, second] = [await search(), await search()];
  expect(second.result.hash).toBe(first.result.hash);
  expect(second.ops).toEqual(first.ops);
});

test.each(['v5.5.0-nightly', 'v6.5.0'] as const)(
  'the known panic of %s fails a run unless it is expected',
  async (profile) => {
    expect((await search({ profile })).verdict.check).toBe('quota.no-panic');
    expect((await search({ profile, knownPanic: 'expect' })).verdict.verdict).toBe('valid');
  },
);

test.each([
  ['mem.rateLimit.suspendAll', /^(under a quota|with a forced) .* the statement hung/],
  ['mem.goroutineStuckInSend', /^(under a quota|with a forced) .* left \d+ coprocessor worker/],
  ['mem.cancelHangs', /^(under a quota|with a forced) .* never ended/],
])('%s is found, and its script names the replay of the run', async (bug, cause) => {
  const options = optionsWith({ bugs: [bug], rateLimitAction: 'on', runTimeUs: 9 * SECOND_US });
  const { summary, contract } = await reportInMemory(options);
  expect(summary.cause).toMatch(cause);
  const [script] = contract?.findings.map((one) => textsOf(one, contract.origin).script) ?? [];
  expect(script).toContain('This repeats it: npx wavetank replay run\n');
  expect(script).not.toMatch(/mysql|pprof/);
});

test('the search neither changes nor contradicts a pinned setting', () => {
  const pins: Settings = { tmpStorage: 'on', tmpStorageQuotaBytes: 2 ** 20, oomAction: 'log' };
  const { server } = assemble(optionsWith(pins), UNWATCHED, drain);
  expect(server?.events).not.toContain('forced cancellation');
  const choices = new Choices(new Rng('1', 'rounds'));
  for (let round = 0; round < 50; round++)
    expect(generateServerSettings(choices, round, 100, server?.fixed)).toEqual({});
});

test('a connection goes to the next node while the first is down', async () => {
  const { server, cluster } = assemble(optionsWith({}), UNWATCHED, drain);
  const simulated: LoadableCluster = cluster;
  cluster.kill(simulated.nodes().find(({ name }) => name === 'tidb-0')?.id ?? -1);
  const [session] = await Promise.all([server?.connect(), cluster.advanceTo(20 * SECOND_US)]);
  expect(session?.id).toBe(2);
});
