import { counted } from '../../../base/counted.ts';
import type { SqlError } from '../../../cluster/shared/errors.ts';
import type { ProtocolSession } from '../../../cluster/shared/session.ts';
import type { NodeInfo } from '../../../cluster/surface.ts';
import { deadlockError, lockTimeoutError, quotaError } from '../../../cluster/tidb/index.ts';
import {
  type Backend,
  type Done,
  type Reply,
  SessionBackend,
  type TextToRun,
} from '../../../cluster/wire/backend.ts';
import { parameterText } from '../../../cluster/wire/bound-values.ts';
import { addToTrace } from '../add-to-trace.ts';
import type { Machine } from '../runtime/machine.ts';
import type { DatabaseConnection } from './database-connection.ts';
import { type AppStatement, CONNECT, kindOf, shapeOf, touchesRows } from './statement.ts';

const ROLLBACK: TextToRun = { sql: 'ROLLBACK', params: [], single: true };
const LOST: Reply = { kind: 'lost' };
/** Time until a client learns of an injected failure. */
const FAILURE_US = 500;
/** Distinct statements that are remembered for each connection. */
const SHAPES_MAX = 64;

/** The session of a connection: records its statements, and applies the faults of its instance. */
export class ObservedSession implements Backend {
  /** The latest statement. */
  last: AppStatement | undefined = undefined;
  /** The first statement of the open transaction. */
  begin: AppStatement | undefined = undefined;
  /** Its reads and writes without their values. Connections of one pool have some in common. */
  readonly shapes = new Set<string>();
  /** Whether the connection broke, rather than being closed. */
  isLost = false;
  private readonly backend: SessionBackend;
  private readonly machine: Machine;

  constructor(
    private readonly connection: DatabaseConnection,
    private readonly session: ProtocolSession,
    readonly node: NodeInfo,
  ) {
    this.machine = connection.process.machine;
    this.backend = new SessionBackend(session, (error) => {
      throw error;
    });
  }

  get id(): number {
    return this.session.id;
  }

  execute(text: TextToRun, done: Done): void {
    const { faults } = this.connection.process;
    const statement = this.record(text);
    const respond = (reply: Reply): void => this.respond(statement, reply, done);
    const later = (reply: Reply): void => {
      void this.machine.cluster.sleep(FAILURE_US).then(() => respond(reply));
    };
    const kind = statement.inTransaction ? kindOf(text.sql) : 'other';
    const mayWait = kind === 'write' || kind === 'locking read';
    // MySQL has no memory quota. Its lock wait timeout also fails only the statement.
    const isMysql = this.machine.cluster.database === 'mysql';
    const isCancellable = mayWait || (kind === 'read' && !isMysql);
    if (faults.hits('cut')) {
      statement.effect = 'not sent';
      later(LOST);
    } else if (mayWait && faults.hits('deadlock')) {
      statement.effect = 'failed';
      const failure = deadlockError();
      this.backend.execute(ROLLBACK, (reply) =>
        respond(reply.kind === 'lost' ? reply : this.failed(failure)),
      );
    } else if (isCancellable && faults.hits('quota_cancel')) {
      statement.effect = 'failed';
      const { profile } = this.machine;
      later(this.failed(isMysql ? lockTimeoutError() : quotaError(profile, this.id, 'query')));
    } else {
      this.backend.execute(text, (reply) => {
        this.executed(statement, reply);
        respond(reply.kind !== 'lost' && faults.hits('cut') ? LOST : reply);
      });
    }
  }

  /** Recorded only if it fails: otherwise its execution follows. */
  prepare(sql: string, done: Done): void {
    this.backend.prepare(sql, (reply) => {
      if (reply.kind === 'prepared') this.connection.process.faults.pass(() => done(reply));
      else {
        const statement = this.record({ sql, params: [] });
        this.executed(statement, reply);
        if (reply.kind === 'lost') statement.effect = 'not sent';
        this.respond(statement, reply, done);
      }
    });
  }

  reset(done: Done): void {
    this.begin = undefined;
    this.backend.reset((reply) => this.connection.process.faults.pass(() => done(reply)));
  }

  close(): void {
    this.abandon('connection lost');
    this.backend.close();
  }

  /** The client will not receive the response to its running statement. */
  abandon(why: string): void {
    if (this.last === undefined) return;
    this.last.response ??= { atUs: this.machine.cluster.nowUs(), outcome: 'lost', text: why };
  }

  private record({ sql, params }: Pick<TextToRun, 'sql' | 'params'>): AppStatement {
    const { machine, connection } = this;
    const { inTransaction, transaction } = this.session.state;
    const { name: instance } = connection.process;
    const name = `background work on connection ${this.id}`;
    const background = { name, instance, statements: [], calls: [] };
    const statement: AppStatement = {
      atUs: machine.cluster.nowUs(),
      instance,
      node: this.node.name,
      connection: this.id,
      sql: connection.isAdmitted ? sql : CONNECT,
      params,
      activity: connection.request ?? this.begin?.activity ?? background,
      inTransaction,
      startTs: transaction,
    };
    statement.activity.statements.push(statement);
    if (params.length > 0) addToTrace(machine.cluster, params.map(parameterText).join());
    machine.observer.statement(statement, this.begin);
    this.last = statement;
    return statement;
  }

  private executed(statement: AppStatement, reply: Reply): void {
    if (reply.kind !== 'results') return;
    const { failure, results } = reply;
    const hasWritten = results.some(({ affectedRows }) => affectedRows > 0);
    statement.effect = failure !== undefined ? 'failed' : hasWritten ? 'wrote' : 'read';
    statement.insertId = results
      .find(({ lastInsertId }) => lastInsertId > 0)
      ?.lastInsertId.toString();
    const { sql } = statement;
    if (failure !== undefined) this.machine.observer.failed(sql, failure);
    if (kindOf(sql) === 'begin' && failure === undefined) this.begin = statement;
    const shape = shapeOf(sql);
    if (touchesRows(sql) && this.shapes.size < SHAPES_MAX) this.shapes.add(shape);
    // One that has a response already was abandoned.
    if (sql !== CONNECT && statement.response === undefined) {
      this.connection.process.lostConnections.executed(shape);
    }
  }

  private respond(statement: AppStatement, reply: Reply, done: Done): void {
    this.isLost ||= reply.kind === 'lost';
    this.begin = this.session.state.inTransaction ? (this.begin ?? statement) : undefined;
    this.connection.process.faults.pass(() => {
      statement.response ??= { atUs: this.machine.cluster.nowUs(), ...describe(reply) };
      done(reply);
    });
  }

  private failed(failure: SqlError): Reply {
    return { kind: 'results', results: [], failure, state: this.session.state };
  }
}

/** A result with more values than this is shown as its number of rows. */
const VALUES_SHOWN = 6;

function describe(reply: Reply): { outcome: 'ok' | 'error' | 'lost'; text: string } {
  if (reply.kind !== 'results') return { outcome: 'lost', text: 'connection lost' };
  const { failure, results } = reply;
  if (failure !== undefined)
    return { outcome: 'error', text: `${failure.code} ${failure.message}` };
  const { columns = [], rows = [], affectedRows = 0 } = results.at(-1) ?? {};
  if (columns.length === 0) {
    return {
      outcome: 'ok',
      text: affectedRows === 0 ? 'ok' : `ok, ${counted(affectedRows, 'row')}`,
    };
  }
  const isShort = rows.length > 0 && rows.length * columns.length <= VALUES_SHOWN;
  const shown = isShort ? rows.map((row) => `(${row.map(parameterText).join(', ')})`) : [];
  return {
    outcome: 'ok',
    text: isShort ? shown.join(' ').slice(0, 120) : counted(rows.length, 'row'),
  };
}
