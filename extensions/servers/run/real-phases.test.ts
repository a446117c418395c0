import { expect, test } from 'vitest';
import type { Injector } from '../../../nemesis/inject/inject.ts';
import { resolveOptions } from '../../../runner/settings/options.ts';
import type { RealWorld } from '../observe/real-world.ts';
import { RealPhases } from './real-phases.ts';

test.each<[string, { isGone?: true; lost?: string; healFailure?: string }, string | undefined]>([
  ['goes on while a server is left', {}, undefined],
  ['ends when none is left', { isGone: true }, 'no server was left'],
  ['names a failed heal before its effect', { isGone: true, healFailure: 'no heal' }, 'no heal'],
  ['names a loss of control first', { lost: 'no lease', healFailure: 'no heal' }, 'no lease'],
])('a run on real servers %s', (_, { isGone = false, lost, healFailure }, obstacle) => {
  const world = {
    version: { product: 'MariaDB' },
    source: { nodeCount: 1 },
    reports: {},
    servers: { isGone: () => isGone, lostControl: () => lost },
  } as unknown as RealWorld;
  const options = resolveOptions('bank', {}, () => '1');
  const phases = new RealPhases(
    world,
    true,
    options,
    { shortfalls: [], omitted: [] },
    () => {},
    undefined,
  );
  expect(phases.obstacle({ healFailure } as Injector)).toBe(obstacle);
});
