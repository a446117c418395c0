import { spawnSync } from 'node:child_process';
import type { Crash, LoggedPanic } from '../../../checker/contract/execution.ts';
import { clipped } from '../logs/crash-line.ts';
import { describeCrash, silentCrash } from '../logs/crashes.ts';
import { signalGroup } from './signal-group.ts';

/** The default of systemd, which then kills a server that TiUP has deployed. */
export const EXIT_LIMIT_MS = 90_000;
const IN_TIME = `within ${EXIT_LIMIT_MS / 1000} s of SIGTERM`;
/** A shutdown may wait for other servers, so they must have been up for so long at the limit. */
const UNDISTURBED_MS = 60_000;

/** A process without a handler dies of the signal, which a shell reports as 143. */
const CLEAN_EXITS: readonly string[] = ['exit code 0', 'SIGTERM', 'exit code 143'];
/** PD's etcd responds before the rest has started, and the signal cancels that start. */
const CANCELLED_START = /^run server failed.*cancel/i;

interface StoppedServer {
  readonly name: string;
  hadOutageSince(ms: number): boolean;
}

/** A process from its SIGTERM to its exit. */
export class Shutdown {
  /** `blocked`: it was overdue during an outage of the servers that it needs. */
  state: 'in time' | 'hung' | 'blocked' = 'in time';
  private readonly timer: NodeJS.Timeout;

  constructor(
    private readonly server: StoppedServer,
    private readonly pid: number,
  ) {
    this.timer = setTimeout(() => {
      this.state = server.hadOutageSince(performance.now() - UNDISTURBED_MS) ? 'blocked' : 'hung';
      signalGroup(pid, 'SIGKILL');
    }, EXIT_LIMIT_MS).unref();
  }

  /** A script that has started the server may exit before it. Zombies do not count. */
  hasProcesses(): boolean {
    if (!signalGroup(this.pid, 0)) return false;
    const { stdout } = spawnSync('ps', ['-A', '-o', 'pgid=', '-o', 'state=']);
    return new RegExp(`^ *${this.pid} +[^Z ]`, 'm').test(String(stdout));
  }

  end(): void {
    clearTimeout(this.timer);
  }

  /**
   * The finding, unless the exit was clean.
   *
   * @param lines the end of its log
   */
  judge(
    exit: string,
    report: LoggedPanic | undefined,
    lines: readonly string[],
  ): Crash | undefined {
    const { name } = this.server;
    const expected = `${name} exits cleanly ${IN_TIME}`;
    const hasCrashed = report
      ? !CANCELLED_START.test(report.value)
      : this.state === 'in time' && !CLEAN_EXITS.includes(exit);
    if (hasCrashed)
      return { ...describeCrash(name, report, `${exit} after SIGTERM`, lines), expected };
    if (this.state !== 'hung') return undefined;
    const log = lines.length > 0 ? `; its log ends with: ${clipped(lines.at(-1) ?? '')}` : '';
    const description = `${name} did not exit ${IN_TIME}, and was killed${log}`;
    return { ...silentCrash(name, 'did not exit after SIGTERM', description), expected };
  }
}
