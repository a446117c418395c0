import { describe, expect, test } from 'vitest';
import { ScriptedDatabase } from '../../testing/runs/scripted-database.ts';
import { type CaseDefinition, type CaseRandom, problemOfCase } from '../shared/case-definition.ts';
import { UserSession } from '../shared/client/user-session.ts';
import { PlainTransaction } from '../shared/statements/plain-transaction.ts';
import { RecordedSession } from '../shared/statements/recorded-session.ts';
import { TRANSACTION_DEFAULTS } from '../shared/transactions/workload.ts';
import { workloadOf } from './defined-workload.ts';

const GOOD: CaseDefinition = {
  name: 'sums',
  summary: '',
  tables: [],
  rules: { none: () => undefined },
  client: () => () => ({ f: 'read', value: null, perform: async () => null }),
};
const FIXED_RANDOM: CaseRandom = { nextInt: () => 0, nextInt63: () => 0n };

/** The next operation of the first client. */
function operationOf(client: unknown) {
  const definition = { ...GOOD, client } as CaseDefinition;
  return workloadOf(definition).start(TRANSACTION_DEFAULTS).client(FIXED_RANDOM, 0)();
}

describe('a definition is rejected', () => {
  test.each([
    ['no clients', { concurrency: 0 }, /"concurrency" must be an integer/],
    ['half a client', { concurrency: 2.5 }, /"concurrency" must be an integer/],
    ['one final read instead of a list', { finalReads: {} }, /"finalReads" must be a list/],
    ['a rule that is a string', { rules: { a: 'b' } }, /a function for each rule/],
  ])('that has %s', (_, wrong, problem) => {
    expect(problemOfCase(GOOD)).toBeUndefined();
    expect(problemOfCase({ ...GOOD, ...wrong })).toMatch(problem);
  });
});

test('a client that does not generate operations gets an error that names what is missing', () => {
  expect(() => operationOf(() => ({ f: 'read' }))).toThrow('"client" must return a function');
  expect(() => operationOf(() => () => ({ f: 'read' }))).toThrow('a function "perform"');
});

test('integers beyond 2^53 are stored as strings in the history', async () => {
  const rows = [[2n ** 60n, 5n, { kind: 'decimal', unscaled: 70n, scale: 1 }, null]];
  const operation = operationOf(() => () => ({ f: 'read', value: 7n, perform: async () => rows }));
  expect(operation.value).toBe(7);
  const session = { id: 1, execute: () => Promise.reject(), close() {} };
  const txn = new PlainTransaction(new RecordedSession(session, { nowUs: () => 0 }));
  const result = await operation.perform(txn, (own) => own.perform(session));
  expect(result).toEqual([
    ['1152921504606846976', 5, { kind: 'decimal', unscaled: 70, scale: 1 }, null],
  ]);
});

test.each([
  ['COMMIT', true],
  ['UPDATE k SET v = 1; commit', true],
  ['CREATE TABLE later (id INT)', true],
  ['/* done */ COMMIT', true],
  ['SET @@session.autocommit = 1', true],
  ['ROLLBACK; UPDATE k SET v = 1', true],
  ['ROLLBACK;', false],
  ["SELECT '; commit'", false],
  ['SELECT created FROM k', false],
])('an operation that sends %s may have committed: %s', async (sql, expected) => {
  const database = new ScriptedDatabase(() => []);
  const session = await database.during(database.context.source.connect(0));
  const given = new UserSession(session, database.context, 'add', { source: '', warn() {} });
  await database.during(given.execute(sql));
  expect(given.mayHaveCommitted).toBe(expected);
});

const CIRCULAR: unknown[] = [];
CIRCULAR.push(CIRCULAR);

test.each([
  ['an instance of Map', { by: new Map([[1, 2]]) }],
  ['an instance of Set', [new Set()]],
  ['an instance of Error', new Error('lost')],
  ['NaN', { n: Number.NaN }],
  ['a function', { f() {} }],
  ['a circular reference', CIRCULAR],
])('a value with %s is refused, because saving would lose it', (what, value) => {
  const client = () => () => ({ f: 'read', value, perform() {} });
  expect(() => operationOf(client)).toThrow(`the value of "read" contains ${what}, which`);
});

test('rules see a value as it is saved', () => {
  const value = { at: new Date(0), absent: undefined, list: [undefined] };
  const operation = operationOf(() => () => ({ f: 'read', value, perform() {} }));
  expect(operation.value).toStrictEqual(JSON.parse(JSON.stringify(value)));
});
