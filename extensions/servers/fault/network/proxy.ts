/**
 * # The network between started servers
 *
 * A server listens on 127.0.0.1, and advertises the same port of 127.0.0.2, where this proxy
 * listens. Blocking a server's own ports would leave the connections that it opens (etcd issue
 * 17737). So the proxy looks up the process behind each connection, and a rule acts on the data
 * that one server sends to another, whichever of them has connected.
 */
import { once } from 'node:events';
import { connect, createServer, type Socket } from 'node:net';
import { type Delay, OrderedDelivery } from '../../connect/ordered-delivery.ts';
import { openSockets } from '../../process/open-sockets.ts';
import { LOOPBACK, PROXY_HOST } from '../../process/reserve-ports.ts';

export type ServerLink = readonly [sender: string, receiver: string];

export type LinkAction =
  | { readonly kind: 'hold' }
  | { readonly kind: 'reset'; readonly percent: number }
  | ({ readonly kind: 'delay' } & Delay);

/** Positions in `LinkRule.counters`. */
export const COUNTERS = {
  /** 1 while the rule applies. */
  imposed: 0,
  /** The segments that it has acted on. A segment is the data of one read. */
  segments: 1,
  /** Connections that a server closed while the rule held their data. */
  abandoned: 2,
  /** Connections on its links that do not pass through the proxy. */
  bypasses: 3,
  /** Segments that arrived after the reset of their connection. */
  late: 4,
} as const;

export interface LinkRule {
  readonly id: number;
  readonly links: readonly ServerLink[];
  readonly action: LinkAction;
  /** In shared memory. */
  readonly counters: Int32Array;
}

interface ImposedRule extends LinkRule {
  readonly lifted: Promise<void>;
  lift(): void;
}

interface Connection {
  readonly incoming: Socket;
  readonly outgoing: Socket;
  readonly callee: string;
  /** Looked up only when a rule needs it. Empty: not a server. */
  caller: string | undefined;
  /** The rules that have held some of its data. */
  readonly heldBy: Set<LinkRule>;
  /** The rule that has reset the caller's end, while its last segment is still in flight. */
  resetBy?: LinkRule;
}

/** Beyond this a sender is blocked, as by a full TCP window. */
const WINDOW_BYTES = 4 * 2 ** 20;
/** Up to 2 s: long enough for a retry to commit, and less than gRPC's keepalive timeout. */
const LATE: Delay = { latencyMs: 1100, jitterMs: 900, correlation: 0 };
const SOCKET_OPTIONS = { noDelay: true, allowHalfOpen: true } as const;

export class ServerProxy {
  /** The current process of each server. */
  readonly processes = new Map<string, number>();
  private readonly serverByPort = new Map<number, string>();
  private readonly connections = new Set<Connection>();
  private rules: readonly ImposedRule[] = [];

  async listen(server: string, port: number): Promise<void> {
    this.serverByPort.set(port, server);
    const listener = createServer(SOCKET_OPTIONS, (socket) => this.accept(socket, server, port));
    await once(listener.listen(port, PROXY_HOST), 'listening');
  }

  impose(rule: LinkRule): void {
    let lift = (): void => {};
    const lifted = new Promise<void>((resolve) => {
      lift = resolve;
    });
    this.rules = [...this.rules, { ...rule, lifted, lift }];
    for (const { isDirect, owner, remotePort } of openSockets(this.processes)) {
      const callee = this.serverByPort.get(remotePort);
      if (isDirect && (covers(rule, owner, callee) || covers(rule, callee, owner)))
        count(rule, 'bypasses');
    }
    count(rule, 'imposed');
  }

  lift(id: number): void {
    const rule = this.rules.find((each) => each.id === id);
    if (rule === undefined) return;
    this.rules = this.rules.filter((each) => each !== rule);
    rule.lift();
    Atomics.store(rule.counters, COUNTERS.imposed, 0);
  }

  private accept(incoming: Socket, callee: string, port: number): void {
    const outgoing = connect({ ...SOCKET_OPTIONS, host: LOOPBACK, port });
    const connection: Connection = {
      incoming,
      outgoing,
      callee,
      caller: undefined,
      heldBy: new Set(),
    };
    this.connections.add(connection);
    incoming.on('close', () => this.connections.delete(connection));
    this.forward(connection, incoming, outgoing);
    this.forward(connection, outgoing, incoming);
  }

  private forward(connection: Connection, from: Socket, to: Socket): void {
    const rules = (): readonly ImposedRule[] => this.rulesOf(connection, from);
    const delivery = new OrderedDelivery(
      () => rules().find(({ action }) => action.kind === 'hold')?.lifted,
    );
    let pendingBytes = 0;
    const written = (bytes: Buffer): void => {
      pendingBytes -= bytes.length;
      if (pendingBytes <= WINDOW_BYTES) from.resume();
    };
    from.on('data', (bytes: Buffer) => {
      const delay = applyRules(rules(), connection, from);
      if (from === connection.incoming && connection.resetBy)
        return deliverLate(bytes, connection.resetBy, to, delivery);
      pendingBytes += bytes.length;
      if (pendingBytes > WINDOW_BYTES) from.pause();
      delivery.send(() => to.write(bytes, () => written(bytes)), delay);
    });
    const close = (deliver: () => void): void => {
      for (const rule of connection.heldBy) count(rule, 'abandoned');
      connection.heldBy.clear();
      delivery.send(deliver);
    };
    from.on('end', () => close(() => to.end()));
    from.on('error', () => close(() => reset(to)));
  }

  private rulesOf(connection: Connection, sender: Socket): readonly ImposedRule[] {
    if (this.rules.length === 0) return this.rules;
    // The kernel may skip a row of its table while other sockets are being closed.
    for (let tries = 0; tries < 2 && connection.caller === undefined; tries++) this.findCallers();
    connection.caller ??= '';
    const { caller, callee, incoming } = connection;
    return this.rules.filter((rule) =>
      sender === incoming ? covers(rule, caller, callee) : covers(rule, callee, caller),
    );
  }

  private findCallers(): void {
    const proxied = openSockets(this.processes).filter(({ isDirect }) => !isDirect);
    const owners = new Map(
      proxied.map(({ localPort, remotePort, owner = '' }) => [`${localPort} ${remotePort}`, owner]),
    );
    for (const connection of this.connections) {
      const { remotePort, localPort } = connection.incoming;
      connection.caller ??= owners.get(`${remotePort} ${localPort}`);
    }
  }
}

/** Acts on one segment, and returns its delay. */
function applyRules(
  rules: readonly LinkRule[],
  connection: Connection,
  sender: Socket,
): Delay | undefined {
  let longest: Delay | undefined;
  for (const rule of rules) {
    const { action } = rule;
    if (action.kind === 'reset' && 100 * Math.random() >= action.percent) continue;
    // Before the effect, which another thread may see at once.
    count(rule, 'segments');
    if (action.kind === 'reset') {
      reset(connection.incoming);
      if (sender === connection.incoming && Math.random() < 0.5) connection.resetBy = rule;
      else reset(connection.outgoing);
      return undefined;
    }
    if (action.kind === 'hold') connection.heldBy.add(rule);
    else if (action.latencyMs >= (longest?.latencyMs ?? 0)) longest = action;
  }
  return longest;
}

/**
 * A reset does not recall a request that is already in a queue of the network. Its sender retries
 * on a new connection, so the first attempt can arrive after the second, or after the commit.
 */
function deliverLate(bytes: Buffer, rule: LinkRule, to: Socket, delivery: OrderedDelivery): void {
  delivery.send(() => {
    if (!to.writable) return;
    count(rule, 'late');
    to.write(bytes);
    // The server would discard what it has not read yet.
    delivery.send(() => reset(to), LATE);
  }, LATE);
}

/** libuv cannot reset a socket that is not connected, or that has begun to shut down. */
function reset(socket: Socket): void {
  if (socket.destroyed || socket.connecting || socket.writableEnded) socket.destroy();
  else socket.resetAndDestroy();
}

function covers({ links }: LinkRule, sender?: string, receiver?: string): boolean {
  return links.some(([from, to]) => from === sender && to === receiver);
}

function count({ counters }: LinkRule, name: keyof typeof COUNTERS): void {
  Atomics.add(counters, COUNTERS[name], 1);
}
