import type { TargetKind } from '../../../nemesis/faults/targets.ts';
import type { ServerKind } from './cluster-file.ts';
import type { CoverageFolder } from './coverage-folder.ts';
import type { Guard } from './guard.ts';
import type { Login } from './login.ts';

/** What Wavetank needs to know to start one server. */
export interface ServerSetup {
  readonly name: string;
  readonly kind: ServerKind;
  readonly component: TargetKind;
  readonly folder: string;
  /** Values of the `{placeholders}` in commands and files. */
  readonly values: ReadonlyMap<string, string>;
  readonly port: number;
  /** Undefined if the server does not speak SQL, and only its port is probed. */
  readonly login: Login | undefined;
  readonly guard: Guard;
  /** Only of a TiDB whose coverage is wanted. */
  readonly coverage?: CoverageFolder | undefined;
  readonly startTimeoutMs: number;
  /** Whether a server that it needs has been down since that time of `performance.now()`. */
  hadOutageSince(ms: number): boolean;
}
