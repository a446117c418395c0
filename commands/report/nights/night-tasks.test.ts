import {
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, test, vi } from 'vitest';
import type { SeedResult } from '../../../runner/soak/folder/seed-result.ts';
import { readPassedNight } from '../../../runner/soak/read/last-passed.ts';
import { replaceFile } from '../../../runner/store/claim/own-files.ts';
import { wavetankIn } from '../../../testing/commands/command-line.ts';
import { temporaryFolder } from '../../../testing/commands/temporary-folder.ts';
import { SAMPLE_RESULTS, sampleResult } from '../../../testing/samples/sample-soak.ts';
import { saveNight } from '../../../testing/samples/saved-night.ts';

let project = '';
let store = '';
const VALID = [sampleResult('1')];

beforeEach(() => {
  project = temporaryFolder();
  store = join(project, 'store');
  const files = { GITHUB_STEP_SUMMARY: 'summary.md', GITHUB_OUTPUT: 'outputs' };
  for (const [name, file] of Object.entries(files)) vi.stubEnv(name, join(project, file));
  vi.stubEnv('GITHUB_ACTIONS', 'true');
  vi.stubEnv('RUNNER_TEMP', project);
  vi.stubEnv('GITHUB_SHA', 'a'.repeat(40));
  vi.useFakeTimers({ toFake: ['Date'] });
});
afterEach(() => {
  vi.unstubAllEnvs();
  vi.useRealTimers();
});

function beginNight(day: number): void {
  vi.stubEnv('GITHUB_RUN_ID', `${day}`);
  vi.setSystemTime(Date.UTC(2026, 10, day, 4));
}

function soakOn(day: number, results: readonly SeedResult[], name?: 'all'): string {
  beginNight(day);
  return saveNight(store, day, results, name && { case: name }).folder;
}

async function night(): Promise<Record<'summary' | 'screen' | 'title' | 'body', string>> {
  for (const file of ['summary.md', 'outputs']) writeFileSync(join(project, file), '');
  expect(await wavetankIn(project, 'report', '--night', '--out=store')).toMatchObject({
    exitCode: 0,
  });
  const summary = readFileSync(join(project, 'summary.md'), 'utf8');
  const outputs = readFileSync(join(project, 'outputs'), 'utf8');
  const [title = '', body = ''] = [...outputs.matchAll(/^\w+<<(\S+)\n(.*?)\n\1$/gms)].map(
    ([, , value]) => value,
  );
  return { summary, screen: summary.split('<details>')[0] ?? '', title, body };
}

function lost(cause: string): SeedResult {
  return sampleResult('7', { outcome: 'invalid', check: 'ledger.acked-present', cause });
}

describe('report --night', () => {
  test('begins with the worst harm of any soak, fits one screen, and says it once', async () => {
    soakOn(1, VALID);
    soakOn(2, VALID, 'all');
    soakOn(2, SAMPLE_RESULTS);
    const { summary, screen, title } = await night();
    expect(summary).toMatch(/^### ✗ invalid: lost data in seed 10; 3 new failures\n/);
    expect(title).toBe('Lost data in seed 10: the nightly Wavetank soak failed (3 new failures)');
    expect(screen.split('\n').filter(Boolean).length).toBeLessThanOrEqual(20);
    expect(summary.split('acc17 lost a posting')).toHaveLength(2);
  });

  test('says since when a failure is known, and when it was last seen', async () => {
    soakOn(1, [lost('acc17 lost a posting')]);
    soakOn(2, [lost('acc17 lost a posting')]);
    expect((await night()).screen).toContain('Known since 2026-11-01 (commit aaaaaaaa)');
    soakOn(3, VALID);
    expect(await night()).toMatchObject({
      title: 'The nightly Wavetank soak failed: passed last night',
      screen: expect.stringContaining('Not seen since 2026-11-02'),
    });
  });

  test('says that the failure of a rehearsal has ended with its seeded defect', async () => {
    beginNight(1);
    saveNight(store, 1, [lost('acc17 lost a posting')], { bugs: ['sql.insertLost'] });
    soakOn(2, VALID);
    expect((await night()).screen).toContain('Not seen since 2026-11-01');
  });

  test('without history says so, and calls nothing new', async () => {
    soakOn(1, VALID, 'all');
    soakOn(1, [lost('acc17 lost a posting')]);
    const { screen, title } = await night();
    expect(screen).toContain('The history has no earlier night');
    expect(title).toBe('Lost data in seed 7: the nightly Wavetank soak failed');
  });

  test('says that a soak had the known panic of issue 32624, which is accepted', async () => {
    const file = join(soakOn(1, VALID), 'summary.json');
    const report = JSON.parse(readFileSync(file, 'utf8'));
    writeFileSync(file, JSON.stringify({ ...report, metKnownPanic: true }));
    expect((await night()).screen).toContain(
      'had the known panic of issue 32624, which is accepted',
    );
  });

  test('keeps the failure of a soak that was killed', async () => {
    const folder = soakOn(1, VALID);
    rmSync(join(folder, 'summary.json'));
    writeFileSync(
      join(folder, 'ledger.ndjson'),
      `${JSON.stringify(lost('acc17 lost a posting'))}\n`,
    );
    expect((await night()).screen).toMatch(/^### ✗ invalid: lost data.*killed before its end/s);
  });

  test('has the error of a soak that did not start, and not the night before', async () => {
    soakOn(1, VALID);
    beginNight(2);
    writeFileSync(join(project, 'harness.config.yaml'), 'run-tme: 1m');
    expect(await wavetankIn(project, 'soak', '--night')).toMatchObject({ exitCode: 2 });
    const { body, title } = await night();
    expect(body).toMatch(/^### \? unknown: no soak has a result.*harness.config.yaml:1.*run-time/s);
    expect(title).toBe('The nightly Wavetank soak failed');
  });

  test('is not valid if another step failed, and links the artifact', async () => {
    soakOn(1, VALID);
    const upload = { conclusion: 'success', outputs: { 'artifact-url': 'https://example.com/7' } };
    vi.stubEnv('WAVETANK_STEPS', JSON.stringify({ short: { conclusion: 'failure' }, upload }));
    const { screen } = await night();
    expect(screen).toMatch(/^### \? unknown: the night did not finish\n\nThe step \*\*short\*\*/);
    expect(screen).toContain('[the artifact](https://example.com/7)');
    expect(existsSync(join(store, 'last-passed.json'))).toBe(false);
  });

  test('lets no cause mention a person, link an issue, or exceed the limit of a body', async () => {
    const references = '@ops: transfer #11, GH-12, https://example.com/a/b/issues/13';
    soakOn(1, [lost(`${references} <img src=x> ${'row '.repeat(500_000)}`)]);
    const { body, summary } = await night();
    expect(body).toContain('transfer');
    expect(body).not.toMatch(/@ops|#11|GH-12|issues\/13|[^\\]<img/);
    expect(summary.length).toBeLessThan(10_000);
  });
});

test('report --last-passed falls back to HEAD, and the summary says why', async () => {
  const base = () => wavetankIn(project, 'report', '--last-passed');
  expect(await base()).toMatchObject({ stdout: 'HEAD' });
  soakOn(1, VALID);
  const { screen } = await night();
  expect(screen).toMatch(/^### ✓ valid: this commit was its own base\n/);
  expect(screen).toContain('its own base, and no regression could be found');
  vi.stubEnv('GITHUB_SHA', 'b'.repeat(40));
  expect(await base()).toMatchObject({
    stdout: 'HEAD',
    stderr: expect.stringContaining('lacks the commit that passed on 2026-11-01 (commit aaaaaaaa)'),
  });
});

/** The sample's runs have no record, so these do. */
function saveRun(soak: string, seed: string, files: Readonly<Record<string, number>>): string {
  const run = join(soak, `runs/${seed}/ledger/20261121T094631Z-${seed}`);
  mkdirSync(join(run, 'server-data'), { recursive: true });
  const stored = join(import.meta.dirname, '../../../testing/releases/0.7.0/kept/ledger');
  replaceFile(
    join(run, 'run.json'),
    readFileSync(join(stored, '20270104T054800Z-1/run.json'), 'utf8'),
  );
  for (const [name, megabytes] of Object.entries(files))
    replaceFile(join(run, name), ' '.repeat(megabytes * 2 ** 20));
  return run;
}

describe('report --night records as passed', () => {
  const passed = (): string | undefined => readPassedNight(join(store, 'last-passed.json'))?.commit;

  test('the commit that the soaks have tested', async () => {
    soakOn(1, VALID);
    vi.stubEnv('GITHUB_SHA', 'b'.repeat(40));
    await night();
    expect(passed()).toBe('a'.repeat(40));
  });

  test('no commit if the soaks have tested different ones, or an unknown one', async () => {
    soakOn(1, VALID);
    vi.stubEnv('GITHUB_SHA', 'b'.repeat(40));
    soakOn(1, VALID, 'all');
    await night();
    vi.stubEnv('GITHUB_SHA', undefined);
    soakOn(2, VALID);
    vi.stubEnv('GITHUB_SHA', 'b'.repeat(40));
    await night();
    expect(passed()).toBeUndefined();
  });

  test('no commit that has no soak, whose night is unknown', async () => {
    soakOn(1, VALID);
    vi.stubEnv('GITHUB_RUN_ID', undefined);
    vi.stubEnv('GITHUB_SHA', 'b'.repeat(40));
    expect((await night()).summary).toMatch(/^### \? unknown/);
    expect(passed()).toBeUndefined();
  });
});

describe('report --prune', () => {
  const prune = () => wavetankIn(project, 'report', '--prune=14d');

  test('deletes old soaks and the earlier attempt of this run', async () => {
    saveRun(soakOn(1, VALID), '9', {});
    soakOn(10, VALID);
    soakOn(20, VALID);
    soakOn(20, VALID, 'all');
    for (const name of ['ledger.ndjson', 'junit.xml']) rmSync(join(store, 'soak/ledger-20', name));
    expect(await prune()).toMatchObject({ exitCode: 0, stdout: '' });
    expect(readdirSync(join(store, 'soak'))).toEqual(['all-20', 'ledger-10']);
  });

  test('deletes an attempt that a retry has set aside, but no soak that the user has renamed', async () => {
    renameSync(soakOn(1, VALID), join(store, 'soak/ledger-1-attempt-1'));
    renameSync(soakOn(2, VALID), join(store, 'soak/kept'));
    beginNight(25);
    await prune();
    expect(readdirSync(join(store, 'soak'))).toEqual(['kept']);
  });

  test("deletes nothing that is not certainly Wavetank's", async () => {
    const old = soakOn(1, VALID);
    const elsewhere = saveNight(join(project, 'archive'), 2, VALID).folder;
    symlinkSync(elsewhere, join(store, 'soak/linked'), 'junction');
    const linkedRun = saveRun(elsewhere, '9', {});
    mkdirSync(join(old, 'runs/8/mine/x'), { recursive: true });
    symlinkSync(join(elsewhere, 'runs/9'), join(old, 'runs/9'), 'junction');
    mkdirSync(join(store, 'soak/other'));
    const mine = [
      join(old, 'notes.md'),
      join(old, 'runs/8/mine/x/run.json'),
      join(store, 'soak/other/soak.json'),
    ];
    for (const file of mine) writeFileSync(file, '{}');
    beginNight(25);
    await prune();
    expect(
      [...mine, linkedRun, join(elsewhere, 'soak.json')].filter((path) => !existsSync(path)),
    ).toEqual([]);
    expect(readdirSync(old).sort()).toEqual(['notes.md', 'runs']);
  });

  test('accepts a missing results folder, and refuses the name of a result', async () => {
    expect(await prune()).toMatchObject({ exitCode: 0 });
    expect(await wavetankIn(project, 'report', 'last', '--prune=1d')).toMatchObject({
      exitCode: 2,
    });
  });
});

test("report --max-size deletes the servers' data first, and the worst failure last", async () => {
  const soak = soakOn(1, SAMPLE_RESULTS);
  const worst = saveRun(soak, '10', { 'history-000.ndjson': 5, 'server-data/db': 8 });
  const runs = [
    worst,
    saveRun(soak, '9', { 'history-000.ndjson': 4 }),
    saveRun(soak, '11', { 'history-000.ndjson': 4 }),
  ];
  const left = async (size: string): Promise<boolean[]> => {
    expect(await wavetankIn(project, 'report', `--max-size=${size}`)).toMatchObject({
      exitCode: 0,
    });
    return [join(worst, 'server-data'), ...runs].map(existsSync);
  };
  expect(await left('30MB')).toEqual([true, true, true, true]);
  expect(await left('16MB')).toEqual([false, true, true, true]);
  expect(await left('12MB')).toEqual([false, true, true, false]);
  expect(await left('8MB')).toEqual([false, true, false, false]);
  expect((await night()).screen).toContain('To fit into 8.0 MiB, the results leave out 1 run.');
});
