import { accessSync, constants, statSync } from 'node:fs';
import { UsageError } from '../../../base/usage-error.ts';
import type { EvidenceSource } from '../../../checker/contract/contract-checker.ts';
import { whyUnread } from '../../../runner/settings/read-text.ts';
import { ForeignLog } from './foreign/foreign-log.ts';

/** Tells whether the file that `--log` names is the server's. */
export class LogWatch {
  readonly log: ForeignLog;
  private isConfirmed = false;
  /** Matches the latest connection whose statement has failed, which TiDB always logs. */
  private expected: RegExp | undefined = undefined;

  /** Throws a `UsageError` if the file cannot be read. */
  constructor(private readonly path: string) {
    try {
      accessSync(path, constants.R_OK);
    } catch (error) {
      throw new UsageError(`--log: ${whyUnread(path, error)}`);
    }
    if (!statSync(path).isFile()) throw new UsageError(`--log: ${path} is not a regular file`);
    this.log = new ForeignLog('the server').follow(path).on('line', (line) => {
      this.isConfirmed ||= this.expected?.test(line) ?? false;
    });
  }

  /** A statement of this connection has failed. */
  expectEntryOf(connection: string): void {
    this.expected = new RegExp(`(?:conn|conn_id|connID|connection ID)\\W{1,4}${connection}\\b`);
  }

  get source(): EvidenceSource {
    if (this.isConfirmed) return { state: 'examined' };
    const remark = `${this.path} has no entry of Wavetank's connections`;
    if (this.expected === undefined) return { state: 'not given', remark };
    return { state: 'doubtful', remark: `${remark}: is it the log of this server, at level info?` };
  }
}
