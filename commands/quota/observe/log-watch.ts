import { accessSync, constants, type Stats, statSync } from 'node:fs';
import { UsageError } from '../../../base/usage-error.ts';
import { logsQuotaPanic } from '../../../checker/quota/quota-errors.ts';
import type { Source } from '../../../checker/quota/sweep.ts';
import { shortened } from '../../../reports/text/terminal.ts';
import { whyUnread } from '../../../runner/settings/read-text.ts';
import { isCrashLine } from '../../../runner/target/crash-line.ts';
import { LogTail } from '../../../runner/target/processes/log-tail.ts';
import { errorsIn, runtimeErrorIn } from '../../explain/limit-error.ts';
import type { LogEntry } from '../../explain/log-entry.ts';
import { LogReader } from '../../explain/log-reader.ts';
import { CONNECTION_FIELDS } from '../../explain/server-log.ts';

/** Reads what a server adds to its log during a sweep. */
export class LogWatch {
  private file: Stats;
  private tail: LogTail;
  private connection = '';
  private hasNamedConnection = false;
  private wasRotated = false;

  /** Throws a `UsageError` if the file cannot be read. */
  constructor(private readonly path: string) {
    try {
      accessSync(path, constants.R_OK);
      this.file = statSync(path);
    } catch (error) {
      throw new UsageError(`--log: ${whyUnread(path, error)}`);
    }
    if (!this.file.isFile()) throw new UsageError(`--log: ${path} is not a regular file`);
    this.tail = new LogTail(path, this.file.size);
  }

  /** Attributes later entries to this connection. Entries from before the sweep do not count. */
  follow(connection: string): void {
    if (this.connection === '') {
      this.file = statSync(this.path, { throwIfNoEntry: false }) ?? this.file;
      this.tail = new LogTail(this.path, this.file.size);
    }
    this.connection = connection;
  }

  /**
   * The first panic since the last call, unless it names another connection. Workers log theirs
   * without one.
   */
  newPanic(): string | undefined {
    const { connection } = this;
    let panic: string | undefined;
    const ownId = new RegExp(`(?:conn|conn_id|connID|connection ID)\\W{1,4}${connection}\\b`);
    const reader = new LogReader(this.path, '', {
      entry(entry) {
        if ((entry.text(...CONNECTION_FIELDS) ?? connection) !== connection) return;
        panic ??= panicIn(entry);
      },
      slowQuery() {},
      event() {},
    });
    let crash: string | undefined;
    this.followRotation();
    this.tail.read((line) => {
      this.hasNamedConnection ||= ownId.test(line);
      if (isCrashLine(line)) crash ??= line;
      reader.push(line);
    });
    reader.end();
    const found = crash ?? panic;
    return found && shortened(found, 240);
  }

  /** @param hasFailed whether a statement of the sweep has failed, which TiDB always logs */
  source(hasFailed: boolean): Source {
    if (this.wasRotated) {
      return { state: 'doubtful', remark: `${this.path} was rotated, so entries may be missing` };
    }
    if (this.hasNamedConnection) return { state: 'examined' };
    const remark = `${this.path} has no entry of the sweep's connection`;
    return hasFailed
      ? { state: 'doubtful', remark: `${remark}: is it the log of this server, at level info?` }
      : { state: 'not given', remark };
  }

  private followRotation(): void {
    const file = statSync(this.path, { throwIfNoEntry: false });
    const isSame = file?.ino === this.file.ino && file.size >= this.file.size;
    this.file = file ?? this.file;
    if (isSame) return;
    this.wasRotated = true;
    this.tail = new LogTail(this.path);
  }
}

function panicIn(entry: LogEntry): string | undefined {
  const error = runtimeErrorIn(entry) ?? errorsIn(entry).find(logsQuotaPanic);
  return error && `${entry.message}: ${error}`;
}
