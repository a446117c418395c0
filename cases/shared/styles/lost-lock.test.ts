import { expect, test } from 'vitest';
import {
  type Deviation,
  deviationOfError,
  deviationOfResult,
  isDeclared,
} from '../../../checker/statements/deviation.ts';
import { errorKindOf } from '../../../checker/statements/error-kinds.ts';
import type { PossibleResponses } from '../../../checker/statements/record.ts';
import { SimulatedSql } from '../../../testing/sql/simulated-sql.ts';
import { failureText } from '../responses.ts';
import { PRESENT } from '../statements/affected-rows.ts';
import type { RecordedSession } from '../statements/recorded-session.ts';
import type { WorkloadTable } from '../workload-table.ts';
import { WRITE_FORMS, type WriteForm } from './index.ts';
import { type StyledClient, StyledTransaction } from './styled-transaction.ts';
import type { RowWrite } from './write-forms.ts';

const TABLE: WorkloadTable = { name: 't', key: ['id'], indexed: ['v'], strayOf: (row) => row };
const WRITE: RowWrite = {
  sql: 'UPDATE t SET v = 30 WHERE id = 1',
  verb: 'update',
  before: PRESENT,
  access: { kind: 'write', key: '1', value: 30 },
  table: TABLE,
  rows: [{ id: 1, v: 30 }],
};
const SHAPES = ['CLUSTERED', 'NONCLUSTERED'].flatMap((key) => [key, `${key}, UNIQUE (v, id)`]);
const SERVER = { isTidb: true, mayLag: false, hasOnlyKnownErrors: true };

/** What another transaction commits. All but the first give a nonclustered row another row id. */
const OTHER_WRITES = [
  ['UPDATE t SET v = 20 WHERE id = 1'],
  ['REPLACE INTO t VALUES (1, 20)'],
  ['REPLACE INTO t VALUES (1, 30)'],
  ['DELETE FROM t WHERE id = 1', 'INSERT INTO t VALUES (1, 20)'],
];

/** It follows an upsert with the one from a join, and undoes no work. */
const CLIENT = {
  choices: { oneIn: (n: number) => n === 4, pick: ([first]: unknown[]) => first },
} as unknown as StyledClient;

const server = new SimulatedSql();
const [own, second] = [await server.connect(), await server.connect()];
const point = 'tikv.lose-lock';
server.cluster.world.points.impose(point, { point, percent: 100, delayUs: 0 });

/** The other transaction commits before the statement of this number. */
async function deviationsOf(form: WriteForm, shape: string, other: string[], before: number) {
  await server.execute(own, 'DROP TABLE IF EXISTS t');
  await server.execute(own, `CREATE TABLE t (id BIGINT, v BIGINT, PRIMARY KEY (id) ${shape})`);
  await server.execute(own, 'INSERT INTO t VALUES (1, 10)');
  await server.execute(own, 'BEGIN PESSIMISTIC');
  await server.execute(own, 'SELECT v FROM t WHERE id = 1 FOR UPDATE');
  const deviations: (Deviation | undefined)[] = [];
  const execute = async (sql: string, _: undefined, possible: PossibleResponses) => {
    if (deviations.length === before)
      for (const each of ['BEGIN PESSIMISTIC', ...other, 'COMMIT'])
        await server.execute(second, each);
    try {
      const result = await server.execute(own, sql);
      deviations.push(deviationOfResult(sql, possible, result));
      return result;
    } catch (thrown) {
      const error = failureText(thrown);
      const failure = { error, kind: errorKindOf(error) };
      if (!isDeclared(possible, error))
        deviations.push(deviationOfError(sql, possible, failure, SERVER));
      throw thrown;
    }
  };
  const session = { execute, countsFoundRows: false } as unknown as RecordedSession;
  const transaction = new StyledTransaction(session, CLIENT, {}, new Set([form]));
  await transaction.write(WRITE).catch(failureText);
  const found = deviations.filter((one) => one !== undefined);
  const hasCommitted = await server.execute(own, 'COMMIT').then(
    () => true,
    () => false,
  );
  if (found.length > 0) expect(hasCommitted).toBe(false);
  return found;
}

const NEEDS_LOST_LOCK: Record<WriteForm, string[]> = {
  update: [],
  upsert: ['1062', 'affected-rows'],
  replace: [],
  'delete-insert': ['1062'],
};

test.each(WRITE_FORMS)('%s declares every response that follows a lost lock', async (form) => {
  const deviations: Deviation[] = [];
  for (const shape of SHAPES)
    for (const other of OTHER_WRITES)
      for (const before of [0, 1])
        deviations.push(...(await deviationsOf(form, shape, other, before)));
  expect(deviations.filter(({ unless }) => unless === undefined)).toEqual([]);
  expect([...new Set(deviations.map(({ name }) => name))].sort()).toEqual(NEEDS_LOST_LOCK[form]);
});
