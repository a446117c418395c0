import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { temporaryFolder } from '../../../testing/commands/temporary-folder.ts';
import { plainSoak } from '../plain-soak.ts';
import { GENERATOR_VERSION } from '../swarm.ts';
import { SOAK_FILES, SoakFolder } from './soak-folder.ts';

test('soak.json stores the generator version under its released name, draws', () => {
  const plan = plainSoak();
  const folder = SoakFolder.create(temporaryFolder(), undefined, plan, '1..2');
  const { swarm } = JSON.parse(readFileSync(folder.file(SOAK_FILES.record), 'utf8')).plan;
  expect(swarm.draws).toBe(GENERATOR_VERSION);
  expect(swarm).not.toHaveProperty('generatorVersion');
  expect(SoakFolder.open(folder.path).record.plan).toEqual(plan);
});
