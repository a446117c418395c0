import { expect, test } from 'vitest';
import { ScriptHistory } from './script-history.ts';

function after(script: string): ScriptHistory {
  const history = new ScriptHistory();
  let isOpen = false;
  for (const sql of script.split('; ')) {
    if (/^(?:BEGIN|COMMIT|ROLLBACK)$/.test(sql)) isOpen = sql === 'BEGIN';
    history.add(sql, isOpen);
  }
  return history;
}

test('a finding gets the present life of its tables, and of those that they depend on', () => {
  const history = after(
    'CREATE TABLE t (old INT); CREATE TABLE other (a INT); DROP TABLE t, other; ' +
      'CREATE TABLE t (a INT); CREATE TABLE child (a INT REFERENCES t (a)); CREATE TABLE far (a INT); ' +
      'INSERT INTO child VALUES (1); INSERT INTO far VALUES (1); SELECT * FROM t, far',
  );
  expect(history.stepsBefore('DELETE FROM t').setup).toEqual([
    'CREATE TABLE t (a INT)',
    'CREATE TABLE child (a INT REFERENCES t (a))',
    'INSERT INTO child VALUES (1)',
  ]);
});

test('it gets the state of its session, without what was replaced', () => {
  const history = after(
    "USE d; SET x = 1; SET x = 2; CREATE TABLE t (a INT); SET x = 3; SET @a = 1; SET @b = 1; PREPARE s FROM 'DELETE FROM t WHERE a = ?'",
  );
  expect(history.stepsBefore('EXECUTE s USING @a')).toEqual({
    setup: ['USE d', 'SET x = 2', 'CREATE TABLE t (a INT)'],
    settings: ['USE d', 'SET x = 3', 'SET @a = 1', "PREPARE s FROM 'DELETE FROM t WHERE a = ?'"],
    past: [],
  });
  expect(history.tablesOf('EXECUTE s USING @a')).toEqual(['t']);
});

test('a committed transaction is setup, an open one is its past, and a rolled back one is gone', () => {
  const history = after(
    'CREATE TABLE t (a INT); BEGIN; INSERT t SET a = 1; COMMIT; BEGIN; INSERT t SET a = 2; ROLLBACK; BEGIN; INSERT t SET a = 3',
  );
  expect(history.stepsBefore('SELECT * FROM t')).toMatchObject({
    setup: ['CREATE TABLE t (a INT)', 'BEGIN', 'INSERT t SET a = 1', 'COMMIT'],
    past: ['BEGIN', 'INSERT t SET a = 3'],
  });
});

test('it gets the variable from which a dump restores a setting', () => {
  const history = after('SET @old = @@time_zone; SET time_zone = @old; CREATE TABLE t (a INT)');
  expect(history.stepsBefore('SELECT * FROM t').settings).toEqual([
    'SET @old = @@time_zone',
    'SET time_zone = @old',
  ]);
});

test('a value that equals the name of a table does not connect the two', () => {
  const history = after("CREATE TABLE t (a TEXT); CREATE TABLE u (a INT); INSERT t SET a = 'u'");
  expect(history.stepsBefore('SELECT * FROM u').setup).toEqual(['CREATE TABLE u (a INT)']);
});

test('EXECUTE runs the statement that was prepared, so that no rehearsal runs DDL', () => {
  const history = after(
    `PREPARE a FROM 'SELECT ''x'''; PREPARE b FROM "CREATE VIEW v AS SELECT 1"`,
  );
  const executed = ['a', 'b', 'c'].map((name) => history.executedBy(`EXECUTE ${name}`));
  expect(executed).toEqual(["SELECT 'x'", 'CREATE VIEW v AS SELECT 1', undefined]);
});
