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
  readonly path = createWorkFolder();
  private readonly guard = new Guard(this.path).unref();

  get isInstrumented(): boolean {
    return this.filesNamed('covmeta.') > 0;
  }

  /** The processes that have saved their counters. */
  get saved(): number {
    return this.filesNamed('covcounters.');
  }

  remove(): Promise<void> {
    return this.guard.end();
  }

  private filesNamed(prefix: string): number {
    return readdirSync(this.path).filter((name) => name.startsWith(prefix)).length;
  }
}
