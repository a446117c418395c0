import { readdirSync } from 'node:fs';
import { Guard } from './guard.ts';
import type { LiveCounters } from './live-counters.ts';
import { createWorkFolder } from './orphans.ts';

/**
 * The folder in which the processes of a TiDB that was built with `-cover` leave their counters. Go
 * writes a description of the code when a process starts, and the counters only if it exits by
 * itself. Source: Go's `internal/coverage/cfile`.
 */
export class CoverageFolder {
  /** The processes that were started with it. */
  launches = 0;
  /** Reads the counters of the changed lines while those processes run. */
  live: LiveCounters | undefined = undefined;
  /** The processes whose counters were read just before they were killed. */
  private readProcesses = 0;
  readonly path = createWorkFolder();
  private readonly guard = new Guard(this.path).unref();

  get isInstrumented(): boolean {
    return this.filesNamed('covmeta.') > 0;
  }

  /** The processes that have saved their counters. */
  get saved(): number {
    return this.filesNamed('covcounters.');
  }

  /** The processes that may have run changed lines of which nothing is known. */
  get lost(): number {
    return Math.max(0, this.launches - this.saved - this.readProcesses);
  }

  /**
   * Reads the changed lines of a process for the last time. Returns whether the process may now be
   * killed. Only saved counters list the blocks that have not run, so one process must exit first.
   */
  readBeforeKill(pid: number): boolean {
    if (this.saved === 0 || this.live?.take(pid) === undefined) return false;
    this.readProcesses++;
    return true;
  }

  remove(): Promise<void> {
    return this.guard.end();
  }

  private filesNamed(prefix: string): number {
    return readdirSync(this.path).filter((name) => name.startsWith(prefix)).length;
  }
}
