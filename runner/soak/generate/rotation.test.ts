import { expect, test } from 'vitest';
import { CASES } from '../../../cases/index.ts';
import { withLocalLoad } from '../../../extensions/servers/soak/local-load.ts';
import { ALL_CASES } from '../all-cases.ts';
import { GENERATOR_VERSION, type Swarm } from '../swarm.ts';
import { LOCAL_RUNS } from '../swarm-run-time.ts';
import { caseOfSeed, withSearchFirst } from './rotation.ts';

const LOCAL = { target: 'local' };

function seedsFrom(first: number, length: number): string[] {
  return Array.from({ length }, (_, at) => String(first + at));
}

test(`a local soak of ${ALL_CASES} cases begins with the search, from any four seeds`, () => {
  for (const first of seedsFrom(7_000_000, 30)) {
    const seeds = seedsFrom(Number(first), 4);
    const ordered = withSearchFirst(seeds);
    expect(caseOfSeed(ordered[0] as string, LOCAL)).toBe('memory');
    expect(ordered.toSorted()).toEqual(seeds);
  }
});

test('a local soak still runs every case', () => {
  const cases = seedsFrom(1, 23).map((seed) => caseOfSeed(seed, LOCAL));
  expect(new Set(cases)).toEqual(new Set(Object.keys(CASES)));
});

test.each([
  ['v8.5.5', 'on'],
  ['v7.5.0', undefined],
])('on TiDB %s, the quota probe of every other local seed is %s', (version, quotaProbe) => {
  const swarm: Swarm = {
    pins: LOCAL,
    nemeses: [],
    runTime: LOCAL_RUNS,
    version,
    draws: GENERATOR_VERSION,
  };
  for (const name of Object.keys(CASES).filter((each) => each !== 'memory'))
    expect(withLocalLoad('1', name, {}, swarm).quotaProbe, name).toBe(quotaProbe);
});
