import { basename, join } from 'node:path';
import { expect, test } from 'vitest';
import { temporaryFolder } from '../../../testing/commands/temporary-folder.ts';
import { plainSoak } from '../plain-soak.ts';
import { SOAK_FILES, SoakFolder } from './soak-folder.ts';

test('soak.json of format 1 calls the generator version draws', () => {
  const plan = plainSoak();
  const folder = SoakFolder.create(temporaryFolder(), undefined, plan, '1..2');
  expect(SoakFolder.open(folder.path).record.plan).toEqual(plan);
  const { generatorVersion: draws, ...swarm } = plan.swarm;
  const stored = { ...folder.record, plan: { ...plan, swarm: { ...swarm, draws } } };
  folder.write(SOAK_FILES.record, JSON.stringify(stored));
  expect(SoakFolder.open(folder.path).record.plan).toEqual(plan);
});

test('the last soak is the one that began last, whatever its name', () => {
  const out = temporaryFolder();
  for (const [name, day] of [
    ['short-42', 1],
    ['20270102T000000Z', 2],
  ] as const) {
    const folder = SoakFolder.create(out, join(out, 'soak', name), plainSoak(), '1');
    const startedAt = `2027-01-0${day}T00:00:00.000Z`;
    folder.write(SOAK_FILES.record, JSON.stringify({ ...folder.record, startedAt }));
  }
  expect(basename(SoakFolder.find(out, 'last').path)).toBe('20270102T000000Z');
});
