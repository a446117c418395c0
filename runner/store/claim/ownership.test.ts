import fs, {
  cpSync,
  existsSync,
  mkdirSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import { dirname, join, relative } from 'node:path';
import { describe, expect, onTestFinished, test, vi } from 'vitest';
import { wavetankIn } from '../../../testing/commands/command-line.ts';
import { temporaryFolder } from '../../../testing/commands/temporary-folder.ts';
import { removeRun } from '../remove-run.ts';
import { runsIn } from '../run-folder.ts';
import { FILE_LIST } from './file-list.ts';
import { isForeign, removeOwn, replaceFile } from './own-files.ts';
import { below } from './ownership.ts';

const RUN = ['run', 'bank', '--seed=1', '--run-time=1s', '--nemesis=none', '--quiet'];
const OLDER_RUN = 'bank/20261226T062335Z-1';
const OLDER_STORE = join(import.meta.dirname, '../../../testing/releases/0.2.0/kept');
const OLDER_HEAD = `<!doctype html>\n<html lang="en">\n<head>\n<meta charset="utf-8">\n<meta http-equiv="Content-Security-Policy" content="default-src 'none'; script-src 'unsafe-inline'; style-src 'unsafe-inline'">\n`;

function add(path: string, text = 'mine'): string {
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, text);
  return path;
}

function filesBelow(folder: string): string[] {
  return below(folder)
    .files.map((file) => relative(folder, file).replaceAll('\\', '/'))
    .sort();
}

async function savedRun(): Promise<{ project: string; run: string }> {
  const project = temporaryFolder();
  expect(await wavetankIn(project, ...RUN)).toMatchObject({ exitCode: 0 });
  return { project, run: runsIn(join(project, 'store'))[0] ?? '' };
}

describe("a file is Wavetank's", () => {
  test('from its first write to its deletion', () => {
    const folder = temporaryFolder();
    const [kept, file] = [join(folder, 'a.txt'), join(folder, 'b.txt')];
    for (const path of [kept, file, file]) replaceFile(path, 'ours');
    removeOwn(file);
    add(file);
    expect(() => replaceFile(file, 'ours')).toThrow('Wavetank did not make it');
    removeOwn(folder);
    expect(filesBelow(folder)).toEqual(['b.txt']);
  });

  test('not after the user has put a link in its place', () => {
    const folder = temporaryFolder();
    const file = join(folder, 'report.html');
    replaceFile(file, 'ours');
    rmSync(file);
    symlinkSync(temporaryFolder(), file, 'junction');
    expect(isForeign(file)).toBe(true);
  });

  test('not because a list names a path outside its folder', () => {
    const project = temporaryFolder();
    const mine = add(join(project, 'notes.md'));
    mkdirSync(join(project, 'run'));
    replaceFile(join(project, 'run/run.json'), '{}');
    fs.appendFileSync(join(project, 'run', FILE_LIST), 'wrote ../notes.md\n');
    removeOwn(join(project, 'run'));
    expect(existsSync(mine)).toBe(true);
  });

  test('not if it only has the name of the list', () => {
    const list = add(join(temporaryFolder(), FILE_LIST), 'wrote notes.md\n');
    expect(() => replaceFile(join(dirname(list), 'a.txt'), '')).toThrow('did not make it');
    expect(isForeign(add(join(dirname(list), 'notes.md')))).toBe(true);
    expect(readFileSync(list, 'utf8')).toBe('wrote notes.md\n');
  });
});

test("a copy of a result's file is the user's, and makes no other file Wavetank's", async () => {
  const { project, run } = await savedRun();
  const copies = ['', 'site', 'site/logs'].flatMap((folder) => [
    ...['run.json', 'report.json', 'plan.yaml', 'checkpoints.txt', 'report.html'].map((name) =>
      add(join(project, folder, name), readFileSync(join(run, name), 'utf8')),
    ),
    add(
      join(project, folder, 'index.html'),
      readFileSync(join(project, 'store/index.html'), 'utf8'),
    ),
    add(join(project, folder, 'tidb-0.log')),
  ]);
  expect(copies.filter((path) => !isForeign(path))).toEqual([]);
});

test('the index is not replaced once the user has saved a page over it', async () => {
  const { project, run } = await savedRun();
  const page = readFileSync(join(run, 'report.html'), 'utf8');
  const index = add(join(project, 'store/index.html'), page);
  await wavetankIn(project, ...RUN);
  expect(readFileSync(index, 'utf8') === page).toBe(true);
});

test('deleting a run leaves what the user has added, and nothing else', async () => {
  const { run } = await savedRun();
  const mine = ['issue.md', 'logs/tidb-9.log', 'server-data/notes', 'shrunk/plan.yaml'];
  const copy = temporaryFolder();
  cpSync(run, copy, { recursive: true });
  cpSync(copy, join(run, 'copy'), { recursive: true });
  for (const name of mine) add(join(run, name));
  add(join(run, `report.json.${crypto.randomUUID()}.new`), 'a write that a kill has cut short');
  removeRun(run);
  const copied = filesBelow(copy).map((name) => `copy/${name}`);
  expect(filesBelow(run)).toEqual([...copied, ...mine]);
});

describe('a result without a list', () => {
  function olderRun(name = OLDER_RUN): string {
    const run = join(temporaryFolder(), name);
    cpSync(join(OLDER_STORE, OLDER_RUN), run, { recursive: true });
    return run;
  }

  test.each([false, true])('owns the fixed names of its release (written since: %s)', (writes) => {
    const run = olderRun();
    const mine = ['findings/mine/repro.sql', 'logs/issue-12.log', 'notes/report.json'];
    for (const name of [...mine, 'logs/tidb-0-000.log.gz', 'server-data/a/b']) add(join(run, name));
    if (writes) replaceFile(join(run, 'report-current.html'), 'ours');
    removeRun(run);
    expect(filesBelow(run)).toEqual(mine);
  });

  test('can be rendered again after it was renamed', () => {
    expect(isForeign(join(olderRun('bug-12'), 'report.json'))).toBe(false);
  });

  test.each([
    [`${OLDER_RUN}/run.json`, 'plan.yaml'],
    ['../../0.1.0/kept/soak/20261218T165902Z/soak.json', 'summary.txt'],
  ])('owns nothing beside a copy of %s', (record, name) => {
    const folder = temporaryFolder();
    cpSync(join(OLDER_STORE, record), join(folder, record.replace(/.*\//, '')));
    expect(isForeign(add(join(folder, name)))).toBe(true);
  });

  test.each([
    ['Runs and soaks · Wavetank', false],
    ['valid · bank · seed 1 · Wavetank', true],
  ])('keeps its index, but no other page of that name: %s', (title, isOfUser) => {
    const index = add(
      join(temporaryFolder(), 'index.html'),
      `${OLDER_HEAD}<title>${title}</title>`,
    );
    replaceFile(join(dirname(index), 'other.txt'), '');
    expect(isForeign(index)).toBe(isOfUser);
  });
});

describe('on Windows, a report.html that another program has open', () => {
  /** @param calls those that fail for the page, as they do there */
  function holdPageOpen(...calls: readonly ('renameSync' | 'writeFileSync')[]): void {
    for (const call of calls) {
      const real = fs[call] as (...args: unknown[]) => void;
      const spy = vi.spyOn(fs, call).mockImplementation((...args: unknown[]) => {
        const path = String(args[call === 'renameSync' ? 1 : 0]);
        if (!path.endsWith('report.html')) return real(...args);
        throw Object.assign(new Error(call), { code: call === 'renameSync' ? 'EPERM' : 'EBUSY' });
      });
      onTestFinished(() => {
        spy.mockRestore();
        syncBuiltinESMExports();
      });
    }
    syncBuiltinESMExports();
  }

  test('is overwritten in place', () => {
    const page = join(temporaryFolder(), 'report.html');
    replaceFile(page, 'the old page');
    holdPageOpen('renameSync');
    replaceFile(page, 'new');
    expect(readFileSync(page, 'utf8')).toBe('new');
    expect(filesBelow(dirname(page))).toEqual(['report.html', FILE_LIST]);
  });

  test('costs a run only its page, even if it is locked', async () => {
    holdPageOpen('renameSync', 'writeFileSync');
    const { run } = await savedRun();
    expect(existsSync(join(run, 'junit.xml'))).toBe(true);
    expect(JSON.parse(readFileSync(join(run, 'run.json'), 'utf8')).summary).toMatchObject({
      verdict: 'valid',
      warnings: ['report.html could not be written: another program has it open'],
    });
  });
});
