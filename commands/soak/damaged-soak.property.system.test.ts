/** A soak that had failed is never called valid, however it was killed or its files were damaged. */

import {
  cpSync,
  existsSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  truncateSync,
} from 'node:fs';
import { join } from 'node:path';
import { setTimeout } from 'node:timers/promises';
import { execa } from 'execa';
import fc from 'fast-check';
import { expect, test } from 'vitest';
import { SOAK_FILES, SoakFolder } from '../../runner/soak/folder/soak-folder.ts';
import { readSoaks } from '../../runner/soak/results-folder/read-store.ts';
import { RunFolder } from '../../runner/store/run-folder.ts';
import { processOf } from '../../runner/store/run-marker.ts';
import { wavetankIn } from '../../testing/commands/command-line.ts';
import { programIn } from '../../testing/commands/in-process.ts';
import { PROGRAM } from '../../testing/commands/program.ts';
import { temporaryFolder } from '../../testing/commands/temporary-folder.ts';
import { until } from '../../testing/commands/until.ts';

const FAILED = 'store/soak/failed';
const COMMON = '--jobs=1 --no-shrink --no-config';
const HEALTHY = `soak register --seeds=1 --run-time=1s --nemesis=none --folder=store/soak/healthy ${COMMON}`;
/** Only seed 4 fails, so the failure is the last line of the log. */
const SHARD = `soak bank --seeds=2..4 --shard=1/2 --run-time=2s --bug=txn.rollbackLeavesNoRecord ${COMMON}`;

function start(cwd: string, line: string) {
  return execa(process.execPath, [PROGRAM, ...line.split(' ')], {
    cwd,
    reject: false,
    detached: true,
  });
}

function filesIn(folder: string): Map<string, string> {
  const names = readdirSync(folder, { recursive: true, encoding: 'utf8' }).sort();
  const files = names.filter((name) => statSync(join(folder, name)).isFile());
  return new Map(files.map((name) => [name, readFileSync(join(folder, name), 'latin1')]));
}

/** The verdict that each command gives. It is `refused` if the command exits with a usage error. */
async function verdictsIn(cwd: string): Promise<Record<string, string>> {
  const json = async (...args: string[]) => {
    const { exitCode, stdout, stderr } = await programIn(cwd, PROGRAM, [...args, '--json']);
    expect(stderr).not.toContain('internal error');
    return exitCode === 2 ? undefined : JSON.parse(stdout);
  };
  const firstVerdict = (text: string): string =>
    /\b(?:invalid|valid|unknown)\b/.exec(text)?.[0] ?? text;
  const before = filesIn(join(cwd, FAILED));
  const merged = await json('soak', 'merge', FAILED, '--folder=merged', '--out=elsewhere');
  expect(filesIn(join(cwd, FAILED))).toEqual(before);
  const compared = await json('report', 'store/soak/healthy', FAILED);
  await wavetankIn(cwd, 'report', '--max-size=1KB');
  return {
    merge: merged?.verdict ?? 'refused',
    comparison: compared?.b.verdict ?? 'refused',
    index: readSoaks(join(cwd, 'store')).find(({ name }) => name === 'failed')?.verdict ?? 'absent',
    night: firstVerdict((await wavetankIn(cwd, 'report', '--night')).stdout),
    report: firstVerdict((await wavetankIn(cwd, 'report', '--no-open')).stderr),
  };
}

test('with a file truncated or removed, every command still says invalid', async () => {
  const original = temporaryFolder();
  expect((await start(original, `${SHARD} --folder=${FAILED}`)).exitCode).toBe(1);
  expect((await start(original, HEALTHY)).exitCode).toBe(0);
  const { record, results, summary } = SOAK_FILES;
  const all = [...filesIn(join(original, FAILED)).keys()];
  const damage = fc.tuple(
    fc.oneof(fc.constantFrom(record, results, summary), fc.constantFrom(...all)),
    fc.option(fc.integer({ min: 0, max: 99 }), { nil: undefined, freq: 3 }),
  );
  const property = fc.asyncProperty(damage, async ([name, percent]) => {
    const cwd = temporaryFolder();
    cpSync(original, cwd, { recursive: true });
    const path = join(cwd, FAILED, name);
    if (percent === undefined) rmSync(path);
    else truncateSync(path, Math.floor((statSync(path).size * percent) / 100));
    const isRecord = name === record ? 'refused' : 'invalid';
    expect(await verdictsIn(cwd)).toEqual({
      merge: isRecord,
      comparison: isRecord,
      index: 'invalid',
      night: 'invalid',
      report: 'invalid',
    });
  });
  const examples = [record, results, summary].flatMap((name) =>
    [undefined, 99].map((percent): [[string, number | undefined]] => [[name, percent]]),
  );
  await fc.assert(property, { seed: 1, numRuns: 30, examples, endOnFailure: true });
});

test('a valid soak whose log is truncated is unknown, until it is resumed', async () => {
  const cwd = temporaryFolder();
  await start(cwd, HEALTHY);
  truncateSync(join(cwd, 'store/soak/healthy', SOAK_FILES.results), 100);
  const merge = await wavetankIn(cwd, 'soak', 'merge', 'store/soak/healthy', '--out=elsewhere');
  expect(merge.exitCode).toBe(3);
  expect(merge.stdout.replace(/\s+/g, ' ')).toContain(
    'ledger.ndjson has 0 seeds, but summary.json has 1',
  );
  expect((await wavetankIn(cwd, 'report', '--night')).stdout).toMatch(/^\W*unknown/);
  expect((await start(cwd, HEALTHY)).exitCode).toBe(0);
});

/** Resolves when a run of the soak has saved a violation, which the soak prints only afterwards. */
async function untilViolated(folder: string): Promise<void> {
  const isViolated = (run: string): boolean =>
    existsSync(join(run, 'report.json')) &&
    readFileSync(join(run, 'report.json'), 'utf8').includes('"verdict":"invalid"');
  while (
    !existsSync(join(folder, SOAK_FILES.results)) ||
    !SoakFolder.open(folder).savedRunFolders().some(isViolated)
  )
    await setTimeout(10);
}

test('after a kill at any moment, no command says valid, and a violation stays', async () => {
  const healthy = temporaryFolder();
  await start(healthy, HEALTHY);
  const line = `soak bank --seeds=1..99 --run-time=20s --nemesis=none --bug=txn.pointGetSkipsLock --folder=${FAILED} ${COMMON}`;
  const property = fc.asyncProperty(fc.boolean(), fc.nat(1500), async (isAfterViolation, ms) => {
    const cwd = temporaryFolder();
    cpSync(healthy, cwd, { recursive: true });
    const soak = start(cwd, line);
    await until(() => existsSync(join(cwd, FAILED, SOAK_FILES.results)), 10);
    if (isAfterViolation) await untilViolated(join(cwd, FAILED));
    await setTimeout(ms);
    // The soak leads a process group. Its workers end when they lose their parent.
    process.kill(-(soak.pid as number), 'SIGKILL');
    await soak;
    await untilNoWorker(join(cwd, FAILED));
    const verdicts = Object.values(await verdictsIn(cwd));
    expect(verdicts).not.toContain('valid');
    if (isAfterViolation) expect(new Set(verdicts)).toEqual(new Set(['invalid']));
  });
  await fc.assert(property, {
    seed: 1,
    numRuns: 5,
    endOnFailure: true,
    examples: [
      [true, 0],
      [false, 0],
    ],
  });
});

async function untilNoWorker(folder: string): Promise<void> {
  const isAlive = (run: string): boolean => processOf(new RunFolder(run)) === 'alive';
  await until(() => !SoakFolder.open(folder).savedRunFolders().some(isAlive));
}
