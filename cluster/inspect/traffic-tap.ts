import type { Invariants } from '../checks/events/invariants.ts';
import type { PdRequest } from '../pd/request.ts';
import { HEALTH_CHECK } from '../shared/health-check.ts';
import type { NodeKind } from '../shared/node-kind.ts';
import type { Call, RpcError, SimWorld, Tap, Task } from '../sim/index.ts';
import type { ClientRequest } from '../tidb/index.ts';
import type { StoreStorage } from '../tikv/index.ts';
import type { KvRequest } from '../tikv/request.ts';
import { raftMessagesIn } from './raft-messages.ts';
import type {
  Exchange,
  PeerMessage,
  PointFiring,
  ReplicaState,
  SentStatement,
  StoreRequest,
  TrafficListener,
} from './traffic.ts';

interface TappedCluster {
  readonly world: SimWorld;
  readonly stores: ReadonlyMap<number, StoreStorage>;
  readonly known: Pick<Invariants, 'leaders' | 'nameOf' | 'newestTs'>;
  kindOf(node: number): NodeKind | undefined;
}

/**
 * Turns the calls and messages of the simulation into typed records. A task inherits the statement
 * of the task that starts it, so each store request is attributed to the statement that caused it.
 */
export class TrafficTap implements Tap {
  private readonly exchanges = new WeakMap<Call, Exchange<unknown>>();
  private readonly origins = new WeakMap<Task | Call, SentStatement>();
  private readonly inFlight = new WeakMap<object, readonly PeerMessage[]>();
  /** The statement that a server received last, and the number of that event. */
  private latest: { readonly statement: SentStatement; readonly event: number } | undefined;
  /** The same for the latest call of any kind. */
  private served: { readonly call: Call; readonly event: number } | undefined;

  constructor(
    private readonly cluster: TappedCluster,
    private readonly listener: TrafficListener,
  ) {}

  spawned(task: Task): void {
    const origin = this.activeStatement();
    if (origin !== undefined) this.origins.set(task, origin);
  }

  called(call: Call): void {
    if (call.request === HEALTH_CHECK) return;
    const { world, known } = this.cluster;
    const route = { from: call.caller.name, to: known.nameOf(call.to), atUs: world.nowUs };
    const kind = this.cluster.kindOf(call.to);
    const origin = this.activeStatement();
    if (origin !== undefined) this.origins.set(call, origin);
    if (kind === 'tikv') {
      const request: StoreRequest = { ...route, request: call.request as KvRequest };
      this.exchanges.set(call, request);
      origin?.requests.push(request);
      this.listener.storeRequest(request);
    } else if (kind === 'pd') {
      const pdCall = { ...route, request: call.request as PdRequest };
      this.exchanges.set(call, pdCall);
      this.listener.pdCall(pdCall);
    } else {
      const request = call.request as ClientRequest;
      if (request.kind !== 'execute') return;
      const { connection, sql } = request;
      // The caller may reuse its array.
      const params = [...request.params];
      const statement = {
        ...route,
        connection,
        sql,
        params,
        issuedTs: known.newestTs,
        requests: [],
      };
      this.exchanges.set(call, statement);
      this.listener.statement(statement);
    }
  }

  accepted(call: Call): void {
    const exchange = this.exchanges.get(call);
    if (exchange === undefined) return;
    const { nowUs, scheduler } = this.cluster.world;
    exchange.acceptedUs = nowUs;
    this.served = { call, event: scheduler.trace.events };
    if (!('sql' in exchange)) return;
    this.latest = { statement: exchange as SentStatement, event: scheduler.trace.events };
  }

  responded(call: Call, reply: unknown): void {
    const exchange = this.exchanges.get(call);
    if (exchange === undefined) return;
    exchange.response = { atUs: this.cluster.world.nowUs, reply };
    if (this.cluster.kindOf(call.to) !== 'tikv') return;
    const request = exchange as StoreRequest;
    request.replica = this.stateOf(call.to, request.request.region);
  }

  finished(call: Call, _reply: unknown, error: RpcError | undefined): void {
    const exchange = this.exchanges.get(call);
    if (exchange === undefined) return;
    exchange.end = { atUs: this.cluster.world.nowUs, error: error?.reason };
    if ('sql' in exchange) (exchange as SentStatement).endTs = this.cluster.known.newestTs;
  }

  sent(from: number, to: number, payload: unknown): void {
    const { world, known } = this.cluster;
    if (world.nowUs < this.listener.messagesFromUs) return;
    const route = { from: known.nameOf(from), to: known.nameOf(to), atUs: world.nowUs };
    const sent = payload as object;
    const messages = raftMessagesIn(sent).map((one) => ({ ...route, ...one, arrivalsUs: [] }));
    this.inFlight.set(sent, messages);
    for (const message of messages) this.listener.message(message);
  }

  received(payload: unknown): void {
    for (const { arrivalsUs } of this.inFlight.get(payload as object) ?? []) {
      arrivalsUs.push(this.cluster.world.nowUs);
    }
  }

  fired(point: string, subject: PointFiring['subject']): void {
    const { world, known } = this.cluster;
    const node = known.nameOf(world.scheduler.activeNode);
    this.listener.pointFired?.({
      point,
      node,
      atUs: world.nowUs,
      subject,
      statement: this.activeStatement(),
    });
  }

  violated(): void {
    const { served } = this;
    const isServing = served?.event === this.cluster.world.scheduler.trace.events;
    const statement =
      this.activeStatement() ?? (isServing ? this.origins.get(served.call) : undefined);
    if (statement !== undefined) this.listener.violatedBy?.(statement);
  }

  private activeStatement(): SentStatement | undefined {
    const { current, scheduler } = this.cluster.world;
    if (current !== undefined) return this.origins.get(current);
    return this.latest?.event === scheduler.trace.events ? this.latest.statement : undefined;
  }

  private stateOf(store: number, region: number): ReplicaState {
    const { stores, known } = this.cluster;
    const applied = (storage?: StoreStorage): number => storage?.peers.get(region)?.applied ?? 0;
    const leader = known.leaders.of(region).at(-1);
    return {
      applied: applied(stores.get(store)),
      latest: Math.max(...[...stores.values()].map(applied)),
      leader: leader && { ...leader, node: known.nameOf(leader.node) },
    };
  }
}
