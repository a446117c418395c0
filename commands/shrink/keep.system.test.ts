import { cpSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { keptScenarios, run, simulate } from '../../library/index.ts';
import { TRACE_VERSION } from '../../runner/store/version.ts';
import { programIn } from '../../testing/commands/in-process.ts';
import { PROGRAM } from '../../testing/commands/program.ts';
import { temporaryFolder } from '../../testing/commands/temporary-folder.ts';

const CONFIG = `# The user's own comment.
scenarios:
  # About this scenario.
  small: { case: register, run-time: 100ms, for: 1s }
`;

function wavetank(folder: string, line: string) {
  return programIn(folder, PROGRAM, line.split(' '));
}

test('a kept failure fails without the store, and passes without its defect', async () => {
  const [project, clone] = [temporaryFolder(), temporaryFolder()];
  writeFileSync(join(project, 'harness.config.yaml'), CONFIG);
  const flags = '--run-time=200ms --concurrency=4 --preset=hot --bug=txn.pointGetSkipsLock';
  expect((await wavetank(project, `run bank --seed=1 ${flags}`)).exitCode).toBe(1);
  // The user's changes to an earlier shrunk run are neither lost, nor part of the kept scenario.
  const earlier = JSON.parse((await wavetank(project, 'shrink --json')).stdout);
  writeFileSync(join(project, earlier.config), 'case: register');
  const { stdout } = await wavetank(project, 'shrink --keep --json');
  const shrunk = JSON.parse(stdout);
  expect(readFileSync(join(project, earlier.config), 'utf8')).toBe('case: register');
  const { stdout: ofShrunk } = await wavetank(
    project,
    `run --config=${shrunk.config} --plan=${shrunk.plan} --json`,
  );
  rmSync(join(project, 'store'), { recursive: true });

  // A key at the top must not change the kept run.
  const config = join(clone, 'harness.config.yaml');
  cpSync(join(project, 'harness.config.yaml'), config);
  const kept = `${readFileSync(config, 'utf8')}cluster: { async-commit: off, tikv: 5 }\n`;
  writeFileSync(config, kept);
  expect(kept.replace(/ {2}bank.balances:\n( {4}.*\n)+/, '')).toContain(CONFIG);
  expect(kept).toMatch(/require: \[ total-balance/);
  const night = await wavetank(clone, 'soak --no-shrink --jobs=1 --folder=night');
  expect(night.stdout).toMatch(/✗ bank.balances .*\n +the kept failure has returned/);
  const [first = ''] = readFileSync(join(clone, 'night/ledger.ndjson'), 'utf8').split('\n');
  expect(JSON.parse(first).hash).toBe(JSON.parse(ofShrunk).hash);
  expect(readFileSync(join(clone, 'night/junit.xml'), 'utf8').match(/<failure/g)).toHaveLength(1);

  const [scenario = ''] = await keptScenarios(config);
  const { text } = await run({ config, scenario, out: join(clone, 'store') });
  expect(text).toMatch(/^✗ invalid: corrupt data/);
  expect((await simulate({ config, scenario, bug: 'none' })).verdict).toBe('valid');

  writeFileSync(config, kept.replace(`trace-version: ${TRACE_VERSION}`, 'trace-version: 1'));
  const later = await wavetank(clone, `soak --scenario=${scenario} --bug=none --json`);
  expect(JSON.parse(later.stdout).scenarios[0].seeds).toBe(5);
});
