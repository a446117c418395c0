/**
 * Runs the plans of recordings from a real cluster, and compares what clients see: errors, lost
 * connections and durations. `recorded/` is from source builds of TiKV v8.5.5, and of the master
 * branches of TiDB and PD.
 */
import { beforeAll, expect, test } from 'vitest';
import { type Observation, realObservations } from './recording.ts';
import { SimulatedClients } from './simulated-clients.ts';

/** Tolerances in seconds. A real retry takes time of its own, which no backoff budget counts. */
const BUDGET = 5;
/** An election timeout is random within 10 s, and so is the sum of the backoffs for PD. */
const RANDOM = 10;
const IMMEDIATE = 0.2;
/** The refresh interval of 10 s, plus the 9 s by which the cache expires earlier after v8.5. */
const EXPIRY = 19;

const ALL = ['point', 'scan', 'update'];

type Recording = 'outages' | 'leader-kills';
type Period = readonly [Recording, fromSeconds: number, untilSeconds: number];

let simulated: Record<Recording, Observation[]>;

beforeAll(async () => {
  const outages = new SimulatedClients('1');
  void outages.moveLeaders(15, 'tikv-2');
  void outages.moveLeaders(125, 'tikv-0');
  void outages.commit(192);
  void outages.commit(402);
  void outages.lock(557, 'hold', 0);
  void outages.lock(561, 'waiter', 1);
  const kills = new SimulatedClients('1');
  void kills.moveLeaders(3, 'tikv-2');
  void kills.moveLeaders(45, 'tikv-0');
  void kills.moveLeaders(90, 'tikv-2');
  void kills.commit(97);
  simulated = {
    outages: await outages.run('outages', 610),
    'leader-kills': await kills.run('leader-kills', 230),
  };
});

/** The real and the simulated executions of a statement that began in a period. */
function executions([name, from, until]: Period, wanted: string): [Observation[], Observation[]] {
  const matches = ({ statement, atSeconds, seconds }: Observation): boolean =>
    statement === wanted && atSeconds - seconds >= from && atSeconds - seconds < until;
  return [realObservations(name).filter(matches), simulated[name].filter(matches)];
}

function expectNear(actual: number | undefined, real: number | undefined, tolerance: number): void {
  expect(Math.abs(Number(actual) - Number(real)), `${actual} s, real: ${real} s`).toBeLessThan(
    tolerance,
  );
}

test.each<[title: string, Period, statements: string[], tolerance: number]>([
  ['the kill of a follower delays nothing', ['outages', 0, 189], ALL, IMMEDIATE],
  ['the kill of a leader delays statements', ['leader-kills', 0, 90], ALL, RANDOM],
  ['statements fail with 9005 while two stores are down', ['outages', 189, 310], ALL, BUDGET],
  ['a COMMIT whose leader is down fails with 9005', ['outages', 189, 310], ['COMMIT'], BUDGET],
  ['the connection stays open after a COMMIT', ['outages', 0, 610], ['after COMMIT'], IMMEDIATE],
  ['a leader without a quorum fails reads', ['leader-kills', 94, 185], ['point', 'scan'], RANDOM],
  [
    'its writes succeed when the quorum returns',
    ['leader-kills', 94, 185],
    ['update', 'COMMIT'],
    RANDOM,
  ],
  ["the kill of PD's leader delays all but point reads", ['outages', 359, 399], ALL, RANDOM],
  ['point reads work for 80 s without PD', ['outages', 399, 480], ['point'], IMMEDIATE],
  ['the lock of a killed TiDB expires', ['outages', 550, 610], ['hold', 'waiter'], BUDGET],
])('%s, as on the real cluster', (_title, period, statements, tolerance) => {
  for (const statement of statements) {
    const [real, actual] = executions(period, statement);
    expect(actual).toMatchObject(real.map(({ outcome }) => ({ statement, outcome })));
    for (const [at, { seconds }] of real.entries())
      expectNear(actual[at]?.seconds, seconds, tolerance);
  }
});

test('point reads fail at once when the cached safe point expires, and recover with PD', () => {
  const [real, actual] = executions(['outages', 399, 610], 'point');
  expectNear(actual[0]?.atSeconds, real[0]?.atSeconds, EXPIRY);
  expectNear(actual.at(-1)?.atSeconds, real.at(-1)?.atSeconds, RANDOM);
  for (const { outcome, seconds } of actual) {
    expect(outcome).toBe(real[0]?.outcome);
    expectNear(seconds, real[0]?.seconds, IMMEDIATE);
  }
});

// PD returns just as the backoff budget runs out, so each statement can have either outcome.
test.each(['update', 'scan', 'COMMIT'])('%s waits about 100 s for a timestamp', (statement) => {
  const [[real], [actual]] = executions(['outages', 399, 410], statement);
  expect(actual?.outcome).toMatch(/^ok|^ERR 9001/);
  expectNear(actual?.seconds, real?.seconds, RANDOM);
});
