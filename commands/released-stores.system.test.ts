/** What each release has stored opens whole. `testing/releases/README.md` says how it was made. */
import { existsSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { basename, dirname, join, relative } from 'node:path';
import { execa } from 'execa';
import { describe, expect, test } from 'vitest';
import { packageRoot } from '../package-root.ts';
import { FILES, foldersIn, RunFolder, runsIn } from '../runner/store/run-folder.ts';
import { wavetankIn } from '../testing/commands/command-line.ts';
import { PROGRAM } from '../testing/commands/program.ts';
import { extractInto } from '../testing/commands/tar.ts';
import { temporaryFolder } from '../testing/commands/temporary-folder.ts';

const RELEASES = join(packageRoot(), 'testing/releases');
const ARCHIVES = foldersIn(RELEASES).flatMap((release) =>
  readdirSync(release)
    .filter((name) => name.endsWith('.tar.gz'))
    .map((name) => `${basename(release)}/${name}`),
);
const SOAK = 'store/soak/night';

class Project {
  private constructor(readonly folder: string) {}

  static async extract(archive?: string): Promise<Project> {
    const folder = temporaryFolder();
    if (archive !== undefined) await extractInto(folder, join(RELEASES, archive));
    return new Project(folder);
  }

  /** The runs outside the soak, oldest first. The first has failed. */
  get runs(): string[] {
    return runsIn(join(this.folder, 'store')).map((path) => relative(this.folder, path));
  }

  text(...path: string[]): string {
    return readFileSync(join(this.folder, ...path), 'utf8');
  }

  json(...path: string[]) {
    return JSON.parse(this.text(...path));
  }

  /** Renders the page of a result, and returns its text. */
  async page(result: string): Promise<string> {
    const { exitCode, stdout, stderr } = await wavetankIn(
      this.folder,
      'report',
      result,
      '--no-open',
    );
    expect(exitCode, stderr).toBe(0);
    return this.text(/\S+\.html/.exec(stdout)?.[0] ?? stdout);
  }

  /** In a process of its own, which commands with workers need. */
  async result(...args: string[]) {
    const options = { cwd: this.folder, reject: false };
    const { exitCode, stdout, stderr } = await execa(
      process.execPath,
      [PROGRAM, ...args, '--json'],
      options,
    );
    expect(stdout, stderr).not.toBe('');
    return { ...JSON.parse(stdout), exitCode };
  }
}

test('every earlier release has stored results', () => {
  const changelog = readFileSync(join(packageRoot(), 'CHANGELOG.md'), 'utf8');
  const [, ...earlier] = changelog.match(/(?<=^## )\d\S+/gm) ?? [];
  expect(ARCHIVES.map(dirname)).toEqual(expect.arrayContaining(earlier));
});

describe.each(ARCHIVES)('%s', (archive) => {
  test('each run keeps every field of its summary, also after it is saved again', async () => {
    const project = await Project.extract(archive);
    const ofSoak = foldersIn(join(project.folder, SOAK, 'runs')).flatMap(runsIn);
    expect(ofSoak).not.toEqual([]);
    for (const path of [...project.runs.map((run) => join(project.folder, run)), ...ofSoak]) {
      const folder = new RunFolder(path);
      const { summary, historyFormat = 1 } = project.json(
        relative(project.folder, path),
        FILES.run,
      );
      const [record, report] = [folder.readRecord(), folder.readReport()];
      expect(record.summary).toMatchObject(summary);
      expect(report?.summary).toMatchObject(summary);
      if (summary.verdict === 'invalid')
        expect(record.summary?.violations?.[0]?.harm).toBeDefined();
      folder.writeRecord(record);
      if (report !== undefined) folder.writeReport(report);
      for (const file of [FILES.run, FILES.report])
        expect(project.json(relative(project.folder, path), file).summary).toMatchObject(summary);
      expect(folder.readRecord()).toMatchObject({ options: record.options, historyFormat });
      expect(folder.readReport()).toMatchObject(report ?? {});
    }
  });

  test('each result is listed, and has a page', async () => {
    const project = await Project.extract(archive);
    const { stdout: list } = await wavetankIn(project.folder, 'list', 'runs');
    for (const run of project.runs) {
      const { verdict } = project.json(run, FILES.run).summary;
      expect(list.split('\n').find((line) => line.includes(basename(run)))).toContain(verdict);
      expect(await project.page(run)).toMatch(new RegExp(`<title>[^<]*\\b${verdict}`));
    }
    expect(await project.page(SOAK)).toMatch(/<title>[^<]*invalid/);
    for (const kind of ['quota', 'reproduce']) {
      for (const result of foldersIn(join(project.folder, 'store', kind)))
        expect(await project.page(relative(project.folder, result))).toContain('<title>');
    }
  });

  test('its failing run fails again, and is shrunk', async () => {
    const project = await Project.extract(archive);
    const [run = ''] = project.runs;
    const { operations } = project.json(run, FILES.run).summary;
    const replayed = await wavetankIn(project.folder, 'replay', run);
    expect(replayed.exitCode, replayed.stdout + replayed.stderr).toBe(0);
    const { exitCode, after } = await project.result('shrink', run, '--jobs=1', '--budget=5m');
    expect(exitCode).toBe(0);
    expect(after.operations).toBeLessThan(operations.ok);
  });

  test('its failing soak is merged, and is resumed without its last seed', async () => {
    const project = await Project.extract(archive);
    const lines = project.text(SOAK, 'ledger.ndjson').trim().split('\n');
    const stored = lines.map((line) => JSON.parse(line));
    const failed = stored.filter(({ verdict }) => verdict === 'invalid').map(({ seed }) => seed);
    const seedsOf = ({ failures }: { failures: { seeds: string[] }[] }): string[] =>
      failures.flatMap(({ seeds }) => seeds);
    const merged = await project.result('soak', 'merge', SOAK);
    expect(merged).toMatchObject({ exitCode: 1, verdict: 'invalid' });
    expect(new Set(seedsOf(merged))).toEqual(new Set(failed));

    // This is what a kill after the second seed leaves.
    const finished = lines.filter((_, at) => stored[at].seed !== '3');
    writeFileSync(join(project.folder, SOAK, 'ledger.ndjson'), `${finished.join('\n')}\n`);
    for (const name of ['summary.json', 'summary.txt', 'runs/3'])
      rmSync(join(project.folder, SOAK, name), { recursive: true, force: true });
    const resumed = await project.result('soak', '--resume', SOAK, '--no-shrink', '--jobs=1');
    expect(resumed).toMatchObject({ exitCode: 1, verdict: 'invalid' });
    expect(seedsOf(resumed)).toEqual(expect.arrayContaining(failed.filter((seed) => seed !== '3')));
    expect(project.text(SOAK, 'ledger.ndjson')).toContain('"seed":"3"');
  });
});

test.each(ARCHIVES.filter((archive) => !/^0\.[1-3]\./.test(archive)))(
  'the finding in %s keeps its script and its signature, and recurs',
  async (archive) => {
    const project = await Project.extract(archive);
    const run = project.runs.find((path) => path.includes('memory')) ?? '';
    const [stored] = project.json(run, FILES.report).contract.findings;
    const [finding] =
      new RunFolder(join(project.folder, run)).readReport()?.contract?.findings ?? [];
    expect(finding).toMatchObject({ ...stored, parts: { kind: 'session panic' } });
    expect(existsSync(join(project.folder, run, FILES.findings, stored.name, 'repro.sql'))).toBe(
      true,
    );
    const { exitCode, stdout } = await wavetankIn(project.folder, 'replay', run);
    expect(exitCode, stdout).toBe(0);
  },
);

/** The path and the type of each field, as in `.checks[].name: string`. */
function fieldsOf(value: unknown, path = ''): string[] {
  if (Array.isArray(value)) return value.flatMap((each) => fieldsOf(each, `${path}[]`));
  if (typeof value !== 'object' || value === null) return [`${path}: ${typeof value}`];
  // The keys of these are data, such as the buckets of a histogram or the names of rare paths.
  if (/\.(counters|cluster|reached)$/.test(path)) return [path];
  return Object.entries(value).flatMap(([name, each]) => fieldsOf(each, `${path}.${name}`));
}

test('the JSON of a run, a finding, a soak and its seeds has every field of 0.9.0', async () => {
  const [released, today] = [
    await Project.extract('0.9.0/failures.tar.gz'),
    await Project.extract(),
  ];
  const bank = 'bank --run-time=1s --bug=txn.pointGetSkipsLock'.split(' ');
  const memory = 'memory --run-time=2s --nemesis=none --bug=mem.cancelUntyped'.split(' ');
  const seedsIn = (project: Project): unknown[] =>
    project
      .text(SOAK, 'ledger.ndjson')
      .trim()
      .split('\n')
      .map((line) => JSON.parse(line));
  const fields = new Set(
    fieldsOf({
      runs: [
        await today.result('run', ...bank, '--seed=1'),
        await today.result('run', ...memory, '--seed=1'),
      ],
      soak: await today.result(
        'soak',
        ...bank,
        '--seeds=1..3',
        '--no-shrink',
        '--jobs=1',
        `--folder=${SOAK}`,
      ),
      seeds: seedsIn(today),
    }),
  );
  const promised = fieldsOf({
    runs: released.runs.map((run) => released.json(run, FILES.run).summary),
    soak: released.json(SOAK, 'summary.json'),
    seeds: seedsIn(released),
  });
  expect([...new Set(promised)].filter((field) => !fields.has(field))).toEqual([]);
});
