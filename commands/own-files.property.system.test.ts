/** Wavetank changes only what it has made: every writing command runs among files of the user's. */
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { basename, dirname, join, relative } from 'node:path';
import { execa } from 'execa';
import fc from 'fast-check';
import { expect, test } from 'vitest';
import { SOAK_FILES, SoakFolder } from '../runner/soak/folder/soak-folder.ts';
import { FILES, runsIn } from '../runner/store/run-folder.ts';
import { PROGRAM } from '../testing/commands/program.ts';
import { temporaryFolder } from '../testing/commands/temporary-folder.ts';

const FAILING = 'bank --bug=txn.pointGetSkipsLock --run-time=1s --nemesis=none --no-config';
const SOAK = `soak ${FAILING} --jobs=1 --no-shrink`;
const RUN = 'bank/20260101T000000Z-1';

/** Files that exist before Wavetank runs, in the folders that its commands are given. */
const NAMED_LIKE_OURS = [
  ...['index.html', 'last-passed.json', 'worker.log', 'compare/notes.html', 'quota/q/report.html'],
  ...[`${RUN}/report.html`, `${RUN}/logs/tidb-1.log`, 'reproduce/old/report.html'],
  ...['soak/mine/summary.json', 'soak/mine/ledger.ndjson', 'soak/other/soak.json', 'soak/notes'],
  ...['runs/2026-q3/data.csv', 'runs/1/data.csv', 'runs/2', `runs/1/${RUN}/run.json`],
  ...Object.values(SOAK_FILES).filter((name) => name !== SOAK_FILES.runs),
].flatMap((name) => [`store/${name}`, `results/${name}`]);
const OF_INIT = ['harness.config.yaml', '.github/workflows/nightly.yml'];

/** Files that the user adds to the folders of results, relative to a soak or to a run. */
const IN_SOAK = [
  'notes.md',
  'runs/notes.md',
  'runs/old/a.csv',
  'runs/1/a.csv',
  'runs/3/a.csv',
  `runs/3/${RUN}/report.html`,
];
const IN_RUN = [
  'notes.md',
  'history-of-this-bug.md',
  'logs/notes.md',
  'logs/my-investigation.log',
  'logs/tidb-9.log',
  'history-999.ndjson',
  'issue.md',
  'server-data/notes.md',
  'findings/mine/repro.sql',
  'shrunk/notes.md',
  'findings/mine/notes.md',
];

/** The folders that get copies of Wavetank's own files, beside pages and logs of the user's. */
const WITH_COPIES = ['.', 'site', 'site/logs', 'same', 'store/soak/kept', `store/${RUN}/logs`];

/** Some of these are valid for their names, and one looks like a page of an early release. */
const CONTENTS = ['', '{}\n', '<html>mine</html>\n', '{"seed":"1"}\n{"se', '4711\n'];

class Project {
  readonly cwd = temporaryFolder();
  private readonly files = new Map<string, string>();

  add(name: string, text: string): void {
    const path = join(this.cwd, name);
    mkdirSync(dirname(path), { recursive: true });
    writeFileSync(path, text, { flag: 'wx' });
    this.files.set(name, text);
  }

  /** Copies files into a folder, unless it has their names already. */
  copy(files: readonly string[], folder: string): void {
    for (const file of files) {
      const name = join(folder, basename(file));
      if (!existsSync(join(this.cwd, name)))
        this.add(name, readFileSync(join(this.cwd, file), 'utf8'));
    }
  }

  /** A command may refuse, but must not crash, and must leave each of the user's files as it is. */
  async wavetank(line: string, ...exitCodes: number[]): Promise<void> {
    const env = { GITHUB_SHA: 'a'.repeat(40) };
    const options = { cwd: this.cwd, reject: false, env };
    const { exitCode, stderr } = await execa(
      process.execPath,
      [PROGRAM, ...line.split(' ')],
      options,
    );
    expect(stderr, line).not.toContain('internal error');
    expect(exitCodes, `${line}: ${stderr}`).toContain(exitCode);
    const now = [...this.files.keys()].map((name) => {
      const path = join(this.cwd, name);
      return [name, existsSync(path) ? readFileSync(path, 'utf8') : 'deleted'] as const;
    });
    const changed = now.filter(([name, text]) => text !== this.files.get(name));
    expect(
      changed.map(([name]) => name),
      line,
    ).toEqual([]);
  }
}

/** @param isFirst whether to also run the commands that take long, and only make new folders */
async function useEveryCommand(
  names: readonly string[],
  first: number,
  isFirst: boolean,
): Promise<void> {
  const project = new Project();
  const textOf = (at: number): string => CONTENTS[(first + at) % CONTENTS.length] ?? '';
  for (const [at, name] of names.entries())
    project.add(name, OF_INIT.includes(name) ? '# mine\n' : textOf(at));
  await project.wavetank('init', 0);
  await project.wavetank(
    'soak bank --seeds=1 --run-time=1s --nemesis=none --jobs=1 --no-config',
    0,
  );
  await project.wavetank('report --night', 0, 5);
  await project.wavetank(`run ${FAILING} --seed=1`, 1);
  await project.wavetank(`${SOAK} --seeds=1 --folder=results`, 1, 2);
  await project.wavetank(`${SOAK} --seeds=1 --folder=store/soak/a`, 1);

  const soak = SoakFolder.open(join(project.cwd, 'store/soak/a'));
  const [saved = '', run = ''] = [
    ...soak.savedRunFolders(),
    ...runsIn(join(project.cwd, 'store')),
  ].map((path) => relative(project.cwd, path));
  for (const name of IN_SOAK) project.add(join('store/soak/a', name), 'mine');
  for (const name of IN_RUN)
    for (const folder of [saved, run]) project.add(join(folder, name), 'mine');
  project.add('copy/report.json', readFileSync(join(project.cwd, run, FILES.report), 'utf8'));
  project.add('copy/report.html', textOf(0));
  await addCopies(project, run, first);
  for (const folder of [saved, run, 'store/soak/a', 'store/soak/a/runs/1'])
    project.copy(
      [`${run}/run.json`, `${run}/report.html`, `${run}/logs/tidb-0.log`],
      `${folder}/old`,
    );

  for (const out of ['.', 'site'])
    await project.wavetank(`run ${FAILING} --seed=1 --out=${out}`, 1);
  await project.wavetank(`${SOAK} --seeds=1 --folder=same --out=same`, 1);
  await project.wavetank('soak --resume=store/soak/a --seeds=1..3 --jobs=1 --no-shrink', 1);
  await project.wavetank('soak merge store/soak/a --folder=results', 1, 2);
  await project.wavetank('soak merge store/soak/a', 1);
  await project.wavetank(`shrink ${run} --jobs=1 --budget=1m`, 0);
  for (const result of [run, 'copy', 'a', `${run} ${saved}`])
    await project.wavetank(`report ${result} --no-open`, 0);
  await project.wavetank('report store --no-open', 0, 5);
  if (isFirst) await useOtherCommands(project, run);
  await project.wavetank('report --max-size=1KB', 0);
  expect(existsSync(join(project.cwd, saved, FILES.run))).toBe(false);
  await project.wavetank('report --prune=1ms', 0);
  expect(SoakFolder.isOne(soak.path)).toBe(false);
  for (const out of ['.', 'same']) await project.wavetank(`report --prune=1ms --out=${out}`, 0);
}

/** In turn, the index of a folder is the user's own page, or a copy of one of Wavetank's pages. */
async function addCopies(project: Project, run: string, first: number): Promise<void> {
  await project.wavetank(`run ${FAILING} --seed=1 --out=other`, 1);
  const read = (name: string): string => readFileSync(join(project.cwd, name), 'utf8');
  const pages = ['<html>mine</html>', read('other/index.html'), read(`${run}/report.html`)];
  const ofRun = ['run.json', 'report.json', 'plan.yaml', 'checkpoints.txt', 'logs/tidb-0.log'];
  const ofSoak = ['soak.json', 'summary.json', 'report.html'];
  for (const [at, folder] of WITH_COPIES.entries()) {
    project.add(join(folder, 'index.html'), pages[(first + at) % pages.length] ?? '');
    project.copy(
      ofRun.map((name) => join(run, name)),
      folder,
    );
    // A soak refuses a folder that has its names.
    if (folder === 'same') continue;
    project.copy(
      ofSoak.map((name) => join('store/soak/a', name)),
      folder,
    );
    project.add(join(folder, 'summary.txt'), 'mine');
  }
}

async function useOtherCommands(project: Project, run: string): Promise<void> {
  project.add(
    'query.sql',
    'CREATE TABLE t (a INT);\nINSERT INTO t VALUES (1);\nSELECT * FROM t ORDER BY a;\n',
  );
  project.add('faults.yaml', 'faults: [{ at: 3s, until: 4s, fault: kill, target: pd-2 }]\n');
  project.add(
    'tidb.log',
    '[2026/01/01 00:00:00.000 +00:00] [INFO] [printer.go:47] ["Welcome to TiDB."]\n',
  );
  await project.wavetank(`replay ${run}`, 0);
  await project.wavetank('quota query.sql', 0, 3);
  await project.wavetank('export --chaos-mesh=faults.yaml', 0);
  await project.wavetank('explain tidb.log', 0);
  await project.wavetank('reproduce 32624 --quick --jobs=1', 0);
}

test('every file of the user is unchanged after each command that writes', async () => {
  const all = [...NAMED_LIKE_OURS, ...OF_INIT];
  // Here the folder has a `runs/` of the user's, and no other name of a soak.
  const onlyRuns = all.filter((name) => name.startsWith('results/runs/'));
  const property = fc.asyncProperty(fc.subarray(all), fc.nat(CONTENTS.length), (names, first) =>
    useEveryCommand(names, first, names === all),
  );
  await fc.assert(property, {
    seed: 1,
    numRuns: 4,
    endOnFailure: true,
    examples: [
      [all, 2],
      [onlyRuns, 0],
    ],
  });
});
