import { randomUUID } from 'node:crypto';
import { appendFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { LogTail } from '../../observe/logs/log-tail.ts';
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

  /** @param folder for the two copies */
  constructor(
    private readonly command: UserCommand,
    folder: string,
  ) {
    this.before = join(folder, `${randomUUID()}.log`);
    this.after = join(folder, `${randomUUID()}.log`);
  }

  /** Rejects if the command fails. */
  markStart(): Promise<void> {
    return this.fetchTo(this.before);
  }

  /** The lines that were added since `markStart`. Rejects if the command fails. */
  async newLines(): Promise<NewLines> {
    await this.fetchTo(this.after);
    const start = this.startOfNewLines();
    const lines: string[] = [];
    if (start !== undefined) {
      eachLine(this.after, (line, count) => count > start && lines.push(line));
      return { lines, hasGap: false };
    }
    const earlier = new Set<string>();
    eachLine(this.before, (line) => earlier.add(line));
    eachLine(this.after, (line) => earlier.has(line) || lines.push(line));
    return { lines, hasGap: true };
  }

  dispose(): void {
    for (const path of [this.before, this.after]) rmSync(path, { force: true });
  }

  /**
   * How many lines of the later copy are old. Output like that of `tail -n` loses its first ones.
   */
  private startOfNewLines(): number | undefined {
    const anchor: string[] = [];
    const earlierCount = eachLine(this.before, (line) => slide(anchor, line));
    if (earlierCount === 0) return 0;
    const window: string[] = [];
    let start: number | undefined;
    eachLine(this.after, (line, count) => {
      if (count > earlierCount) return;
      slide(window, line);
      if (anchor.every((expected, i) => expected === window[i])) start = count;
    });
    return start;
  }

  private async fetchTo(path: string): Promise<void> {
    const { failure, timeout } = await runToFile(this.command, path);
    if (timeout !== undefined) {
      const [reason] = /^.*?timed out after \S+ s/.exec(failure ?? '') ?? [];
      throw new Error(`${reason}: it must print the log and exit, without -f or --follow`);
    }
    if (failure !== undefined) throw new Error(failure);
    // A server that crashes may not finish its last line.
    if (path === this.after) appendFileSync(path, '\n');
  }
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
