import type { Call, Process } from '../sim/index.ts';
import type { Served } from '../surface.ts';
import type { StoreStorage } from '../tikv/index.ts';
import type { KvReply, KvRequest } from '../tikv/request.ts';
import type { RegionLeaders } from './leadership.ts';

/** Passes each response of the stores to a listener, without affecting the run. */
export class ServedRequests {
  /** The latest process of each store. */
  private readonly processes = new Map<number, Process>();
  private fromUs = Number.POSITIVE_INFINITY;
  private listener: ((served: Served) => void) | undefined = undefined;

  constructor(
    private readonly stores: ReadonlyMap<number, StoreStorage>,
    private readonly known: {
      readonly leaders: RegionLeaders;
      nameOf(node: number): string;
    },
  ) {}

  /** A store has started, or started again. */
  started(process: Process): void {
    this.processes.set(process.node, process);
    if (this.listener !== undefined) this.tap(process, this.listener);
  }

  listen(fromUs: number, listener: (served: Served) => void): void {
    this.fromUs = fromUs;
    this.listener = listener;
    for (const process of this.processes.values()) this.tap(process, listener);
  }

  private tap(process: Process, listener: (served: Served) => void): void {
    const accept = process.accept.bind(process);
    process.accept = (call: Call) => {
      const respond = call.respond.bind(call);
      call.respond = (reply, digest) => {
        if (process.world.nowUs >= this.fromUs) {
          listener(this.describe(process, call.request as KvRequest, reply as KvReply));
        }
        respond(reply, digest);
      };
      return accept(call);
    };
  }

  private describe({ node, world }: Process, request: KvRequest, reply: KvReply): Served {
    const { leaders, nameOf } = this.known;
    const applied = (storage?: StoreStorage): number =>
      storage?.peers.get(request.region)?.applied ?? 0;
    const leader = leaders.of(request.region).at(-1);
    return {
      atUs: world.nowUs,
      store: nameOf(node),
      request,
      reply,
      applied: applied(this.stores.get(node)),
      latest: Math.max(...[...this.stores.values()].map(applied)),
      leader: leader && { ...leader, node: nameOf(leader.node) },
    };
  }
}
