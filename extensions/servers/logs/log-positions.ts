import type { LogWatch } from './log-watch.ts';

/** The end of a log that a command has printed. */
export interface LogEnd {
  readonly count: number;
  readonly lastLines: readonly string[];
}

/** Where a seed has stopped reading the logs of existing servers. The next goes on there. */
export class LogPositions {
  /** By the path in `--log`. */
  readonly files = new Map<string, LogWatch>();
  /** By node. */
  readonly commands = new Map<string, LogEnd>();
  /** By node, the timestamp of the latest line. */
  readonly pods = new Map<string, string>();
}
