import { collationOf, defaultCollation } from '../../../cluster/shared/charsets.ts';
import { serverVersion } from '../../../cluster/shared/profiles.ts';
import type { ProtocolSession } from '../../../cluster/shared/session.ts';
import type { NodeInfo } from '../../../cluster/surface.ts';
import { NONCE_LENGTH, WireConnection } from '../../../cluster/wire/index.ts';
import { DATABASE_HOST } from '../database-url.ts';
import type { Endpoint, SocketPeer } from '../network/peer.ts';
import type { SimulatedProcess } from '../runtime/process.ts';
import { ObservedSession } from './observed-session.ts';
import { type Activity, type AppStatement, CONNECT } from './statement.ts';

/** Every login is accepted, so the account and the digests decide nothing. */
const LOGIN = {
  account: { user: 'root', password: '', plugin: 'mysql_native_password' },
  digests: { sha1: () => new Uint8Array(20), sha256: () => new Uint8Array(32) },
  nonce: new Uint8Array(NONCE_LENGTH).fill(7),
  claimsTls: true,
  peerHost: 'client',
  statistics: () => '',
} as const;

/** The database's end of a driver's socket: the MySQL protocol in front of a simulated session. */
export class DatabaseConnection implements SocketPeer {
  readonly openedUs: number;
  /** Undefined until the node has accepted the connection. */
  session: ObservedSession | undefined = undefined;
  /** The request on whose behalf the latest bytes were written. */
  request: Activity | undefined = undefined;
  private wire: WireConnection | undefined = undefined;
  private isClosed = false;
  /** Set at once, whereas a black hole delays the close. */
  private isAbandoned = false;
  private hasFailed = false;
  private node: NodeInfo | undefined = undefined;

  /** @param opener the request that has asked for the connection */
  constructor(
    readonly process: SimulatedProcess,
    private readonly socket: Endpoint,
    private readonly opener: Activity | undefined,
  ) {
    this.openedUs = process.machine.cluster.nowUs();
    process.faults.pass(() => this.connect());
  }

  get isAdmitted(): boolean {
    return this.wire?.isAdmitted === true;
  }

  receive(bytes: Buffer, request: Activity | undefined): void {
    this.process.faults.pass(() => {
      this.request = request;
      this.wire?.receive(bytes);
    });
  }

  receiveEnd(): void {
    this.process.faults.pass(() => this.close());
  }

  receiveClose(): void {
    this.isAbandoned = true;
    if (this.process.isAlive) this.notConnected('no response; closed by the client');
    this.session?.abandon(this.process.isAlive ? 'closed by the client' : 'the process died');
    this.receiveEnd();
  }

  /** Closes the session, and then the socket. */
  close(): void {
    this.isClosed = true;
    this.wire?.close();
  }

  /** Connections go to the live TiDB nodes in turn, as behind a load balancer. */
  private connect(): void {
    const { machine } = this.process;
    const nodes = machine.cluster.nodes().filter(({ kind }) => kind === 'tidb');
    const live = nodes.filter(({ alive }) => alive);
    const node = live[machine.balanced++ % live.length];
    const refuse = (): void => this.refuse();
    this.node = node;
    if (node === undefined) refuse();
    else {
      const opening = machine.cluster.source.connect(nodes.indexOf(node));
      opening.then((session) => this.process.faults.pass(() => this.open(session, node)), refuse);
    }
  }

  private refuse(): void {
    this.notConnected('ECONNREFUSED');
    this.socket.fail('connect', 'ECONNREFUSED', `${DATABASE_HOST}:4000`);
  }

  /** Records the attempt like a statement, because it may be the cause of a failure. */
  private notConnected(text: string): void {
    if (this.hasFailed || this.session !== undefined) return;
    this.hasFailed = true;
    this.process.lostConnections.add();
    const { machine, name: instance } = this.process;
    const node = this.node ?? machine.cluster.nodes().find(({ kind }) => kind === 'tidb');
    const attempt: AppStatement = {
      ...{ atUs: this.openedUs, instance, node: node?.name ?? '', connection: 0 },
      ...{ sql: CONNECT, params: [], inTransaction: false, startTs: undefined },
      activity: this.opener ?? { name: 'background work', instance, statements: [], calls: [] },
      response: { atUs: machine.cluster.nowUs(), outcome: 'lost', text },
    };
    attempt.activity.statements.push(attempt);
    machine.observer.notConnected(attempt);
  }

  private open(session: ProtocolSession, node: NodeInfo): void {
    if (this.isClosed || this.isAbandoned) {
      session.close();
      return;
    }
    const { machine } = this.process;
    const options = {
      ...LOGIN,
      version: serverVersion(machine.profile.name, machine.cluster.database),
      collation: collationOf(defaultCollation(machine.cluster.database), machine.profile.name).id,
      connectionId: session.id,
      namedDatabases: machine.databases,
    };
    this.session = new ObservedSession(this, session, node);
    this.wire = new WireConnection(options, this.session, {
      send: (bytes) => {
        this.socket.receive(Buffer.from(bytes));
        return true;
      },
      end: () => this.ended(),
    });
    machine.connections.add(this);
    this.socket.connected();
    this.wire.open();
  }

  /** A lost peer ends with FIN or with RST, and drivers treat the two differently. */
  private ended(): void {
    const { machine, faults } = this.process;
    machine.connections.delete(this);
    if (this.session?.isLost || this.session?.last?.response?.outcome === 'lost') {
      this.process.lostConnections.add(this.session.shapes);
    }
    const isReset = this.session?.isLost === true && machine.resets.nextInt(2) === 0;
    faults.pass(() =>
      isReset ? this.socket.fail('read', 'ECONNRESET') : this.socket.receiveEnd(),
    );
  }
}
