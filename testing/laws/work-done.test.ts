import fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { SECOND_US } from '../../base/time-units.ts';
import { compose } from '../../checker/checker.ts';
import { symptom } from '../../checker/evidence-parts.ts';
import { RunContract } from '../../checker/quota/run-contract.ts';
import { InvariantError } from '../../cluster/checks/index.ts';
import { violationOf } from '../../rules/violation.ts';
import { UNWATCHED } from '../../runner/phases/input-and-result.ts';
import { runPhases } from '../../runner/phases/run-phases.ts';
import { drain } from '../../runner/run/drain.ts';
import { Clockwork, EmptyWorld, simulated } from '../runs/clockwork.ts';
import { runInMemory } from '../runs/run-in-memory.ts';
import { invalid, valid } from '../samples/check-results.ts';
import { sampleResult, sampleSoakReport } from '../samples/sample-soak.ts';

const SEED = 1;
const RUN_SECONDS = 10;
const INVARIANTS = ['tso.window', 'cluster.livelock'] as const;
const STUCK_CLIENT = 'progress.after-heal';
/** The ends of a workload that a user asks for beforehand. */
const ASKED = ['wall-time', 'stop-at'] as const;

function sometimes<T>(arbitrary: fc.Arbitrary<T>): fc.Arbitrary<T | undefined> {
  return fc.oneof(fc.constant(undefined), fc.constant(undefined), arbitrary);
}

const second = fc.integer({ min: 1, max: RUN_SECONDS + 2 });

/** What happens to a run of the clockwork, which completes one operation per second. */
const scripts = fc.record({
  accepted: fc.shuffledSubarray([...INVARIANTS, STUCK_CLIENT], { minLength: 1 }),
  violation: sometimes(fc.record({ rule: fc.constantFrom(...INVARIANTS), at: second })),
  end: sometimes(
    fc.record({ reason: fc.constantFrom(...ASKED, 'interrupt', 'memory', 'disk'), at: second }),
  ),
  workloadStopsAt: sometimes(second),
  failsAfterTolerating: sometimes(second),
  isDown: sometimes(fc.constant(true)),
  hasStuckClient: sometimes(fc.constant(true)),
});
type Script = typeof scripts extends fc.Arbitrary<infer Value> ? Value : never;

/** The verdict, and whether the work was done, as the workload itself has seen it. */
async function play(script: Script): Promise<{ isValid: boolean; isDone: boolean }> {
  const { accepted, violation, end, workloadStopsAt = Infinity, isDown, hasStuckClient } = script;
  const world = new EmptyWorld();
  if (isDown) Object.defineProperty(world, 'alive', { value: false });
  const stated = { message: ['seen'], evidence: symptom('', '') };
  const failsAt = accepted.includes('tso.window') ? script.failsAfterTolerating : undefined;
  if (failsAt !== undefined) {
    world.at(failsAt * SECOND_US, () => {
      world.collector.report('tso.window', world.nowUs(), stated);
      throw new Error('a node has panicked');
    });
  }
  if (violation !== undefined) {
    world.at(violation.at * SECOND_US, () => {
      throw new InvariantError(violationOf(violation.rule, world.nowUs(), stated));
    });
  }
  const seen = { successes: 0, hasReachedDeadline: false, hasFinalReads: false, isAsked: true };
  const workload = new Clockwork(world);
  const run = workload.run.bind(workload);
  workload.run = async (ctx, deadline) => {
    await run({ ...ctx, stopping: () => ctx.nowUs() >= workloadStopsAt * SECOND_US }, deadline);
    seen.hasReachedDeadline = deadline.hasPassed;
  };
  workload.finish = async (ctx) => {
    await ctx.sleepUs(SECOND_US);
    seen.hasFinalReads = !hasStuckClient;
  };
  const progress = hasStuckClient
    ? invalid(STUCK_CLIENT, 'stuck', { rule: STUCK_CLIENT })
    : valid(STUCK_CLIENT);
  workload.checker = () => ({ observe() {}, conclude: () => [progress] });
  const { checks } = await runPhases({
    ...simulated(world),
    version: 'v8.5.0',
    case: workload,
    plan: { faults: [] },
    runTimeUs: RUN_SECONDS * SECOND_US,
    random: () => ({ nextInt: () => 0, nextInt63: () => 0n }),
    expectedFindings: accepted,
    observer: {
      ...UNWATCHED,
      operation({ outcome }) {
        if (outcome === 'ok') seen.successes++;
      },
      finishing: () => (end && world.nowUs() >= end.at * SECOND_US ? end.reason : undefined),
      endedEarly({ reason }) {
        seen.isAsked = ASKED.some((asked) => asked === reason);
      },
    },
  });
  const { successes, hasReachedDeadline, hasFinalReads, isAsked } = seen;
  return {
    isValid: compose(checks).verdict === 'valid',
    isDone: successes > 0 && hasReachedDeadline && hasFinalReads && isAsked,
  };
}

describe('green means that the work was done', () => {
  test('a valid run had successes, the end that was asked for, and its final reads', async () => {
    let validRuns = 0;
    await fc.assert(
      fc.asyncProperty(scripts, async (script) => {
        const { isValid, isDone } = await play(script);
        if (isValid) validRuns++;
        if (isValid) expect(isDone).toBe(true);
        // Neither is a run unknown without a reason.
        if (isDone && !script.violation && !script.failsAfterTolerating) expect(isValid).toBe(true);
      }),
      { seed: SEED, numRuns: 200 },
    );
    expect(validRuns).toBeGreaterThan(10);
  });

  test('a run goes on after accepted invariants, and finds a loss behind them', async () => {
    const harmless = fc.subarray(
      [
        { bug: 'tso.windowTooLong', entry: 'tso.window' },
        { bug: 'raft.vote-not-persisted-before-reply', entry: 'raft.durable' },
      ],
      { minLength: 1 },
    );
    await fc.assert(
      fc.asyncProperty(harmless, fc.boolean(), async (defects, losesData) => {
        const { verdict, result } = await runInMemory(
          {
            preset: 'hot',
            runTimeUs: SECOND_US,
            concurrency: 2,
            accounts: 4,
            quotaProbe: 'off',
            nemeses: [],
            bugs: [...defects.map(({ bug }) => bug), ...(losesData ? ['sql.insertLost'] : [])],
            expectedFindings: defects.map(({ entry }) => entry),
          },
          drain,
        );
        expect(verdict.verdict).toBe(losesData ? 'invalid' : 'valid');
        expect(result.tally.transfers).toBeGreaterThan(0);
      }),
      { seed: SEED, numRuns: 3 },
    );
  });

  test('a valid soak has a seed, and none that was cut short, whichever release ran it', () => {
    const seeds = fc.array(fc.constantFrom('done', 'cut short, but stored as valid'), {
      maxLength: 4,
    });
    fc.assert(
      fc.property(seeds, (all) => {
        const results = all.map((seed, at) =>
          sampleResult(String(at + 1), seed === 'done' ? {} : { isCutShort: true }),
        );
        const isDone = all.length > 0 && all.every((seed) => seed === 'done');
        expect(sampleSoakReport(results).verdict).toBe(isDone ? 'valid' : 'unknown');
      }),
      { seed: SEED, numRuns: 30 },
    );
  });

  test('the audit of trackers has examined only the sessions that PROCESSLIST showed', () => {
    const accountings = fc.record(
      {
        keptMemoryBytes: fc.constant(0),
        keptServerDiskBytes: fc.constant(0),
        smallStatement: fc.constant('completed' as const),
        untrackedOperators: fc.constant([]),
      },
      { requiredKeys: [] },
    );
    fc.assert(
      fc.property(fc.array(accountings, { maxLength: 4 }), (all) => {
        const contract = new RunContract();
        for (const accounting of all)
          contract.observe(
            { sql: 'SELECT 1', quotaBytes: 0, ending: 'completed', accounting },
            0,
            1,
          );
        const { examined = 0 } =
          contract.results().find(({ name }) => name === 'quota.audit') ?? {};
        expect(examined).toBe(all.filter((one) => 'keptMemoryBytes' in one).length);
      }),
      { seed: SEED, numRuns: 50 },
    );
  });
});
