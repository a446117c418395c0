import { expect, test } from 'vitest';
import { UNWATCHED } from '../../runner/phases/input-and-result.ts';
import { runPhases } from '../../runner/phases/run-phases.ts';
import { drain } from '../../runner/run/drain.ts';
import { assemble } from '../../runner/simulation/assemble.ts';
import { optionsOfSeed } from '../../runner/soak/generate-run.ts';
import { forLongRuns } from '../../runner/soak/long-runs.ts';
import { plainSoak } from '../../runner/soak/plain-soak.ts';

const RUN_TIME_US = 1_200_000_000;
/** Just after the kill. The run time decides the plan, so it cannot be shortened. */
const STOP_AT_US = 200_000_000;

test('each worker of a killed parallel aggregation may allocate once', async () => {
  // The plan of `soak ledger --run-time 20m`.
  const plan = plainSoak('ledger', { profile: 'v8.5.0' });
  const runTime = { fromUs: RUN_TIME_US, toUs: RUN_TIME_US };
  const swarm = forLongRuns({ ...plan.swarm, runTime });
  const options = optionsOfSeed('18900000', { ...plan, swarm });
  // Another generator would give the seed other settings.
  expect(options.memory).toMatchObject({ executorConcurrency: 8 });

  const input = assemble(options, UNWATCHED, drain);
  const { checks, memory } = await runPhases({ ...input, stopAtUs: STOP_AT_US });
  expect(memory?.statements.some(({ inFlight }) => inFlight.workers > 1)).toBe(true);
  const check = checks.find(({ name }) => name === 'quota.server-limit');
  expect(check).toMatchObject({ verdict: 'valid' });
  expect(check?.examined).toBeGreaterThan(0);
});
