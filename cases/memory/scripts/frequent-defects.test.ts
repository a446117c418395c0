import { expect, test } from 'vitest';
import { SECOND_US } from '../../../base/time-units.ts';
import type { ExecutionRecord } from '../../../checker/contract/execution.ts';
import { judge } from '../../../checker/contract/judge.ts';
import { signatureOf } from '../../../checker/contract/signature.ts';
import { SqlError } from '../../../cluster/shared/errors.ts';
import { Rng } from '../../../cluster/sim/rng.ts';
import { fakePressureSession } from '../../../testing/sql/fake-pressure-session.ts';
import { Choices } from '../../shared/choices.ts';
import { ScenarioTables } from '../execute/scenario-tables.ts';
import type { PressureSession, ServerAccess } from '../server-access.ts';
import { parseScripts } from './parse-script.ts';
import { ScriptQueue } from './script-queue.ts';

const SCRIPTS = 40;
const NEEDED_BYTES = 5000;
const LOOK_US = 10_000;
const LEAK_US = 300_000;

/** The name of a statement's table is the operator of its plan. */
const OPERATORS = ['Sort', 'TopN', 'HashAgg', 'Window', 'HashJoin', 'Apply', 'MergeJoin', 'CTE'];

/** A server on which the cancellation of some operators leaks a file, which takes time to see. */
class LeakingServer {
  nowUs = 0;
  private hasLeaked = false;

  constructor(private readonly leaking: readonly string[]) {}

  readonly access = {
    connect: async () => this.session(),
    aftermath: async () => {
      const { hasLeaked } = this;
      this.hasLeaked = false;
      this.nowUs += hasLeaked ? LEAK_US : LOOK_US;
      return hasLeaked ? { leakedFiles: 1 } : {};
    },
  } as unknown as ServerAccess;

  private session(): PressureSession {
    let quotaBytes = Infinity;
    const execute = async (sql: string) => {
      this.nowUs += 5000;
      quotaBytes = Number(/quota_query = (\d+)/.exec(sql)?.[1] ?? quotaBytes);
      const operator = OPERATORS.find((name) => sql.endsWith(`FROM ${name}`));
      if (sql.startsWith('EXPLAIN')) return { rows: [[`${operator}_1`, 'root']], affectedRows: 0 };
      if (operator === undefined || quotaBytes >= NEEDED_BYTES)
        return { rows: [], affectedRows: 0 };
      this.hasLeaked ||= this.leaking.includes(operator);
      throw new SqlError(8175, 'cancelled');
    };
    return fakePressureSession(execute, () => this.nowUs);
  }
}

async function runScripts(leaking: readonly string[], areNamed = false) {
  const server = new LeakingServer(leaking);
  const text = OPERATORS.map((name) => `SELECT a FROM ${name};`).join('\n');
  const scripts = Array.from({ length: SCRIPTS }, (_, at) =>
    parseScripts([{ name: `${at}.test`, database: 'script', text }]),
  ).flat();
  const choices = new Choices(new Rng('1', 'scripts'));
  const queue = new ScriptQueue();
  queue.add(
    { scripts: scripts.map((one) => ({ ...one, rank: 1 })), ...(!areNamed && { limitUs: 1 }) },
    choices,
  );
  const records: ExecutionRecord[] = [];
  await queue.runOn({
    server: server.access,
    tables: new ScenarioTables(server.access),
    choices,
    report: (record) => records.push(record),
    isOver: () => false,
    count() {},
    recover: async () => {},
  });
  const flawed = records.filter((record) => judge(record).length > 0);
  return {
    seconds: server.nowUs / SECOND_US,
    signatures: [...new Set(flawed.flatMap((record) => judge(record).map(signatureOf)))].sort(),
    flawed,
    pressed: (name = '') =>
      records.filter(({ sql, quotaBytes }) => quotaBytes === 1 && sql.endsWith(name)).length,
  };
}

test('a frequent leak keeps examples with their quota, and takes little time from the others', async () => {
  const [healthy, leaking] = [await runScripts([]), await runScripts(['Sort'])];
  expect(leaking.signatures).toEqual(['leak: temporary files in Sort']);
  expect(
    leaking.flawed.every(({ scenario }) => scenario && scenario.quotaBytes < NEEDED_BYTES),
  ).toBe(true);
  // A second climb for every leak would take more than three times as long.
  expect(leaking.seconds).toBeLessThan(1.5 * healthy.seconds);
  expect(leaking.pressed('Sort')).toBeLessThan(SCRIPTS / 2);
  expect(leaking.pressed('TopN')).toBe(SCRIPTS);
});

test('if every statement leaks, each leak is found, and most statements still get pressure', async () => {
  const { signatures, pressed } = await runScripts(OPERATORS);
  expect(signatures).toHaveLength(OPERATORS.length);
  expect(pressed()).toBeGreaterThanOrEqual(0.75 * SCRIPTS * OPERATORS.length);
});

test('every statement of a script that the user has named gets pressure', async () => {
  expect((await runScripts(['Sort'], true)).pressed('Sort')).toBeGreaterThanOrEqual(SCRIPTS);
});
