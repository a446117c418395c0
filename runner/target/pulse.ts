import { once } from 'node:events';
import { connect as connectSocket } from 'node:net';
import { SqlError } from '../../cluster/shared/errors.ts';
import type { HostAndPort } from '../settings/address.ts';
import { MysqlSession, type Way } from './mysql-session.ts';

const BEAT_MS = 200;
const ANSWER_LIMIT_MS = 1000;
const LATE_MS = 400;

/** A way to ask a server whether it does its work. */
export interface Question {
  /** Rejects if it does not, or not in time. */
  ask(): Promise<unknown>;
  close?(): void;
}

/** A stretch in which a server did not answer, by `performance.now()`. */
export interface Silence {
  readonly fromMs: number;
  /** When it answered again; absent: not yet. */
  untilMs?: number;
  /** The answer of the network instead, or of the server. */
  readonly why: string;
}

/** Asks a server again and again, as its clients would, whether it answers. */
export class Pulse {
  answers = false;
  tookMs = 0;
  /** Why it did not answer the last time that it did not. */
  trouble = 'no answer yet';
  /** Since it first answered. */
  readonly silences: Silence[] = [];
  private askedMs: number | undefined = undefined;
  private stopped = false;
  private readonly timer: NodeJS.Timeout;

  /** @param name of the server, as the report has it */
  constructor(
    readonly name: string,
    private readonly question: Question,
    everyMs = BEAT_MS,
  ) {
    this.timer = setInterval(() => void this.beat(), everyMs);
  }

  /** Whether an answer is late: a short fault ends before the server is given up. */
  get isLate(): boolean {
    return this.askedMs !== undefined && performance.now() > this.askedMs + LATE_MS;
  }

  stop(): void {
    this.stopped = true;
    clearInterval(this.timer);
    this.question.close?.();
  }

  /** Takes note that the server is gone. */
  lose(why: string, fromMs = performance.now()): void {
    if (this.answers) this.silences.push({ fromMs, why });
    this.answers = false;
    this.trouble = why;
  }

  private async beat(): Promise<void> {
    if (this.askedMs !== undefined) return;
    const askedMs = performance.now();
    this.askedMs = askedMs;
    try {
      await this.question.ask();
      this.hear(askedMs);
    } catch (error) {
      this.lose((error as Error).message, askedMs);
    }
    this.askedMs = undefined;
    if (this.stopped) this.question.close?.();
  }

  private hear(askedMs: number): void {
    const last = this.silences.at(-1);
    // An answer from before the server was lost says nothing.
    if (last !== undefined && last.fromMs > askedMs) return;
    const nowMs = performance.now();
    if (last !== undefined) last.untilMs ??= nowMs;
    this.tookMs = nowMs - askedMs;
    this.answers = true;
  }
}

/** Too many connections, of all or of this account: whoever says so is there. */
const BUSY: ReadonlySet<number> = new Set([1040, 1203, 1226]);

/** Asks by SQL, on a connection that is kept. */
export function bySql(way: Way, sql: string): Question {
  let session: MysqlSession | undefined;
  const close = (): void => {
    session?.close();
    session = undefined;
  };
  const askAnew = async (): Promise<void> => {
    try {
      session = await MysqlSession.open(way);
    } catch (error) {
      if (error instanceof SqlError && BUSY.has(error.code)) return;
      throw error;
    }
    await session.execute(sql).catch((error: unknown) => {
      close();
      throw error;
    });
  };
  return {
    close,
    async ask() {
      if (session === undefined) return askAnew();
      const askedMs = performance.now();
      try {
        await session.execute(sql);
      } catch (error) {
        close();
        if (performance.now() - askedMs >= ANSWER_LIMIT_MS) throw error;
        // Perhaps only this connection was ended.
        await askAnew();
      }
    },
  };
}

/** Asks whether a port is open. */
export function byPort({ host, port }: HostAndPort): Question {
  return {
    async ask() {
      const socket = connectSocket({ host, port });
      try {
        await once(socket, 'connect', { signal: AbortSignal.timeout(ANSWER_LIMIT_MS) });
      } finally {
        socket.destroy();
      }
    },
  };
}

export function localWay(port: number, user: string): Way {
  const limits = { connectTimeout: ANSWER_LIMIT_MS, statementTimeout: ANSWER_LIMIT_MS };
  return { host: '127.0.0.1', port, user, ...limits };
}

export function openSession(port: number, user: string, more: Partial<Way> = {}) {
  return MysqlSession.open({ ...localWay(port, user), ...more });
}
