import { existsSync, statSync } from 'node:fs';
import { basename, dirname, join, relative, resolve } from 'node:path';
import { ifPossible } from '../../../base/if-possible.ts';
import { UsageError } from '../../../base/usage-error.ts';
import { findSource } from '../../settings/project-path.ts';
import {
  claim,
  createOwn,
  type FileContent,
  isTaken,
  removeIfEmpty,
  removeOwn,
  replaceFile,
} from '../../store/claim/own-files.ts';
import { isReallyIn } from '../../store/claim/ownership.ts';
import { LaterFormatError } from '../../store/file-format.ts';
import { makeFolder, newFolder } from '../../store/make-folder.ts';
import { removeRun } from '../../store/remove-run.ts';
import { foldersIn, isSeed, runsIn } from '../../store/run-folder.ts';
import { StoreError } from '../../store/store-error.ts';
import { versions } from '../../store/version.ts';
import { RECORD_FORMAT, readSoakRecord } from '../read/record.ts';
import { readSoakSummary } from '../read/summary.ts';
import type { SoakReport } from '../summary/soak-report.ts';
import type { Digests } from './digests.ts';
import { inProject, withFiles } from './plan-files.ts';
import { ResultsLog } from './results-log.ts';
import type { SoakPlan, SoakRecord } from './soak-record.ts';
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

/** The page that lists all runs and soaks of a store. */
export const INDEX = 'index.html';

/** Folder of all soaks inside the store. */
const SOAKS = 'soak';

/** The folder of a soak: `<out>/soak/<time>/`, or the one given by `--folder`. */
export class SoakFolder {
  private constructor(
    readonly path: string,
    readonly record: SoakRecord,
    /** Whether `soak.json` cannot be read, so that `record` is only a substitute. */
    readonly isRecordLost = false,
  ) {}

  /** Creates the folder at `path`, or in the results folder, named after the current time. */
  static create(
    out: string,
    path: string | undefined,
    plan: SoakPlan,
    seeds: string,
    {
      shard,
      digests,
      isNight,
      tested = versions(),
    }: {
      readonly shard?: Shard | undefined;
      readonly digests?: Digests | undefined;
      readonly isNight?: true | undefined;
      /** The versions with which its seeds run, if not those of this process. */
      readonly tested?: SoakRecord['versions'];
    } = {},
  ): SoakFolder {
    const startedAt = new Date().toISOString();
    const place = path ?? newFolder(join(out, SOAKS), '', startedAt);
    const record: SoakRecord = {
      schema: 'wavetank.soak-record/1',
      folder: basename(resolve(place)),
      startedAt,
      versions: tested,
      plan,
      seeds,
      project: process.cwd(),
      ...(shard === undefined ? {} : { shard }),
      ...(isNight && { isNight }),
      ...(digests && { digests }),
    };
    claimFolder(place, `${JSON.stringify(RECORD_FORMAT.stamp(record), null, 2)}\n`);
    return new SoakFolder(place, record);
  }

  /** Opens a folder that holds a soak. Throws a `UsageError` if it does not. */
  static open(path: string): SoakFolder {
    const file = join(path, SOAK_FILES.record);
    if (!existsSync(file))
      throw new UsageError(`${path} is not a soak folder: it has no ${SOAK_FILES.record}`);
    return new SoakFolder(path, readSoakRecord(file));
  }

  /** Whether a folder holds a soak. */
  static isOne(path: string): boolean {
    return existsSync(join(path, SOAK_FILES.record));
  }

  /** Every soak in `out`, sorted by name, which is oldest first for default names. */
  static all(out: string): string[] {
    return candidatesIn(out).filter(SoakFolder.isOne);
  }

  /** The soaks of a store for a view, which must not leave out one that has lost its record. */
  static openAll(out: string): SoakFolder[] {
    return candidatesIn(out).flatMap((path) => SoakFolder.openAny(path) ?? []);
  }

  /** Like `open`, but also without a readable record. Undefined if the folder has no soak. */
  static openAny(path: string): SoakFolder | undefined {
    try {
      return SoakFolder.open(path);
    } catch (error) {
      const record =
        error instanceof LaterFormatError ? undefined : ifPossible(() => substituteRecord(path));
      return record && new SoakFolder(path, record, true);
    }
  }

  /** Finds a soak by the path of its folder, by the folder's name, or as `last`. */
  static find(out: string, soak: string): SoakFolder {
    if (SoakFolder.isOne(soak)) return SoakFolder.open(soak);
    const all = SoakFolder.all(out);
    const newest = all.toSorted((a, b) => startOf(a) - startOf(b)).at(-1);
    const found = soak === 'last' ? newest : all.find((path) => basename(path) === soak);
    if (found !== undefined) return SoakFolder.open(found);
    const known = all.length === 0 ? `no soaks in ${join(out, SOAKS)}/` : `the newest is ${newest}`;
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

  /** Undefined if the soak has not ended, or if the file is damaged. */
  readSummary(): SoakReport | undefined {
    return readSoakSummary(this.file(SOAK_FILES.summary), this.record.plan);
  }

  /** Whether it has only what CI restores of an earlier night: the record and the summaries. */
  isHistory(): boolean {
    return ![SOAK_FILES.results, SOAK_FILES.junit].some((name) => existsSync(this.file(name)));
  }

  /** Deletes what states the verdict of an earlier session, which a new one may change. */
  removeSummaries(): void {
    const { summary, figures, junit, text } = SOAK_FILES;
    const paths = [summary, figures, junit, text].map((name) => this.file(name));
    // A file of the user's would otherwise stop the soak only at its end.
    for (const path of paths) claim(path);
    for (const path of paths) removeOwn(path);
  }

  write(name: string, text: FileContent): void {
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

  /** Deletes the runs of a seed, and leaves any other file. */
  removeRuns(seed: string): void {
    const path = this.runsOf(seed);
    for (const run of runsIn(path)) if (isReallyIn(this.path, run)) removeRun(run);
    if (isReallyIn(this.path, path)) removeOwn(join(path, 'worker.log'));
    removeIfEmpty(path);
  }

  savedSeeds(): string[] {
    const runs = this.file(SOAK_FILES.runs);
    return foldersIn(runs)
      .map((path) => basename(path))
      .filter(isSeed);
  }
}

function candidatesIn(out: string): string[] {
  return (ifPossible(() => foldersIn(join(out, SOAKS))) ?? []).sort((a, b) => (a < b ? -1 : 1));
}

/** What the other files say about a soak; undefined if they show none. */
function substituteRecord(path: string): SoakRecord | undefined {
  const swarm = { pins: {}, nemeses: [], runTime: { fromUs: 0, toUs: 0 } };
  const plan = { case: 'unknown', swarm, checkDeterminism: false };
  const summary = readSoakSummary(join(path, SOAK_FILES.summary), plan);
  const log = join(path, SOAK_FILES.results);
  if (
    summary === undefined &&
    new ResultsLog(log).size === 0 &&
    !existsSync(join(path, SOAK_FILES.lock))
  )
    return undefined;
  return {
    schema: 'wavetank.soak-record/1',
    startedAt: summary?.startedAt ?? statSync(log).mtime.toISOString(),
    versions: { wavetank: '', node: '', trace: 0 },
    plan: { ...plan, case: summary?.case ?? plan.case },
    seeds: summary?.seeds.range ?? '',
  };
}

/** When a soak began, in ms. If its record is damaged, the time of that file has to do. */
function startOf(path: string): number {
  const recorded = ifPossible(() => Date.parse(SoakFolder.open(path).record.startedAt));
  return recorded ?? statSync(join(path, SOAK_FILES.record)).mtimeMs;
}

/** Fails if the folder has a file that the soak would replace, or if another soak has begun there. */
function claimFolder(path: string, record: string): void {
  const file = join(path, SOAK_FILES.record);
  const taken = Object.values(SOAK_FILES).find(
    (name) => name !== SOAK_FILES.record && isTaken(join(path, name)),
  );
  if (taken !== undefined) {
    throw new UsageError(
      `--folder: ${path} holds no soak, and a soak would replace ${join(path, taken)}: name a new folder`,
    );
  }
  StoreError.guard(path, () => makeFolder(path));
  if (!createOwn(file, record))
    throw new UsageError(`another soak has just begun in ${path}: name a new folder`);
}
