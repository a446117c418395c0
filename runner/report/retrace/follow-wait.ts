/** Follows the wait of a client that made no progress: to its statement, its request and beyond. */

import { span } from '../../../base/virtual-time.ts';
import { nameOfKey } from '../../../cluster/inspect/name-of-key.ts';
import { endOf, involvedStatement, sqlOf } from '../../../cluster/inspect/sent-statements.ts';
import { blockingLockOf, isResolving, subjectOf } from '../../../cluster/inspect/store-requests.ts';
import type { SentStatement, StoreRequest } from '../../../cluster/inspect/traffic.ts';
import type { Lock } from '../../../cluster/mvcc/records.ts';
import { virtualUs } from '../../../cluster/shared/timestamp.ts';
import { shortened } from '../../../reports/terminal/terminal.ts';
import type { WaitLink } from '../../../rules/evidence.ts';
import type { TracedCause } from './diagnosis.ts';
import type { OperationTrace } from './recorder.ts';
import {
  type Blocker,
  blockedByPd,
  blockedByStore,
  errorOfRequest,
  failingCalls,
  linkOf,
  type WaitContext,
} from './wait-for-leader.ts';

/** A request that has been open for less than this is not stuck; µs. */
const STUCK_US = 2_000_000;
/** Lock holders that are followed, in case they wait for each other. */
const HOLDERS_MAX = 3;
const SQL_SHOWN = 60;

/**
 * Must be called when the client gives up, because it reads the state of the cluster.
 *
 * @param first the link that the check knows
 */
export function followWait(
  first: WaitLink,
  client: number,
  scene: WaitContext,
): TracedCause | undefined {
  const nowUs = scene.cluster.nowUs();
  const traces = scene.recorder.latestOf(client);
  const isStuck = (one: SentStatement): boolean =>
    one.end === undefined ? nowUs - one.atUs > STUCK_US : endOf(one)?.outcome !== 'ok';
  const trace = traces.findLast(({ statements }) => statements.some(isStuck));
  const statement = trace?.statements.findLast(isStuck);
  // An error from before the heal explains nothing.
  if (!trace || !statement || (statement.end?.atUs ?? nowUs) < first.sinceUs) return undefined;
  const { text, wait, traces: holders = [], ...evidence } = blockerOf(statement, scene, 0);
  const name = first.waiter;
  const waitsFor = `the result of ${shortened(sqlOf(statement), SQL_SHOWN)}`;
  const link = { ...first, waitsFor, on: statement.to };
  const blocked = { name, role: 'made no progress', ...(trace.op && { op: trace.op.index }) };
  return {
    sentence: `${name} is blocked: ${text}`,
    evidence: {
      ...evidence,
      transactions: [blocked, ...(evidence.transactions ?? [])],
      statement: involvedStatement(statement),
      wait: [link, ...wait],
    },
    traces: [{ ...trace, name, client: name }, ...holders],
  };
}

function blockerOf(statement: SentStatement, scene: WaitContext, depth: number): Blocker {
  const calls = failingCalls(scene.recorder.pdCalls.get(statement.to) ?? []);
  const [first] = calls;
  if (first && scene.cluster.nowUs() - first.atUs > STUCK_US)
    return blockedByPd(first, calls, scene);
  const requests = failingRequests(statement);
  const [oldest] = requests;
  if (oldest === undefined) return blockedInNode(statement, scene);
  const lock = requests.map(blockingLockOf).findLast((one) => one !== undefined);
  if (lock === undefined) return blockedByStore(oldest, requests, scene);
  const holder = blockedByLock(lock, scene, depth);
  const waitsFor = `the lock on ${nameOfKey(lock.key)}`;
  const link = { ...linkOf(oldest, requests, waitsFor, 'KeyIsLocked'), on: `T${depth + 1}` };
  return { ...holder, wait: [link, ...holder.wait] };
}

/** The attempts of the statement's latest request that has not succeeded. */
function failingRequests({ requests }: SentStatement): StoreRequest[] {
  const attempts = new Map<string, StoreRequest[]>();
  for (const one of requests) {
    const hasFailed = one.end === undefined || errorOfRequest(one) !== undefined;
    // Resolving a lock succeeds again and again while the request behind it stays blocked.
    if (isResolving(one) && (one.end === undefined || !hasFailed)) continue;
    const what = `${one.request.body.kind} ${subjectOf(one)}`;
    const earlier = attempts.get(what) ?? [];
    attempts.delete(what);
    if (hasFailed && earlier.push(one) > 0) attempts.set(what, earlier);
  }
  return [...attempts.values()].at(-1) ?? [];
}

function blockedByLock(lock: Lock, scene: WaitContext, depth: number): Blocker {
  const { startTs, key, ttlMs } = lock;
  const name = `T${depth + 1}`;
  const trace = scene.recorder.traceOf(startTs);
  const transactions = [{ name, role: `holds the lock on ${nameOfKey(key)}`, startTs }];
  const held = { transactions, keys: [nameOfKey(key)], traces: trace ? [{ ...trace, name }] : [] };
  const running = trace?.statements.find(({ end }) => end === undefined);
  if (running !== undefined && depth < HOLDERS_MAX) {
    const next = blockerOf(running, scene, depth + 1);
    const waitsFor = `the result of ${shortened(sqlOf(running), SQL_SHOWN)}`;
    return {
      ...next,
      transactions: [...transactions, ...(next.transactions ?? [])],
      keys: [...held.keys, ...(next.keys ?? [])],
      traces: [...held.traces, ...(next.traces ?? [])],
      wait: [{ waiter: name, waitsFor, on: running.to, sinceUs: running.atUs }, ...next.wait],
    };
  }
  const leftUs = virtualUs(startTs) + ttlMs * 1000 - scene.cluster.nowUs();
  const ttl =
    leftUs < 0 ? `its TTL expired ${span(-leftUs)} ago` : `its TTL has ${span(leftUs)} left`;
  const observed = `${stateOf(startTs, trace, scene)}, and ${ttl}`;
  return {
    ...held,
    kind: 'symptom',
    component: 'transaction',
    text: `the lock of transaction ${name} on ${nameOfKey(key)} is not released; ${observed}`,
    expected: 'the lock is released by its owner, or resolved after its TTL',
    observed,
    wait: [],
  };
}

function stateOf(
  startTs: number,
  trace: OperationTrace | undefined,
  { cluster }: WaitContext,
): string {
  const fate = cluster.truth.fateOf(startTs);
  if (fate !== undefined) return `its transaction was ${fate}`;
  const isRunning = trace !== undefined && trace.op === undefined;
  return isRunning ? 'its transaction is still running' : 'its client has ended the transaction';
}

/** No request explains the wait, so the statement hangs or fails in its own node. */
function blockedInNode(statement: SentStatement, { cluster }: WaitContext): Blocker {
  const { to: node, requests, acceptedUs, atUs } = statement;
  const quietUs =
    cluster.nowUs() - Math.max(atUs, ...requests.slice(-1).map(({ end }) => end?.atUs ?? 0));
  const end = endOf(statement);
  const hangs = `has neither responded nor sent a request for it for ${span(quietUs)}`;
  const observed = `${node} ${end === undefined ? hangs : `ends it with: ${end.text}`}`;
  return {
    kind: 'symptom',
    component: end === undefined && acceptedUs !== undefined ? 'sql' : 'unknown',
    text: `its statement waits for no store and no PD member, but ${observed}`,
    expected: 'the statement succeeds',
    observed,
    nodes: [node],
    wait: [],
  };
}
