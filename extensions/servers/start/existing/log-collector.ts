import type { Crash } from '../../../../checker/contract/execution.ts';
import { type Diagnosis, failed, ok, skipped } from '../../fault/diagnosis.ts';
import { describeCrash, silentCrash } from '../../logs/crashes.ts';
import { ForeignLog } from '../../logs/foreign/foreign-log.ts';
import type { LogPositions } from '../../logs/log-positions.ts';
import type { ServerLog } from '../../logs/server-log.ts';
import { type FaultHit, mayStop, type ServerHistory } from '../../logs/unplanned-exits.ts';
import type { ServersUptime } from '../servers.ts';
import { CommandLog, type NewLines } from './command-log.ts';
import { commandFor, type ExistingServer } from './servers-file.ts';

const LOG_LIMIT_MS = 30_000;
const MAY_HIDE_CRASH = 'so a crash may be missing: let its log command print the older files too';

/**
 * Fetches the logs of the existing servers that have a `log` command, and finds crashes in them.
 */
export class LogCollector {
  readonly logs = new Map<ServerLog, CommandLog>();
  /** The servers that have started during the run, by their log or by their uptime. */
  readonly restarted = new Set<string>();
  private readonly notes: string[] = [];
  private readonly crashes: Crash[] = [];
  private blindSpot: string | undefined = undefined;

  constructor(
    private readonly servers: readonly ExistingServer[],
    private readonly folder: string,
    private readonly sink: (node: string, line: string) => void,
    private readonly positions?: LogPositions,
  ) {}

  /** Notes where each log ends before the run. */
  async start(): Promise<Diagnosis[]> {
    const started = this.servers.map(async (server) => {
      const { name } = server;
      const subject = `log of ${name}`;
      if (server.log === undefined) {
        this.notes.push(`${name} has no log command`);
        return skipped(
          subject,
          'the cause of a crash stays unknown: add a log command to its kind',
        );
      }
      const log = new CommandLog(commandFor(server, server.log, LOG_LIMIT_MS), this.folder);
      const reader = new ForeignLog(name, (line) => this.sink(name, line));
      try {
        this.read(reader, await log.markStart(this.positions?.commands.get(name)));
        // The previous seed may have ended with the heal of a kill.
        reader.take('start');
      } catch (error) {
        log.dispose();
        return failed(subject, (error as Error).message);
      }
      this.logs.set(reader, log);
      return ok(subject, 'its command succeeds');
    });
    return Promise.all(started);
  }

  /** Reads the lines that were logged since `start`. */
  async collect(): Promise<void> {
    const collected = [...this.logs].map(async ([reader, log]) => {
      const { node: name } = reader;
      try {
        const added = await log.newLines();
        this.read(reader, added);
        this.positions?.commands.set(name, log.end);
        if (added.lines.length === 0) this.notes.push(`${name} logged nothing`);
        if (!added.hasGap && reader.has('start')) this.restarted.add(name);
      } catch (error) {
        this.blindSpot ??= `cannot read the log of ${name}: ${(error as Error).message}`;
      }
      log.dispose();
    });
    await Promise.all(collected);
  }

  /**
   * Reads the lines that were logged since `collect`. If that fails, the next seed meets the same
   * problem and reports it.
   */
  async collectAgain(folder: string): Promise<void> {
    const collected = [...this.logs.keys()].map(async (reader) => {
      const server = this.servers.find(({ name }) => name === reader.node);
      const since = this.positions?.commands.get(reader.node);
      if (server?.log === undefined || since === undefined) return;
      const log = new CommandLog(commandFor(server, server.log, LOG_LIMIT_MS), folder);
      const added = await log.markStart(since).catch(() => undefined);
      if (added !== undefined) this.read(reader, added);
      if (added?.hasGap === false) this.positions?.commands.set(reader.node, log.start);
      log.dispose();
    });
    await Promise.all(collected);
  }

  /** A server has gone down after the run, so no fault of the run explains it. */
  addLateExit(node: string): void {
    if (this.crashes.some((crash) => crash.node === node)) return;
    this.crashes.push(silentCrash(node, 'went down', `${node} went down after the run`));
  }

  private hasLog(name: string): boolean {
    return [...this.logs.keys()].some(({ node }) => node === name);
  }

  private read(reader: ServerLog, { lines, hasGap }: NewLines): void {
    const { node } = reader;
    if (hasGap) this.blindSpot ??= `the log of ${node} was rotated, ${MAY_HIDE_CRASH}`;
    for (const line of lines) reader.push(line);
    reader.flush();
    this.crashes.push(...reader.take('crash').map((report) => describeCrash(node, report)));
  }

  /** Without a log, a crash shows only by the uptime, or if a health probe has met it. */
  uptime({ faults, exits }: ServerHistory = { faults: [], exits: [] }): ServersUptime {
    const restarts = [...this.restarted]
      .filter((name) => !faults.some((fault) => mayStop(fault, name)))
      .filter((name) => !faults.some((fault) => hasSetClock(fault, name)) || this.hasLog(name))
      .map((node) => silentCrash(node, 'went down', `${node} restarted without a fault on it`));
    const crashes = [...this.crashes];
    for (const silent of [...exits, ...restarts])
      if (!crashes.some(({ node }) => node === silent.node)) crashes.push(silent);
    return {
      servers: this.logs.size,
      crashes,
      blindSpot: this.blindSpot,
      note: this.notes.join('; '),
    };
  }
}

/** A server computes its uptime from the wall clock. */
function hasSetClock({ fault, hit }: FaultHit, node: string): boolean {
  return (fault === 'skew' || fault === 'strobe') && hit === node;
}
