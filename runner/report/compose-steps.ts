import type { Op } from '../../checker/history.ts';
import type { Truth } from '../../cluster/inspect/truth.ts';
import { nameOfKey } from '../../cluster/invariants/message-parts.ts';
import type { Key } from '../../cluster/shared/key.ts';
import type { QueryResult, Session } from '../../cluster/shared/session.ts';
import { MAX_TS, virtualUs } from '../../cluster/shared/timestamp.ts';
import type { Served } from '../../cluster/surface.ts';
import { textOf } from '../../cluster/tidb/language.ts';
import type { Retraced, RetracedRequest, RetracedRow } from '../../reports/model/run-report.ts';
import { clockMs } from '../../reports/virtual-time.ts';
import { counted } from '../../reports/wording.ts';

/** Characters of the rows of an answer that are shown at most. */
const ANSWER_CHARS = 160;
/** Rows that transactions touched, shown at most. */
const ROWS = 12;
/** Statements shown at most. */
const STEPS = 60;
/** A row that is committed so long after its timestamp is worth a word; µs. */
const LATE_US = 1_000_000;

/** Statements and requests that were heard while the operations went on. */
export interface Heard {
  readonly ops: readonly Op[];
  readonly statements: readonly HeardStatement[];
  readonly served: readonly Served[];
  readonly truth: Truth;
  /** Of the TiDB nodes, by number. */
  readonly servers: readonly string[];
}

interface Work {
  readonly who: string;
  readonly statements: readonly HeardStatement[];
  readonly served: readonly Served[];
}

/** Puts statements, requests and rows of the operations in order. */
export function composeSteps(heard: Heard): Retraced {
  const works = heard.ops.map((op) => workOf(op, heard));
  const touched = works.flatMap(({ served }) => served).flatMap((one) => keysOf(one.request.body));
  const rows = touched.filter(({ space }) => space.indexId === 0);
  const keys = [...new Map(rows.map((key) => [key.encoded, key])).values()].slice(0, ROWS);
  const courses = keys.map((key) => courseOfRow(key, works, heard));
  const steps = works.flatMap((work) => work.statements.map((statement) => ({ work, statement })));
  steps.sort((a, b) => a.statement.atUs - b.statement.atUs);
  return {
    ops: heard.ops.map(({ index }) => index),
    rows: keys.map(nameOfKey),
    steps: steps.slice(-STEPS).map(({ work, statement }) => {
      const { atUs, untilUs, sql, end, server } = statement;
      const next = work.statements[work.statements.indexOf(statement) + 1]?.atUs ?? Infinity;
      const requests = work.served.filter((one) => one.atUs >= atUs && one.atUs < next);
      return {
        who: work.who,
        node: heard.servers[server] ?? '',
        atUs,
        untilUs,
        sql: withoutComments(sql),
        answer: answerText(end),
        failed: end instanceof Error,
        requests: requestsOf(requests, heard.truth),
        data: courses.map((rowAt) => rowAt(untilUs)),
      };
    }),
  };
}

function withoutComments(sql: string): string {
  return sql
    .replace(/--\s.*$/gm, '')
    .replace(/\s+/g, ' ')
    .trim();
}

/** The statements of an operation are those of the session that it ended with. */
function workOf(op: Op, { statements, served }: Heard): Work {
  const { index, process, invokedAtUs, completedAtUs, startTs } = op;
  const during = statements.filter(
    (one) => one.atUs >= invokedAtUs && one.untilUs <= completedAtUs,
  );
  const { session } =
    during.find(({ transaction }) => startTs !== undefined && transaction === startTs) ??
    during.findLast(({ untilUs }) => untilUs === completedAtUs) ??
    {};
  // A session that is gone refuses statements by itself.
  const ofSession = during.filter((one) => one.session === session && one.untilUs > one.atUs);
  const own = index < 0 ? transactionIn(ofSession, startTs) : ofSession;
  const times = new Set(startTs === undefined ? own.map(({ snapshot }) => snapshot) : [startTs]);
  for (const body of served.map(({ request }) => request.body)) {
    if ('forUpdateTs' in body && times.has(body.startTs)) times.add(body.forUpdateTs);
  }
  if (index >= 0) times.add(replicaReadTs(own, served));
  times.delete(undefined);
  times.delete(0);
  const asked = served.filter(({ request: { body } }) => {
    if ('startTs' in body) return times.has(body.startTs);
    return 'readTs' in body && times.has(body.readTs);
  });
  // Of a transaction that an assertion names the operation is not known.
  const who = index < 0 ? `connection ${session?.id ?? '?'}` : `#${index}, client ${process}`;
  return { who, statements: own, served: asked };
}

/**
 * The timestamp at which these statements read replicas. A session does not tell it; undefined if
 * others did the same meanwhile.
 */
function replicaReadTs(own: Work['statements'], served: Work['served']): number | undefined {
  const reads = served
    .filter(({ request }) => isReplicaRead(request))
    .filter(({ atUs }) => own.some((one) => one.atUs <= atUs && atUs <= one.untilUs));
  const times = new Set(reads.map(({ request: { body } }) => ('readTs' in body ? body.readTs : 0)));
  return times.size === 1 ? [...times][0] : undefined;
}

function isReplicaRead({ replicaRead, staleRead }: Served['request']): boolean {
  return replicaRead === true || staleRead === true;
}

type Body = Served['request']['body'];

/** The statements of one transaction among those of its session. */
function transactionIn(statements: HeardStatement[], startTs?: number): HeardStatement[] {
  const known = statements.findIndex(({ transaction }) => transaction === startTs);
  const from = statements.slice(0, known + 1).findLastIndex(({ sql }) => /^\s*BEGIN/i.test(sql));
  const end = statements.findIndex(({ sql }, i) => i > known && /^\s*(COMMIT|ROLLBACK)/i.test(sql));
  return statements.slice(Math.max(0, from), end < 0 ? undefined : end + 1);
}

function keysOf(body: Body): readonly Key[] {
  if (body.kind === 'prewrite') return body.mutations.map(({ key }) => key);
  if (body.kind === 'get') return [body.key];
  return 'keys' in body && body.kind !== 'split-region' ? (body.keys ?? []) : [];
}

const VERBS: Readonly<Record<string, string>> = {
  get: 'read',
  'batch-get': 'read',
  cop: 'read',
  'pessimistic-lock': 'locked',
  prewrite: 'prewrote',
  'txn-heart-beat': 'kept the lock of',
  'batch-rollback': 'rolled back',
  'resolve-lock': 'rolled back',
  'pessimistic-rollback': 'unlocked',
  'check-txn-status': 'looked for the lock of',
  'check-secondary-locks': 'looked for the locks of',
};

function requestsOf(served: readonly Served[], truth: Truth): RetracedRequest[] {
  const commits = new Map<number, Served>();
  for (const one of served) {
    const commitTs = commitTsOf(one, truth);
    const before = commitTs && commits.get(commitTs);
    // The rows say more than the entries of their indexes.
    if (commitTs && (!before || (!hasRows(before) && hasRows(one)))) commits.set(commitTs, one);
  }
  const firsts = new Set(commits.values());
  return served.map((one) => {
    const { atUs, store, request } = one;
    const commitTs = commitTsOf(one, truth);
    if (commitTs !== undefined) {
      const commitUs = virtualUs(commitTs);
      const late = atUs - commitUs > LATE_US ? `, as of ${clockMs(commitUs)}` : '';
      const text = `committed ${namesIn(one)}${late}`;
      return { atUs, store, text, ...(firsts.has(one) ? { sign: 'commit' } : {}) };
    }
    const { kind } = request.body;
    const refusal = refusalIn(one.reply);
    if (refusal !== '')
      return { atUs, store, text: `refused ${kind} of ${namesIn(one)}: ${refusal}` };
    const text = `${VERBS[kind] ?? kind} ${namesIn(one)}`;
    const lag = lagOf(one);
    if (lag === '') return { atUs, store, text };
    if (!isReplicaRead(request)) return { atUs, store, text: `${text}, but ${lag}`, sign: 'odd' };
    const isBehind = one.applied < one.latest;
    return { atUs, store, text: `${text}; ${lag}`, ...(isBehind ? { sign: 'replica' } : {}) };
  });
}

function hasRows({ request: { body } }: Served): boolean {
  return keysOf(body).some(({ space }) => space.indexId === 0);
}

/** The rows that a request names, or else its entries of indexes, or its region. */
function namesIn(one: Served): string {
  const { body, region } = one.request;
  const keys = keysOf(body).filter(({ space }) => space.indexId === 0 || !hasRows(one));
  return keys.map(nameOfKey).join(', ') || `region ${region}`;
}

/** Why a store did not do what it was asked for; empty if it did. */
function refusalIn({ regionError, body }: Served['reply']): string {
  if (regionError !== undefined) return regionError.kind;
  if (body === undefined) return '';
  if ('errors' in body && body.errors.length > 0) return body.errors[0]?.kind ?? '';
  return 'locked' in body && body.locked !== undefined && !Array.isArray(body.locked)
    ? 'locked by another transaction'
    : '';
}

/** Entries that the store had not applied, and another leader of the region; empty for none. */
function lagOf({ store, request, applied, latest, leader }: Served): string {
  const behind = applied < latest ? [`it had applied entry ${applied} of ${latest}`] : [];
  if (leader === undefined || leader.node === store) return behind.join();
  const { node, fromUs, term } = leader;
  const led = `${node} led region ${request.region} since ${clockMs(fromUs)}, in term ${term}`;
  return [...behind, led].join(', and ');
}

function answerText(end: QueryResult | Error): string {
  if (end instanceof Error) return end.message;
  const { columns, rows, affectedRows } = end;
  if (columns.length === 0)
    return affectedRows === 0 ? 'ok' : `${counted(affectedRows, 'row')} changed`;
  if (rows.length === 0) return 'no rows';
  const texts: string[] = [];
  let chars = 0;
  for (const row of rows) {
    const text = `(${row.map((datum) => (datum === null ? 'NULL' : textOf(datum))).join(', ')})`;
    chars += text.length;
    if (texts.length > 0 && chars > ANSWER_CHARS) break;
    texts.push(text);
  }
  const left = rows.length - texts.length;
  return `${columns.join(', ')}: ${texts.join(' ')}${left === 0 ? '' : ` and ${counted(left, 'more row')}`}`;
}

/** A row at any moment of the run, and the lock on it. */
function courseOfRow(key: Key, works: readonly Work[], { served, truth }: Heard) {
  /** When it was committed at each timestamp: an async commit's second phase decides nothing. */
  const commits = new Map<number, number>();
  for (const one of served.filter((each) => isAbout(each, key))) {
    const commitTs = commitTsOf(one, truth);
    if (commitTs !== undefined && !commits.has(commitTs)) commits.set(commitTs, one.atUs);
  }
  return (atUs: number): RetracedRow => {
    const later = [...commits].filter(([, commitUs]) => commitUs > atUs);
    const [first, ...others] = truth.rowAt(key, Math.min(MAX_TS, ...later.map(([ts]) => ts - 1)));
    const differs = others.filter(({ row }) => row !== first?.row).map(({ store }) => store);
    const holder = works.find((work) => isLocked(key, atUs, work, truth));
    const lock = holder && { lockedBy: holder.who };
    return { row: first?.row ?? '', ...(differs.length === 0 ? {} : { differs }), ...lock };
  };
}

function isAbout({ request }: Served, key: Key): boolean {
  return keysOf(request.body).some(({ encoded }) => encoded === key.encoded);
}

/** When a request has committed its rows, if it has; an async commit is decided by its prewrite. */
function commitTsOf({ request: { body }, reply }: Served, truth: Truth): number | undefined {
  if (refusalIn(reply) !== '') return undefined;
  if (body.kind === 'commit' || body.kind === 'resolve-lock') return body.commitTs || undefined;
  const { body: answer } = reply;
  if (body.kind !== 'prewrite' || answer?.kind !== 'prewrite') return undefined;
  const decides = answer.onePcCommitTs > 0 || answer.minCommitTs > 0;
  return decides ? truth.commitTsOf(body.startTs) : undefined;
}

/** Whether the last request of a transaction for a row has left a lock on it. */
function isLocked(key: Key, atUs: number, { served }: Work, truth: Truth): boolean {
  const last = served
    .filter(({ request, reply }) => !('readTs' in request.body) && refusalIn(reply) === '')
    .findLast((one) => one.atUs <= atUs && isAbout(one, key));
  if (last === undefined || commitTsOf(last, truth) !== undefined) return false;
  return ['pessimistic-lock', 'prewrite'].includes(last.request.body.kind);
}

export interface HeardStatement {
  readonly session: Session;
  readonly server: number;
  readonly atUs: number;
  readonly untilUs: number;
  readonly sql: string;
  /** An error, if it has no `rows`. */
  readonly end: QueryResult | Error;
  /** Start timestamp of its transaction, if that had anything to commit by then. */
  readonly transaction: number | undefined;
  /** Timestamp that its transaction reads at, where that is known. */
  readonly snapshot: number | undefined;
}
