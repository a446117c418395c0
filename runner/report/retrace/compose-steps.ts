import { clockMs } from '../../../base/virtual-time.ts';
import { nameOfKey } from '../../../cluster/inspect/name-of-key.ts';
import { endOf, sqlOf } from '../../../cluster/inspect/sent-statements.ts';
import {
  commitTsOf,
  isReplicaRead,
  isRow,
  keysOf,
  lagOf,
  readTsOf,
  rejectionOf,
  subjectOf,
  wasExecuted,
} from '../../../cluster/inspect/store-requests.ts';
import type { StoreRequest } from '../../../cluster/inspect/traffic.ts';
import type { Truth } from '../../../cluster/inspect/truth.ts';
import type { Key } from '../../../cluster/shared/key.ts';
import { MAX_TS, virtualUs } from '../../../cluster/shared/timestamp.ts';
import type { Retraced, RetracedRequest, RetracedRow } from '../../../reports/model/retraced.ts';
import type { NamedTrace } from './recorder.ts';

/** Maximum number of rows shown, of those that the transactions touched. */
const ROWS = 12;
/** Maximum number of statements shown, and of requests of each. */
const STEPS = 60;
const REQUESTS = 40;
/** A commit that is applied this long after its commit timestamp is pointed out; µs. */
const LATE_US = 1_000_000;

/** The operations of a violation. */
export interface Recording {
  readonly traces: readonly NamedTrace[];
  /** Requests about their locks, including those of other transactions. */
  readonly related: readonly StoreRequest[];
  readonly truth: Truth;
  /** When the replay ended. */
  readonly endUs: number;
}

/** Arranges the statements, store requests and row states of the operations in time order. */
export function composeSteps(recording: Recording, most = STEPS): Retraced {
  const { traces, truth, endUs } = recording;
  const rows = traces.flatMap(requestsOf).flatMap(keysOf).filter(isRow);
  const keys = [...new Map(rows.map((key) => [key.encoded, key])).values()].slice(0, ROWS);
  const rowHistories = keys.map((key) => historyOfRow(key, recording));
  const steps = traces.flatMap((trace) =>
    trace.statements.map((statement) => ({ trace, statement })),
  );
  steps.sort((a, b) => a.statement.atUs - b.statement.atUs);
  return {
    ops: traces.flatMap(({ op }) => op?.index ?? []),
    rows: keys.map(nameOfKey),
    steps: steps.slice(-most).map(({ trace, statement }) => {
      const { atUs: untilUs = endUs, outcome, text = 'no response yet' } = endOf(statement) ?? {};
      return {
        who: whoOf(trace),
        node: statement.to,
        atUs: statement.atUs,
        untilUs,
        sql: sqlOf(statement),
        answer: text,
        failed: outcome !== 'ok',
        requests: describeRequests(statement.requests.slice(-REQUESTS), truth),
        data: rowHistories.map((rowAt) => rowAt(untilUs, statement.endTs)),
      };
    }),
  };
}

function whoOf({ name, client }: NamedTrace): string {
  return name === client ? name : `${name}, ${client}`;
}

function requestsOf({ statements }: NamedTrace): StoreRequest[] {
  return statements.flatMap(({ requests }) => requests);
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

function describeRequests(requests: readonly StoreRequest[], truth: Truth): RetracedRequest[] {
  const commits = requests.filter((one) => commitTsOf(one, truth) !== undefined);
  // Prefer the request that commits rows to one that commits only index entries.
  const first = commits.find((one) => keysOf(one).some(isRow)) ?? commits[0];
  return requests.flatMap((one): RetracedRequest | never[] => {
    const { to: store, request, response, replica } = one;
    if (response === undefined) return [];
    const { atUs } = response;
    const commitTs = commitTsOf(one, truth);
    if (commitTs !== undefined) {
      const commitUs = virtualUs(commitTs);
      const late = atUs - commitUs > LATE_US ? `, with commit time ${clockMs(commitUs)}` : '';
      const text = `committed ${subjectOf(one)}${late}`;
      return { atUs, store, text, ...(one === first ? { sign: 'commit' } : {}) };
    }
    const { kind } = request.body;
    const rejection = rejectionOf(one);
    if (rejection !== undefined)
      return { atUs, store, text: `rejected ${kind} of ${subjectOf(one)}: ${rejection}` };
    const text = `${VERBS[kind] ?? kind} ${subjectOf(one)}`;
    const lag = lagOf(one);
    if (lag === '') return { atUs, store, text };
    if (!isReplicaRead(one)) return { atUs, store, text: `${text}, but ${lag}`, sign: 'odd' };
    const isBehind = replica !== undefined && replica.applied < replica.latest;
    return { atUs, store, text: `${text}; ${lag}`, ...(isBehind ? { sign: 'replica' } : {}) };
  });
}

/** Returns a function that gives the value and the lock of a row at a time of the recording. */
function historyOfRow(key: Key, { traces, related, truth }: Recording) {
  const isAbout = (one: StoreRequest): boolean =>
    wasExecuted(one) && keysOf(one).some(({ encoded }) => encoded === key.encoded);
  const writes = traces.map((trace) => ({
    trace,
    requests: requestsOf(trace).filter((one) => readTsOf(one) === undefined && isAbout(one)),
  }));
  /** The time at which each commit_ts was first applied. Async commit is decided at prewrite. */
  const commits = new Map<number, number>();
  for (const one of [...writes.flatMap(({ requests }) => requests), ...related.filter(isAbout)]) {
    const commitTs = commitTsOf(one, truth);
    if (commitTs !== undefined)
      commits.set(commitTs, Math.min(servedUs(one), commits.get(commitTs) ?? Infinity));
  }
  return (atUs: number, newestTs = MAX_TS): RetracedRow => {
    // A calculated commit_ts may be above PD's newest timestamp, or long before its commit.
    const applied = [...commits].flatMap(([ts, commitUs]) => (commitUs <= atUs ? ts : []));
    const before = [...commits].flatMap(([ts, commitUs]) => (commitUs > atUs ? ts - 1 : []));
    const readTs = Math.min(Math.max(newestTs, ...applied), ...before);
    const [first, ...others] = truth.rowAt(key, readTs);
    const differs = others.filter(({ row }) => row !== first?.row).map(({ store }) => store);
    const holder = writes.find(({ requests }) => isLocked(requests, atUs, truth));
    const lock = holder && { lockedBy: whoOf(holder.trace) };
    return { row: first?.row ?? '', ...(differs.length === 0 ? {} : { differs }), ...lock };
  };
}

function servedUs({ response }: StoreRequest): number {
  return response?.atUs ?? Number.POSITIVE_INFINITY;
}

/** Whether the latest of a transaction's requests for a row left a lock on it. */
function isLocked(requests: readonly StoreRequest[], atUs: number, truth: Truth): boolean {
  const last = requests.findLast((one) => servedUs(one) <= atUs);
  if (last === undefined || commitTsOf(last, truth) !== undefined) return false;
  return ['pessimistic-lock', 'prewrite'].includes(last.request.body.kind);
}
