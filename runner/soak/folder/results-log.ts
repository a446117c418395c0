import { existsSync } from 'node:fs';
import { collectOften } from '../../run/garbage.ts';
import type { AppendFile } from '../../store/append-file.ts';
import { appendOwn, truncateOwn } from '../../store/claim/own-files.ts';
import { StoreError } from '../../store/store-error.ts';
import { type LinePosition, type LogLine, LogReader, RESULT_FORMAT } from '../read/log-lines.ts';
import { compareSeeds, isFinal, type SeedResult, supersedes } from './seed-result.ts';

/** From this many seeds, their positions are most of the heap. */
const MANY_SEEDS = 50_000;

/**
 * The results of a soak, one for each seed, in the order of the seeds. Only the position of each in
 * the results log is held in memory, and an iteration reads them again.
 *
 * Damaged lines are skipped. `../state/soak-state.ts` notices the results that they leave missing.
 */
export class ResultsLog implements Iterable<SeedResult> {
  /** Wall time of the soak at its latest result. */
  elapsedSeconds = 0;
  /** Whether a seed is invalid. */
  hasFailure = false;
  /** The size of the file. */
  bytes = 0;
  /** For each seed, an index into `offsets` and `lengths`, or a result that is not in the file. */
  private readonly entries = new Map<string, number | SeedResult>();
  private readonly offsets: number[] = [];
  private readonly lengths: number[] = [];
  /** The few seeds that were cut short, and that a resumed soak runs again. */
  private readonly unfinished = new Set<string>();
  private lastLine: LogLine | undefined;
  private file: AppendFile | undefined;

  /** Reads the log, if it exists. Only `append` changes the file. */
  constructor(private readonly path: string) {
    if (!existsSync(path)) return;
    const reader = new LogReader(path);
    try {
      for (const line of reader.lines()) {
        if (line.result && this.accepts(line.result)) this.enter(line.result, line);
        this.bytes += line.length;
        this.lastLine = line;
      }
    } finally {
      reader.close();
    }
  }

  /** The number of seeds that have a result. */
  get size(): number {
    return this.entries.size;
  }

  has(seed: string): boolean {
    return this.entries.has(seed);
  }

  /** Whether a seed needs no further run. */
  isFinal(seed: string): boolean {
    return this.entries.has(seed) && !this.unfinished.has(seed);
  }

  get(seed: string): SeedResult | undefined {
    const [result] = this.has(seed) ? this.resultsOf([seed]) : [];
    return result;
  }

  [Symbol.iterator](): Iterator<SeedResult> {
    return this.resultsOf([...this.entries.keys()].sort(compareSeeds));
  }

  /** Adds a result without writing it, unless the seed has one that it does not supersede. */
  include(result: SeedResult): void {
    if (this.accepts(result)) this.enter(result);
  }

  /** Like `include`, but the result is on disk on return, so that a kill cannot lose it. */
  append(result: SeedResult): void {
    if (!this.accepts(result)) return;
    // On a full disk the result still counts for the verdict.
    this.enter(result);
    this.write(result);
  }

  /** Writes the results that are only in memory, and closes the file, which then exists. */
  flush(): void {
    try {
      this.file ??= this.openFile();
      for (const entry of this.entries.values()) if (typeof entry !== 'number') this.write(entry);
    } finally {
      this.closeFile();
    }
  }

  private accepts(result: SeedResult): boolean {
    this.elapsedSeconds = Math.max(this.elapsedSeconds, result.soakSeconds);
    const known = this.get(result.seed);
    return known === undefined || supersedes(result, known);
  }

  private enter(result: SeedResult, line?: LinePosition): void {
    this.entries.set(result.seed, line === undefined ? result : this.offsets.length);
    if (line !== undefined) {
      this.offsets.push(line.offset);
      this.lengths.push(line.length);
    }
    if (this.entries.size === MANY_SEEDS) collectOften();
    this.hasFailure ||= result.verdict === 'invalid';
    if (isFinal(result)) this.unfinished.delete(result.seed);
    else this.unfinished.add(result.seed);
  }

  private write(result: SeedResult): void {
    this.file ??= this.openFile();
    const text = `${JSON.stringify(RESULT_FORMAT.stamp(result))}\n`;
    this.file.writeNow(text);
    const length = Buffer.byteLength(text);
    this.enter(result, { offset: this.bytes, length });
    this.bytes += length;
  }

  /** The next line must not begin in the middle of one that a kill has left incomplete. */
  private openFile(): AppendFile {
    const { lastLine, path } = this;
    const isOpen = lastLine?.isTerminated === false;
    if (isOpen && lastLine.result === undefined) {
      truncateOwn(path, lastLine.offset);
      this.bytes = lastLine.offset;
    }
    const file = appendOwn(path);
    if (isOpen && lastLine.result !== undefined) {
      file.writeNow('\n');
      this.bytes++;
    }
    this.lastLine = undefined;
    return file;
  }

  private closeFile(): void {
    this.file?.close();
    this.file = undefined;
  }

  private *resultsOf(seeds: readonly string[]): Generator<SeedResult> {
    let reader: LogReader | undefined;
    try {
      for (const seed of seeds) {
        const entry = this.entries.get(seed) as number | SeedResult;
        if (typeof entry !== 'number') {
          yield entry;
          continue;
        }
        reader ??= new LogReader(this.path);
        const [offset = 0, length = 0] = [this.offsets[entry], this.lengths[entry]];
        const result = reader.resultAt({ offset, length });
        if (result?.seed !== seed)
          throw new StoreError(this.path, new Error('another process has changed it'));
        yield result;
      }
    } finally {
      reader?.close();
    }
  }
}
