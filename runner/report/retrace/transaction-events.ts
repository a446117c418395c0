/** The statements and store requests of transactions, as events of a sequence diagram. */

import { counted } from '../../../base/counted.ts';
import { beginsWith, kindOf } from '../../../base/sql-text/kind.ts';
import { nameOfKey } from '../../../cluster/inspect/name-of-key.ts';
import { endOf, sqlOf } from '../../../cluster/inspect/sent-statements.ts';
import {
  commitTsOf,
  isReplicaRead,
  isResolving,
  isRow,
  keysOf,
  lagOf,
  readTsOf,
  rejectionOf,
  startTsOf,
  subjectOf,
  wasExecuted,
} from '../../../cluster/inspect/store-requests.ts';
import type { SentStatement, StoreRequest } from '../../../cluster/inspect/traffic.ts';
import type { Truth } from '../../../cluster/inspect/truth.ts';
import type {
  SequenceArrow,
  SequenceEvent,
  SequenceNote,
  SequenceResponse,
} from '../../../reports/model/sequence.ts';
import type { Evidence } from '../../../rules/evidence.ts';
import type { Recording } from './compose-steps.ts';
import { type NamedTrace, readerOf } from './recorder.ts';

/** Of the requests of one kind that a statement made, only the first and the last few are shown. */
const LAST_SHOWN = 2;
const TWO_PHASE = ' (two-phase commit)';

/**
 * The events that concern the evidence, and the number of those that were left out.
 *
 * @param atUs when the rule was violated
 */
export function transactionEvents(
  recording: Recording,
  evidence: Evidence,
  reads: readonly StoreRequest[],
  atUs: number,
) {
  const { traces, related, truth } = recording;
  const statements = traces.flatMap((trace) => trace.statements);
  const own = new Set(statements.flatMap(({ requests }) => requests));
  // A transaction without statements, such as one of the final audit, has only its requests.
  const foreign = (evidence.transactions ?? []).flatMap(({ name, startTs }) => {
    const isTraced = traces.some((trace) => trace.name === name);
    const requests = new Set([
      ...related.filter((one) => startTsOf(one) === startTs),
      ...reads.filter((one) => !isTraced && readerOf(one, evidence) === name),
    ]);
    return sample([...requests].filter((one) => !own.has(one))).map((one) =>
      foreignArrow(one, name),
    );
  });
  const events = traces.flatMap((trace) => eventsOf(trace, evidence, truth, atUs));
  const omitted = statements.length + own.size - events.filter((event) => 'to' in event).length;
  const others = [...events.filter((event) => !('to' in event)), ...foreign];
  return {
    events: [...events, ...foreign],
    omitted,
    /** The same with every statement and request of the transactions. */
    all: (): SequenceEvent[] => [
      ...traces.flatMap((trace) => allArrows(trace, evidence)),
      ...others,
    ],
  };
}

function foreignArrow(one: StoreRequest, name: string): SequenceArrow {
  if (!isResolving(one)) return requestArrow(one, name);
  // Another transaction sent it.
  return { ...requestArrow(one), text: `${one.request.body.kind} for the locks of ${name}` };
}

function allArrows(trace: NamedTrace, evidence: Evidence): SequenceArrow[] {
  return trace.statements.flatMap((statement) => [
    statementArrow(statement, trace, evidence),
    ...statement.requests.map((one) => requestArrow(one, trace.name)),
  ]);
}

/** An operation may run several transactions, and the others' locks would seem to be this one's. */
function statementsOfTransaction(
  { name, statements }: NamedTrace,
  evidence: Evidence,
  atUs: number,
): readonly SentStatement[] {
  const { startTs, op } = evidence.transactions?.find((one) => one.name === name) ?? {};
  if (startTs === undefined || op !== undefined) return statements;
  const transactions: SentStatement[][] = [[]];
  for (const statement of statements) {
    const kind = kindOf(statement.sql);
    if (kind === 'begin') transactions.push([]);
    transactions.at(-1)?.push(statement);
    if (kind === 'commit' || kind === 'rollback') transactions.push([]);
  }
  const isOwn = (statement: SentStatement): boolean =>
    isNamed(statement, evidence) ||
    isRunningAt(statement, atUs) ||
    statement.requests.some((one) => startTsOf(one) === startTs);
  return transactions.filter((all) => all.some(isOwn)).flat();
}

function isRunningAt(statement: SentStatement, atUs: number): boolean {
  return statement.atUs <= atUs && atUs <= (statement.end?.atUs ?? atUs);
}

function eventsOf(
  trace: NamedTrace,
  evidence: Evidence,
  truth: Truth,
  atUs: number,
): SequenceEvent[] {
  const { name } = trace;
  const statements = statementsOfTransaction(trace, evidence, atUs);
  const requests = statements.flatMap((one) => one.requests);
  const { readTs } = evidence.transactions?.find((one) => one.name === name) ?? {};
  // If an invariant names a key, conflicts and statements on other keys are beside the point.
  const isFocused =
    evidence.statement === undefined && requests.some((one) => isAbout(one, evidence));
  const isNotable = (one: StoreRequest): boolean => {
    if (isAbout(one, evidence) || (readTs !== undefined && readTsOf(one) === readTs)) return true;
    const hasRows = keysOf(one).some(isRow);
    if (isFocused) return hasRows && one.end?.error !== undefined;
    return !wentWell(one) || (one.request.body.kind === 'prewrite' && hasRows);
  };
  const shown = statements.filter(
    (one) =>
      isNamed(one, evidence) ||
      // Its fault may be a request that it did not send, such as that for a lock.
      isRunningAt(one, atUs) ||
      one.requests.some(isNotable) ||
      endOf(one)?.outcome !== 'ok' ||
      (!isFocused && !beginsWith(one.sql, 'set', 'begin', 'start', 'rollback')),
  );
  const commit = commitPointOf(requests, truth);
  const lock = requests.find(
    (one) =>
      one.request.body.kind === 'pessimistic-lock' && wasExecuted(one) && isAbout(one, evidence),
  );
  const rollback = requests.find(
    (one) => one.request.body.kind === 'batch-rollback' && wasExecuted(one),
  );
  const note = (
    kind: SequenceNote['kind'],
    one: StoreRequest | undefined,
    text: (one: StoreRequest) => string,
  ): SequenceNote[] =>
    one?.response
      ? [
          {
            kind,
            atUs: one.response.atUs,
            lane: one.to,
            text: `${name} ${text(one)}`,
            transaction: name,
          },
        ]
      : [];
  return [
    ...shown.flatMap((statement) => [
      statementArrow(statement, trace, evidence),
      ...sample(
        statement.requests.filter((one) => isNamed(statement, evidence) || isNotable(one)),
      ).map((one) => requestArrow(one, name)),
    ]),
    ...note('lock', lock, (one) => `holds the lock on ${subjectOf(one)}`),
    ...note(
      'commit',
      commit,
      (one) => `commits at ts ${commitTsOf(one, truth)}${protocolOf(one) || TWO_PHASE}`,
    ),
    ...note('rollback', rollback, () => 'is rolled back'),
  ];
}

/** The request that committed a transaction. No prewrite does if one fell back to two phases. */
function commitPointOf(requests: readonly StoreRequest[], truth: Truth): StoreRequest | undefined {
  const hasTwoPhases = requests.some((one) => wasExecuted(one) && protocolOf(one) === TWO_PHASE);
  const kinds = hasTwoPhases ? ['commit'] : ['prewrite', 'commit'];
  return requests.find(
    (one) => kinds.includes(one.request.body.kind) && commitTsOf(one, truth) !== undefined,
  );
}

function statementArrow(
  statement: SentStatement,
  { name, client }: NamedTrace,
  evidence: Evidence,
): SequenceArrow {
  const { atUs, to } = statement;
  const response = endOf(statement);
  const isViolating = isNamed(statement, evidence) && evidence.wait === undefined;
  return {
    kind: 'statement',
    atUs,
    lane: client,
    to,
    text: sqlOf(statement),
    transaction: name,
    ...(response && { response }),
    ...(isViolating && { violating: true }),
  };
}

function isAbout(request: StoreRequest, { keys = [] }: Evidence): boolean {
  return keysOf(request).some((key) => keys.includes(nameOfKey(key)));
}

function isNamed({ connection, atUs }: SentStatement, { statement }: Evidence): boolean {
  return statement?.connection === connection && statement.beganUs === atUs;
}

/** Whether the sender got a success from a store that was entitled to serve the request. */
function wentWell(one: StoreRequest): boolean {
  const isServedByLeader = isReplicaRead(one) || one.replica?.leader?.node === one.to;
  return (
    wasExecuted(one) && one.end !== undefined && one.end.error === undefined && isServedByLeader
  );
}

/** Shortens long runs of one kind of request. */
function sample(requests: readonly StoreRequest[]): StoreRequest[] {
  const kinds = new Set(requests.map(({ request }) => request.body.kind));
  const shown = [...kinds].flatMap((kind) => {
    const [first, ...others] = requests.filter(({ request }) => request.body.kind === kind);
    return first === undefined ? [] : [first, ...others.slice(-LAST_SHOWN)];
  });
  return requests.filter((one) => shown.includes(one));
}

export function requestArrow(one: StoreRequest, transaction?: string): SequenceArrow {
  const { atUs, from: lane, to, request } = one;
  const response = responseOf(one);
  return {
    kind: 'rpc',
    atUs,
    lane,
    to,
    text: `${request.body.kind}${protocolOf(one)} ${subjectOf(one)}${locksOnly(one) ? ', locks only' : ''}`,
    detail: detailOf(one),
    ...(transaction !== undefined && { transaction }),
    ...(response && { response }),
  };
}

/** ` (async commit)`: what a prewrite got, or else what it asked for. Empty for other requests. */
function protocolOf(one: StoreRequest): string {
  if (one.request.body.kind !== 'prewrite') return '';
  const { tryOnePc, secondaries } = one.request.body;
  const reply = one.response?.reply.body;
  const [isOnePhase, isAsync] =
    reply?.kind === 'prewrite' && wasExecuted(one)
      ? [reply.onePcCommitTs > 0, reply.minCommitTs > 0]
      : [tryOnePc, secondaries !== undefined];
  if (isOnePhase) return ' (one-phase commit)';
  return isAsync ? ' (async commit)' : TWO_PHASE;
}

/** The rows that a transaction has only locked are prewritten too, and would seem to be written. */
function locksOnly({ request: { body } }: StoreRequest): boolean {
  return body.kind === 'prewrite' && body.mutations.every(({ op }) => op === 'lock');
}

function detailOf(one: StoreRequest): string {
  const { body, region } = one.request;
  const facts = [
    `region ${region}`,
    'startTs' in body && `start_ts ${body.startTs}`,
    'readTs' in body && `read at ts ${body.readTs}`,
    'forUpdateTs' in body && body.forUpdateTs > 0 && `for_update_ts ${body.forUpdateTs}`,
    'commitTs' in body && body.commitTs > 0 && `commit_ts ${body.commitTs}`,
    'ttlMs' in body && `TTL ${body.ttlMs} ms`,
    'isRetry' in body && body.isRetry && 'a retry',
    wasExecuted(one) && lagOf(one),
  ];
  return facts.filter(Boolean).join(', ');
}

function responseOf(one: StoreRequest): SequenceResponse | undefined {
  if (one.end === undefined) return undefined;
  const { atUs, error } = one.end;
  if (error !== undefined) {
    return { atUs, outcome: 'lost', text: wasExecuted(one) ? `executed, but ${error}` : error };
  }
  const rejection = rejectionOf(one);
  if (rejection !== undefined) return { atUs, outcome: 'error', text: rejection };
  const body = one.response?.reply.body;
  return { atUs, outcome: 'ok', text: body?.kind === 'cop' ? counted(body.rows, 'row') : 'ok' };
}
