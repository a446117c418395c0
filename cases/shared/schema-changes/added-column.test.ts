import { expect, test } from 'vitest';
import { SECOND_US } from '../../../base/time-units.ts';
import { SqlError } from '../../../cluster/shared/errors.ts';
import {
  ScriptedDatabase,
  type ScriptedResponse,
} from '../../../testing/runs/scripted-database.ts';
import { LEDGER_TABLE } from '../../ledger/ledger-sql.ts';
import { SchemaChanger } from './index.ts';

/** @param groups each value of the added column, with its number of rows */
async function addColumn(groups: ScriptedResponse) {
  const database = new ScriptedDatabase((sql) => (sql.startsWith('SELECT added_0') ? groups : []));
  const options = {
    isDisposable: false,
    has: () => true,
    hasOutage: () => false,
    isHealing: () => false,
  };
  const changer = new SchemaChanger(database.context, LEDGER_TABLE, options);
  changer.begin('add-column', { effect: '', whyIdle: undefined, isOver: false, isEnding: true });
  await database.during(database.context.sleepUs(10 * SECOND_US));
  return {
    ...changer.log.results().find(({ name }) => name === 'schema.columns'),
    isDropped: database.seen.some(({ sql }) => sql.endsWith('DROP COLUMN added_0')),
  };
}

test('an added column that has its default in every row is dropped', async () => {
  expect(await addColumn([[7, 8]])).toMatchObject({
    verdict: 'valid',
    examined: 1,
    isDropped: true,
  });
});

test.each([null, 0])(
  'a column with the value %s is invalid, and stays as evidence',
  async (value) => {
    expect(
      await addColumn([
        [7, 6],
        [value, 2],
      ]),
    ).toMatchObject({
      verdict: 'invalid',
      cause: expect.stringContaining(`${value ?? 'NULL'} in 2 rows`),
      isDropped: false,
    });
  },
);

test('a column whose query is cancelled counts as skipped', async () => {
  const cancelled = new SqlError(8175, 'Your query has been cancelled');
  expect(await addColumn(cancelled)).toMatchObject({ examined: 0, skipped: 1 });
});

test('a column of an empty table counts as skipped', async () => {
  expect(await addColumn([])).toMatchObject({ examined: 0, skipped: 1 });
});
