import { cpSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { keptScenarios, run, simulate } from '../../library/index.ts';
import type { ShrinkReport } from '../../reports/model/shrink-report.ts';
import { programIn } from '../../testing/commands/in-process.ts';
import { PROGRAM } from '../../testing/commands/program.ts';
import { temporaryFolder } from '../../testing/commands/temporary-folder.ts';
import { keepRun } from './keep.ts';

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

  const alone = await wavetank(clone, `soak --scenario=${scenario} --bug=none --concurrency=1`);
  expect([alone.exitCode, alone.stdout]).toEqual([3, expect.stringContaining('concurrency: 2')]);

  // Scenarios of 0.11.0 have no load.
  writeFileSync(config, kept.replace(/trace-version: \d+, load: \{.*?\}/, 'trace-version: 1'));
  const later = await wavetank(clone, `soak --scenario=${scenario} --bug=none --json`);
  expect(JSON.parse(later.stdout).scenarios[0].seeds).toBe(5);
});

test('the panic of TiDB issue 32624 is valid after each fix, and unknown without its table or fault', async () => {
  const project = temporaryFolder();
  const file = join(project, 'harness.config.yaml');
  const [config, plan] = [join(project, 'config.yaml'), join(project, 'plan.yaml')];
  const cluster = 'scale: 1/1024, tidb: 1, tikv: 1, pd: 1, tidb-version: v5.5.0-nightly';
  const ledger = 'rows: 10500000, accounts: 2625000, concurrency: 1, quota-probe: off';
  writeFileSync(config, `seed: 77\nrun-time: 10ms\ncluster: { ${cluster} }\nledger: { ${ledger} }`);
  writeFileSync(plan, 'faults: [{ at: 0s, until: 5ms, fault: pause, target: pd-0 }]');
  const { name } = await keepRun({ check: 'quota.no-panic', config, plan } as ShrinkReport, file);
  const exitCodes = {
    'run --seed=77': 1,
    'run --tidb-version=v8.5.0': 0,
    'soak --mem-quota=4GB --jobs=1': 0,
    'run --executor-concurrency=1': 0,
    'run --rows=3M': 3,
    'run --mem-quota=4GB --nemesis=none': 3,
  };
  for (const [line, exitCode] of Object.entries(exitCodes)) {
    const result = await wavetank(project, `${line} --scenario=${name}`);
    expect(result.exitCode, `${line}: ${result.stdout}${result.stderr}`).toBe(exitCode);
  }
});
