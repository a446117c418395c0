import { expect, test } from 'vitest';
import { quotaCommand } from '../servers/testing/quota-command.ts';

const { server, quota, sweep } = quotaCommand();

test("an error that quotes a row of the user's tables is redacted", async () => {
  const setup = 'CREATE TABLE card (n BIGINT); INSERT INTO card VALUES (4111111111111111)';
  const { flags, valuesOf } = await server([], 'v8.5.0', setup);
  const query = "SELECT 'a' REGEXP CONCAT('(', n) FROM card";
  await expect(valuesOf(query)).rejects.toThrow('4111111111111111');
  const { stdout, stderr } = await quota(query, ...flags);
  expect(stderr).toMatch(/failed on .*: \d+ \[redacted]\n.*run the statement in a SQL client/);
  expect(stdout + stderr).not.toContain('4111111111111111');
});

test('a sweep does not list the audit that it lacks', async () => {
  const { checks, stdout } = await sweep('CREATE TABLE t (a INT); SELECT a FROM t ORDER BY a');
  expect(checks.map(({ name }) => name)).toContain('quota.ends');
  expect(stdout).not.toMatch(/quota\.audit|PROCESSLIST/);
});
