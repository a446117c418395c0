/**
 * The invocations of a run, from which a reader learns what was in flight wherever the history
 * ends. They are written before the completions that follow them, one JSON object on each line:
 *
 *     {"from":0}                      the log describes no history that is shorter than this
 *     {"position":7,"process":3,…}    an invocation, made when the history had 7 operations
 *     {"until":412}                   the lines above describe every history up to this length
 *
 * Each new segment of the history, and its end, reduce the log to the operations in flight.
 */
import { createReadStream, existsSync } from 'node:fs';
import { join } from 'node:path';
import { ifPossible } from '../../base/if-possible.ts';
import type { Invocation, Op } from '../../checker/history.ts';
import { OpenInvocations } from '../../checker/invocations.ts';
import { AppendFile } from './append-file.ts';
import { replaceFile } from './claim/own-files.ts';
import { linesIn } from './lines-in.ts';

const FILE = 'invocations.ndjson';

export interface LoggedInvocation extends Invocation {
  /** The length of the history at the invocation. */
  readonly position: number;
}

type Entry = LoggedInvocation | { readonly from: number } | { readonly until: number };

export class InvocationLog {
  private readonly path: string;
  private readonly open = new OpenInvocations<LoggedInvocation>();
  /** Undefined until the first invocation, because most cases need none. */
  private file: AppendFile | undefined = undefined;
  private position = 0;

  constructor(folder: string) {
    this.path = join(folder, FILE);
  }

  invoke({ process, f, value, invokedAtUs }: Invocation): void {
    const logged = { position: this.position, process, f, value, invokedAtUs };
    this.file ??= this.create([{ from: 0 }]);
    this.file.append(lineOf(logged));
    this.open.invoke(logged);
  }

  complete(op: Op): void {
    this.position = op.index + 1;
    if (this.file !== undefined) this.open.complete(op);
  }

  /** Must be called before completions are written. */
  flush(): void {
    this.file?.append(lineOf({ until: this.position }));
    this.file?.flush();
  }

  /** Must be called only when all completions have been written. */
  compact(): void {
    const { file, position } = this;
    if (file === undefined) return;
    // Windows does not replace a file that is open.
    this.file = undefined;
    file.close();
    this.file = this.create([{ from: position }, ...this.open.all, { until: position }]);
  }

  close(): void {
    this.file?.close();
  }

  private create(entries: readonly Entry[]): AppendFile {
    replaceFile(this.path, entries.map(lineOf).join(''));
    return new AppendFile(this.path);
  }
}

function lineOf(entry: Entry): string {
  return `${JSON.stringify(entry)}\n`;
}

/**
 * The latest invocation of each process before the end of a history of this length. Undefined if
 * the log does not reach that point, or if there is none, as in runs before 0.9.0.
 */
export async function latestInvocations(
  folder: string,
  length: number,
): Promise<LoggedInvocation[] | undefined> {
  const path = join(folder, FILE);
  if (!existsSync(path)) return undefined;
  const latest = new Map<number, LoggedInvocation>();
  for await (const lines of linesIn(createReadStream(path))) {
    for (const line of lines) {
      const entry = ifPossible(() => JSON.parse(line) as Entry);
      if (typeof entry !== 'object' || entry === null) return undefined;
      if ('from' in entry && entry.from > length) return undefined;
      if ('until' in entry && entry.until >= length) return [...latest.values()];
      if ('position' in entry && entry.position < length) latest.set(entry.process, entry);
    }
  }
  return undefined;
}

/** The length that the history had when the log was last written; 0 without a log. */
export async function loggedLength(folder: string): Promise<number> {
  const path = join(folder, FILE);
  let length = 0;
  if (!existsSync(path)) return length;
  for await (const lines of linesIn(createReadStream(path))) {
    const last = lines.findLast((line) => /^\{"until":\d+\}$/.test(line));
    if (last !== undefined) length = (JSON.parse(last) as { readonly until: number }).until;
  }
  return length;
}
