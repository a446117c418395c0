import { expect, test } from 'vitest';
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

test('an ingestion is paused once it is under way, and resumed, and the next job is resized', () => {
  const control = new JobControl(() => true);
  const views = [JOB, JOB, { ...JOB, state: 'paused' }, JOB, { ...JOB, id: '2', rows: '9' }];
  const verbs = views.map((job, i) => control.commandFor(job, i * 5e6)?.split(' ')[1]);
  expect(verbs).toEqual([undefined, 'PAUSE', 'RESUME', undefined, 'ALTER']);
});

test('a release without these commands gets none', () => {
  const control = new JobControl(() => false);
  for (const id of '12') expect(control.commandFor({ ...JOB, id, rows: '9' }, 0)).toBeUndefined();
});
