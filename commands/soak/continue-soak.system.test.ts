/** A verdict is about the work of its command. */
import { mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { execa } from 'execa';
import { expect, test } from 'vitest';
import { builtFile } from '../../package-root.ts';
import { PROGRAM } from '../../testing/commands/program.ts';
import { temporaryFolder } from '../../testing/commands/temporary-folder.ts';

const QUICK = '--run-time=1s --nemesis=none --jobs=1 --no-shrink --no-config';

function project() {
  const cwd = temporaryFolder();
  const wavetank = (line: string, env: Record<string, string> = {}) =>
    execa(process.execPath, [PROGRAM, ...line.split(' ')], { cwd, reject: false, env });
  const refusal = async (line: string, env?: Record<string, string>): Promise<string> => {
    const { exitCode, stdout, stderr } = await wavetank(line, env);
    expect([exitCode, stdout]).toEqual([2, '']);
    return stderr;
  };
  return { cwd, wavetank, refusal };
}

test('--folder refuses a folder whose files a soak would replace, and --out keeps a page', async () => {
  const { cwd, wavetank, refusal } = project();
  mkdirSync(join(cwd, 'results/runs/2026-q3'), { recursive: true });
  expect(await refusal(`soak bank --seeds=1 --folder=results ${QUICK}`)).toContain(
    'results holds no soak, and a soak would replace results/runs',
  );
  writeFileSync(join(cwd, 'results/index.html'), '<html>mine</html>');
  const run = await wavetank(
    'run bank --seed=1 --run-time=1s --nemesis=none --no-config --out=results',
  );
  expect([run.exitCode, run.stderr]).toEqual([
    0,
    expect.stringContaining('Wavetank did not make it'),
  ]);
  expect(readFileSync(join(cwd, 'results/index.html'), 'utf8')).toBe('<html>mine</html>');
});

test('a finished soak is run again, and an unfinished one continues only with the same code', async () => {
  const { cwd, wavetank, refusal } = project();
  const library = pathToFileURL(builtFile('library.js'));
  writeFileSync(join(cwd, 'query.mjs'), "export const QUERY = 'SELECT 1';\n");
  writeFileSync(
    join(cwd, 'own.mjs'),
    `import { defineCase } from '${library}';
    import { QUERY } from './query.mjs';
    const perform = async (session) => (await session.execute(QUERY)).rows.length;
    export default defineCase({
      name: 'own', summary: 'reads', tables: [], rules: { none() {} },
      client: () => () => ({ f: 'read', value: 1, perform }),
    });`,
  );
  const soak = `soak ./own.mjs --seeds=1..2 --folder=gate ${QUICK}`;
  const commit = { CI_COMMIT_SHA: 'a' };
  expect((await wavetank(soak, commit)).exitCode).toBe(0);
  // A retried job runs again, beside the result of its first attempt.
  expect((await wavetank(soak, commit)).exitCode).toBe(0);
  const logs = ['gate', 'gate-attempt-1'].map((name) => join(cwd, name, 'ledger.ndjson'));
  expect(logs.map((log) => readFileSync(log, 'utf8').trim().split('\n').length)).toEqual([2, 2]);
  expect(await refusal('soak --resume=gate', commit)).toContain('has run all its seeds');

  rmSync(join(cwd, 'gate/summary.json'));
  expect(await refusal(soak, { CI_COMMIT_SHA: 'b' })).toContain('tests commit a, not b');
  writeFileSync(join(cwd, 'query.mjs'), "export const QUERY = 'SELECT 2';\n");
  for (const line of [soak, 'soak --resume=gate'])
    expect(await refusal(line, commit)).toContain('query.mjs has changed since the soak in gate');

  writeFileSync(join(cwd, 'query.mjs'), "export const QUERY = 'SELECT 1';\r\n");
  const { exitCode, stdout } = await wavetank('soak --resume=gate --seeds=1..3 --jobs=1', commit);
  expect([exitCode, stdout]).toEqual([0, expect.stringMatching(/resumed\s+after\s+2\s+seeds/)]);
});

test('--resume last continues the soak that began last', async () => {
  const { wavetank } = project();
  await wavetank(`soak bank --seeds=1 --folder=store/soak/short-42 ${QUICK}`);
  await wavetank(`soak bank --seeds=7..8 --for=1ms ${QUICK}`);
  const { stdout } = await wavetank('soak --resume=last --jobs=1 --json');
  expect(JSON.parse(stdout)).toMatchObject({
    ending: 'complete',
    seeds: { range: '7..8', done: 2 },
  });
});

test('a comparison with a soak that ran no seed cannot tell whether a failure is gone', async () => {
  const { wavetank } = project();
  const failing = `soak bank --bug=txn.pointGetSkipsLock ${QUICK}`;
  await wavetank(`${failing} --seeds=1 --folder=A`);
  await wavetank(`${failing} --for=1ms --folder=B`);
  await wavetank(`soak register --seeds=1 --folder=C ${QUICK}`);
  const firstLine = async (other: string) =>
    (await wavetank(`report A ${other} --no-open`)).stdout.replace(/\s+/g, ' ');
  const undecided = 'From A to B: cannot tell whether 1 failure would recur (corrupt data)';
  expect(await firstLine('B')).toContain(`${undecided}: B has no verdict`);
  expect(await firstLine('C')).toContain(`${undecided}: B did not run the case bank`);
});
