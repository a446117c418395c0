import { existsSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { basename, dirname, join, relative } from 'node:path';
import { ifPossible } from '../../../base/if-possible.ts';
import { UsageError } from '../../../base/usage-error.ts';
import { findSource } from '../../settings/project-path.ts';
import { makeFolder, newFolder } from '../../store/make-folder.ts';
import { replaceFile } from '../../store/replace-file.ts';
import { runsIn } from '../../store/run-folder.ts';
import { StoreError } from '../../store/store-error.ts';
import { fromSoakFile, toSoakFile } from '../../store/upgrade/soak.ts';
import { versions } from '../../store/version.ts';
import type { Swarm } from '../swarm.ts';
import { inProject, withFiles } from './plan-files.ts';
import type { Shard } from './soak-seeds.ts';

export const SOAK_FILES = {
  /** Seeds and settings of the soak. */
  record: 'soak.json',
  /**
   * The results log: one line of JSON per finished seed. A seed whose cause is traced at the end of
   * the soak gets a second line, which replaces its first.
   */
  results: 'ledger.ndjson',
  /** Lock file of the process that runs the soak. */
  lock: 'soak.pid',
  /** The saved runs, one folder per seed. */
  runs: 'runs',
  /** The seeds as test cases, for a CI server. */
  junit: 'junit.xml',
  /** Output of `soak --json`. */
  summary: 'summary.json',
  /** The figures of its seeds, for the trend. */
  figures: 'summary.figures.json',
  /** The page of the soak, which is also updated while it runs. */
  page: 'report.html',
  /** The summary as text. */
  text: 'summary.txt',
} as const;

/** Folder of all soaks inside the store. */
const SOAKS = 'soak';

/** The plan of a soak, shared by all its sessions and shards. */
export interface SoakPlan {
  /** Name of a case, or the file that defines it. */
  readonly case: string;
  readonly swarm: Swarm;
  /** Whether each seed is run twice and the traces are compared. */
  readonly checkDeterminism: boolean;
}

/** Content of `soak.json`. */
export interface SoakRecord {
  readonly schema: 'wavetank.soak-record/1';
  /** ISO 8601, wall time. */
  readonly startedAt: string;
  readonly versions: ReturnType<typeof versions>;
  /** Paths in it are relative to `project`. */
  readonly plan: SoakPlan;
  /** Working directory of the soak; if absent, the paths in the plan are absolute. */
  readonly project?: string;
  /** As on the command line: `1..1000`. */
  readonly seeds: string;
  /** The shard that runs here; absent if all seeds do. */
  readonly shard?: Shard;
}

/** The folder of a soak: `<out>/soak/<time>/`, or the one given by `--folder`. */
export class SoakFolder {
  private constructor(
    readonly path: string,
    readonly record: SoakRecord,
  ) {}

  /** Creates the folder at `path`, or in the results folder, named after the current time. */
  static create(
    out: string,
    path: string | undefined,
    plan: SoakPlan,
    seeds: string,
    shard?: Shard,
  ): SoakFolder {
    const startedAt = new Date().toISOString();
    const record: SoakRecord = {
      schema: 'wavetank.soak-record/1',
      startedAt,
      versions: versions(),
      plan,
      seeds,
      project: process.cwd(),
      ...(shard === undefined ? {} : { shard }),
    };
    const place = path ?? newFolder(join(out, SOAKS), '', startedAt);
    claimFolder(place, `${JSON.stringify({ ...record, plan: toSoakFile(plan) }, null, 2)}\n`);
    return new SoakFolder(place, record);
  }

  /** Opens a folder that holds a soak. Throws a `UsageError` if it does not. */
  static open(path: string): SoakFolder {
    const file = join(path, SOAK_FILES.record);
    if (!existsSync(file))
      throw new UsageError(`${path} is not a soak folder: it has no ${SOAK_FILES.record}`);
    return new SoakFolder(path, parseRecord(file, readFileSync(file, 'utf8')));
  }

  /** Whether a folder holds a soak. */
  static isOne(path: string): boolean {
    return existsSync(join(path, SOAK_FILES.record));
  }

  /** Every soak in `out`, sorted by name, which is oldest first for default names. */
  static all(out: string): string[] {
    const parent = join(out, SOAKS);
    if (!existsSync(parent)) return [];
    const paths = readdirSync(parent).map((name) => join(parent, name));
    return paths.filter(SoakFolder.isOne).sort((a, b) => (a < b ? -1 : 1));
  }

  /** Finds a soak by the path of its folder, by the folder's name, or as `last`. */
  static find(out: string, soak: string): SoakFolder {
    if (SoakFolder.isOne(soak)) return SoakFolder.open(soak);
    const all = SoakFolder.all(out);
    const found = soak === 'last' ? all.at(-1) : all.find((path) => basename(path) === soak);
    if (found !== undefined) return SoakFolder.open(found);
    const known =
      all.length === 0 ? `no soaks in ${join(out, SOAKS)}/` : `the newest is ${all.at(-1)}`;
    throw new UsageError(`no soak "${soak}": expected a soak folder, its name, or last (${known})`);
  }

  /** The store that contains this soak, if any. */
  store(): string | undefined {
    const parent = dirname(this.path);
    return basename(parent) === SOAKS ? dirname(parent) : undefined;
  }

  /** The plan with the absolute paths that its files have now. */
  get plan(): SoakPlan {
    const { plan, project } = this.record;
    return withFiles(plan, (file) => findSource(file, this.path, project));
  }

  /** The plan with the absolute paths that its files had when the soak began. */
  get originalPlan(): SoakPlan {
    const { plan, project = '' } = this.record;
    return inProject(plan, project);
  }

  /** Full path of a file of this soak. */
  file(name: string): string {
    return join(this.path, name);
  }

  write(name: string, text: string): void {
    replaceFile(this.file(name), text);
  }

  /** The folder for the runs of a seed. */
  runsOf(seed: string): string {
    return join(this.path, SOAK_FILES.runs, seed);
  }

  /** Folders of all saved runs. */
  savedRunFolders(): string[] {
    return this.savedSeeds().flatMap((seed) => runsIn(this.runsOf(seed)));
  }

  /** Makes a path relative to this folder, so that the folder can be moved. */
  relative(path: string): string {
    return relative(this.path, path);
  }

  /** Deletes the runs of a seed. */
  removeRuns(seed: string): void {
    const path = this.runsOf(seed);
    StoreError.guard(path, () => rmSync(path, { recursive: true, force: true }));
  }

  savedSeeds(): string[] {
    const runs = this.file(SOAK_FILES.runs);
    return existsSync(runs) ? readdirSync(runs) : [];
  }
}

/** Fails if another soak has begun in the folder since it was found empty. */
function claimFolder(path: string, record: string): void {
  const file = join(path, SOAK_FILES.record);
  StoreError.guard(path, () => makeFolder(path));
  try {
    writeFileSync(file, record, { flag: 'wx' });
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'EEXIST')
      throw new UsageError(`another soak has just begun in ${path}: name a new folder`);
    rmSync(file, { force: true });
    throw new StoreError(file, error);
  }
}

function parseRecord(file: string, text: string): SoakRecord {
  const record = ifPossible(() => JSON.parse(text) as SoakRecord);
  if (record === undefined) throw new UsageError(`${file}: not JSON`);
  if (record.schema === 'wavetank.soak-record/1')
    return { ...record, plan: fromSoakFile(record.plan) };
  throw new UsageError(`${file}: schema ${String(record.schema)}, expected wavetank.soak-record/1`);
}
