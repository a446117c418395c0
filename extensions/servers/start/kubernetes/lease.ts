import { hostname } from 'node:os';
import { type V1Lease, V1MicroTime } from '@kubernetes/client-node';
import { UsageError } from '../../../../base/usage-error.ts';
import type { SchedulerJournal } from '../../connect/pd-api.ts';
import type { ApiServer, Resource } from './api-server.ts';

type Lease = V1Lease & Resource;

const RENEW_MS = 10_000;
const DURATION_SECONDS = 30;
/** The annotation that lists the PD schedulers that Wavetank has yet to remove. */
const SCHEDULERS = 'wavetank/schedulers';

/**
 * The exclusive right to inject faults into a cluster. Two runs at once would each take the other's
 * faults for failures.
 */
export class ClusterLease implements SchedulerJournal {
  /** At first those that a killed run may have left. */
  readonly schedulers: Set<string>;
  private readonly timer: NodeJS.Timeout;
  private lastUpdate: Promise<unknown> = Promise.resolve();

  private constructor(
    private readonly api: ApiServer,
    private readonly lease: Lease,
  ) {
    this.schedulers = new Set(lease.metadata.annotations?.[SCHEDULERS]?.match(/[^,]+/g));
    // After a failed renewal there is time for another one before the lease expires.
    this.timer = setInterval(() => this.update().catch(() => undefined), RENEW_MS).unref();
  }

  /** Throws a `UsageError` if another run holds it. */
  static async acquire(api: ApiServer, cluster: string): Promise<ClusterLease> {
    const wanted = {
      apiVersion: 'coordination.k8s.io/v1',
      kind: 'Lease',
      metadata: { name: `wavetank-${cluster}` },
      spec: specOf(Date.now()),
    };
    const existing = await api.read<Lease>(wanted);
    if (existing === undefined) return new ClusterLease(api, await api.create<Lease>(wanted));
    const { renewTime, holderIdentity } = existing.spec ?? {};
    if (Date.now() - new Date(renewTime ?? 0).getTime() < DURATION_SECONDS * 1000) {
      throw new UsageError(
        `--target: another wavetank (${holderIdentity}) is injecting faults into ${cluster}: ` +
          `wait until it ends, or ${DURATION_SECONDS} s if it was killed`,
      );
    }
    return new ClusterLease(api, await api.replace<Lease>({ ...existing, spec: wanted.spec }));
  }

  async adding(scheduler: string): Promise<void> {
    this.schedulers.add(scheduler);
    await this.update();
  }

  async removed(scheduler: string): Promise<void> {
    this.schedulers.delete(scheduler);
    // The next renewal saves it otherwise.
    await this.update().catch(() => undefined);
  }

  /** A lease that still lists schedulers is left behind, expired, for the next run. */
  async release(): Promise<void> {
    clearInterval(this.timer);
    const released = this.schedulers.size > 0 ? this.update(0) : this.api.delete(this.lease);
    await released.catch(() => undefined);
  }

  /**
   * One at a time, and from the current version: a request that timed out may have been applied.
   */
  private update(renewedMs = Date.now()): Promise<unknown> {
    const write = async (): Promise<unknown> => {
      const current = await this.api.read(this.lease);
      if (current?.spec?.holderIdentity !== holder()) throw new Error('the lease has been lost');
      const annotations = { [SCHEDULERS]: [...this.schedulers].join() };
      const metadata = { ...current.metadata, annotations };
      return this.api.replace({ ...current, metadata, spec: specOf(renewedMs) });
    };
    this.lastUpdate = this.lastUpdate.then(write, write);
    return this.lastUpdate;
  }
}

function holder(): string {
  return `${hostname()}, process ${process.pid}`;
}

function specOf(renewedMs: number): NonNullable<V1Lease['spec']> {
  const renewTime = new V1MicroTime(renewedMs);
  return { holderIdentity: holder(), renewTime, leaseDurationSeconds: DURATION_SECONDS };
}
