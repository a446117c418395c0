import { describe, expect, test } from 'vitest';
import { ContractChecker } from '../../../checker/contract/contract-checker.ts';
import type { ExecutionRecord } from '../../../checker/contract/execution.ts';
import type { ContractFinding } from '../../../checker/contract/finding.ts';
import type { Label } from '../../../rules/label.ts';
import { notRepeated } from '../findings/repeater.ts';
import type { Baseline } from '../findings/script-runner.ts';
import { type LabelledFinding, labelByScripts, type ScriptRepeater } from './by-script.ts';
import { SearchSamples } from './samples.ts';

/** Whether an execution fails, by its statement, its quota, and what has preceded it. */
type Defect = (
  sql: string,
  state: { restarts: number; tables: number; executions: number; quotaBytes: number },
) => boolean;

function repeaterWith(fails: Defect, obstacle?: string): ScriptRepeater {
  const state = { restarts: 0, tables: 0, executions: 0 };
  return {
    begin: () => void state.restarts++,
    forgetTables: () => void state.tables++,
    withValues: async (finding) => finding,
    baselineOf: async (repro) => obstacle ?? (repro as Baseline),
    async execute(finding, { scenario }) {
      const failed = Number(fails(scenario.sql, { ...state, quotaBytes: scenario.quotaBytes }));
      state.executions++;
      return { rate: { failed, of: 1 }, finding, others: [] };
    },
  };
}

const scenarioOf = (sql: string) => ({ setup: [], settings: [], past: [], sql, quotaBytes: 4096 });

function leakOf(sql: string, ending: ExecutionRecord['ending']): ExecutionRecord {
  const scenario = scenarioOf(sql);
  return { sql, quotaBytes: 4096, ending, operators: ['Sort'], leakedFiles: 1, scenario };
}

async function labelOf(
  build: ScriptRepeater,
  base: ScriptRepeater,
  records = [leakOf('SELECT 1', 'cancelled')],
): Promise<LabelledFinding | undefined> {
  const [checker, samples] = [new ContractChecker(), new SearchSamples()];
  for (const record of records) samples.add(record, checker.add(record, 0));
  const [finding] = checker.findings() as [ContractFinding];
  let result: LabelledFinding | undefined;
  let nowUs = 0;
  await labelByScripts([[finding, ...samples.furtherScripts(finding)]], {
    pairs: [{ build, base }],
    untilUs: 60e6,
    nowUs: () => (nowUs += 1e5),
    stopping: () => false,
    labelled(one) {
      result = one;
    },
  });
  return result;
}

const [always, never] = [() => repeaterWith(() => true), () => repeaterWith(() => false)];

test('a script that fails on the build alone is a regression', async () => {
  const { label } = (await labelOf(always(), never())) ?? {};
  expect(label).toMatchObject({ name: 'regression', fails: true, chance: 0.01 });
});

test('a script that fails on both is inherited after one repetition on each', async () => {
  const once = { failed: 1, of: 1 };
  const { label } = (await labelOf(always(), always())) ?? {};
  expect(label).toMatchObject({ name: 'inherited', fails: false, build: once, base: once });
});

test('a defect that the base shows under another quota is inherited', async () => {
  const base = repeaterWith((_, { quotaBytes }) => quotaBytes <= 1024);
  expect((await labelOf(always(), base))?.label).toMatchObject({
    name: 'inherited',
    fails: false,
    reason: expect.stringMatching(
      /0 of 8 on the base; the base fails too, under a quota of 1.0 KiB/,
    ),
  });
});

test('a script that fails on neither is unconfirmed', async () => {
  const { label } = (await labelOf(never(), never())) ?? {};
  expect(label).toMatchObject({ name: 'unconfirmed', fails: false, base: { of: 30 } });
});

test('a single failure on the build does not fail the run', async () => {
  const once = repeaterWith((_, { executions }) => executions === 0);
  const { label } = (await labelOf(once, never())) ?? {};
  expect(label).toMatchObject({ name: 'unconfirmed', fails: false, build: { failed: 1 } });
});

test('a failure that a restart removes is no regression', async () => {
  const damaged = repeaterWith((_, { restarts }) => restarts === 0);
  expect((await labelOf(damaged, never()))?.label.fails).toBe(false);
});

test('a difference that lasts only as long as two sets of tables is no regression', async () => {
  const base = repeaterWith((_, { tables }) => tables >= 2);
  expect((await labelOf(always(), base))?.label.name).toBe('inherited');
});

test('a regression is found among many inherited executions with its signature', async () => {
  const inherited = Array.from({ length: 20 }, (_, at) => leakOf(`SELECT ${at}`, 'cancelled'));
  const records = [...inherited, leakOf('SELECT spilled', 'spilled')];
  const base = repeaterWith((sql) => sql !== 'SELECT spilled');
  expect(await labelOf(always(), base, records)).toMatchObject({
    sql: 'SELECT spilled',
    label: { name: 'regression', reason: expect.stringContaining('with another script') },
  });
});

test('a finding fails if it recurs on the build, and the base cannot run its script', async () => {
  const { label } =
    (await labelOf(
      always(),
      repeaterWith(() => true, 'syntax error'),
    )) ?? {};
  expect(label).toMatchObject({ name: 'unconfirmed', fails: true });
  expect(label?.reason).toContain('on the base, syntax error');
});

test('a base that needs a restart before it runs a script still inherits its finding', async () => {
  const healthy = always();
  let isDown = true;
  const base: ScriptRepeater = {
    ...healthy,
    begin() {
      isDown = false;
    },
    execute: async (finding, ...rest) =>
      isDown ? notRepeated(finding, 'it is down') : healthy.execute(finding, ...rest),
  };
  expect((await labelOf(always(), base))?.label.name).toBe('inherited');
});

test('two pairs of servers divide the scripts, and label their finding once', async () => {
  const [checker, samples] = [new ContractChecker(), new SearchSamples()];
  for (const record of [leakOf('SELECT 1', 'cancelled'), leakOf('SELECT 2', 'spilled')])
    samples.add(record, checker.add(record, 0));
  const [finding] = checker.findings() as [ContractFinding];
  const executed = [new Set<string>(), new Set<string>()];
  const labels: string[] = [];
  await labelByScripts([[finding, ...samples.furtherScripts(finding)]], {
    pairs: executed.map((own) => ({
      build: repeaterWith((sql) => own.add(sql).size > 0),
      base: repeaterWith((sql) => sql === finding.sql),
    })),
    untilUs: 60e6,
    nowUs: () => 0,
    stopping: () => false,
    labelled: ({ label }) => labels.push(label.name),
  });
  expect(executed.map(({ size }) => size)).toEqual([1, 1]);
  expect(labels).toEqual(['regression']);
});

test('a regression is reported before the other scripts of its finding have run', async () => {
  const checker = new ContractChecker();
  checker.add(leakOf('SELECT 1', 'cancelled'), 0);
  const [finding] = checker.findings() as [ContractFinding];
  const labels: string[] = [];
  const begun = await labelByScripts([[finding, { ...finding }]], {
    pairs: [{ build: always(), base: never() }],
    untilUs: 60e6,
    nowUs: () => 0,
    stopping: () => labels.length > 0,
    labelled: ({ label }) => labels.push(label.name),
  });
  expect([labels, begun]).toEqual([['regression'], []]);
});

test('a base that is stopped under a script does not make its finding fail', async () => {
  const checker = new ContractChecker();
  checker.add(leakOf('SELECT 1', 'cancelled'), 0);
  let isStopped = false;
  const base: ScriptRepeater = {
    ...never(),
    async execute(finding) {
      isStopped = true;
      return notRepeated(finding, 'interrupted');
    },
  };
  const begun = await labelByScripts([checker.findings()], {
    pairs: [{ build: always(), base }],
    untilUs: 60e6,
    nowUs: () => 0,
    stopping: () => isStopped,
    labelled: () => expect.unreachable(),
  });
  expect(begun).toMatchObject([{ label: { name: 'unconfirmed', fails: false, build: { of: 1 } } }]);
});

describe('a slow script that recurs on the build alone, while another finding waits', () => {
  const checker = new ContractChecker();
  checker.add(leakOf('SELECT 1', 'cancelled'), 0);
  checker.add({ ...leakOf('SELECT 2', 'cancelled'), operators: ['TopN'] }, 0);
  const [first, waiting] = checker.findings() as [ContractFinding, ContractFinding];

  async function labelsOf(...scripts: ContractFinding[]) {
    let nowUs = 0;
    const labels: Label[] = [];
    const executed = new Set<string>();
    await labelByScripts([scripts, [waiting]], {
      pairs: [{ build: repeaterWith((sql) => executed.add(sql).has(sql)), base: never() }],
      untilUs: 10e6,
      nowUs: () => (nowUs += 1e6),
      stopping: () => false,
      labelled: ({ label }) => labels.push(label),
    });
    return { labels, executed: [...executed] };
  }

  test('leaves the time to that finding, and needs no further script', async () => {
    const further = { ...first, scenario: scenarioOf('SELECT 3') };
    expect(await labelsOf(first, further)).toMatchObject({
      labels: [{ name: 'unconfirmed', fails: true, build: { failed: 3 } }, { name: 'regression' }],
      executed: ['SELECT 1', 'SELECT 2'],
    });
  });

  test('goes on if it is a degradation, which counts only as a regression', async () => {
    const { leakedFiles: _, ...record } = leakOf('SELECT 1', 'cancelled');
    const onBase = { outcome: 'spilled', quotaBytes: 2048, operators: ['Sort'] } as const;
    const degraded = new ContractChecker();
    degraded.add({ ...record, scenario: { ...scenarioOf('SELECT 1'), onBase } }, 0);
    const { labels } = await labelsOf(...degraded.findings());
    expect(labels.map(({ name }) => name)).toEqual(['regression', 'regression']);
  });
});
