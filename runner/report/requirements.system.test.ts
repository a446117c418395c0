import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { SITUATION_NAMES } from '../../rules/situations.ts';
import { programIn } from '../../testing/commands/in-process.ts';
import { PROGRAM } from '../../testing/commands/program.ts';
import { temporaryFolder } from '../../testing/commands/temporary-folder.ts';
import { refusalByCase } from '../settings/fates.ts';
import { provocationFor } from '../settings/provocation.ts';
import { SETTING_LIST } from '../settings/settings.ts';

const LIGHT = '--no-config --concurrency=2 --transfers-per-second=2';

function wavetank(line: string, folder = temporaryFolder()) {
  return programIn(folder, PROGRAM, line.split(' '));
}

describe('named faults', () => {
  const SIX = [
    'random_kill',
    'kill_tikv_1node_5min',
    'shuffle-leader-scheduler',
    'shuffle-region-scheduler',
    'random-merge-scheduler',
    'subcritical_skews',
  ];

  test('each of six nemeses acts in a run of two minutes', async () => {
    const flags = `--seed=1 --run-time=2m --tikv-replicas=4 --scale=1/1024 --nemesis=${SIX.join()}`;
    const { stdout } = await wavetank(`run ledger ${flags} ${LIGHT} --json`);
    const { verdict, counters } = JSON.parse(stdout);
    expect(Object.keys(counters.faults.byNemesis).sort()).toEqual(SIX.toSorted());
    expect(verdict).toBe('valid');
  });

  // With a store for each replica and no more, no peer can move.
  const IDLE = `--run-time=5s --tikv-replicas=3 --nemesis=pause,shuffle-region-scheduler ${LIGHT}`;

  test.each(['run bank --seed=1', 'soak bank --seeds=1..2'])(
    '%s is unknown if a nemesis never acted',
    async (command) => {
      const { exitCode, stdout } = await wavetank(`${command} ${IDLE}`);
      expect(stdout).toMatch(/unknown.*shuffle-region-scheduler never acted/s);
      expect(exitCode).toBe(3);
    },
  );

  test('only the combination whose nemesis never acted is unknown', async () => {
    const folder = temporaryFolder();
    const scenario = `case: bank, run-time: 5s, cluster: { tikv: 3 }, matrix: { nemesis: [pause, shuffle-region-scheduler] }`;
    writeFileSync(join(folder, 'harness.config.yaml'), `scenarios:\n  one: { ${scenario} }\n`);
    const { stdout } = await wavetank('soak --json --seeds=1..', folder);
    const [{ verdict, combinations }] = JSON.parse(stdout).scenarios;
    expect(verdict).toBe('unknown');
    expect(combinations).toMatchObject([{ verdict: 'valid' }, { verdict: 'unknown' }]);
  });

  test('a step of a plan need act in only one combination of its scenario', async () => {
    const folder = temporaryFolder();
    const plan =
      '[{ at: 0s, until: 1s, fault: pause, target: tikv-1 }, { at: 3s, until: 4s, during: spill, fault: pause, target: tidb-0 }]';
    const ledger = '{ accounts: 2000, concurrency: 2, memory-mix: sort=1, quota-probe: off }';
    const verdictWith = async (values: string): Promise<string> => {
      const matrix = `{ memory.tmp-storage: [${values}] }`;
      const scenario = `run-time: 12s, cluster: { tidb: 1 }, ledger: ${ledger}, plan: ${plan}, matrix: ${matrix}`;
      writeFileSync(join(folder, 'harness.config.yaml'), `scenarios:\n  one: { ${scenario} }\n`);
      return JSON.parse((await wavetank('soak --json --seeds=1..', folder)).stdout).verdict;
    };
    expect([await verdictWith('on, off'), await verdictWith('off')]).toEqual(['valid', 'unknown']);
  });

  test('a soak gives a named shuffle of regions a spare store', async () => {
    const flags = `--seeds=1..3 --run-time=5s --nemesis=shuffle-region-scheduler ${LIGHT}`;
    const { stdout } = await wavetank(`soak bank ${flags} --json`);
    expect(JSON.parse(stdout).counters.faults.byNemesis).toEqual({ 'shuffle-region-scheduler': 3 });
  });

  test('a run says at its start which run time gives every nemesis a turn', async () => {
    const command = `run bank --seed=1 --nemesis=kill_tikv_1node_5min,pause ${LIGHT}`;
    const short = await wavetank(`${command} --stop-at=12s`);
    const [, advised] = /no turn for pause, .* unknown: use (\S+)/.exec(short.stderr) ?? [];
    expect(short.exitCode).toBe(3);
    expect((await wavetank(`${command} ${advised}`)).exitCode).toBe(0);
  });

  const NEVER = 'after: { event: merge }, fault: kill, target: tikv-0';
  const scheduler = (name: string) =>
    `fault: scheduler, target: pd, parameters: { scheduler: ${name} }`;
  const RUN = 'run bank --seed=1';

  test.each([
    [RUN, NEVER, 3, 'kill of tikv-0 after merge never acted'],
    [RUN, `${NEVER}, nemesis: mine`, 3, 'kill of tikv-0 after merge never acted'],
    [RUN, NEVER.replace('tikv-0', 'random-tikv'), 3, 'by_hand_2 never acted'],
    [RUN, `${NEVER}, nemesis: random_kill`, 0, 'valid'],
    [RUN, scheduler('balance-leader-scheduler'), 3, 'balance-leader-scheduler never acted'],
    [RUN, scheduler('evict-leader-scheduler-99'), 3, 'no store has the id 99'],
    [RUN, scheduler('evict-slow-store-scheduler'), 2, 'only balance-leader-scheduler, '],
    ['soak bank --seeds=1..2', scheduler('hot-region-scheduler'), 2, 'has no scheduler'],
    ['soak bank --seeds=1..2', NEVER, 3, 'kill of tikv-0 after merge never acted'],
    ['soak bank --seeds=1..2', 'fault: pause, target: [tidb-0, pd-0]', 0, 'valid'],
  ])(
    '%s with a fault that acts and with { %s } exits with %d',
    async (command, step, code, text) => {
      const folder = temporaryFolder();
      const acting = '{ at: 0s, until: 2s, fault: pause, target: tikv-1 }';
      writeFileSync(
        join(folder, 'plan.yaml'),
        `faults: [${acting}, { at: 1s, until: 2s, ${step} }]`,
      );
      const { stdout, stderr, exitCode } = await wavetank(
        `${command} --run-time=3s --plan=plan.yaml ${LIGHT}`,
        folder,
      );
      expect((stdout + stderr).replaceAll(/\s+/g, ' ')).toContain(text);
      expect(exitCode).toBe(code);
    },
  );
});

describe('require', () => {
  test("the cluster's own start satisfies no situation", async () => {
    const required = '--require=leader-transfer,election,split';
    const { exitCode, stdout } = await wavetank(
      `run ledger --seed=1 --run-time=1s --nemesis=none ${required} ${LIGHT}`,
    );
    expect(stdout).toMatch(/never arose: leader-transfer .*; election .*; split /);
    expect(exitCode).toBe(3);
  });

  test.each(['bank', 'memory', 'ledger'])(
    'the advice for %s has only flags of its case',
    (name) => {
      for (const situation of SITUATION_NAMES) {
        const { case: advised = name, ...flags } = provocationFor(situation, {
          case: name,
          settings: {},
        });
        const settings = SETTING_LIST.filter(([, { flag }]) => flag in flags);
        expect(settings.filter(([setting]) => refusalByCase(advised, setting))).toEqual([]);
      }
    },
  );

  test('the advice omits what the run has, and keeps its nemeses', () => {
    const settings = { quotaProbe: 'on', nemeses: ['mix'], runTimeUs: 3600e6 } as const;
    const run = { case: 'ledger', settings };
    expect(provocationFor('spill', run)).toEqual({});
    expect(provocationFor('recovery', run)).toEqual({});
    expect(provocationFor('commit-outcomes', run)).toEqual({});
    expect(provocationFor('log', run)).toEqual({ 'oom-action': 'log' });
    expect(provocationFor('split', run)).toEqual({ nemesis: 'mix,region-shuffle' });
  });
});
