import { existsSync, readFileSync } from 'node:fs';
import { basename, join, relative, resolve, sep } from 'node:path';
import type {
  Indexed,
  IndexedRun,
  IndexedSoak,
  StoreIndex,
} from '../../reports/model/store-index.ts';
import { labelOf } from '../../runner/settings/case-name.ts';
import { FILES, RunFolder, runsIn } from '../../runner/store/run-folder.ts';
import { SOAK_FILES, SoakFolder } from './soak-folder.ts';
import type { SoakReport } from './soak-report.ts';
import { signaturesOf } from './soak-signature.ts';

const COMMIT_CHARS = 8;
/** Cause shown for a run or a soak that is still running or was killed. */
const UNFINISHED = 'not finished';

/**
 * Reads the runs and soaks of a store, including the runs saved by its soaks. Unreadable ones are
 * skipped.
 *
 * @param elsewhere additional soak folders, which may be outside the store
 */
export function readStore(out: string, elsewhere: readonly string[] = []): StoreIndex {
  const paths = new Set([...SoakFolder.all(out), ...elsewhere].map((path) => resolve(path)));
  const soaks = [...paths].flatMap((path) => readable(() => SoakFolder.open(path)));
  const kept = soaks.flatMap((soak) =>
    soak.savedRunFolders().flatMap((path) => indexRun(out, path, basename(soak.path))),
  );
  const runs = runsIn(out).flatMap((path) => indexRun(out, path, ''));
  return {
    runs: [...runs, ...kept].sort(newestFirst),
    soaks: soaks.map((soak) => indexSoak(out, soak)).sort(newestFirst),
  };
}

/** The value as a one-element array, or an empty array if reading throws. */
function readable<T>(read: () => T): [T] | [] {
  try {
    return [read()];
  } catch {
    return [];
  }
}

function newestFirst(a: Indexed, b: Indexed): number {
  if (a.startedAt === b.startedAt) return a.name < b.name ? 1 : -1;
  return a.startedAt < b.startedAt ? 1 : -1;
}

/** The index row of a run; empty if its record cannot be read. */
export function indexRun(out: string, path: string, soak: string): IndexedRun[] {
  return readable(() => new RunFolder(path).readRecord()).map((record) => {
    const { options, startedAt, summary, versions } = record;
    // With an explicit plan or a short run, the nemeses that ran differ from those requested.
    const ran = new Set(summary?.faults.map(({ nemesis }) => nemesis) ?? options.nemeses);
    const defects = summary?.seededDefects?.map(({ name }) => name).join(', ');
    const nemeses = ran.size === 0 ? 'no nemesis' : [...ran].join(', ');
    return {
      name: basename(path),
      startedAt,
      soak,
      case: labelOf(options.case),
      seed: options.seed,
      verdict: summary?.verdict ?? 'unknown',
      cause: summary?.cause ?? UNFINISHED,
      simulatedSeconds: summary?.simulatedSeconds ?? 0,
      wallSeconds: summary?.wallSeconds ?? 0,
      configuration: `${options.preset}, ${nemeses}`,
      commit: versions.commit?.slice(0, COMMIT_CHARS) ?? '',
      ...(summary === undefined ? { signature: '' } : signaturesOf(summary)),
      ...(defects === undefined ? {} : { defects }),
      report: existsSync(join(path, FILES.html)) ? link(out, join(path, FILES.html)) : '',
      folder: link(out, path),
    };
  });
}

function indexSoak(out: string, soak: SoakFolder): IndexedSoak {
  const { path, record } = soak;
  const [report] = readable(() => readReport(path));
  const outcomes = Object.entries(report?.seeds.outcomes ?? {}).filter(([, n]) => n > 0);
  return {
    name: basename(path),
    startedAt: record.startedAt,
    case: labelOf(record.plan.case),
    outcomes,
    unsavedSeeds: Math.max(0, (report?.seeds.done ?? 0) - soak.savedRunFolders().length),
    verdict: report?.verdict ?? 'unknown',
    cause: report?.cause ?? UNFINISHED,
    simulatedSeconds: report?.simulatedSeconds ?? 0,
    wallSeconds: report?.wallSeconds ?? 0,
    seeds: record.seeds,
    failures: (report?.failures ?? []).map(({ seededDefects, smallest, ...failure }) => ({
      outcome: failure.outcome,
      verdict: failure.verdict,
      count: failure.count,
      signature: failure.signature,
      what: `${failure.check}: ${failure.cause}`,
      seed: failure.seeds[0] ?? '',
      command: (smallest ?? failure).command,
      ...(seededDefects === undefined ? {} : { seededDefects }),
      link: link(out, reportOrFolder(join(path, failure.runDir))),
    })),
    summary: report === undefined ? '' : link(out, join(path, SOAK_FILES.text)),
    folder: link(out, path),
  };
}

function readReport(path: string): SoakReport {
  return JSON.parse(readFileSync(join(path, SOAK_FILES.summary), 'utf8')) as SoakReport;
}

function reportOrFolder(path: string): string {
  const html = join(path, FILES.html);
  return existsSync(html) ? html : path;
}

function link(from: string, to: string): string {
  return relative(from, to).split(sep).map(encodeURIComponent).join('/');
}
