import { accessSync, constants, statSync } from 'node:fs';
import { UsageError } from '../../../../base/usage-error.ts';
import type { EvidenceSource } from '../../../../checker/contract/contract-checker.ts';
import { whyUnread } from '../../../settings/read-text.ts';
import { RotatingTail } from '../logs/rotating-tail.ts';

/** Reads what a server adds to a log file, and tells whether that is the right file. */
export class LogWatch {
  private readonly tail: RotatingTail;
  /** Matches the latest connection whose statement has failed, which TiDB always logs. */
  private expected: RegExp | undefined = undefined;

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
    } catch (error) {
      throw new UsageError(`--log: ${whyUnread(path, error)}`);
    }
    if (!statSync(path).isFile()) throw new UsageError(`--log: ${path} is not a regular file`);
    this.tail = new RotatingTail(path);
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
    this.tail.read(take);
  }

  get source(): EvidenceSource {
    if (this.tail.hasGap)
      return { state: 'doubtful', remark: `${this.path} was rotated, so entries may be missing` };
    if (this.isConfirmed) return { state: 'examined' };
    const remark = `${this.path} has no entry of Wavetank's connections`;
    if (this.expected === undefined) return { state: 'not given', remark };
    return { state: 'doubtful', remark: `${remark}: is it the log of this server, at level info?` };
  }
}
