import { setImmediate, setTimeout as sleep } from 'node:timers/promises';
import { runCheck } from '../../checker/check.ts';
import type { CheckResult } from '../../checker/checker.ts';
import { UPTIME_CHECK } from '../../checker/run-checks.ts';
import type { FaultSite } from '../../nemesis/inject/index.ts';
import type { Target } from '../../nemesis/targets.ts';
import type { Address } from '../settings/address.ts';
import { UsageError } from '../settings/usage-error.ts';
import type { SeenOutage } from '../simulation/outages.ts';
import type { World } from '../simulation/world.ts';
import type { ServerVersion } from './demands.ts';
import type { MysqlSource } from './mysql-source.ts';
import type { OwnDatabase } from './own-database.ts';
import type { Pulse } from './pulse.ts';
import { WallClock } from './wall-clock.ts';

const LOOK_MS = 20;

/** Servers that others wrote, as far as they are in our hands. */
export interface Servers {
  /** Where clients reach them. */
  readonly address: Address;
  readonly nodes: readonly Target[];
  /** Begins to ask each server, by its name among the nodes, whether it answers. */
  watch(source: MysqlSource): readonly Pulse[];
  drainLogs?: World['drainLogs'];
  findings?(): readonly CheckResult[];
  /** Whether no server is left, as far as that is known here or to the source of sessions. */
  isGone(source: MysqlSource): boolean;
  arm: FaultSite['arm'];
  /** Undoes faults that are still in force, so that the database can be left in order. */
  mend?(): Promise<void>;
  /** Whether their data ends with them. */
  readonly isTemporary?: boolean;
  stop(): Promise<void>;
}

/** A server that ends by itself is a finding, even if no data is lost. */
export function stayedUp(crash: string | undefined, servers: number): CheckResult[] {
  return [runCheck(UPTIME_CHECK, { servers, crash })];
}

/** A run on real servers: time passes as on the wall, and only the outside can be seen. */
export class RealWorld extends WallClock implements World, FaultSite {
  /** A cluster gives up a silent member after a while, and a service does what it is told later. */
  readonly settleUs = 60_000_000;
  private readonly pulses: readonly Pulse[];

  constructor(
    readonly version: ServerVersion,
    readonly source: MysqlSource,
    private readonly database: OwnDatabase,
    private readonly servers: Servers,
  ) {
    super();
    this.pulses = servers.watch(source);
  }

  nodes(): readonly Target[] {
    return this.servers.nodes;
  }

  drainLogs(sink: (node: string, line: string) => void): void {
    this.servers.drainLogs?.(sink);
  }

  outagesSeen(): readonly SeenOutage[] {
    return this.pulses.flatMap(({ name, silences }) =>
      silences.map(({ fromMs, untilMs = performance.now(), why }) => ({
        node: name,
        fromUs: this.usAt(fromMs),
        untilUs: this.usAt(untilMs),
        why,
      })),
    );
  }

  /** Throws a `UsageError` for a server that does not answer: no run begins with an outage. */
  async demandAnswers(patienceMs: number): Promise<void> {
    const untilMs = performance.now() + patienceMs;
    for (const pulse of this.pulses) {
      while (!pulse.answers && performance.now() < untilMs) await sleep(LOOK_MS);
      if (pulse.answers) continue;
      throw new UsageError(`--target: ${pulse.name} does not answer: ${pulse.trouble}`);
    }
  }

  findings(): readonly CheckResult[] {
    return this.servers.findings?.() ?? [];
  }

  isGone(): boolean {
    return this.servers.isGone(this.source);
  }

  arm(...fault: Parameters<FaultSite['arm']>): ReturnType<FaultSite['arm']> {
    return this.servers.arm(...fault);
  }

  override async stop(): Promise<void> {
    super.stop();
    for (const pulse of this.pulses) pulse.stop();
    this.source.closeAll();
    // Operations in flight are recorded as such now.
    await setImmediate();
    await this.servers.mend?.();
    await this.database.release(this.servers.isTemporary ? false : undefined);
    await this.servers.stop();
  }
}
