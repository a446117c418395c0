import { expect, test } from 'vitest';
import { SchemaLog } from '../../../checker/schema-changes.ts';
import { ConnectionLost } from '../../../cluster/shared/errors.ts';
import type { QueryResult } from '../../../cluster/shared/session.ts';
import { ScriptedDatabase } from '../../../testing/runs/scripted-database.ts';
import type { Persist } from './altered-table.ts';
import { ScratchTables } from './scratch-tables.ts';

type Row = [serial: number, moves: number, id: number];

/** Follows every script on a mock that keeps rows, but no definitions. */
async function follow(defect: string, isDisposable = true) {
  const tables = new Map<string, Row[]>();
  const nameIn = (sql: string): string => /added_table_\d+/.exec(sql)?.[0] ?? '';
  const database = new ScriptedDatabase((sql) => {
    const row = tables.get(nameIn(sql))?.find(([serial]) => sql.endsWith(`= ${serial}`));
    if (row && defect !== 'loses writes') row.splice(1, 2, row[1] + 1, -row[2]);
    return defect === 'loses responses' ? new ConnectionLost('reset') : [];
  });
  const sent: string[] = [];
  const persist: Persist = async (sql, failsWith) => {
    sent.push(sql);
    let rows = tables.get(nameIn(sql)) ?? [];
    const tuples = sql.split(' VALUES (')[1]?.slice(0, -1).replaceAll("'", '"').split('),(');
    if (tuples) rows = tuples.map((tuple) => JSON.parse(`[${tuple}]`));
    const bound = /(?:DROP|TRUNCATE) PARTITION p(\d+)/.exec(sql)?.[1];
    if (bound && defect !== 'keeps dropped rows')
      rows = rows.filter(([serial]) => serial < Number(bound) - 100);
    if (sql.includes('REORGANIZE') && defect === 'copies rows twice') rows = [...rows, ...rows];
    tables.set(nameIn(sql), rows);
    const error = failsWith && { error: `${failsWith} as required` };
    return { hasLostAttempt: false, ...(error || { result: { rows } as unknown as QueryResult }) };
  };
  const log = new SchemaLog();
  const scratch = new ScratchTables(database.context, log, persist, isDisposable);
  for (let i = 0; i < 12; i++) expect(await database.during(scratch.changeNext())).toBeUndefined();
  if (defect === 'destroys a live range later') [...tables.values()][0]?.pop();
  await scratch.compareAll();
  return { sent, ...log.results().find(({ name }) => name === 'schema.rows') };
}

test.each([
  ['is correct', 'valid'],
  ['loses responses', 'valid'],
  ['loses writes', 'invalid'],
  ['keeps dropped rows', 'invalid'],
  ['copies rows twice', 'invalid'],
  ['destroys a live range later', 'invalid'],
])('the scratch tables of a server that %s are %s', async (defect, verdict) => {
  expect((await follow(defect)).verdict).toBe(verdict);
});

test('existing servers keep their variables and the times of their dropped ranges', async () => {
  expect((await follow('')).sent.join()).toContain('gc_delete_range');
  expect((await follow('', false)).sent.join()).not.toMatch(/SET GLOBAL|mysql\./);
});
