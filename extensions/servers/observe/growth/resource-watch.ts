/**
 * Samples the servers that Wavetank has started, under load and then at rest. `checker/growth/`
 * decides what has grown.
 */

import { SECOND_US } from '../../../../base/time-units.ts';
import type { FaultPeriods } from '../../../../checker/causes/fault-periods.ts';
import type { CheckResult } from '../../../../checker/checker.ts';
import { isLeak, totalOf } from '../../../../checker/growth/judge.ts';
import { checkLeaks } from '../../../../checker/growth/leak-checks.ts';
import type { ResourceSample } from '../../../../reports/model/real-cluster.ts';
import type { ServerGrowth } from '../../../../rules/growth.ts';
import { CheckGuard } from '../../../../rules/guard.ts';
import { openSockets } from '../../process/open-sockets.ts';
import type { ServerProcess } from '../../process/server-process.ts';
import { EvenSample } from '../cluster/even-sample.ts';
import type { WallClock } from '../wall-clock.ts';
import { ProcessRecord } from './process-record.ts';
import { processUsage } from './process-usage.ts';

const SAMPLE_US = 5 * SECOND_US;
const SAMPLES_CHARTED = 500;
/** The rest before growth is named. */
const SHORT_REST_US = 15 * SECOND_US;
/** The rest before it fails the run. Go keeps an idle HTTP connection for 90 s. */
const LONG_REST_US = 100 * SECOND_US;

/** A soak keeps its servers over seeds, each of which may be too short to show a leak. */
const RECORDS = new WeakMap<ServerProcess, ProcessRecord>();

export class ResourceWatch {
  readonly samples = new EvenSample<ResourceSample>(SAMPLES_CHARTED);
  /** Empty until the servers have been seen at rest. */
  private judged: readonly ProcessRecord[] = [];
  /** By server, of its latest process that ended with the signs of a leak. */
  private readonly unconfirmed = new Map<string, readonly ServerGrowth[]>();
  private readonly guard = new CheckGuard();
  private loadEndUs = 0;
  private previous = { atUs: 0, faults: 0 };
  private sampling: Promise<unknown> = Promise.resolve();
  private isFinishing = false;

  /** @param servers grows when a fault adds one */
  constructor(
    private readonly servers: readonly ServerProcess[],
    private readonly clock: Pick<WallClock, 'nowUs' | 'sleep' | 'every'>,
    private readonly periods: Pick<FaultPeriods, 'hasOutage' | 'endedCount'>,
  ) {}

  startLoad(runTimeUs: number): void {
    this.previous.atUs = this.clock.nowUs();
    this.loadEndUs = this.previous.atUs + runTimeUs;
    this.clock.every(SAMPLE_US, () => {
      if (!this.isFinishing) this.sampling = this.guard.runAsync(() => this.sample());
      return this.sampling;
    });
  }

  /** The load may end before its time. */
  endLoad(): void {
    this.loadEndUs = Math.min(this.loadEndUs, this.clock.nowUs());
  }

  /** Gives the servers time to release what has grown. Without growth, it does not wait. */
  async finish(say: (text: string) => void): Promise<void> {
    this.isFinishing = true;
    await this.sampling;
    await this.guard.runAsync(() => this.judgeAtRest(say));
  }

  private async judgeAtRest(say: (text: string) => void): Promise<void> {
    const fromUs = this.clock.nowUs();
    for (let isFirst = true; ; isFirst = false) {
      const records = await this.sample();
      const growth = records.flatMap((record) => record.judge());
      const leak = growth.find(isLeak);
      const isOpen = leak !== undefined || records.some(({ isAwaited }) => isAwaited);
      const shortRestUs = growth.length > 0 ? SHORT_REST_US : 0;
      if (this.clock.nowUs() >= (isOpen ? fromUs + LONG_REST_US : this.loadEndUs + shortRestUs)) {
        this.judged = records;
        await Promise.all(records.map((record) => record.locateMemory()));
        return;
      }
      if (leak && isFirst)
        say(
          `waiting up to ${LONG_REST_US / SECOND_US} s for ${leak.node} to release ${leak.resource}`,
        );
      await this.clock.sleep(SAMPLE_US);
    }
  }

  /** The leaks first. */
  get growth(): ServerGrowth[] {
    const all = [...this.judged.map(({ growth }) => growth), ...this.unconfirmed.values()].flat();
    return all.sort((a, b) => Number(isLeak(b)) - Number(isLeak(a)));
  }

  results(): CheckResult[] {
    return checkLeaks(this.judged, this.loadEndUs, this.guard.failure);
  }

  private async sample(): Promise<ProcessRecord[]> {
    const { servers, periods, previous } = this;
    const now = { atUs: this.clock.nowUs(), faults: periods.endedCount };
    this.previous = now;
    const interval = {
      loadUs: now.atUs - previous.atUs,
      faults: now.faults - previous.faults,
      isInOutage: periods.hasOutage,
      servers: servers.length,
    };
    const present = servers.filter(({ probe }) => !probe.isStopped);
    const sockets = openSockets(
      new Map(present.flatMap(({ name, pid }) => (pid ? [[name, pid]] : []))),
    );
    const nodeAt = (port: number): string | undefined =>
      servers.find((server) => server.hasAddress(`:${port}`))?.name;
    const totals: Record<string, ResourceSample['servers'][string]> = {};
    const read = async (server: ServerProcess): Promise<ProcessRecord> => {
      const record = this.recordOf(server);
      if (record.pid === undefined) return record;
      const connections = sockets.filter(({ owner }) => owner === server.name);
      await record.read(processUsage(record.pid, connections, nodeAt));
      if (now.atUs < this.loadEndUs) record.keep(interval);
      totals[server.name] = Object.fromEntries(
        Object.entries(record.latest).map(([resource, parts]) => [resource, totalOf(parts)]),
      );
      return record;
    };
    const records = await Promise.all(present.map(read));
    this.samples.add({ atUs: now.atUs, servers: totals });
    return records;
  }

  /** A restart begins a new record. */
  private recordOf(server: ServerProcess): ProcessRecord {
    const known = RECORDS.get(server);
    if (known !== undefined && known.pid === server.pid) return known;
    const explanation = 'its process ended before it was seen at rest';
    const suspects = (known?.judge() ?? []).filter(isLeak).map((one) => ({ ...one, explanation }));
    if (suspects.length > 0) this.unconfirmed.set(server.name, suspects);
    const record = new ProcessRecord(server);
    RECORDS.set(server, record);
    return record;
  }
}
