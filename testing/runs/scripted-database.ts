import { setImmediate } from 'node:timers/promises';
import type { CaseContext } from '../../cases/shared/case.ts';
import { LivenessClock } from '../../cases/shared/client/liveness-clock.ts';
import { RecordedSession } from '../../cases/shared/statements/recorded-session.ts';
import type { Op } from '../../checker/history.ts';
import type { Datum } from '../../cluster/shared/datum.ts';
import type { QueryResult, Session } from '../../cluster/shared/session.ts';
import { Rng } from '../../cluster/sim/rng.ts';
import { SIMULATION } from '../../runner/settings/simulated-target.ts';

/** A scripted server's response to a statement: rows, an error, or no response at all. */
export type ScriptedResponse = readonly (readonly Datum[])[] | Error | 'silence';

/** A statement as the server saw it. */
export interface Seen {
  readonly node: number;
  readonly session: number;
  readonly sql: string;
}

const LATENCY_US = 1_000;

/**
 * A mock server with its own virtual time, for testing the statements that a client sends and how
 * it handles responses. Statements are not executed, and take one millisecond by default.
 */
export class ScriptedDatabase {
  readonly seen: Seen[] = [];
  readonly ops: Op[] = [];
  readonly context: CaseContext;
  stopping = false;
  /** Number of TiDB nodes. */
  nodeCount = 2;
  /** Latency of a statement. */
  latencyUs: (sql: string) => number = () => LATENCY_US;
  private readonly answer: (sql: string, seen: Seen) => ScriptedResponse;
  private nowUs = 0;
  private sessions = 0;
  private sleepers: { readonly atUs: number; readonly wake: () => void }[] = [];

  /** `refuse` decides which connection attempts fail. */
  constructor(
    answer: (sql: string, seen: Seen) => ScriptedResponse,
    refuse: (node: number, nowUs: number) => Error | undefined = () => undefined,
  ) {
    this.answer = answer;
    const nodeCount = (): number => this.nodeCount;
    this.context = {
      ...SIMULATION.context,
      source: {
        get nodeCount() {
          return nodeCount();
        },
        connect: async (node = 0) =>
          new RecordedSession(await this.connect(node, refuse), this.context),
      },
      history: { record: (op) => this.ops.push({ index: this.ops.length, ...op }) },
      sleepUs: (us) => this.sleep(us),
      nowUs: () => this.nowUs,
      liveness: new LivenessClock(),
      rng: (label) => new Rng('scripted', label),
      stopping: () => this.stopping,
      log: () => {},
    };
  }

  /** Advances virtual time until `work` is done. */
  async during<T>(work: Promise<T>): Promise<T> {
    let done = false;
    const ended = work.finally(() => {
      done = true;
    });
    ended.catch(() => {});
    for (;;) {
      await setImmediate();
      if (done) return await ended;
      this.sleepers.sort((a, b) => a.atUs - b.atUs);
      const next = this.sleepers.shift();
      if (next === undefined) throw new Error('all tasks wait forever');
      this.nowUs = Math.max(this.nowUs, next.atUs);
      next.wake();
    }
  }

  private sleep(us: number): Promise<void> {
    return new Promise((wake) => this.sleepers.push({ atUs: this.nowUs + us, wake }));
  }

  private async connect(
    node: number,
    refuse: (node: number, nowUs: number) => Error | undefined,
  ): Promise<Session> {
    await this.sleep(LATENCY_US);
    const refusal = refuse(node, this.nowUs);
    if (refusal !== undefined) throw refusal;
    const id = ++this.sessions;
    return { id, execute: (sql) => this.execute({ node, session: id, sql }), close: () => {} };
  }

  private async execute(seen: Seen): Promise<QueryResult> {
    this.seen.push(seen);
    const answer = this.answer(seen.sql, seen);
    if (answer === 'silence') return await new Promise(() => {});
    await this.sleep(this.latencyUs(seen.sql));
    if (answer instanceof Error) throw answer;
    const ok = { affectedRows: 0, lastInsertId: 0, warnings: 0 };
    return { columns: [], rows: answer, ...ok };
  }
}
