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

/** Maximum number of characters shown of a result's rows. */
const RESULT_CHARS = 160;
/** Maximum number of rows shown, of those that the transactions touched. */
const ROWS = 12;
/** Maximum number of statements shown. */
const STEPS = 60;
/** A commit that is applied this long after its commit timestamp is pointed out; µs. */
const LATE_US = 1_000_000;

/** The statements and store requests that were recorded while the operations ran. */
export interface Recording {
  readonly ops: readonly Op[];
  readonly statements: readonly RecordedStatement[];
  readonly served: readonly Served[];
  readonly truth: Truth;
  /** Names of the TiDB nodes, by index. */
  readonly servers: readonly string[];
}

interface OperationTrace {
  readonly who: string;
  readonly statements: readonly RecordedStatement[];
  readonly served: readonly Served[];
}

/** Arranges the statements, store requests and row states of the operations in time order. */
export function composeSteps(recording: Recording): Retraced {
  const traces = recording.ops.map((op) => traceOf(op, recording));
  const touched = traces.flatMap(({ served }) => served).flatMap((one) => keysOf(one.request.body));
  const rows = touched.filter(({ space }) => space.indexId === 0);
  const keys = [...new Map(rows.map((key) => [key.encoded, key])).values()].slice(0, ROWS);
  const rowHistories = keys.map((key) => historyOfRow(key, traces, recording));
  const steps = traces.flatMap((trace) =>
    trace.statements.map((statement) => ({ trace, statement })),
  );
  steps.sort((a, b) => a.statement.atUs - b.statement.atUs);
  return {
    ops: recording.ops.map(({ index }) => index),
    rows: keys.map(nameOfKey),
    steps: steps.slice(-STEPS).map(({ trace, statement }) => {
      const { atUs, untilUs, sql, end, server } = statement;
      const next = trace.statements[trace.statements.indexOf(statement) + 1]?.atUs ?? Infinity;
      const requests = trace.served.filter((one) => one.atUs >= atUs && one.atUs < next);
      return {
        who: trace.who,
        node: recording.servers[server] ?? '',
        atUs,
        untilUs,
        sql: withoutComments(sql),
        answer: resultText(end),
        failed: end instanceof Error,
        requests: requestsOf(requests, recording.truth),
        data: rowHistories.map((rowAt) => rowAt(untilUs)),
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

/** Attributes to an operation the statements of the session on which it completed. */
function traceOf(op: Op, { statements, served }: Recording): OperationTrace {
  const { index, process, invokedAtUs, completedAtUs, startTs } = op;
  const during = statements.filter(
    (one) => one.atUs >= invokedAtUs && one.untilUs <= completedAtUs,
  );
  const { session } =
    during.find(({ transaction }) => startTs !== undefined && transaction === startTs) ??
    during.findLast(({ untilUs }) => untilUs === completedAtUs) ??
    {};
  // A closed session rejects statements in zero time, without sending them.
  const ofSession = during.filter((one) => one.session === session && one.untilUs > one.atUs);
  const own = index < 0 ? transactionIn(ofSession, startTs) : ofSession;
  const times = new Set(startTs === undefined ? own.map(({ snapshot }) => snapshot) : [startTs]);
  for (const body of served.map(({ request }) => request.body)) {
    if ('forUpdateTs' in body && times.has(body.startTs)) times.add(body.forUpdateTs);
  }
  if (index >= 0) times.add(replicaReadTs(own, served));
  times.delete(undefined);
  times.delete(0);
  const ownRequests = served.filter(({ request: { body } }) => {
    if ('startTs' in body) return times.has(body.startTs);
    return 'readTs' in body && times.has(body.readTs);
  });
  // An invariant names only a transaction, so its operation is not known.
  const who = index < 0 ? `connection ${session?.id ?? '?'}` : `#${index}, client ${process}`;
  return { who, statements: own, served: ownRequests };
}

/**
 * The timestamp of these statements' replica reads. Sessions do not expose it, so it is inferred
 * from the requests; undefined if concurrent replica reads make it ambiguous.
 */
function replicaReadTs(
  own: OperationTrace['statements'],
  served: OperationTrace['served'],
): number | undefined {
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
function transactionIn(statements: RecordedStatement[], startTs?: number): RecordedStatement[] {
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
  'txn-heart-beat': 'extended the lock TTL of',
  'batch-rollback': 'rolled back',
  'resolve-lock': 'rolled back',
  'pessimistic-rollback': 'unlocked',
  'check-txn-status': 'checked the primary lock of',
  'check-secondary-locks': 'checked the secondary locks of',
};

function requestsOf(served: readonly Served[], truth: Truth): RetracedRequest[] {
  const commits = new Map<number, Served>();
  for (const one of served) {
    const commitTs = commitTsOf(one, truth);
    const before = commitTs && commits.get(commitTs);
    // Prefer the request that commits rows to one that commits only index entries.
    if (commitTs && (!before || (!hasRows(before) && hasRows(one)))) commits.set(commitTs, one);
  }
  const firsts = new Set(commits.values());
  return served.map((one) => {
    const { atUs, store, request } = one;
    const commitTs = commitTsOf(one, truth);
    if (commitTs !== undefined) {
      const commitUs = virtualUs(commitTs);
      const late = atUs - commitUs > LATE_US ? `, with commit time ${clockMs(commitUs)}` : '';
      const text = `committed ${namesIn(one)}${late}`;
      return { atUs, store, text, ...(firsts.has(one) ? { sign: 'commit' } : {}) };
    }
    const { kind } = request.body;
    const rejection = rejectionIn(one.reply);
    if (rejection !== '')
      return { atUs, store, text: `rejected ${kind} of ${namesIn(one)}: ${rejection}` };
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

/** The rows that a request names; failing that, its index entries; failing that, its region. */
function namesIn(one: Served): string {
  const { body, region } = one.request;
  const keys = keysOf(body).filter(({ space }) => space.indexId === 0 || !hasRows(one));
  return keys.map(nameOfKey).join(', ') || `region ${region}`;
}

/** Why a store rejected a request; empty if it did not. */
function rejectionIn({ regionError, body }: Served['reply']): string {
  if (regionError !== undefined) return regionError.kind;
  if (body === undefined) return '';
  if ('errors' in body && body.errors.length > 0) return body.errors[0]?.kind ?? '';
  return 'locked' in body && body.locked !== undefined && !Array.isArray(body.locked)
    ? 'locked by another transaction'
    : '';
}

/** Describes how far the store lagged, and which other store was the leader; empty if neither. */
function lagOf({ store, request, applied, latest, leader }: Served): string {
  const behind =
    applied < latest ? [`it had only applied up to index ${applied} of ${latest}`] : [];
  if (leader === undefined || leader.node === store) return behind.join();
  const { node, fromUs, term } = leader;
  const led = `${node} had been leader of region ${request.region} since ${clockMs(fromUs)}, in term ${term}`;
  return [...behind, led].join(', and ');
}

function resultText(end: QueryResult | Error): string {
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
    if (texts.length > 0 && chars > RESULT_CHARS) break;
    texts.push(text);
  }
  const left = rows.length - texts.length;
  return `${columns.join(', ')}: ${texts.join(' ')}${left === 0 ? '' : ` and ${counted(left, 'more row')}`}`;
}

/** Returns a function that gives the value and the lock of a row at any time of the run. */
function historyOfRow(key: Key, traces: readonly OperationTrace[], { served, truth }: Recording) {
  /** The time at which each commit_ts was first applied. Async commit is decided at prewrite. */
  const commits = new Map<number, number>();
  for (const one of served.filter((each) => isAbout(each, key))) {
    const commitTs = commitTsOf(one, truth);
    if (commitTs !== undefined && !commits.has(commitTs)) commits.set(commitTs, one.atUs);
  }
  return (atUs: number): RetracedRow => {
    const later = [...commits].filter(([, commitUs]) => commitUs > atUs);
    const [first, ...others] = truth.rowAt(key, Math.min(MAX_TS, ...later.map(([ts]) => ts - 1)));
    const differs = others.filter(({ row }) => row !== first?.row).map(({ store }) => store);
    const holder = traces.find((trace) => isLocked(key, atUs, trace, truth));
    const lock = holder && { lockedBy: holder.who };
    return { row: first?.row ?? '', ...(differs.length === 0 ? {} : { differs }), ...lock };
  };
}

function isAbout({ request }: Served, key: Key): boolean {
  return keysOf(request.body).some(({ encoded }) => encoded === key.encoded);
}

/** The commit_ts, if the request committed its rows. Async commit and 1PC commit at prewrite. */
function commitTsOf({ request: { body }, reply }: Served, truth: Truth): number | undefined {
  if (rejectionIn(reply) !== '') return undefined;
  if (body.kind === 'commit' || body.kind === 'resolve-lock') return body.commitTs || undefined;
  const { body: response } = reply;
  if (body.kind !== 'prewrite' || response?.kind !== 'prewrite') return undefined;
  const decides = response.onePcCommitTs > 0 || response.minCommitTs > 0;
  return decides ? truth.commitTsOf(body.startTs) : undefined;
}

/** Whether the transaction's latest request for a row left a lock on it. */
function isLocked(key: Key, atUs: number, { served }: OperationTrace, truth: Truth): boolean {
  const last = served
    .filter(({ request, reply }) => !('readTs' in request.body) && rejectionIn(reply) === '')
    .findLast((one) => one.atUs <= atUs && isAbout(one, key));
  if (last === undefined || commitTsOf(last, truth) !== undefined) return false;
  return ['pessimistic-lock', 'prewrite'].includes(last.request.body.kind);
}

export interface RecordedStatement {
  readonly session: Session;
  readonly server: number;
  readonly atUs: number;
  readonly untilUs: number;
  readonly sql: string;
  /** The result, or the error. */
  readonly end: QueryResult | Error;
  /** The start_ts of its transaction, if that had anything to commit by then. */
  readonly transaction: number | undefined;
  /** The read timestamp of its transaction, if known. */
  readonly snapshot: number | undefined;
}
