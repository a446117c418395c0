/**
 * The one reader of a server's log. It lives as long as the server: through its start, its
 * restarts, the rotations of its files and all seeds of a soak.
 *
 *     files, a log command or a pod ─▶ entry-stream.ts ─┐                 ┌─▶ this file's queues
 *                                                       ├─▶ log-events.ts ┤
 *     a copied or exported log ─▶ explain/log-text.ts ──┘                 └─▶ explain's incidents
 *
 * An event waits until somebody takes it, so none is lost between two runs, or reported twice.
 */
import { EventEmitter } from 'node:events';
import { cached } from '../../../base/cached.ts';
import type { LoggedPanic } from '../../../checker/contract/execution.ts';
import type { LogEntry } from '../../../runner/logs/log-entry.ts';
import { EntryStream } from './entry-stream.ts';
import { eventsIn, type LogEvents } from './log-events.ts';
import { RotatingTail } from './rotating-tail.ts';

type Queues = { readonly [Kind in keyof LogEvents]: LogEvents[Kind][] };

export class ServerLog extends EventEmitter<{ line: [line: string] }> {
  /** Also those that were taken: one crash explains both an exit and the end of a statement. */
  readonly crashes: LoggedPanic[] = [];
  /** While this is set, its entries are no events. */
  isMuted = false;
  private readonly queues: Queues = {
    start: [],
    crash: [],
    alarm: [],
    panic: [],
    spill: [],
    limitKill: [],
  };
  private readonly tails = new Map<string, RotatingTail>();
  /** By file: an entry in one does not end a report in another. */
  private readonly streams = new Map<string, EntryStream>();

  constructor(readonly node: string) {
    super();
  }

  get files(): string[] {
    return [...this.tails.keys()];
  }

  /** Says so if a file was truncated or removed before all its lines were read. */
  get gap(): string | undefined {
    const path = this.files.find((each) => this.tails.get(each)?.hasGap);
    return path && `${path} was rotated, so entries may be missing`;
  }

  /** An earlier run has reported it. */
  forgetGap(): void {
    for (const tail of this.tails.values()) tail.hasGap = false;
  }

  /** Adds a file, from its present end or from an offset. */
  follow(path: string, offset?: number): this {
    cached(this.tails, path, () => new RotatingTail(path, offset));
    return this;
  }

  /** Its files were deleted on purpose, after `flush`. */
  reopen(): void {
    for (const path of this.files) this.tails.set(path, new RotatingTail(path));
  }

  push(line: string, file = ''): void {
    cached(this.streams, file, () => new EntryStream(this.node, this.add)).push(line);
    this.emit('line', line);
  }

  /** Reads what was added to its files. */
  read(): void {
    for (const [path, tail] of this.tails) tail.read((line) => this.push(line, path));
  }

  /** The process or its observation has ended, so an unfinished line or report counts as it is. */
  flush(): void {
    for (const [path, tail] of this.tails) tail.finish((line) => this.push(line, path));
    for (const stream of this.streams.values()) stream.flush();
  }

  has(kind: keyof Queues): boolean {
    return this.queues[kind].length > 0;
  }

  take<Kind extends keyof Queues>(kind: Kind): LogEvents[Kind][] {
    return this.queues[kind].splice(0);
  }

  protected eventsOf(entry: LogEntry): Partial<LogEvents> {
    return eventsIn(entry);
  }

  private readonly add = (entry: LogEntry): void => {
    if (this.isMuted) return;
    const { start, crash, alarm, panic, spill, limitKill } = this.eventsOf(entry);
    if (start) this.queues.start.push(start);
    if (crash) this.crashes.push(crash);
    if (crash) this.queues.crash.push(crash);
    if (alarm) this.queues.alarm.push(alarm);
    if (panic) this.queues.panic.push(panic);
    if (spill) this.queues.spill.push(spill);
    if (limitKill) this.queues.limitKill.push(limitKill);
  };
}
