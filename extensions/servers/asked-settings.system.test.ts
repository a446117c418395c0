/** What a configuration asks of servers that cannot give all of it. */

import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { describe, expect, onTestFinished, test } from 'vitest';
import { PROGRAM } from '../../testing/commands/program.ts';
import { LocalMachine } from './testing/local-machine.ts';
import { serveMock } from './testing/served-mock.ts';

function commandsOn(machine: LocalMachine, config: string) {
  writeFileSync(join(machine.folder, 'harness.config.yaml'), config);
  const options = {
    cwd: machine.folder,
    env: machine.environment,
    all: true,
    reject: false,
  } as const;
  return (line: string) => execa(process.execPath, [PROGRAM, ...line.split(' ')], options);
}

describe('an existing server', () => {
  /** The mock lacks some of the SQL that a seed could draw. */
  const PLAIN_SQL = 'transactions: { txn-styles: [update], table-features: [index] }\n';

  async function withConfig(config: string) {
    const machine = new LocalMachine('mock-tidb');
    const { address, stop } = await serveMock(machine.folder);
    onTestFinished(stop);
    const wavetank = commandsOn(machine, config);
    return { machine, wavetank: (line: string) => wavetank(`${line} --target=${address}`) };
  }

  test.each([
    ['nemesis: [schema_changes]', /:4:\d+ scenarios.one.nemesis: .*cannot inject faults/],
    ['matrix: { cluster.tidb-version: [v6.5.0, v8.5.0] }', /:4:\d+ .*tidb-version: works only/],
    ['memory: { oom-action: log }', /:4:\d+ scenarios.one.memory.oom-action: works only/],
  ])('refuses a scenario with %s at its line', async (key, message) => {
    const { wavetank } = await withConfig(`scenarios:\n  one:\n    case: bank\n    ${key}\n`);
    for (const command of ['soak', 'run --scenario=one']) {
      const { exitCode, all } = await wavetank(command);
      expect([exitCode, all]).toEqual([2, expect.stringMatching(message)]);
    }
  });

  test('gets the quota of each combination', async () => {
    const { wavetank } = await withConfig(
      `${PLAIN_SQL}scenarios:\n  quotas:\n    case: bank\n    run-time: 1s\n    matrix: { memory.quota: [1KB, 16MB] }\n`,
    );
    const { stdout } = await wavetank('soak --json --quiet --no-shrink --timeout=40s');
    const [small, large] = JSON.parse(stdout).scenarios[0].combinations;
    expect(small.verdict).not.toBe('valid');
    expect(large.verdict).toBe('valid');
  });

  test('leaves out the keys that describe the simulation, and says so once', async () => {
    const { machine, wavetank } = await withConfig(
      `${PLAIN_SQL}nemesis: [random_kill]\ncluster: { tikv: 4 }\nmemory: { quota: 16MB }\n`,
    );
    const said = /nemesis, cluster.tikv of the configuration/g;
    const run = await wavetank('run bank --seed=1 --run-time=1s');
    expect([run.exitCode, run.all.match(said)?.length]).toEqual([0, 1]);
    const page = /^report: (.*)/m.exec(run.all)?.[1] ?? '';
    const record = JSON.parse(readFileSync(join(machine.folder, page, '../run.json'), 'utf8'));
    expect(record.options.memory).toEqual({ memQuotaBytes: 16 * 2 ** 20 });
    const soak = await wavetank('soak bank --run-time=1s --seeds=1..2');
    expect([soak.exitCode, soak.all.match(said)?.length]).toEqual([0, 1]);
  });
});

describe('a local TiDB without PD and TiKV', () => {
  const SCENARIO = `scenarios:
  issue:
    run-time: 2s
    cluster: { tikv: 4 }
    ledger: { accounts: 20, concurrency: 2, transfers-per-second: 5, quota-probe: off }
    nemesis: [random_kill, shuffle-leader-scheduler]
`;

  test('refuses the nodes and faults that need them, with flags that make the scenario run', async () => {
    const wavetank = commandsOn(new LocalMachine('mock-tidb'), SCENARIO);
    const command = 'run --scenario=issue --seed=1 --target=local';
    const refused = await wavetank(command);
    expect(refused.exitCode).toBe(2);
    expect(refused.all).toContain(
      'needed for tikv-replicas, random_kill, shuffle-leader-scheduler',
    );
    expect((await wavetank('soak --target=local')).all).toContain('needed for tikv-replicas');
    const [, flags] = /embedded store, add (.*)/.exec(refused.all) ?? [];
    expect(flags).toBe('--tikv-replicas=1 --nemesis=none');
    const { all, exitCode } = await wavetank(`${command} ${flags}`);
    expect([exitCode, all]).toEqual([0, expect.stringContaining('alone, on its embedded storage')]);
  });

  test('refuses a plan with a fault of a store, and a soak of all cases', async () => {
    const plan = 'plan:\n  - { at: 0s, until: 1s, fault: kill, target: tikv-0 }\n';
    const wavetank = commandsOn(new LocalMachine('mock-tidb'), plan);
    const { all } = await wavetank('run --target=local --run-time=2s');
    expect(all).toMatch(/needed for the faults of the plan.*add --nemesis=none/s);
    const ofAll = await wavetank('soak all --target=local --no-config');
    expect([ofAll.exitCode, ofAll.all]).toEqual([2, expect.stringContaining('tidb-server alone')]);
  });
});
