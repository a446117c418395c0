import {
  appendFileSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  renameSync,
  writeFileSync,
} from 'node:fs';
import { basename, join, relative } from 'node:path';
import { describe, expect, onTestFinished, test, vi } from 'vitest';
import { wavetankIn } from '../../../testing/commands/command-line.ts';
import { temporaryFolder } from '../../../testing/commands/temporary-folder.ts';
import { SAMPLE_RESULTS } from '../../../testing/samples/sample-soak.ts';
import { saveNight } from '../../../testing/samples/saved-night.ts';
import { FILE_LIST } from './file-list.ts';
import { copyFolder, createOwn, isEdited, removeOwn, replaceFile } from './own-files.ts';
import { below } from './ownership.ts';

const read = (path: string): string => readFileSync(path, 'utf8');

function written(name: string): { folder: string; file: string; said: () => string } {
  const folder = temporaryFolder();
  const stderr = vi.spyOn(process.stderr, 'write').mockReturnValue(true);
  onTestFinished(() => stderr.mockRestore());
  const said = (): string => stderr.mock.calls.map(([text]) => text).join('');
  return { folder, file: replaceFile(join(folder, name), 'first\n'), said };
}

function change(path: string, how: (text: string) => string): void {
  writeFileSync(path, how(read(path)));
}

describe('an edited file', () => {
  test.each(['issue.md', 'repro.sql', 'Repro.java', 'plan.yaml', 'summary.txt'])(
    'is neither replaced nor deleted, and a message says so: %s',
    (name) => {
      const { folder, file, said } = written(name);
      appendFileSync(file, 'mine');
      const beside = [replaceFile(file, 'second'), replaceFile(file, 'third')];
      expect(beside.map(read)).toEqual(['third', 'third']);
      expect(said()).toContain(beside[0]);
      removeOwn(file);
      expect(readdirSync(folder).sort()).toEqual([name, FILE_LIST]);
      removeOwn(folder);
      expect(read(file)).toBe('first\nmine');
      expect(said().split(`kept ${file}`)).toHaveLength(3);
    },
  );

  test('may be the new version of another', () => {
    const { file } = written('issue.md');
    appendFileSync(file, 'mine');
    const second = replaceFile(file, 'second');
    appendFileSync(second, ', mine too');
    expect([replaceFile(file, 'third'), second].map(read)).toEqual(['third', 'second, mine too']);
  });

  test('is replaced again once the user has moved the new version over it', () => {
    const { file } = written('issue.md');
    appendFileSync(file, 'mine');
    renameSync(replaceFile(file, 'second'), file);
    expect(replaceFile(file, 'third')).toBe(file);
  });

  test('stays edited in a merged soak, and is recognised if a queue has delivered it', () => {
    const { folder, file } = written('plan.yaml');
    const copy = temporaryFolder();
    createOwn(join(copy, 'summary.txt'), 'delivered');
    replaceFile(join(folder, 'issue.md'), 'unchanged');
    for (const path of [file, join(copy, 'summary.txt')]) appendFileSync(path, 'mine');
    copyFolder(folder, copy);
    removeOwn(copy);
    expect(readdirSync(copy).sort()).toEqual(['plan.yaml', 'summary.txt', FILE_LIST]);
  });

  // A process names each path once, and runs of one seed in the same second have the same path.
  test.each([
    ['--prune=1ms', 1],
    ['--max-size=1KB', 2],
  ])('outlasts report %s', async (flag, seed) => {
    const project = temporaryFolder();
    const { folder } = saveNight(join(project, 'store'), 1, SAMPLE_RESULTS);
    const out = join(folder, 'runs/1');
    mkdirSync(out, { recursive: true });
    await wavetankIn(
      project,
      ...`run bank --seed=${seed} --run-time=100ms --nemesis=none`.split(' '),
      `--out=${out}`,
    );
    const plan = below(out).files.find((file) => basename(file) === 'plan.yaml') ?? '';
    const edited = [plan, replaceFile(join(folder, 'summary.txt'), 'ours')];
    for (const file of edited) writeFileSync(file, 'mine');
    const { stderr } = await wavetankIn(project, 'report', flag);
    expect(edited.map(read)).toEqual(['mine', 'mine']);
    expect(readdirSync(join(plan, '..')).sort()).toEqual(['plan.yaml', FILE_LIST]);
    expect(stderr).toContain(`kept ${relative(project, plan)}`);
  });
});

test('other line endings are no edit', () => {
  const { folder, file } = written('issue.md');
  for (const path of [file, join(folder, FILE_LIST)])
    change(path, (text) => text.replaceAll('\n', '\r\n'));
  expect(isEdited(file)).toBe(false);
  appendFileSync(file, ' ');
  expect(isEdited(file)).toBe(true);
});

test('without checksums, as 0.11.0 wrote its lists, a bug report counts as edited', () => {
  const { folder } = written('issue.md');
  replaceFile(join(folder, 'plan.yaml'), 'ours');
  change(join(folder, FILE_LIST), (text) => text.replaceAll(/^sha256.*\n/gm, ''));
  removeOwn(folder);
  expect(readdirSync(folder).sort()).toEqual(['issue.md', FILE_LIST]);
});
