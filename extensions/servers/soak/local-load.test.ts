import { expect, test } from 'vitest';
import { CASES } from '../../../cases/index.ts';
import { GENERATOR_VERSION, type Swarm } from '../../../runner/soak/swarm.ts';
import { LOCAL_RUNS } from '../../../runner/soak/swarm-run-time.ts';
import { withLocalLoad } from './local-load.ts';

test.each([
  ['v8.5.5', 'on'],
  ['v7.5.0', 'on'],
  ['v6.5.3', undefined],
])('on TiDB %s, the quota probe of every other local seed is %s', (version, quotaProbe) => {
  const swarm: Swarm = {
    pins: { target: 'local' },
    nemeses: [],
    runTime: LOCAL_RUNS,
    version,
    generatorVersion: GENERATOR_VERSION,
  };
  for (const name of Object.keys(CASES).filter((each) => each !== 'memory'))
    expect(withLocalLoad('1', name, {}, swarm).quotaProbe, name).toBe(quotaProbe);
});
