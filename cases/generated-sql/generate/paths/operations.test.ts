import { expect, test } from 'vitest';
import type { Session } from '../../../../cluster/shared/session.ts';
import { Rng } from '../../../../cluster/sim/rng.ts';
import { Choices } from '../../../shared/choices.ts';
import { Judge } from '../../judge.ts';
import { applyWrite } from '../../model/apply-write.ts';
import { contentsOf } from '../../model/tables.ts';
import type { ModelInsert } from '../../model/write.ts';
import { DEFERRED_CHECKS, featuresOf, type ServerTraits } from '../../server.ts';
import type { QueryStep, Step, WriteStep } from '../../step.ts';
import { Transcript } from '../../transcript.ts';
import { OPENING_TURNS, PathGenerator } from './operations.ts';
import { pathReads } from './reads.ts';

const TIDB = { dialect: 'tidb', collations: true, canDefer: true } as ServerTraits;

function responding(response: object): Session {
  return { execute: async () => response } as unknown as Session;
}

function filledTable() {
  const choices = new Choices(new Rng('1', 'paths'));
  const paths = new PathGenerator(choices, TIDB, 0);
  const [create, fill] = paths.first() as [WriteStep, WriteStep];
  const { database } = applyWrite(fill.write, applyWrite(create.write, new Map()).database);
  const run = async (steps: readonly Step[], response: object): Promise<void> => {
    const judge = Object.assign(new Judge(TIDB), { committed: database });
    for (const step of steps) await judge.run(step, new Transcript(responding(response), ''));
  };
  const reads = pathReads(choices, contentsOf(database, paths.table.name));
  return { paths, database, reads, run, insert: fill.write as ModelInsert };
}

test.each([
  ['Release Version: v8.5.3\nGoVersion: go1.23', true],
  ['Release Version: None\nGoVersion: go1.23', true],
  ['Release Version: v7.5.0\nGoVersion: go1.21', false],
  ['Release Version: v8.5.0', false],
])('the build %j gets the table of access paths: %s', async (build, hasAllPaths) => {
  const execute = async (sql: string) => ({ rows: [[sql.includes('version') ? build : 1]] });
  const features = await featuresOf({ execute } as unknown as Session, 'tidb', undefined);
  expect(features).toMatchObject({ hasAllPaths });
});

test('the opening turns of a round have every setting', () => {
  const { paths, database } = filledTable();
  const settingsOf = (length: number): Set<string> => {
    const steps = Array.from({ length }, () => paths.next(database).steps).flat();
    return new Set(steps.flatMap((step) => (step.kind === 'set' ? step.settings : [])));
  };
  expect(settingsOf(OPENING_TURNS)).toEqual(settingsOf(20));
});

test('a path that loses its rows is reported with its hint', async () => {
  const { reads, run } = filledTable();
  await expect(run(reads, { rows: [] })).rejects.toMatchObject({
    mismatch: { check: 'results', sql: expect.stringMatching(/FORCE INDEX|USE_INDEX_MERGE/) },
  });
});

test('EXPLAIN ANALYZE must count the rows of the result', async () => {
  const { reads, run } = filledTable();
  const steps = [{ ...(reads[0] as QueryStep), isModelled: false, isAnalyzed: true }];
  await run(steps, { columns: ['actRows'], rows: [['1']] });
  await expect(run(steps, { columns: ['actRows'], rows: [['2']] })).rejects.toThrow('actRows 2');
});

test('a duplicate must fail its INSERT or, with deferred checks, its COMMIT', async () => {
  const { insert, run } = filledTable();
  const write = { ...insert, verb: 'INSERT' } as const;
  const steps: Step[] = [{ kind: 'begin' }, { kind: 'write', write }, { kind: 'commit' }];
  await expect(run(steps, { affectedRows: 1 })).rejects.toMatchObject({
    mismatch: { sql: expect.stringMatching(/^INSERT/) },
  });
  const deferred: Step[] = [{ kind: 'set', settings: [DEFERRED_CHECKS] }, ...steps];
  await expect(run(deferred, { affectedRows: 1, rows: [[1]] })).rejects.toMatchObject({
    mismatch: { sql: 'COMMIT', expected: 'error 1062' },
  });
});
