/** Findings from a sweep to `replay`, with served clusters as a faulty and a fixed server. */
import { readFileSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { expect, test } from 'vitest';
import { FILE_LIST } from '../../../runner/store/claim/file-list.ts';
import { wavetankIn } from '../../../testing/commands/command-line.ts';
import { quotaCommand, SORT } from '../testing/quota-command.ts';

const { folder, server, sweep } = quotaCommand();

const BUG = 'mem.quotaDropsConnection';
const NAME = 'session-panic-connection-lost';
const TABLE = "CREATE TABLE visit (device CHAR(9)); INSERT INTO visit VALUES ('private'), ('b');";
const QUICK = ['--rounds=1', '--no-remedies', '--from=64KB', '--down-to=16B'];

async function faultySweep(sql: string, ...more: readonly string[]) {
  const faulty = await server([BUG], 'v8.5.0', TABLE);
  const swept = await sweep(sql, faulty.target, '--yes', ...QUICK, ...more);
  const saved = join(folder, dirname(swept.report));
  const read = (file: string): string => readFileSync(join(saved, file), 'utf8');
  return { ...swept, faulty, saved, read };
}

test('replay asks first, gives the rate, and shows a fix on another target', async () => {
  const { saved, faulty, executions } = await faultySweep(TABLE + SORT);
  expect(executions.filter(({ ending }) => ending === 'disconnected').length).toBeGreaterThan(1);
  expect(await wavetankIn(folder, 'replay', saved)).toMatchObject({
    exitCode: 2,
    stderr: expect.stringContaining('add --yes'),
  });
  expect(await wavetankIn(folder, 'replay', join(saved, 'findings', NAME), '--yes')).toMatchObject({
    exitCode: 0,
    stdout: expect.stringContaining('failed in 20 of 20 repetitions'),
  });
  expect(await faulty.valuesOf('SHOW DATABASES')).not.toContain('wavetank_quota');
  const fixed = await server([], 'v8.5.0', 'SELECT 1');
  const { stdout, exitCode } = await wavetankIn(
    folder,
    'replay',
    saved,
    fixed.target,
    '--yes',
    '--json',
  );
  expect([exitCode, JSON.parse(stdout)]).toMatchObject([
    1,
    { verdict: 'valid', findings: [{ rate: { failed: 0, of: 20 } }] },
  ]);
});

test('shrink replaces the script with a smaller one, and states its rate', async () => {
  const { saved, read } = await faultySweep(`CREATE TABLE spare (a INT); ${TABLE} ${SORT}`);
  expect(read(`findings/${NAME}/repro.sql`)).toContain('spare');
  expect((await wavetankIn(folder, 'shrink', saved, '--yes')).exitCode).toBe(0);
  expect(read(`findings/${NAME}/repro.sql`)).not.toContain('spare');
  expect(read(`findings/${NAME}/issue.md`)).toMatch(/20 of 20 repetitions.*simulated /s);
});

test.each([
  ['with checksums', /^$/],
  ['of 0.11.0', /^sha256.*\n/gm],
])(
  'shrink keeps an edited bug report, and replaces the other files of a list %s',
  async (_, lost) => {
    const { saved, read } = await faultySweep(`CREATE TABLE spare (a INT); ${TABLE} ${SORT}`);
    writeFileSync(join(saved, FILE_LIST), read(FILE_LIST).replace(lost, ''));
    const mine = `${read(`findings/${NAME}/issue.md`)}My analysis\n`;
    writeFileSync(join(saved, 'findings', NAME, 'issue.md'), mine);
    const { stderr } = await wavetankIn(folder, 'shrink', saved, '--yes');
    expect(stderr.match(/kept .*/g)).toEqual([expect.stringContaining('issue.new.md')]);
    expect(read(`findings/${NAME}/issue.md`)).toBe(mine);
    expect(read(`findings/${NAME}/issue.new.md`)).toContain('20 of 20 repetitions');
    expect(read(`findings/${NAME}/repro.sql`)).not.toContain('spare');
  },
);

test('--expect-fixed exits with 0 only if a script that is known to fail has passed', async () => {
  const { saved } = await faultySweep(TABLE + SORT);
  const fixed = await server([], 'v8.5.0', 'SELECT 1');
  const replay = (...target: readonly string[]) =>
    wavetankIn(folder, 'replay', saved, '--yes', '--expect-fixed', ...target);
  expect(await replay(fixed.target)).toMatchObject({
    exitCode: 3,
    stdout: expect.stringContaining('no saved rate'),
  });
  await wavetankIn(folder, 'shrink', saved, '--yes');
  expect([(await replay()).exitCode, (await replay(fixed.target)).exitCode]).toEqual([1, 0]);
});

test.each([
  ["the user's tables", SORT],
  ['a dump', `-- MySQL dump 10.13\n${TABLE}${SORT}`],
])('the rows of %s are not saved, and replay says so', async (_, sql) => {
  const { saved, read } = await faultySweep(sql);
  const files = ['report.json', `findings/${NAME}/issue.md`, `findings/${NAME}/repro.sql`].map(
    read,
  );
  expect(files.map((text) => [text.includes('CREATE TABLE'), text.includes('private')])).toEqual(
    files.map(() => [true, false]),
  );
  expect((await wavetankIn(folder, 'replay', saved, '--yes')).stderr).toContain('were not saved');
});

test('an expected finding fails no check, and report renders the sweep again with it', async () => {
  const { invalid, saved, read } = await faultySweep(SORT, `--expected-findings=${NAME}`);
  expect(invalid).toEqual([]);
  rmSync(join(saved, 'report.html'));
  expect((await wavetankIn(folder, 'report', saved, '--no-open')).exitCode).toBe(0);
  expect(read('report.html')).toContain('session panic: connection lost');
});

test.each(['run', 'soak'])(
  '%s memory asks before it touches an existing server',
  async (command) => {
    const { target, valuesOf } = await server([], 'v8.5.0', 'SELECT 1');
    expect(await wavetankIn(folder, command, 'memory', target)).toMatchObject({
      exitCode: 2,
      stderr: expect.stringContaining('add --yes'),
    });
    expect(await valuesOf('SHOW TABLES')).toEqual([]);
  },
);
