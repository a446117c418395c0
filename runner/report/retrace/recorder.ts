import { cached } from '../../../base/cached.ts';
import type { Op, Origin } from '../../../checker/history.ts';
import { isResolving, readTsOf, startTsOf } from '../../../cluster/inspect/store-requests.ts';
import type {
  PdCall,
  PeerMessage,
  PointFiring,
  SentStatement,
  StoreRequest,
  TrafficListener,
} from '../../../cluster/inspect/traffic.ts';
import type { Evidence, InvolvedTransaction } from '../../../rules/evidence.ts';

/** Other Raft messages than snapshots are recorded for this long before the violation; µs. */
const MESSAGES_US = 30_000_000;
/** Recent entries that are kept of each kind of traffic. */
const KEPT = 2000;
/** No operation pauses this long between two statements; µs. */
const IDLE_US = 1_200_000_000;
/** Recent operations that are kept of each client. */
const OPERATIONS_KEPT = 4;

/** The statements of one operation. */
export interface OperationTrace {
  /** Undefined for an operation that has not completed. */
  readonly op: Op | undefined;
  /** `client 3`, or `connection 7` for one that has not completed an operation. */
  readonly client: string;
  readonly statements: readonly SentStatement[];
}

/** An operation of the violation, under the name that the evidence gives it. */
export interface NamedTrace extends OperationTrace {
  readonly name: string;
}

interface Connection {
  client: string;
  /** Since its latest operation. */
  statements: SentStatement[];
}

/**
 * Keeps the part of a replay's traffic that concerns a violation: the operations that its evidence
 * names, and the latest requests and messages of its node. Its memory does not grow with the run.
 */
export class Recorder implements TrafficListener {
  readonly messagesFromUs: number;
  /** Requests about the locks of the evidence's transactions, from any sender. */
  readonly related: StoreRequest[] = [];
  /** The reads at the timestamps of those transactions. */
  readonly reads: StoreRequest[] = [];
  /** The latest requests to the first node of the evidence, and its latest Raft messages. */
  readonly received: StoreRequest[] = [];
  readonly messages: PeerMessage[] = [];
  /** The snapshots of its region that were sent to any of its nodes. */
  readonly snapshots: PeerMessage[] = [];
  /** The latest fault points that fired before the violation. */
  readonly firings: PointFiring[] = [];
  /** The latest calls to PD, by caller. */
  readonly pdCalls = new Map<string, PdCall[]>();
  private readonly connections = new Map<number, Connection>();
  private readonly byClient = new Map<number, OperationTrace[]>();
  /** The statement that the evidence names. */
  private subject: SentStatement | undefined = undefined;
  /** The statement for which a node worked when it violated an invariant. */
  private violator: SentStatement | undefined = undefined;
  private forgottenUs = 0;
  private readonly named = new Map<string, NamedTrace>();

  constructor(
    private readonly evidence: Evidence,
    private readonly atUs: number,
    private readonly onStatement: (statement: SentStatement) => void = () => {},
  ) {
    const isOfPeers = ['raft', 'region', 'pd'].includes(evidence.component);
    this.messagesFromUs = isOfPeers ? 0 : Number.POSITIVE_INFINITY;
  }

  statement(statement: SentStatement): void {
    const { connection: id } = statement;
    const connection = cached(this.connections, id, () => ({
      client: `connection ${id}`,
      statements: [],
    }));
    keep(connection.statements, statement);
    const { connection: wanted, beganUs = 0, sql } = this.evidence.statement ?? {};
    // The evidence has the time at which it was sent, or at which the server began it.
    const isCloser =
      Math.abs(statement.atUs - beganUs) < Math.abs((this.subject?.atUs ?? Infinity) - beganUs);
    if (id === wanted && statement.sql === sql && isCloser) this.subject = statement;
    if (statement.atUs >= this.forgottenUs + IDLE_US) this.forgetIdle(statement.atUs);
    this.onStatement(statement);
  }

  storeRequest(request: StoreRequest): void {
    const { transactions = [], nodes = [], region } = this.evidence;
    const ts = startTsOf(request);
    if (ts !== undefined && transactions.some(({ startTs }) => startTs === ts))
      keep(this.related, request);
    if (readerOf(request, this.evidence) !== undefined) keep(this.reads, request);
    if (request.to === nodes[0] && request.request.region === region) keep(this.received, request);
  }

  pdCall(call: PdCall): void {
    keep(
      cached(this.pdCalls, call.from, () => []),
      call,
    );
  }

  message(message: PeerMessage): void {
    const { nodes = [], region } = this.evidence;
    if (message.region !== region) return;
    if (message.message.kind === 'snapshot' && nodes.includes(message.to))
      keep(this.snapshots, message);
    const isOwn = message.from === nodes[0] || message.to === nodes[0];
    if (isOwn && message.atUs >= this.atUs - MESSAGES_US) keep(this.messages, message);
  }

  pointFired(firing: PointFiring): void {
    if (firing.atUs <= this.atUs) keep(this.firings, firing);
  }

  violatedBy(statement: SentStatement): void {
    this.violator = statement;
  }

  /**
   * The statement at the violation, if the evidence leads to no other. Call it after `involved`.
   */
  unnamedStatement(): SentStatement | undefined {
    const { violator, subject, named, atUs } = this;
    // A task may outlive the statement that started it.
    const isRunning = violator !== undefined && violator.atUs <= atUs && violator.end === undefined;
    return isRunning && subject === undefined && named.size === 0 ? violator : undefined;
  }

  /** An operation has completed: it takes the statements that its connection sent meanwhile. */
  completed(op: Op, origin: Origin | undefined): OperationTrace {
    const client = `client ${op.process}`;
    const connection = this.connections.get(origin?.connection ?? -1);
    const statements = connection?.statements.filter(({ atUs }) => atUs >= op.invokedAtUs) ?? [];
    if (connection !== undefined) Object.assign(connection, { client, statements: [] });
    const trace = { op, client, statements };
    this.match(trace);
    if (origin !== undefined && statements.length > 0) {
      const latest = [...this.latestOf(origin.client), trace];
      this.byClient.set(origin.client, latest.slice(-OPERATIONS_KEPT));
    }
    return trace;
  }

  /** Whether an operation has sent the statement that the evidence names. */
  hasSubject({ statements }: OperationTrace): boolean {
    return this.subject !== undefined && statements.includes(this.subject);
  }

  /** The latest operations of a client that sent statements, oldest first. */
  latestOf(client: number): readonly OperationTrace[] {
    return this.byClient.get(client) ?? [];
  }

  /** The operation, in progress or recent, that has sent a request of a transaction. */
  traceOf(startTs: number): OperationTrace | undefined {
    const traces = [...this.inProgress(), ...[...this.byClient.values()].flat()];
    return traces.find((trace) => isTraceOf(trace, { startTs }));
  }

  /** The operations that the evidence names, in its order. */
  involved(): NamedTrace[] {
    for (const trace of this.inProgress()) this.match(trace);
    const { transactions = [] } = this.evidence;
    const traces = transactions.flatMap(({ name }) => this.named.get(name) ?? []);
    const subject = this.subject ?? this.unnamedStatement();
    if (traces.length > 0 || subject === undefined) return traces;
    const client = `connection ${subject.connection}`;
    // A transaction that fails before its first request cannot be found by its timestamp.
    const [only, other] = subject === this.violator ? transactions : [];
    const name = only && !other ? only.name : client;
    return [{ name, client, op: undefined, statements: [subject] }];
  }

  /** Closed connections are not reported, and a search opens one for each statement. */
  private forgetIdle(nowUs: number): void {
    this.forgottenUs = nowUs;
    for (const [id, connection] of this.connections) {
      const { atUs = 0 } = connection.statements.at(-1) ?? {};
      if (nowUs - atUs < IDLE_US) continue;
      this.match({ ...connection, op: undefined });
      this.connections.delete(id);
    }
  }

  private inProgress(): OperationTrace[] {
    return [...this.connections.values()].map((connection) => ({ ...connection, op: undefined }));
  }

  private match(trace: OperationTrace): void {
    for (const transaction of this.evidence.transactions ?? []) {
      const { name } = transaction;
      if (isTraceOf(trace, transaction) && !this.named.has(name))
        this.named.set(name, { ...trace, name });
    }
  }
}

/** The name of the transaction of the evidence at whose timestamp a request reads. */
export function readerOf(
  request: StoreRequest,
  { transactions = [] }: Evidence,
): string | undefined {
  const ts = readTsOf(request);
  if (ts === undefined) return undefined;
  return transactions.find(({ readTs, startTs }) => (readTs ?? startTs) === ts)?.name;
}

function isTraceOf(
  { op, statements }: OperationTrace,
  wanted: Partial<InvolvedTransaction>,
): boolean {
  if (wanted.op !== undefined) return op?.index === wanted.op;
  const isOwn = (request: StoreRequest): boolean =>
    wanted.startTs === undefined
      ? readTsOf(request) === wanted.readTs
      : startTsOf(request) === wanted.startTs && !isResolving(request);
  return statements.some(({ requests }) => requests.some(isOwn));
}

function keep<T>(latest: T[], item: T): void {
  if (latest.push(item) > 2 * KEPT) latest.splice(0, KEPT);
}
