import { expect, onTestFinished, test, vi } from 'vitest';
import { quotaCommand } from '../servers/testing/quota-command.ts';

const LONG_JOIN = 'SELECT MAX(a.id + b.id + c.id) FROM visit a, visit b, visit c';

const { server, sweep } = quotaCommand();

test("an old server's time limit is recognized when its clock runs ahead of ours", async () => {
  const { target, valuesOf } = await server([], 'v6.5.0');
  await valuesOf('SET GLOBAL max_execution_time = 100');
  // Like an infinitely fast machine, on which only the server's virtual time passes.
  const clock = vi.spyOn(performance, 'now').mockReturnValue(performance.now());
  onTestFinished(() => clock.mockRestore());
  const { executions } = await sweep(LONG_JOIN, target, '--yes');
  expect(executions).toMatchObject([{ ending: 'timed out', seconds: 0 }]);
});

test("another session's KILL is not taken for the time limit of an old server", async () => {
  const { target, valuesOf } = await server([], 'v6.5.0');
  const swept = sweep(LONG_JOIN, target, '--yes', '--timeout=1h');
  const running =
    "SELECT id FROM information_schema.processlist WHERE info LIKE '/* wavetank%MAX%'";
  let id: unknown;
  while (id === undefined) [id] = await valuesOf(running);
  await valuesOf(`KILL TIDB QUERY ${id}`);
  expect((await swept).executions).toMatchObject([{ ending: 'failed' }]);
});
