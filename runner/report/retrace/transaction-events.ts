/** The statements and store requests of transactions, as events of a sequence diagram. */
import type { SentStatement, StoreRequest } from '../../../cluster/inspect/traffic.ts';
import type { Truth } from '../../../cluster/inspect/truth.ts';
import { nameOfKey } from '../../../cluster/invariants/message-parts.ts';
import type { Evidence } from '../../../cluster/shared/evidence.ts';
import type {
  SequenceArrow,
  SequenceEvent,
  SequenceNote,
  SequenceResponse,
} from '../../../reports/model/sequence.ts';
import { counted } from '../../../reports/wording.ts';
import type { Recording } from './compose-steps.ts';
import type { NamedTrace } from './recorder.ts';
import { endOf, sqlOf } from './statements.ts';
import {
  commitTsOf,
  isRow,
  keysOf,
  lagOf,
  rejectionOf,
  startTsOf,
  subjectOf,
  wasExecuted,
} from './store-requests.ts';

/** Of the requests of one kind that a statement made, only the first and the last few are shown. */
const LAST_SHOWN = 2;

export function transactionEvents(recording: Recording, evidence: Evidence): SequenceEvent[] {
  const { traces, related, truth } = recording;
  const own = new Set(
    traces.flatMap(({ statements }) => statements.flatMap((one) => one.requests)),
  );
  const foreign = sample(
    related.filter((one) => !own.has(one)),
    evidence,
  );
  const nameOf = (one: StoreRequest): string | undefined =>
    evidence.transactions?.find(({ startTs }) => startTs === startTsOf(one))?.name;
  return [
    ...traces.flatMap((trace) => eventsOf(trace, evidence, truth)),
    ...foreign.map((one) => requestArrow(one, nameOf(one))),
  ];
}

function eventsOf(trace: NamedTrace, evidence: Evidence, truth: Truth): SequenceEvent[] {
  const { name, statements } = trace;
  const shown = statements.filter(({ sql }) => !/^\s*set\b/i.test(sql));
  const requests = statements.flatMap((one) => one.requests);
  const commit = requests.find((one) => commitTsOf(one, truth) !== undefined);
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
      ...sample(statement.requests, evidence).map((one) => requestArrow(one, name)),
    ]),
    ...note('lock', lock, (one) => `holds the lock on ${subjectOf(one)}`),
    ...note('commit', commit, (one) => `commits at ts ${commitTsOf(one, truth)}`),
    ...note('rollback', rollback, () => 'is rolled back'),
  ];
}

function statementArrow(
  statement: SentStatement,
  { name, client }: NamedTrace,
  evidence: Evidence,
): SequenceArrow {
  const { atUs, to, connection } = statement;
  const response = endOf(statement);
  const named = evidence.statement;
  const isViolating = named?.connection === connection && named.beganUs === atUs && !evidence.wait;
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

/** Leaves out routine: successful requests for index entries only, and long runs of one kind. */
function sample(requests: readonly StoreRequest[], evidence: Evidence): StoreRequest[] {
  const isRoutine = (one: StoreRequest): boolean => {
    const keys = keysOf(one);
    return keys.length > 0 && !keys.some(isRow) && wasExecuted(one) && !isAbout(one, evidence);
  };
  const notable = requests.filter((one) => !isRoutine(one));
  const kinds = new Set(notable.map(({ request }) => request.body.kind));
  const shown = [...kinds].flatMap((kind) => {
    const [first, ...others] = notable.filter(({ request }) => request.body.kind === kind);
    return first === undefined ? [] : [first, ...others.slice(-LAST_SHOWN)];
  });
  return notable.filter((one) => shown.includes(one));
}

export function requestArrow(one: StoreRequest, transaction?: string): SequenceArrow {
  const { atUs, from: lane, to, request } = one;
  const response = responseOf(one);
  return {
    kind: 'rpc',
    atUs,
    lane,
    to,
    text: `${request.body.kind} ${subjectOf(one)}`,
    detail: detailOf(one),
    ...(transaction !== undefined && { transaction }),
    ...(response && { response }),
  };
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
  if (rejection !== '') return { atUs, outcome: 'error', text: rejection };
  const body = one.response?.reply.body;
  return { atUs, outcome: 'ok', text: body?.kind === 'cop' ? counted(body.rows, 'row') : 'ok' };
}
