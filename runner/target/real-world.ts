import { setImmediate, setTimeout as sleep } from 'node:timers/promises';
import { type CheckResult, valid } from '../../checker/checker.ts';
import { incidentsIn } from '../../commands/explain/incidents.ts';
import type { FaultSite } from '../../nemesis/inject/index.ts';
import type { Target } from '../../nemesis/targets.ts';
import { kindOf } from '../report/memory-line-kinds.ts';
import type { SeenOutage } from '../run/outages.ts';
import type { World } from '../run/world.ts';
import type { Address } from '../settings/address.ts';
import { UsageError } from '../settings/usage-error.ts';
import type { ServerVersion } from './demands.ts';
import type { MysqlSource } from './mysql-source.ts';
import type { OwnDatabase } from './own-database.ts';
import type { Pulse } from './pulse.ts';
import { WallClock } from './wall-clock.ts';

const TIDB_LINE = /^\[\d{4}\/\d\d\/\d\d /;
const CHECK = 'quota.no-panic';

/** Judges from the logs of TiDB servers how statements ended that went over their quota. */
class QuotaWatch {
  private readonly lines = new Map<string, string[]>();
  private sawLog = false;

  observe(node: string, line: string): void {
    this.sawLog ||= TIDB_LINE.test(line);
    const kind = kindOf(line);
    // Slow reads are many, and say nothing of an end.
    if (kind === undefined || kind === 'cop-process') return;
    if (!this.lines.has(node)) this.lines.set(node, []);
    this.lines.get(node)?.push(line);
  }

  /** A quota may end a statement by an error, not by a panic. Nothing where no log was at hand. */
  conclude(): readonly CheckResult[] {
    if (!this.sawLog) return [];
    const all = [...this.lines].flatMap(([node, lines]) =>
      incidentsIn(lines).map((incident) => ({ ...incident, node })),
    );
    const bad = all.find(({ ending }) => ending === 'panicked' || ending === 'crashed');
    if (bad === undefined) {
      const often = all.length === 0 ? 'no statement' : `${all.length} statements`;
      return [{ ...valid(CHECK), note: `by the logs, ${often} went over a quota` }];
    }
    const { node, time, title } = bad;
    return [{ name: CHECK, verdict: 'invalid', cause: `${node} at ${time}: ${title}`, ops: [] }];
  }
}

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
export function stayedUp(cause: string | undefined): CheckResult[] {
  const name = 'servers.stayed-up';
  return [cause === undefined ? valid(name) : { name, verdict: 'invalid', cause, ops: [] }];
}

/** A run on real servers: time passes as on the wall, and only the outside can be seen. */
export class RealWorld extends WallClock implements World, FaultSite {
  /** A cluster gives up a silent member after a while, and a service does what it is told later. */
  readonly settleUs = 60_000_000;
  private readonly quota: QuotaWatch | undefined;
  private readonly pulses: readonly Pulse[];

  constructor(
    readonly version: ServerVersion,
    readonly source: MysqlSource,
    private readonly database: OwnDatabase,
    private readonly servers: Servers,
  ) {
    super();
    this.pulses = servers.watch(source);
    this.quota = version.product === 'TiDB' ? new QuotaWatch() : undefined;
  }

  nodes(): readonly Target[] {
    return this.servers.nodes;
  }

  drainLogs(sink: (node: string, line: string) => void): void {
    this.servers.drainLogs?.((node, line) => {
      this.quota?.observe(node, line);
      sink(node, line);
    });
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
    return [...(this.servers.findings?.() ?? []), ...(this.quota?.conclude() ?? [])];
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
