import { entryOf } from '../entry-of.ts';
import type { Findings } from '../findings.ts';

/**
 * The memory of a run's statements, as the TiDB nodes reported it at the time; plain data here.
 * Times are virtual µs; bytes are those that trackers counted.
 */
export interface QuotaEvidence {
  /** Version of the TiDB nodes, e.g. `v8.5.0`. */
  readonly version: string;
  /** Statements that held memory and ended, with any outcome. */
  readonly measured: number;
  /** In order of time. */
  readonly actions: readonly QuotaAction[];
  readonly panics: readonly QuotaPanicked[];
  /** Those that exceeded their quota, were acted for or picked, or that left something. */
  readonly statements: readonly QuotaStatement[];
  readonly picks: readonly QuotaPick[];
  readonly neglects: readonly QuotaNeglect[];
}

/** Names a statement: a connection runs one at a time. */
export interface StatementName {
  readonly node: string;
  readonly connection: number;
  readonly beganUs: number;
}

/** Something was done about a quota: `rate-limit`, `delegate`, `spill`, `cancel`, … */
export interface QuotaAction extends StatementName {
  readonly atUs: number;
  readonly action: string;
  readonly consumed: number;
  readonly quota: number;
  /** Tokens that a rate limit had left, before this one was destroyed. */
  readonly tokensLeft: number | undefined;
  /** All readers of the statement had come to their end. */
  readonly isIdle?: boolean;
  /** The server's limit asked for it, not the quota. */
  readonly forServer: boolean;
  /** Of a cancel: the actions that were still possible, and the bytes each would have freed. */
  readonly untried: readonly { readonly action: string; readonly bytes: number | undefined }[];
  /** Of a cancel: the bytes held before the charge that exceeded the quota, and that charge. */
  readonly crossedFrom: number | undefined;
  readonly crossedBy: number | undefined;
}

/** A worker ended by a panic; the message is that of its log line, the error the one it carried. */
export interface QuotaPanicked extends StatementName {
  readonly atUs: number;
  readonly message: string;
  readonly errorCode: number;
  readonly errorText: string;
}

export interface QuotaStatement extends StatementName {
  readonly endedUs: number;
  readonly sql: string;
  readonly maxConsumed: number;
  /** 0 or less is none. */
  readonly quota: number;
  /** Of the error packet that it ended with; undefined if there was none. */
  readonly errorCode: number | undefined;
  readonly errorText: string | undefined;
  /** The server's limit has picked it. */
  readonly picked: boolean;
  /** It has grown since. */
  readonly grewPicked: boolean;
  readonly inTransaction: { readonly before: boolean; readonly after: boolean };
  /** Work that could not be stopped any more when the quota was exceeded. */
  readonly inFlight: {
    readonly answers: number;
    readonly largestAnswer: number;
    readonly operators: number;
    readonly workers: number;
    readonly largestCharge: number;
  };
  /** Writes to its files after one of them had come to the node's quota for such files. */
  readonly lateWrites: number;
  readonly left: {
    readonly requests: number;
    readonly files: number;
    readonly tokens: number;
    /** Bytes by which its operators had held more or less than they charged. */
    readonly uncharged: number;
    /** Rows that it wrote to disk though its memory was not short any more. */
    readonly unasked: number;
  };
  /** How often it was over its quota, and none of its actions did anything. */
  readonly neglects: number;
}

/** The server's limit picked a statement to be ended. */
export interface QuotaPick extends StatementName {
  readonly atUs: number;
  /** Bytes that the node held, its limit, and the least that a session must hold to be picked. */
  readonly heap: number;
  readonly limit: number;
  readonly least: number;
  /** Bytes that the session held, and most that it has held since it was the largest. */
  readonly consumed: number;
  readonly peak: number;
  /** It is one of those that the limit spares. */
  readonly exempt: boolean;
  /** Most that another held which has grown since then and could have been picked; or 0. */
  readonly rival: number;
}

/** A node held more than its limit, sessions grew, and none was being ended for it. */
export interface QuotaNeglect {
  readonly node: string;
  readonly fromUs: number;
  readonly untilUs: number;
  readonly limit: number;
  readonly heap: number;
}

/** A statement, and the actions on its memory, in order. */
export interface Episode extends QuotaStatement {
  readonly actions: readonly QuotaAction[];
  /** The first that the statement's own quota asked for. */
  readonly cancel: QuotaAction | undefined;
}

/** The input of every check. */
export interface Episodes extends QuotaEvidence {
  readonly statements: readonly Episode[];
}

/**
 * Statements with their actions. Those that never ended, because their node was killed, are left
 * out: their outcome is unknown.
 */
export function episodesOf(evidence: QuotaEvidence): Episodes {
  const byStatement = new Map<string, QuotaAction[]>();
  for (const one of evidence.actions) entryOf(byStatement, nameOf(one), () => []).push(one);
  const statements = evidence.statements.map((statement) => {
    const actions = byStatement.get(nameOf(statement)) ?? [];
    const cancel = actions.find(({ action, forServer }) => action === 'cancel' && !forServer);
    return { ...statement, actions, cancel };
  });
  return { ...evidence, statements };
}

/** Whether a version such as `v6.5.0` is another one or later. */
export function atLeast(version: string, [major, minor]: readonly [number, number]): boolean {
  const [own = 0, ownMinor = 0] = (/\d+\.\d+/.exec(version)?.[0] ?? '').split('.').map(Number);
  return own > major || (own === major && ownMinor >= minor);
}

/**
 * Bytes that may come after the moment in which a statement should stop: answers that stores were
 * asked for, each as large as the largest that came, and one charge that each operator is in.
 */
export function unstoppable({ inFlight }: QuotaStatement): number {
  const { answers, largestAnswer, operators, largestCharge } = inFlight;
  return answers * largestAnswer + operators * largestCharge;
}

/** A finding about a statement; an empty problem is none. */
export function blame(findings: Findings, who: StatementName, atUs: number, problem: string): void {
  if (problem !== '') findings.add(atUs, `${who.node}, connection ${who.connection}: ${problem}`);
}

export function shortSql(sql: string): string {
  const line = sql.trim().replace(/\s+/g, ' ');
  return line.length <= SQL_SHOWN ? line : `${line.slice(0, SQL_SHOWN)}…`;
}

/** `35.2 MiB`, `2.4 KiB`, `885 bytes`. */
export function amount(bytes: number): string {
  if (bytes < 2 ** 10) return `${bytes} bytes`;
  const [unit, name] = bytes < 2 ** 20 ? [2 ** 10, 'KiB'] : [2 ** 20, 'MiB'];
  return `${(bytes / unit).toFixed(1)} ${name}`;
}

const SQL_SHOWN = 60;

export function nameOf({ node, connection, beganUs }: StatementName): string {
  return `${node}/${connection}/${beganUs}`;
}
