import { expect, test } from 'vitest';
import { SECOND_US } from '../../../base/time-units.ts';
import { UNWATCHED } from '../../../runner/phases/input-and-result.ts';
import { runPhases } from '../../../runner/phases/run-phases.ts';
import { drain } from '../../../runner/run/drain.ts';
import { resolveOptions } from '../../../runner/settings/options.ts';
import { assemble } from '../../../runner/simulation/assemble.ts';

const MINUTE_US = 60 * SECOND_US;

test('the fifth hour of a ledger run is checked like its first minute', async () => {
  const load = {
    accounts: 10,
    concurrency: 1,
    transfersPerSecond: 0.1,
    intervalUs: MINUTE_US / 2,
    quotaProbe: 'off',
  } as const;
  const nodes = { pd: 1, tikv: 1, tidb: 1, nemeses: [] };
  const settings = { ...load, ...nodes, runTimeUs: 250 * MINUTE_US };
  const input = assemble(
    resolveOptions('ledger', settings, () => '1'),
    UNWATCHED,
    drain,
  );
  const { examined, skipped } = input.cluster.collector;
  const rules = [
    'txn.decision.postcondition',
    'txn.client.mutations',
    'txn.response.read',
  ] as const;
  const counts = new Map<number, number[]>();
  for (const minute of [1, 249, 250]) {
    input.cluster.at(minute * MINUTE_US, () =>
      counts.set(
        minute,
        rules.map((id) => examined[id]),
      ),
    );
  }
  // The final audit sends more commands in its minute than a sample holds.
  let skippedByThen: number[] = [];
  input.cluster.at(250 * MINUTE_US, () => {
    skippedByThen = [skipped['txn.decision.postcondition'], skipped['txn.client']];
  });
  await runPhases(input);
  const at = (minute: number, rule: number): number => counts.get(minute)?.[rule] ?? 0;
  expect(at(249, 0)).toBeGreaterThan(4000);
  for (const rule of rules.keys()) {
    expect(at(1, rule)).toBeGreaterThan(0);
    expect(at(250, rule)).toBeGreaterThan(at(249, rule));
  }
  expect(skippedByThen).toEqual([0, 0]);
});
