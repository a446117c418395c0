import { expect, test } from 'vitest';
import { SECOND_US } from '../../base/time-units.ts';
import { Rng } from '../../cluster/sim/rng.ts';
import {
  ACCEPTED,
  growthOf,
  isLeak,
  type ProcessUsage,
  UNCONNECTED,
  type UsageSample,
  WHOLE,
} from './judge.ts';

type Curve = (second: number) => number;

interface Circumstances {
  readonly stack?: string;
  readonly seconds?: number;
  readonly atRest?: ProcessUsage;
  readonly moment?: (second: number) => Partial<UsageSample>;
}

/** What is said of a process after five minutes: `goroutines leak`, `memory named`. */
function verdictOf(usageAt: (second: number) => ProcessUsage, given: Circumstances = {}): string {
  const { stack = 'main.watch', seconds = 300, atRest = usageAt(seconds), moment } = given;
  const samples = Array.from({ length: 60 }, (_, at): UsageSample => {
    const second = (at * seconds) / 60;
    const calm = { loadUs: second * SECOND_US, faults: 0, isInOutage: false, servers: 3 };
    return { ...calm, usage: usageAt(second), ...moment?.(second) };
  });
  return growthOf({ node: 'tidb-0', samples, atRest, stacks: new Map([['key', stack]]) })
    .map((growth) => `${growth.resource} ${isLeak(growth) ? 'leak' : 'named'}`)
    .join(', ');
}

function goroutines(curve: Curve, connections: Curve = () => 20) {
  return (second: number): ProcessUsage => ({
    goroutines: new Map([['key', Math.floor(curve(second))]]),
    sockets: new Map([['to pd-0', Math.floor(connections(second))]]),
  });
}

const steps: Curve = (second) => Math.floor(second / 30);
const earlySteps: Curve = (second) => steps(Math.min(second, 180));

test.each<[string, Curve, Circumstances?]>([
  ['every second', (s) => 100 + 10 * s],
  ['by one a minute', (s) => s / 60],
  ['beneath bursts', (s) => steps(s) + (s % 40 === 10 ? 500 : 0)],
  ['after a large warm-up', (s) => 5 * Math.min(s, 80) + steps(s)],
  ['from the middle of the run on', (s) => Math.max(0, s - 150)],
  ['in the last of six hours', (s) => Math.max(0, s - 18_000), { seconds: 21_600 }],
  [
    'at each fault until the faults end',
    earlySteps,
    { moment: (s) => ({ faults: earlySteps(s) }) },
  ],
  [
    'and wait elsewhere in each outage',
    (s) => (s % 30 > 15 ? 0 : steps(s)),
    { moment: (s) => ({ isInOutage: s % 30 > 15 }) },
  ],
  ['in gRPC beyond the number of connections', (s) => s, { stack: 'google.golang.org/grpc.wait' }],
])('goroutines that grow %s are a leak', (_, curve, given = {}) => {
  expect(verdictOf(goroutines(curve), given)).toBe('goroutines leak');
});

test.each<[string, Curve, Circumstances?]>([
  ['a pool that fills late', (s) => Math.min(s, 240)],
  ['a pool that fills ever more slowly', (s) => 500 * (1 - Math.exp(-s / 100))],
  ['a pool that is full while faults go on', earlySteps, { moment: (s) => ({ faults: steps(s) }) }],
  ['one jump', (s) => (s > 200 ? 900 : 10)],
  ['a sawtooth', (s) => s % 70],
  ['a slow return to the usual level', (s) => (s < 100 ? 300 : Math.min(300, 3 * (s - 100)))],
  ['a backlog that ends with the load', (s) => s, { atRest: goroutines(() => 5)(0) }],
  ['the first 90 s', (s) => s, { seconds: 90 }],
])('there is no growth in %s', (_, curve, given = {}) => {
  expect(verdictOf(goroutines(curve), given)).toBe('');
});

test('there is no growth in noise, however high it ends', () => {
  const random = new Rng('1', 'noise');
  const noise = goroutines(() => random.nextInt(100));
  const atRest = goroutines(() => 100)(0);
  expect(Array.from({ length: 300 }, () => verdictOf(noise, { atRest })).join('')).toBe('');
});

test.each<[string, Circumstances]>([
  ['idle workers', { stack: 'github.com/tiancaiamao/gp.workerLoop' }],
  ['workers of statements', { stack: 'github.com/pingcap/tidb/pkg/store/copr.(*worker).run' }],
  ['a few streams', { stack: 'go.etcd.io/etcd/server/v3/v3rpc.(*serverWatchStream).sendLoop' }],
  ['goroutines for new servers', { moment: (s) => ({ servers: steps(s) }) }],
])('%s are only named', (_, given) => {
  expect(verdictOf(goroutines(steps), given)).toBe('goroutines named');
});

test('the goroutines of connections are a leak only if they outlive them', () => {
  const stack = 'net/http.(*persistConn).writeLoop';
  expect(
    verdictOf(
      goroutines(steps, () => 2),
      { stack },
    ),
  ).toBe('goroutines leak');
  expect(verdictOf(goroutines(steps, steps), { stack })).toBe('goroutines named, sockets named');
});

test.each([
  ['sockets', UNCONNECTED, 1, 'leak'],
  ['sockets', 'to tikv-0', 4, 'leak'],
  ['sockets', ACCEPTED, 4, 'named'],
  ['memory', WHOLE, 2 ** 25, 'named'],
  ['files', WHOLE, 4, 'named'],
  ['threads', WHOLE, 4, 'named'],
])('the verdict on %s %s in steps of %i is: %s', (resource, part, by, verdict) => {
  const usageAt = (s: number): ProcessUsage => ({ [resource]: new Map([[part, by * steps(s)]]) });
  expect(verdictOf(usageAt)).toBe(`${resource} ${verdict}`);
});
