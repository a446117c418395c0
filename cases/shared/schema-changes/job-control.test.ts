import { expect, test } from 'vitest';
import { ScriptedDatabase } from '../../../testing/runs/scripted-database.ts';
import type { DdlJob } from './ddl-jobs.ts';
import { JobControl } from './job-control.ts';

const JOB: DdlJob = {
  id: '1',
  table: 't',
  type: 'add index',
  schemaState: 'write reorganization',
  state: 'running',
  rows: '0',
  comments: 'ingest',
};

/** The commands that successive views of jobs cause. Job 2 adds a unique index. */
async function commandsFor(views: readonly DdlJob[], hasCommands = true): Promise<string[]> {
  const database = new ScriptedDatabase((sql) => (/QUERIES 2/.test(sql) ? [['ADD UNIQUE']] : []));
  const session = await database.during(database.context.source.connect());
  const control = new JobControl(() => hasCommands);
  for (const [i, job] of views.entries())
    await database.during(control.steer(session, job, i * 5e6));
  return database.seen.flatMap(({ sql }) => /PAUSE|RESUME|ALTER/.exec(sql) ?? []);
}

test('an ingestion is paused once it is under way, and resumed', async () => {
  expect(await commandsFor([JOB])).toEqual([]);
  const views = [JOB, JOB, { ...JOB, state: 'paused' }, JOB];
  expect(await commandsFor(views)).toEqual(['PAUSE', 'RESUME']);
});

test('the ingestion of a unique index is resized instead', async () => {
  expect(await commandsFor([{ ...JOB, id: '2', rows: '9' }])).toEqual(['ALTER']);
});

test('a release without these commands gets none', async () => {
  expect(await commandsFor([JOB, JOB], false)).toEqual([]);
});
