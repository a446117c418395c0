import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import fc from 'fast-check';
import { afterAll, describe, expect, test } from 'vitest';
import { compose } from '../../checker/checker.ts';
import type { Op } from '../../checker/history.ts';
import { checkHistory } from '../../commands/check/check-history.ts';
import { checkRun } from '../../commands/check/check-run.ts';
import { fileChunks } from '../../commands/check/history-files.ts';
import { checkPartialRun, concludeKilledRun } from '../../runner/run/check-partial-run.ts';
import { type CutRun, optionsOf, recordRun, runWithLateCommits } from './cut-run.ts';

const out = mkdtempSync(join(tmpdir(), 'wavetank-laws-'));
afterAll(() => rmSync(out, { recursive: true }));

/** A user's case whose first rule needs every write, and whose second needs the final read. */
function setCase(name: string, hasFinalRead: boolean): string {
  const path = join(out, `${name}.mjs`);
  writeFileSync(
    path,
    `const read = {
      f: 'read',
      value: null,
      perform: async (session) => (await session.execute('SELECT id FROM ids')).rows.map(([id]) => id),
    };
    const add = (value) => ({
      f: 'add',
      value,
      perform: (session) => session.execute('INSERT INTO ids VALUES (?)', [value]).then(() => value),
    });
    const of = (history, name, ...outcomes) =>
      history.filter(({ f, outcome }) => f === name && outcomes.includes(outcome)).map(({ value }) => value);
    const missing = (ids, among) => ids.filter((id) => !among.includes(id)).join();
    export default {
      name: '${name}',
      summary: 'a set of ids',
      tables: ['CREATE TABLE ids (id INT PRIMARY KEY)'],
      client(random, client) {
        let n = 0;
        return () => (++n % 2 === 0 ? read : add(1000 * client + n));
      },
      finalReads: ${hasFinalRead} ? [read] : [],
      rules: {
        'no-phantom': (all) => missing(of(all, 'read', 'ok').flat(), of(all, 'add', 'ok', 'info')),
        'no-loss': (all) => (${hasFinalRead} ? missing(of(all, 'add', 'ok'), of(all, 'read', 'ok').at(-1) ?? []) : ''),
      },
    };`,
  );
  return path;
}

const USER_CASE = setCase('ids', false);
const NEED_EVERY_WRITE = ['list-append', 'register', USER_CASE];
const OF_TRANSACTIONS = ['list-append', 'rw-register', 'register', 'long-fork', 'monotonic'];
const CASES = [
  ...[...OF_TRANSACTIONS, 'sequential', 'bank'].map((name) => [name, optionsOf(name)] as const),
  ['ledger', optionsOf('ledger', { accounts: 20 })],
  ['generated-sql', optionsOf('generated-sql')],
  ["a user's case", optionsOf(USER_CASE)],
  ["a user's case with a final read", optionsOf(setCase('final-ids', true))],
] as const;

const CUTS = fc.record({
  lines: fc.nat(5000),
  torn: fc.nat(40),
  isOlder: fc.boolean(),
});

const AFTER_SETUP = { lines: 1, torn: 0, isOlder: false };

describe('law 4: less evidence never convicts', () => {
  test.each(CASES)(
    'a healthy run of %s, cut at any point, is never invalid',
    async (name, options) => {
      const { folder, cut } = await recordRun(out, options);
      const copy = join(out, 'copied.ndjson');
      const property = fc.asyncProperty(CUTS, async (at) => {
        const text = cut(at);
        expect((await checkRun(folder.path, {})).verdict).toBe('unknown');
        expect((await checkPartialRun(folder))?.summary.cause).toBeUndefined();
        if (NEED_EVERY_WRITE.includes(options.case))
          expect((await concludeKilledRun(folder)).summary.verdict).toBe('unknown');
        if (!OF_TRANSACTIONS.includes(name) || text.split('\n').length < 10) return;
        writeFileSync(copy, text);
        const alone = await checkHistory(copy, fileChunks(copy), { model: 'snapshot-isolation' });
        expect(alone.verdict).not.toBe('invalid');
      });
      await fc.assert(property, { seed: 132, numRuns: 15, examples: [[AFTER_SETUP]] });
      cut({ lines: 30, torn: 0, isOlder: false });
      expect((await concludeKilledRun(folder)).summary.verdict).toBe('unknown');
    },
  );

  test('a healthy run that is aborted at any step is never invalid', async () => {
    const property = fc.asyncProperty(
      fc.constantFrom(...NEED_EVERY_WRITE),
      fc.nat(90),
      async (name, ops) => {
        let recorded = 0;
        const { checks } = await runWithLateCommits(optionsOf(name), {
          operation: () => void recorded++,
          stopping: () => recorded > ops,
        });
        expect(compose(checks).verdict).not.toBe('invalid');
      },
    );
    await fc.assert(property, { seed: 132, numRuns: 8 });
  });
});

describe('a violation that no operation in flight could explain is still found', () => {
  /** Keeps the history up to its last successful operation that `spoil` changes. */
  function endWith(run: CutRun, isOlder: boolean, spoil: (op: Op) => unknown): void {
    const ops = run.lines.slice(0, 60).map((line) => JSON.parse(line) as Op);
    const last = ops.findLast((op) => op.outcome === 'ok' && spoil(op) !== undefined) as Op;
    run.cut({ lines: last.index, torn: 0, isOlder });
    const path = run.folder.file('history-000.ndjson');
    // Without its timestamps, only the check of the case can see the change.
    const { txn: _, completeUntilUs: __, ...spoiled } = { ...last, value: spoil(last) };
    writeFileSync(path, `${readFileSync(path, 'utf8')}${JSON.stringify(spoiled)}\n`);
  }

  /** Adds a read of a key that no other operation uses. */
  const readOfList = (list: number[]) => (op: Op) =>
    op.f === 'txn' ? [...(op.value as unknown[]), ['r', 777, list]] : undefined;
  const unwritten = readOfList([5]);
  const duplicated = readOfList([5, 5]);
  const ofRegister = ({ f, value }: Op) => (f === 'read' ? [(value as number[])[0], 9] : undefined);
  const ofSet = ({ f }: Op) => (f === 'read' ? [-1] : undefined);

  test.each([
    ['an element that nobody appended', 'list-append', unwritten, 'unknown'],
    ['a duplicate element', 'list-append', duplicated, 'invalid'],
    ['a value that nobody wrote', 'register', ofRegister, 'unknown'],
    ["a phantom in a user's case", USER_CASE, ofSet, 'unknown'],
  ])('%s in the last operation', async (_, name, spoil, withoutInvocations) => {
    const run = await recordRun(out, optionsOf(name));
    endWith(run, true, spoil);
    const older = await checkRun(run.folder.path, {});
    expect(older.verdict).toBe(withoutInvocations);
    if (older.verdict === 'unknown') expect(older.notes.join()).toContain('may explain this: ');
    endWith(run, false, spoil);
    expect((await checkRun(run.folder.path, {})).verdict).toBe('invalid');
    expect((await checkPartialRun(run.folder))?.summary.verdict).toBe('invalid');
  });
});
