/**
 * This folder reads what a real TiDB reveals about its memory from outside: its goroutines, its
 * heap profile, its spill files, and the usage that it reports for statements.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { cached } from '../../../../base/cached.ts';
import type { Sources } from '../../../../checker/contract/contract-checker.ts';
import type { Aftermath, LiveMemory } from '../../../../checker/contract/execution.ts';
import { topFrame } from '../../../../checker/contract/go-stack.ts';
import type { LoggedSpill } from '../../logs/log-events.ts';
import type { ServerLog } from '../../logs/server-log.ts';
import { describeSources, type EvidenceSources } from './evidence-sources.ts';
import { distinctStacks, type Goroutine } from './goroutines.ts';
import { blockedStacks, type Dumps, spinningStack } from './hangs.ts';
import { PATIENCE, type Patience } from './patience.ts';
import { sampleHeap } from './sample-heap.ts';

/** The files of a row container have other names. Source: TiDB `util/chunk/chunk_in_disk.go`. */
const CHUNK_FILE = /^defaultChunkDataInDiskByChunksPath/;

/** A FATAL entry of the main goroutine belongs to no statement. `servers.stayed-up` checks it. */
const FAILED_START = /^main\.main$/m;

export type Leak = Pick<Aftermath, 'leakedFiles' | 'leaksOnlyChunks' | 'leakedGoroutines'>;

export interface Logged extends Pick<Aftermath, 'panics' | 'crash'> {
  readonly spills?: readonly LoggedSpill[];
}

interface Remains {
  readonly files: readonly string[];
  readonly goroutines: readonly Goroutine[];
}

/** The origin of what was there before, or was reported already. */
const OLD = Symbol('old');

/**
 * Watches one TiDB server from outside, and attributes what it sees to executions of type `Origin`.
 */
export class ServerMonitor<Origin> implements Dumps {
  /** The logs of all SQL servers that a command or Kubernetes delivers. A log file overrides them. */
  lateLogs: readonly ServerLog[] = [];
  /** Finds the writer of a file. With concurrent statements, that need not be the next one to end. */
  writerAt: (modifiedMs: number) => Origin | undefined = () => undefined;
  /** By file name or goroutine id. */
  private origins = new Map<string, Origin | typeof OLD>();
  /** When each file or goroutine was first seen, and when it was first seen without an owner. */
  private seenMs = new Map<string, number>();
  private orphanedMs = new Map<string, number>();
  /** The files and workers of the latest look that are neither old nor reported. */
  private undecided: readonly string[] = [];
  private readonly caveats: { tmpStorage?: string; statusPort?: string } = {};
  private hasDump = false;

  /** @param confirmed the places at which a leak or a hang has outlasted the full patience */
  constructor(
    private evidence: EvidenceSources,
    readonly patience: Patience = PATIENCE,
    private readonly confirmed: Set<string> = new Set(),
  ) {}

  get logs(): readonly ServerLog[] {
    return this.evidence.log ? [this.evidence.log] : this.lateLogs;
  }

  has(source: keyof Sources): boolean {
    const { log, spills, status } = this.evidence;
    return { log, tmpStorage: spills, statusPort: status }[source] !== undefined;
  }

  /** The server has restarted. */
  async switchTo(evidence: EvidenceSources): Promise<void> {
    this.evidence = evidence;
    // The end of the previous process is not the work of the next statement.
    evidence.log?.take('crash');
    evidence.log?.take('spill');
    await this.ignorePresent();
  }

  /** The files and goroutines that exist now count against no execution. */
  async ignorePresent(): Promise<void> {
    await this.look(OLD);
    this.ignoreSeen();
  }

  /** New files and goroutines belong to a hung statement, and therefore are not a leak. */
  async ignoreNew(): Promise<void> {
    await this.look(OLD);
  }

  /** The files and goroutines that have appeared since the last look belong to this execution. */
  async attribute(origin: Origin): Promise<void> {
    await this.look(origin);
  }

  /**
   * The panics, spills and crash that were logged since the last call.
   *
   * @param failed a connection whose statement has failed, which the right log must show
   */
  logged(failed?: string): Logged {
    const { logs } = this;
    if (failed !== undefined) this.evidence.watch?.expectEntryOf(failed);
    for (const log of logs) log.read();
    const panics = logs.flatMap((log) => log.take('panic'));
    const spills = logs.flatMap((log) => log.take('spill'));
    const crash = logs
      .flatMap((log) => log.take('crash'))
      .find(({ stack }) => !FAILED_START.test(stack));
    return {
      ...(panics.length > 0 && { panics }),
      ...(spills.length > 0 && { spills }),
      ...(crash && { crash }),
    };
  }

  /** The leaks of each execution. Their connections must have been closed. */
  async leaks(latest: Origin): Promise<Map<Origin, Leak>> {
    const leaks = this.byOrigin(await this.lastingRemains(latest));
    this.ignoreSeen();
    return leaks;
  }

  get hasUndecided(): boolean {
    return this.undecided.length > 0;
  }

  /**
   * The leaks that show while other statements run. A file or a goroutine has leaked if it is older
   * than every running statement, both now and at an earlier call.
   *
   * @param runningSinceMs from the process list, which omits other users and the server's own SQL
   */
  async orphans(runningSinceMs: number, latest: Origin): Promise<Map<Origin, Leak>> {
    // A dump may show any moment of its duration, so that duration does not count as waiting.
    const lookedMs = performance.now();
    const { files, goroutines } = await this.look(latest);
    const nowMs = performance.now();
    const seenMs = (key: string): number => this.seenMs.get(key) ?? nowMs;
    const parents = new Set(goroutines.map(({ parent }) => parent));
    const mayOwn = ({ id, role, isBlocked }: Goroutine): boolean =>
      role === 'worker' ? !isBlocked : role === 'internal' || isBlocked || parents.has(id);
    const ownedSinceMs = Math.min(
      runningSinceMs,
      ...goroutines.filter(mayOwn).map(({ id }) => seenMs(id)),
    );
    const orphaned = this.undecided.filter((key) => seenMs(key) < ownedSinceMs);
    this.orphanedMs = new Map(orphaned.map((key) => [key, this.orphanedMs.get(key) ?? nowMs]));
    const isLasting = (key: string): boolean =>
      lookedMs - (this.orphanedMs.get(key) ?? Infinity) >= this.patience.firstMs;
    const lasting = {
      files: files.filter(isLasting),
      goroutines: goroutines.filter(({ id }) => isLasting(id)),
    };
    const leaks = this.byOrigin(lasting);
    if (lasting.files.length > 0 && (await this.evidence.othersMayBeSpilling())) return new Map();
    for (const key of orphaned.filter(isLasting)) this.origins.set(key, OLD);
    return leaks;
  }

  /**
   * The process ends, and leaves its files. Returns the executions that still had files or workers.
   */
  forgetUndecided(): Set<Origin> {
    const origins = this.undecided.map((key) => this.origins.get(key) ?? OLD);
    this.origins = new Map(this.evidence.spills?.files().map((name) => [name, OLD]));
    this.seenMs.clear();
    this.undecided = [];
    return new Set(origins.filter((origin) => origin !== OLD) as Origin[]);
  }

  private byOrigin({ files, goroutines }: Remains): Map<Origin, Leak> {
    const byOrigin = new Map<Origin, { files: string[]; goroutines: Goroutine[] }>();
    const of = (key: string, origin = this.origins.get(key) as Origin) =>
      cached(byOrigin, origin, () => ({ files: [], goroutines: [] }));
    for (const name of files)
      of(name, this.writerAt(this.evidence.spills?.lastWriteMs(name) ?? 0)).files.push(name);
    for (const goroutine of goroutines) of(goroutine.id).goroutines.push(goroutine);
    const leakOf = (left: Remains): Leak => ({
      ...(left.files.length > 0 && {
        leakedFiles: left.files.length,
        ...(left.files.every((name) => CHUNK_FILE.test(name)) && { leaksOnlyChunks: true }),
      }),
      ...(left.goroutines.length > 0 && { leakedGoroutines: distinctStacks(left.goroutines) }),
    });
    return new Map([...byOrigin].map(([origin, left]) => [origin, leakOf(left)]));
  }

  blockedStacks(wasKilled: boolean): Promise<string[] | undefined> {
    return blockedStacks(this, wasKilled);
  }

  spinningStack(): Promise<string | undefined> {
    return spinningStack(this);
  }

  profileHeap(): Promise<() => Promise<LiveMemory | undefined>> {
    return sampleHeap(this.evidence.status, this);
  }

  sources(hasSpilled: boolean): Sources {
    const { lateLogs, caveats, hasDump } = this;
    return describeSources(this.evidence, { lateLogs, caveats, hasDump, hasSpilled });
  }

  /** The files and workers that stay, once nothing is running that could remove them. */
  private async lastingRemains(latest: Origin): Promise<Remains> {
    const fromMs = performance.now();
    const first = await this.look(latest);
    // A later goroutine belongs to another statement, unless one of these goroutines started it.
    const ids = new Set(first.goroutines.map(({ id }) => id));
    // However long a dump takes, the whole wait must lie between two dumps.
    let idleSinceMs = performance.now();
    let lookedMs = fromMs;
    for (let left = first, pauseMs = 10; ; pauseMs = Math.min(2 * pauseMs, 500)) {
      const { files } = left;
      const known = left.goroutines.filter(({ id, parent = '' }) => ids.has(id) || ids.has(parent));
      const goroutines = known.filter(({ role }) => role === 'worker');
      if (files.length + goroutines.length === 0) return { files, goroutines };
      const nowMs = performance.now();
      const isBusy = known.some(({ role, isBlocked }) => role !== 'worker' || !isBlocked);
      if (isBusy) idleSinceMs = nowMs;
      const places = [
        ...goroutines.map(({ stack }) => `leak ${topFrame(stack)}`),
        ...files.map(kindOfFile),
      ];
      if (lookedMs - idleSinceMs >= this.patienceWith(places)) {
        this.confirm(places);
        return { goroutines, files: await this.unlessOfOthers(files) };
      }
      if (isBusy && nowMs - fromMs > this.patience.busyMs) {
        this.caveats.statusPort =
          'files or goroutines remained, but a statement was still running, which may own them';
        return { files: [], goroutines: [] };
      }
      await sleep(pauseMs);
      lookedMs = performance.now();
      left = await this.look(latest);
    }
  }

  private async unlessOfOthers(files: readonly string[]): Promise<readonly string[]> {
    if (files.length === 0 || !(await this.evidence.othersMayBeSpilling())) return files;
    this.caveats.tmpStorage = `new files remain in ${this.evidence.spills?.folder}, but they may belong to another session`;
    return [];
  }

  /** Without dumps, only time shows that no worker is still removing its files. */
  patienceWith(places: readonly string[]): number {
    const isKnown = this.hasDump && places.every((place) => this.confirmed.has(place));
    return isKnown ? this.patience.againMs : this.patience.firstMs;
  }

  confirm(places: readonly string[]): void {
    for (const place of places) this.confirmed.add(place);
  }

  private ignoreSeen(): void {
    for (const key of this.origins.keys()) this.origins.set(key, OLD);
  }

  private async dump(): Promise<Goroutine[] | undefined> {
    const goroutines = await this.evidence.status?.goroutines();
    this.hasDump ||= goroutines !== undefined;
    return goroutines;
  }

  async newGoroutines(): Promise<Goroutine[]> {
    return ((await this.dump()) ?? []).filter(
      ({ id, role }) => role !== 'internal' && this.origins.get(id) !== OLD,
    );
  }

  /** Gives an origin to what is new, forgets what is gone, and returns all that is not old. */
  private async look(origin: Origin | typeof OLD): Promise<Remains> {
    const goroutines = await this.dump();
    const files = this.evidence.spills?.files() ?? [];
    // A failed dump must not make old goroutines look new in the next.
    const ids =
      goroutines?.map(({ id }) => id) ??
      [...this.origins.keys()].filter((key) => /^\d+$/.test(key));
    this.origins = new Map([...files, ...ids].map((key) => [key, this.origins.get(key) ?? origin]));
    const isNew = (key: string): boolean => this.origins.get(key) !== OLD;
    const nowMs = performance.now();
    this.seenMs = new Map([...files, ...ids].map((key) => [key, this.seenMs.get(key) ?? nowMs]));
    const workers = (goroutines ?? []).flatMap(({ id, role }) => (role === 'worker' ? id : []));
    this.undecided = [...files, ...workers].filter(isNew);
    return {
      files: files.filter(isNew),
      goroutines: (goroutines ?? []).filter(({ id }) => isNew(id)),
    };
  }
}

function kindOfFile(name: string): string {
  return name.replace(/[-\d]+$/, '');
}
