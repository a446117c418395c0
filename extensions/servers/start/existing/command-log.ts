import { randomUUID } from 'node:crypto';
import { appendFileSync } from 'node:fs';
import { join } from 'node:path';
import { NewPath } from '../../../../runner/store/claim/own-files.ts';
import { entryIn } from '../../logs/entry-stream.ts';
import type { LogEnd } from '../../logs/log-positions.ts';
import { LogTail } from '../../logs/log-tail.ts';
import { runToFile, type UserCommand } from './run-command.ts';

/** The end of the earlier log is recognised by this many lines. */
const ANCHOR_LINES = 5;

export interface NewLines {
  readonly lines: readonly string[];
  /** The earlier log's end is gone, as after a rotation: lines of the run may be gone too. */
  readonly hasGap: boolean;
}

/**
 * The log of an existing server, as the user's `log` command prints it. The command runs before and
 * after the run, and only the difference counts: last week's crash is not a finding of this run.
 */
export class CommandLog {
  private readonly before: string;
  private readonly after: string;
  private readonly copies: readonly NewPath[];

  /** @param folder for the two copies */
  constructor(
    private readonly command: UserCommand,
    folder: string,
  ) {
    this.before = join(folder, `${randomUUID()}.log`);
    this.after = join(folder, `${randomUUID()}.log`);
    this.copies = [new NewPath(this.before), new NewPath(this.after)];
  }

  /** Resolves to the lines since the end of an earlier run. Rejects if the command fails. */
  async markStart(since?: LogEnd): Promise<NewLines> {
    await this.fetchTo(this.before);
    const lines = since === undefined ? [] : linesAfter(since, this.before);
    return { lines: lines ?? [], hasGap: lines === undefined };
  }

  /** After `markStart`. */
  get start(): LogEnd {
    return endOf(this.before);
  }

  /** After `newLines`. */
  get end(): LogEnd {
    return endOf(this.after);
  }

  /** The lines that were added since `markStart`. Rejects if the command fails. */
  async newLines(): Promise<NewLines> {
    await this.fetchTo(this.after);
    const added = linesAfter(endOf(this.before), this.after);
    if (added !== undefined) return { lines: added, hasGap: false };
    const lines: string[] = [];
    const earlier = new Set<string>();
    eachLine(this.before, (line) => earlier.add(line));
    eachLine(this.after, (line) => earlier.has(line) || lines.push(line));
    return { lines, hasGap: true };
  }

  dispose(): void {
    for (const copy of this.copies) copy.remove();
  }

  private async fetchTo(path: string): Promise<void> {
    const { failure, reason, timeout, lines } = await runToFile(this.command, path);
    if (timeout !== undefined)
      throw new Error(`${reason}: it must print the log and exit, without -f or --follow`);
    // More than an error message of one line may be a part of the log.
    const isMessage = lines.length === 1 && entryIn(lines.join(), '') === undefined;
    if (failure !== undefined) throw new Error(isMessage ? failure : reason);
    // A server that crashes may not finish its last line.
    if (path === this.after) appendFileSync(path, '\n');
  }
}

function endOf(path: string): LogEnd {
  const lastLines: string[] = [];
  return { count: eachLine(path, (line) => slide(lastLines, line)), lastLines };
}

/** Undefined if the end is gone. Output like that of `tail -n` loses its first lines. */
function linesAfter(end: LogEnd, path: string): string[] | undefined {
  const window: string[] = [];
  let lines: string[] | undefined = end.count === 0 ? [] : undefined;
  eachLine(path, (line, count) => {
    lines?.push(line);
    slide(window, line);
    if (count <= end.count && end.lastLines.every((last, i) => last === window[i])) lines = [];
  });
  return lines;
}

function slide(window: string[], line: string): void {
  if (window.push(line) > ANCHOR_LINES) window.shift();
}

/** Visits the lines that are not blank, with their number from 1; returns how many there are. */
function eachLine(path: string, visit: (line: string, count: number) => unknown): number {
  let count = 0;
  new LogTail(path).read((line) => {
    if (line !== '') visit(line, ++count);
  });
  return count;
}
