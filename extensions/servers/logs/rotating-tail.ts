import { existsSync, readdirSync, type Stats, statSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { LogTail } from './log-tail.ts';

/** Reads the lines that are added to a log from now on, also after a rotation. */
export class RotatingTail {
  /** Whether a file was truncated or removed before all its lines were read. */
  hasGap = false;
  private file: Stats | undefined;
  private tail: LogTail;
  /** TiDB creates and removes an empty file at its first start, which loses no line. */
  private hasHadLines = false;

  constructor(
    private readonly path: string,
    offset?: number,
  ) {
    this.file = statSync(path, { throwIfNoEntry: false });
    this.tail = new LogTail(path, offset ?? this.file?.size);
  }

  read(sink: (line: string) => void): void {
    const { path, file: old } = this;
    const file = statSync(path, { throwIfNoEntry: false });
    if (file === undefined && !existsSync(dirname(path))) return;
    this.file = file;
    this.hasHadLines ||= old !== undefined && old.size > 0;
    if (old !== undefined && (file?.ino !== old.ino || file.size < old.size)) {
      // The servers rename a full file, so the rest of its lines are still in the folder.
      const renamed = readdirSync(dirname(path))
        .map((name) => join(dirname(path), name))
        .find((other) => statSync(other, { throwIfNoEntry: false })?.ino === old.ino);
      const isLost = renamed === undefined && this.hasHadLines;
      if (isLost || file?.ino === old.ino) this.hasGap = true;
      else if (renamed !== undefined) this.tail.read(sink, renamed);
      this.tail.finish(sink);
      this.tail = new LogTail(path);
    }
    if (file !== undefined) this.tail.read(sink);
  }

  finish(sink: (line: string) => void): void {
    this.read(sink);
    this.tail.finish(sink);
  }
}
