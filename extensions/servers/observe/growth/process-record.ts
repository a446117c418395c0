import { formatSize } from '../../../../base/size.ts';
import { growthOf, type ProcessUsage, type UsageSample } from '../../../../checker/growth/judge.ts';
import type { JudgedProcess, LeakableResource } from '../../../../checker/growth/leak-checks.ts';
import { isLongEnough } from '../../../../checker/growth/trend.ts';
import type { ServerGrowth } from '../../../../rules/growth.ts';
import { LOOPBACK } from '../../process/reserve-ports.ts';
import type { ServerProcess } from '../../process/server-process.ts';
import { EvenSample } from '../cluster/even-sample.ts';
import { heapGains } from '../evidence/heap-profile.ts';
import { StatusPort } from '../evidence/status-port.ts';
import { parseGoroutineProfile } from './goroutine-profile.ts';

const SAMPLES_KEPT = 256;
const HEAP_STACKS = 3;
/** A stack with less of the growth would mislead. */
const LEAST_HEAP_SHARE = 0.05;

/** The usage of one process of a server, from its start to its exit. */
export class ProcessRecord implements JudgedProcess {
  readonly pid: number | undefined;
  /** As of the latest `judge`. */
  growth: readonly ServerGrowth[] = [];
  latest: ProcessUsage = {};
  private readonly samples = new EvenSample<UsageSample>(SAMPLES_KEPT);
  /** Only of a Go server. Each member of PD serves its own profiles, through etcd's routes. */
  private readonly port: StatusPort | undefined;
  private stacks: ReadonlyMap<string, string> = new Map();
  private firstHeap: Promise<Buffer | undefined> | undefined = undefined;
  private loadUs = 0;
  private faults = 0;

  constructor(private readonly server: ServerProcess) {
    const { pid, http, setup } = server;
    this.pid = pid;
    this.port =
      http && setup.component !== 'tikv' ? new StatusPort(`${LOOPBACK}:${http.port}`) : undefined;
  }

  /** Completes what the system shows with the goroutines, if the server responds. */
  async read(ofSystem: ProcessUsage): Promise<void> {
    const text = this.server.isPaused ? undefined : await this.port?.goroutineProfile();
    const profile = parseGoroutineProfile(text ?? '');
    this.latest = { ...ofSystem, ...(profile && { goroutines: profile.counts }) };
    if (profile === undefined) return;
    this.stacks = profile.stacks;
    this.firstHeap ??= this.port?.heap();
  }

  /** Keeps the latest reading, with the time under load and the faults since the previous one. */
  keep(interval: Omit<UsageSample, 'usage'>): void {
    this.loadUs += interval.loadUs;
    this.faults += interval.faults;
    this.samples.add({ ...interval, loadUs: this.loadUs, faults: this.faults, usage: this.latest });
  }

  /** Takes the latest reading for the state at rest. */
  judge(): readonly ServerGrowth[] {
    const { server, samples, latest, stacks } = this;
    this.growth = growthOf({ node: server.name, samples: samples.items, atRest: latest, stacks });
    return this.growth;
  }

  /** Adds to a growth of memory where Go has allocated it. */
  async locateMemory(): Promise<void> {
    const grown = this.growth.find(({ resource }) => resource === 'memory');
    const before = grown && (await this.firstHeap);
    const after = before && (await this.port?.heap());
    if (!grown || !before || !after) return;
    try {
      const stacks = heapGains(before, after)
        .slice(0, HEAP_STACKS)
        .filter(({ bytes }) => bytes >= LEAST_HEAP_SHARE * (grown.to - grown.from))
        .map(({ bytes, stack }) => `${formatSize(bytes)} more, allocated in\n${stack}`);
      this.growth = this.growth.map((one) => (one === grown ? { ...one, stacks } : one));
    } catch {
      // The response was no profile, so the growth is named without stacks.
    }
  }

  /** Whether it has samples enough for a verdict, but has not responded to the latest request. */
  get isAwaited(): boolean {
    return this.latest.goroutines === undefined && this.hasSamplesOf('goroutines');
  }

  has(resource: LeakableResource): boolean {
    return resource === 'sockets' || this.port !== undefined;
  }

  gapOf(resource: LeakableResource): string | undefined {
    const { name } = this.server;
    if (this.latest[resource] === undefined) return `the ${resource} of ${name} could not be read`;
    return this.hasSamplesOf(resource) ? undefined : `${name} had less than 2 min of load`;
  }

  private hasSamplesOf(resource: LeakableResource): boolean {
    return isLongEnough(this.samples.items.filter(({ usage }) => resource in usage));
  }
}
