import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { gunzipSync, gzipSync } from 'node:zlib';
import { GrowingFloat64, GrowingInt32 } from '../../checker/typed-arrays/growing.ts';
import type { LogLine } from '../../reports/model/run-report.ts';
import type { AppendFile } from './append-file.ts';
import { appendOwn, createFile, removeOwn, reserve } from './claim/own-files.ts';
import { StoreError } from './store-error.ts';

/** As for the history; level 6 would take three times as long. */
const GZIP_LEVEL = 3;

/** One file of a log, with the offset of the first line of each timestamp. */
class Segment {
  readonly timesUs = new GrowingFloat64();
  readonly offsets = new GrowingInt32();
  /** Bytes written or buffered. */
  bytes = 0;
  /** A real server's clock can go back, so these need not be of the first and last lines. */
  minUs = Number.POSITIVE_INFINITY;
  maxUs = Number.NEGATIVE_INFINITY;

  constructor(public path: string) {}

  get latestUs(): number | undefined {
    const { timesUs } = this;
    return timesUs.length === 0 ? undefined : timesUs.at(timesUs.length - 1);
  }

  lines(node: string, fromUs: number, untilUs: number): LogLine[] {
    const { timesUs, offsets, path } = this;
    if (this.maxUs < fromUs || this.minUs > untilUs) return [];
    const stored = readFileSync(path);
    const content = path.endsWith('.gz') ? gunzipSync(stored) : stored;
    const lines: LogLine[] = [];
    for (let i = 0; i < timesUs.length; i++) {
      const atUs = timesUs.at(i);
      if (atUs < fromUs || atUs > untilUs) continue;
      const end = i + 1 < offsets.length ? offsets.at(i + 1) : undefined;
      const text = content.subarray(offsets.at(i), end).toString();
      for (const line of text.match(/[^\n]+/g) ?? []) lines.push({ atUs, node, line });
    }
    return lines;
  }
}

/**
 * The log of one node. `<node>.log` has the latest lines, and full files are rotated to
 * `<node>-000.log.gz`, `<node>-001.log.gz` and so on.
 */
export class NodeLog {
  private readonly rotated: Segment[] = [];
  private current: Segment;
  private file: AppendFile;

  constructor(
    private readonly folder: string,
    private readonly node: string,
    private readonly segmentBytes: number,
  ) {
    this.current = new Segment(join(folder, `${node}.log`));
    this.file = appendOwn(this.current.path);
  }

  add(atUs: number, line: string): void {
    if (this.current.bytes >= this.segmentBytes) this.rotate();
    const { current } = this;
    if (current.latestUs !== atUs) {
      current.minUs = Math.min(current.minUs, atUs);
      current.maxUs = Math.max(current.maxUs, atUs);
      current.timesUs.push(atUs);
      current.offsets.push(current.bytes);
    }
    this.file.append(`${line}\n`);
    current.bytes += Buffer.byteLength(line) + 1;
  }

  flush(): void {
    this.file.flush();
  }

  close(): void {
    this.file.close();
  }

  /** The lines of `[fromUs, untilUs]`. It reads only the files that have some. */
  lines(fromUs: number, untilUs: number): LogLine[] {
    const segments = [...this.rotated, this.current];
    return segments.flatMap((segment) => segment.lines(this.node, fromUs, untilUs));
  }

  private rotate(): void {
    const { current: full, rotated } = this;
    const { path } = full;
    const number = String(rotated.length).padStart(3, '0');
    const target = join(this.folder, `${this.node}-${number}.log.gz`);
    this.file.flush();
    reserve(target);
    StoreError.guard(target, () => {
      createFile(target, new Uint8Array(gzipSync(readFileSync(path), { level: GZIP_LEVEL })));
    });
    this.file.close();
    removeOwn(path);
    full.path = target;
    rotated.push(full);
    this.current = new Segment(path);
    this.file = appendOwn(path);
  }
}
