import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { expect, test } from 'vitest';
import { wavetankIn } from '../../testing/commands/command-line.ts';
import { withPage } from '../../testing/programs/browser.ts';
import { startExistingMariaDb } from '../../testing/programs/existing-mariadb.ts';
import { openTab } from '../../testing/programs/open-tab.ts';
import { GROUPS, quotaCommand, SORT } from '../servers/testing/quota-command.ts';
import { startHaproxy } from './testing/haproxy.ts';

const { folder, stops, server, quota, sweep } = quotaCommand();

test('each target has a column, and v5.5.0-nightly is invalid for its panic', async () => {
  const targets = [(await server([], 'v5.5.0-nightly')).target, (await server()).target];
  const query = 'SELECT device AS `</script><b>` FROM visit ORDER BY device LIMIT';
  const { exitCode, stdout, stderr } = await quota(
    `${query} 100000`,
    ...targets,
    '--yes',
    '--no-remedies',
    '--rounds=1',
  );
  expect(exitCode).toBe(1);
  expect(stderr).toContain('Use a staging server');
  expect(stdout).toMatch(/│ simulated TiDB v5\.5\.0-nightly +│ simulated TiDB v8\.5\.0 +│/);
  expect(stdout).toMatch(/│ panicked \(1105\) +│ spilled; result: same +│/);
  expect(stdout).toContain('not checked: runtime errors in the log: add --log');
  await withPage(async (page) => {
    await page.goto(pathToFileURL(join(folder, /^report: (.*)/m.exec(stdout)?.[1] ?? '')).href);
    expect(await page.locator('#verdict').textContent()).toContain('invalid');
    expect(await page.locator('figure svg').count()).toBe(2);
    await openTab(page, 'Query');
    expect(await page.locator('#query pre').textContent()).toBe(`${query} ?`);
  });
});

test('behind HAProxy with three servers, KILL reaches the statement', async () => {
  const setup = 'CREATE TABLE visit (device INT); INSERT INTO visit VALUES (1), (2)';
  const servers = await Promise.all(
    [1, 2, 3].map(() => server(['mem.cancelHangs'], 'v8.5.0', setup)),
  );
  const proxy = await startHaproxy(
    folder,
    servers.map(({ port }) => port),
  );
  stops.push(proxy.stop);
  const flags = [`--target=mysql://root@127.0.0.1:${proxy.port}/test`, '--yes'];
  const limits = ['--from=1KB', '--timeout=1s', '--kill-timeout=200ms'];
  expect((await sweep(GROUPS, ...flags, ...limits)).invalid).toEqual(['quota.ends']);
});

test('MariaDB is refused, because it has no such quota', async () => {
  const mariadb = await startExistingMariaDb();
  stops.push(() => mariadb.stop());
  const { exitCode, stderr } = await quota(
    SORT,
    `--target=mysql://root@127.0.0.1:${mariadb.port}`,
    '--yes',
  );
  expect(exitCode).toBe(2);
  expect(stderr).toMatch(/is MariaDB [\d.]+, which has no memory quota for a query/);
  const run = await wavetankIn(
    folder,
    'run',
    'memory',
    `--target=mysql://root@127.0.0.1:${mariadb.port}`,
    '--yes',
  );
  expect(run).toMatchObject({
    exitCode: 2,
    stderr: expect.stringContaining('has no memory quota'),
  });
});
