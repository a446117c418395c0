/** Seeds of a plain soak that once failed `progress.recovery` without a seeded defect. */

import { expect, test } from 'vitest';
import { UNWATCHED } from '../../runner/phases/input-and-result.ts';
import { runPhases } from '../../runner/phases/run-phases.ts';
import { drain } from '../../runner/run/drain.ts';
import type { Settings } from '../../runner/settings/settings.ts';
import { assemble } from '../../runner/simulation/assemble.ts';
import { optionsOfPlainSeed } from '../../runner/soak/plain-soak.ts';
import { compose } from '../checker.ts';

const OLD_VERSION: Settings = { profile: 'v5.5.0-nightly', knownPanic: 'expect' };

test.each<[title: string, seed: number, caseName: string, outcome: string, pins?: Settings]>([
  ['follower reads of an idle region stay fast', 62001799, 'list-append', 'recovered'],
  ['the deadlock detector moves away from a dead store', 62002006, 'rw-register', 'recovered'],
  [
    'commits may block each other until a TTL expires',
    62001859,
    'register',
    'conflicting commits',
    OLD_VERSION,
  ],
  ['an index lookup after a write stays fast', 62002034, 'ledger', 'recovered'],
  ['one lucky window does not limit what growth explains', 63002455, 'monotonic', 'growth'],
])('%s', async (_title, seed, caseName, outcome, pins = {}) => {
  const options = optionsOfPlainSeed(seed, undefined, pins);
  // Another generator would give the seed other settings.
  expect(options.case).toBe(caseName);
  const { checks, recovery = [] } = await runPhases(assemble(options, UNWATCHED, drain));
  expect(compose(checks)).toMatchObject({ verdict: 'valid', cause: '' });
  expect(recovery.map(({ result, reason }) => reason ?? result).at(-1)).toContain(outcome);
});
