import { expect, test } from 'vitest';
import type { QueryResult, Session } from '../../cluster/shared/session.ts';
import { compareResponse } from './compare-response.ts';
import { overcountScript } from './overcount.ts';
import type { ServerTraits } from './server.ts';
import { Transcript } from './transcript.ts';

const REAL_TIDB = { dialect: 'tidb', countsFoundRows: true } as ServerTraits;
const SELF_JOIN = { database: new Map(), affected: { changed: 0, found: 2, foundInJoin: 4 } };

function reporting(affectedRows: number): Session {
  return { execute: async () => ({ affectedRows }) } as unknown as Session;
}

function countsOf(affectedRows: number, server: ServerTraits): Transcript['counts'] {
  const transcript = new Transcript(reporting(affectedRows), '');
  compareResponse(SELF_JOIN, { affectedRows } as QueryResult, transcript, server);
  return transcript.counts;
}

test('only the exact count of the known defect is accepted, and only from a real TiDB', () => {
  expect(countsOf(2, REAL_TIDB)).toEqual({ writes: 1 });
  expect(countsOf(4, REAL_TIDB)).toEqual({ writes: 1, overcounted: 1 });
  expect(() => countsOf(3, REAL_TIDB)).toThrow('3 rows affected');
  expect(() => countsOf(4, { ...REAL_TIDB, dialect: 'mysql' })).toThrow('4 rows affected');
  expect(() => countsOf(4, { ...REAL_TIDB, countsFoundRows: false })).toThrow('4 rows affected');
});

test('its script names the flag, and exists only if the server has the defect', async () => {
  expect((await overcountScript(reporting(4)))?.lines?.slice(-2)).toEqual([
    expect.stringMatching(/^-- expected: 2 rows affected with CLIENT_FOUND_ROWS/),
    '-- observed: 4 rows affected',
  ]);
  expect(await overcountScript(reporting(2))).toBeUndefined();
});
