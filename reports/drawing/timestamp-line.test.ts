import { expect, test } from 'vitest';
import { SAMPLE_READ_TS, SAMPLE_WRONG_READ } from '../../testing/samples/sample-wrong-read.ts';
import { timestampLine } from './timestamp-line.ts';

const { servers } = SAMPLE_WRONG_READ;

test('each version is at the commit of its writer, which the stores may supply', () => {
  expect(timestampLine(servers)).toMatchObject({
    read: 4,
    spans: [
      { name: 'cas #37', start: 0, commit: 1, results: ['expected'] },
      { words: 'commit_ts from the stores · upsert', start: 2, commit: 3, results: ['observed'] },
      { name: 'read #120', start: 4, commit: undefined, results: [] },
    ],
  });
});

test('a writer without any commit_ts has an open end', () => {
  const [, upsert] = timestampLine({ ...servers, keys: [] }).spans;
  expect(upsert).toMatchObject({ words: 'commit_ts unknown · upsert', commit: undefined });
});

test('evidence of 0.6.0, which names no writers, has both results at the read', () => {
  const reread = { ts: SAMPLE_READ_TS, queries: [] };
  const { read, spans } = timestampLine({ ...servers, read: undefined, reread });
  expect(spans.at(-1)).toMatchObject({ start: read, results: ['expected', 'observed'] });
});
