import { existsSync, readFileSync, truncateSync } from 'node:fs';
import type { VerdictKind } from '../../checker/checker.ts';
import { UsageError } from '../../runner/settings/usage-error.ts';
import { AppendFile } from '../../runner/store/append-file.ts';
import { StoreError } from '../../runner/store/store-error.ts';
import { type Outcome, worseOutcome } from './soak-outcome.ts';

/** How far a run went into the cluster. */
export interface Reach {
  readonly case: string;
  readonly operations: number;
  /** Faults that took effect. */
  readonly faults: number;
  /** Events in the cluster that few requests meet, by name. */
  readonly events: Readonly<Record<string, number>>;
}

/** Result of one seed: a line of the ledger. Seconds are wall time unless named so. */
export interface SeedResult {
  readonly seed: string;
  readonly outcome: Outcome;
  /** Verdict on the database that follows from the outcome: not to know is not to fail. */
  readonly verdict: VerdictKind;
  /** The check, or the part of the harness, that did not hold; empty for a valid seed. */
  readonly check: string;
  /** One sentence. */
  readonly cause: string;
  /** Signatures of the other checks that failed; absent if none did, and in soaks of 0.1.0. */
  readonly also?: readonly string[];
  /** The shell line that runs this seed again. */
  readonly command: string;
  /** Folder of the run inside the soak’s; empty if it was not kept, or never made. */
  readonly runDir: string;
  /** Trace hash; empty if the run did not come to its end. */
  readonly hash: string;
  /** Whether it was run a second time, and the traces compared. */
  readonly compared: boolean;
  readonly simulatedSeconds: number;
  /** Of the run alone, as the worker measured it. */
  readonly wallSeconds: number;
  readonly peakMemoryBytes: number;
  /** Nemeses that were generated. */
  readonly nemeses: readonly string[];
  /** Events of the run; absent if it came to no end, and in soaks of 0.1.0. */
  readonly reach?: Reach;
  /** How long the soak had lasted, over all its sessions, when this was written. */
  readonly soakSeconds: number;
}

/**
 * The ledger of a soak: one JSON line for each seed that has a result, appended as results come and
 * handed to the operating system at once, so that no end of the soak loses one.
 */
export class ResultsLog {
  /** The results, those of earlier sessions first. */
  readonly results: SeedResult[];
  private readonly file: AppendFile;

  /** Opens a ledger, old or new. Throws a `UsageError` for a file that is none. */
  constructor(path: string) {
    this.results = readResultsLog(path);
    this.file = new AppendFile(path);
  }

  add(result: SeedResult): void {
    this.results.push(result);
    this.file.append(`${JSON.stringify(result)}\n`);
    this.file.flush();
  }

  close(): void {
    this.file.close();
  }
}

/** Reads the results, each seed's once; the last line is cut away if a kill tore it. */
export function readResultsLog(path: string): SeedResult[] {
  if (!existsSync(path)) return [];
  const bytes = readFileSync(path);
  const whole = bytes.lastIndexOf('\n') + 1;
  if (whole < bytes.length) StoreError.guard(path, () => truncateSync(path, whole));
  const results: SeedResult[] = [];
  // Line by line: the log of a million seeds is longer than the longest string.
  for (let start = 0; start < whole; ) {
    const end = bytes.indexOf('\n', start);
    results.push(parseLine(`${path}:${results.length + 1}`, bytes.toString('utf8', start, end)));
    start = end + 1;
  }
  return worstPerSeed(results);
}

/** Writes the log of a merged soak. */
export function writeResultsLog(path: string, results: readonly SeedResult[]): void {
  const file = new AppendFile(path);
  for (const result of results) file.append(`${JSON.stringify(result)}\n`);
  file.close();
}

/** Wall time of the soak at its latest result. */
export function elapsedSeconds(results: readonly SeedResult[]): number {
  // Not `Math.max(...)`: the seeds of one night exceed the limit on arguments.
  return results.reduce((latest, { soakSeconds }) => Math.max(latest, soakSeconds), 0);
}

/** Of several results of a seed the worst stays, in the place of the first. */
export function worstPerSeed(results: readonly SeedResult[]): SeedResult[] {
  const bySeed = new Map<string, SeedResult>();
  for (const result of results) {
    const known = bySeed.get(result.seed);
    const isWorse =
      known === undefined || worseOutcome(known.outcome, result.outcome) !== known.outcome;
    if (isWorse) bySeed.set(result.seed, result);
  }
  return [...bySeed.values()];
}

/** In the order of seeds: results come as workers end, which differs from soak to soak. */
export function sortBySeed(results: readonly SeedResult[]): SeedResult[] {
  return results.toSorted(
    ({ seed: a }, { seed: b }) => a.length - b.length || (a < b ? -1 : Number(a > b)),
  );
}

function parseLine(place: string, line: string): SeedResult {
  try {
    return JSON.parse(line) as SeedResult;
  } catch {
    throw new UsageError(`${place}: expected a line of JSON; is this the ledger of a soak?`);
  }
}
