import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, test, vi } from 'vitest';
import { versions } from '../../runner/store/version.ts';
import { wavetankIn } from '../../testing/commands/command-line.ts';
import { newProject } from '../../testing/commands/own-case.ts';
import { checkCommand, renderHistory } from './check-command.ts';
import { checkRun } from './check-run.ts';

const store = mkdtempSync(join(tmpdir(), 'wavetank-check-run-'));
afterAll(() => rmSync(store, { recursive: true }));

const SKEW = [
  { f: 'setup', value: { dialect: 'tidb' } },
  {
    f: 'txn',
    value: [
      ['r', 1, []],
      ['append', 2, 1],
    ],
  },
  {
    f: 'txn',
    value: [
      ['r', 2, []],
      ['append', 1, 1],
    ],
  },
  {
    f: 'txn',
    value: [
      ['r', 1, [1]],
      ['r', 2, [1]],
    ],
  },
];

/** Saves a run of a case with these operations, the second and third at the same time. */
function save(
  name: string,
  caseOverrides: object,
  operations: readonly object[],
  summary: object = { verdict: 'valid' },
): string {
  const folder = mkdtempSync(join(store, 'run-'));
  const record = {
    schema: 'wavetank.record/1',
    versions: versions(),
    options: { case: name, nemeses: [], caseOverrides },
    summary: { checks: [], ...summary },
  };
  writeFileSync(join(folder, 'run.json'), JSON.stringify(record));
  const lines = operations.map((operation, index) => {
    const invokedAtUs = 10 * (index === 2 ? 1 : index);
    const times = { invokedAtUs, completedAtUs: 10 * index + 9 };
    return `${JSON.stringify({ index, process: index, outcome: 'ok', ...operation, ...times })}\n`;
  });
  writeFileSync(join(folder, 'history-000.ndjson'), lines.join(''));
  return folder;
}

describe('a run is checked against its own contract', () => {
  test('which allows what its isolation level allows, unless a model is named', async () => {
    const weak = save('list-append', { isolation: 'repeatable-read' }, SKEW);
    const strong = save('list-append', { isolation: 'serializable' }, SKEW);
    const expected = { workload: 'list-append', verdict: 'valid' };
    expect(await checkRun(weak, {})).toMatchObject(expected);
    expect(await checkRun(strong, {})).toMatchObject({ ...expected, verdict: 'invalid' });
    const named = await checkRun(weak, { model: 'serializable' });
    expect(named.verdict).toBe('invalid');
  });

  test('with a note if the run was invalid for a reason outside its history', async () => {
    const summary = { verdict: 'invalid', cause: 'a worker hit\na panic' };
    const weak = save('list-append', { isolation: 'repeatable-read' }, SKEW, summary);
    const checked = await checkRun(weak, {});
    expect(checked).toMatchObject({
      verdict: 'valid',
      notes: [expect.stringContaining('a panic')],
    });
    expect(renderHistory(checked, false)).toMatch(
      /^✗ invalid run, valid history .*\n.*a worker hit a panic/,
    );
  });

  test.each([
    ['valid', 'unknown'],
    ['invalid', 'invalid'],
  ])('and a truncated history of a run that was %s is %s, and says so', async (saved, verdict) => {
    const summary = { verdict: saved, cause: 'a panic', operations: { ok: 9, fail: 0, info: 0 } };
    const checked = await checkRun(
      save('list-append', { isolation: 'repeatable-read' }, SKEW, summary),
      {},
    );
    expect(checked.verdict).toBe(verdict);
    const text = renderHistory(checked, false);
    expect(text).toMatch(/the history is truncated: it has \d of at least 9 operations/);
    expect(text).not.toContain('outside its history');
  });

  test('also if only a file of its history is named', async () => {
    const folder = save('monotonic', {}, [
      { f: 'setup', value: { dialect: 'tidb' } },
      { f: 'read', value: { 0: 0, 1: 0 } },
    ]);
    const write = vi.spyOn(process.stdout, 'write').mockReturnValue(true);
    await checkCommand([join(folder, 'history-000.ndjson')], {});
    const output = String(write.mock.calls[0]?.[0]);
    write.mockRestore();
    expect(output).toBe(`✓ valid  ${folder}: monotonic, 1 operation, 1 ok\n`);
  });
});

describe('a run of a case that is defined elsewhere', () => {
  const file = join(store, 'tickets.mjs');
  writeFileSync(
    file,
    `export default {
      name: 'tickets', summary: 'no number is drawn twice', tables: [], client() {},
      rules: {
        'drawn-once': (history) => {
          const seen = new Set();
          const twice = history.find(({ value }) => seen.size === seen.add(value).size);
          return twice && { cause: twice.value + ' was drawn twice', ops: [twice.index] };
        },
      },
    };`,
  );
  const draws = (...numbers: number[]): object[] => numbers.map((value) => ({ f: 'draw', value }));

  test('is checked by its rules', async () => {
    const good = await checkRun(save(file, {}, draws(1, 2, 3)), {});
    // The run had no phase in which clients prove that they make progress.
    expect(good).toMatchObject({ workload: 'tickets', verdict: 'unknown', anomalies: [] });
    const bad = await checkRun(save(file, {}, draws(1, 2, 2)), {});
    const anomaly = { name: 'tickets.drawn-once', text: '2 was drawn twice' };
    expect(bad).toMatchObject({ workload: 'tickets', verdict: 'invalid', anomalies: [anomaly] });
    expect(bad.operations).toEqual({ all: 3, ok: 3 });
  });

  test('is checked as a workload if one is named', async () => {
    const adds = [...draws(1).map((draw) => ({ ...draw, f: 'add' })), { f: 'read', value: [1] }];
    const checked = await checkRun(save(file, {}, adds), { workload: 'set' });
    expect(checked).toMatchObject({ workload: 'set', verdict: 'valid' });
  });

  test('is refused when the file or the program is gone', async () => {
    const gone = join(store, 'gone.mjs');
    await expect(checkRun(save(gone, {}, draws(1)), {})).rejects.toThrow(`no file ${gone}`);
    const reason = 'a program defined the case tickets';
    await expect(checkRun(save('program:tickets', {}, draws(1)), {})).rejects.toThrow(reason);
  });
});

test('check rebuilds the loaded transfers of an aged ledger from the seed of its run', async () => {
  const project = newProject();
  const flags = ['--accounts=100', '--ledger-age=20s', '--run-time=10s', '--nemesis=none'];
  const run = await wavetankIn(project, 'run', 'ledger', ...flags, '--quota-probe=off', '--seed=1');
  expect(run.exitCode).toBe(0);
  const { exitCode, stdout } = await wavetankIn(project, 'check', 'last', '--json');
  expect(exitCode).toBe(0);
  expect(JSON.parse(stdout)).toMatchObject({ verdict: 'valid' });
});
