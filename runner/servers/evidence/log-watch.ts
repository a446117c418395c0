import { accessSync, constants, readdirSync, type Stats, statSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { UsageError } from '../../../base/usage-error.ts';
import type { EvidenceSource } from '../../../checker/contract/contract-checker.ts';
import { whyUnread } from '../../settings/read-text.ts';
import { LogTail } from '../processes/log-tail.ts';

/** Reads what a server adds to a log file, and tells whether that is the right file. */
export class LogWatch {
  private file: Stats;
  private tail: LogTail;
  /** Matches the latest connection whose statement has failed, which TiDB always logs. */
  private expected: RegExp | undefined = undefined;
  private hasGap = false;

  /**
   * Throws a `UsageError` if the file cannot be read.
   *
   * @param isConfirmed whether it is known to be the server's log
   */
  constructor(
    private readonly path: string,
    private isConfirmed = false,
  ) {
    try {
      accessSync(path, constants.R_OK);
      this.file = statSync(path);
    } catch (error) {
      throw new UsageError(`--log: ${whyUnread(path, error)}`);
    }
    if (!this.file.isFile()) throw new UsageError(`--log: ${path} is not a regular file`);
    this.tail = new LogTail(path, this.file.size);
  }

  /** A statement of this connection has failed. */
  expectEntryOf(connection: string): void {
    this.expected = new RegExp(`(?:conn|conn_id|connID|connection ID)\\W{1,4}${connection}\\b`);
  }

  read(sink: (line: string) => void): void {
    const take = (line: string): void => {
      this.isConfirmed ||= this.expected?.test(line) ?? false;
      sink(line);
    };
    this.followRotation(take);
    this.tail.read(take);
  }

  get source(): EvidenceSource {
    if (this.hasGap)
      return { state: 'doubtful', remark: `${this.path} was rotated, so entries may be missing` };
    if (this.isConfirmed) return { state: 'examined' };
    const remark = `${this.path} has no entry of Wavetank's connections`;
    if (this.expected === undefined) return { state: 'not given', remark };
    return { state: 'doubtful', remark: `${remark}: is it the log of this server, at level info?` };
  }

  /** TiDB renames a full file, so the rest of its lines are still in the folder. */
  private followRotation(take: (line: string) => void): void {
    const { path, file: old } = this;
    const file = statSync(path, { throwIfNoEntry: false });
    if (file === undefined) return;
    this.file = file;
    if (file.ino === old.ino && file.size >= old.size) return;
    const renamed = readdirSync(dirname(path))
      .map((name) => join(dirname(path), name))
      .find((other) => statSync(other, { throwIfNoEntry: false })?.ino === old.ino);
    if (renamed === undefined || file.ino === old.ino) this.hasGap = true;
    else this.tail.read(take, renamed);
    this.tail = new LogTail(path);
  }
}
