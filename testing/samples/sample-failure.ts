/** A synthetic lost update with evidence, a sequence and statements, for tests of the viewer. */

import type { RetracedStep } from '../../reports/model/retraced.ts';
import type { RunReport } from '../../reports/model/run-report.ts';
import type { SequenceEvent } from '../../reports/model/sequence.ts';
import type { DifferingRows, Evidence, WaitLink } from '../../rules/evidence.ts';
import { sampleReport } from './sample-report.ts';

const REPORT = sampleReport({ verdict: 'invalid', hours: 0.2 });
const FAILURE_US = REPORT.firstViolation?.atUs ?? 0;
const [FIRST, SECOND] = ['transfer #19', 'transfer #20'];

/** A time in milliseconds before the failure, which is at 0:07:26.523. */
const before = (ms: number): number => FAILURE_US - ms * 1000;

export const SAMPLE_ROWS: DifferingRows = {
  title: 'the result without a quota (expected) and with it (observed)',
  columns: ['account_id', 'balance'],
  rows: [{ expected: ['acc4', '97'], observed: ['acc4', '0'] }, { expected: ['acc17', '-97'] }],
  total: 31,
};

export const SAMPLE_WAIT: readonly WaitLink[] = [
  { waiter: 'client 3', waitsFor: 'BEGIN', on: 'tidb-0', sinceUs: before(37_000) },
  {
    waiter: 'tidb-0',
    waitsFor: 'a timestamp',
    on: 'pd-0',
    sinceUs: before(36_000),
    attempts: 12,
    lastError: 'not leader',
  },
];

/** Client, SQL, start and end in milliseconds before the failure, result, and balance after it. */
const STATEMENTS = [
  [3, 'SELECT balance FROM bank WHERE id = 5 FOR UPDATE', 9000, 8997, '(100)', 100],
  [4, 'SELECT balance FROM bank WHERE id = 5 FOR UPDATE', 8999, 8996, '(100)', 100],
  [3, 'UPDATE bank SET balance = 104 WHERE id = 5', 30, 20, '1 row changed', 104],
  [4, 'UPDATE bank SET balance = 102 WHERE id = 5', 10, 0, '1 row changed', 102],
] as const;

/** A failed run. `more` adds pictures to its evidence. */
export function sampleFailure(more: Partial<Evidence> = {}): RunReport {
  const evidence: Evidence = {
    kind: 'cause',
    component: 'transaction',
    expected: 'balance 106',
    observed: 'balance 102',
    keys: ['bank(5)'],
    transactions: [
      { name: SECOND, role: 'overwrote the balance' },
      { name: FIRST, role: 'lost its update' },
    ],
    ...more,
  };
  const sentence = `${SECOND} overwrote the balance of bank(5) that ${FIRST} had written`;
  const lanes = [
    { name: 'client 3', kind: 'client' },
    { name: 'client 4', kind: 'client' },
    { name: 'tidb-0', kind: 'tidb' },
    { name: 'tikv-1', kind: 'tikv' },
  ] as const;
  return {
    ...REPORT,
    headline: { sentence, violated: 'bank.balances', rule: 'no update is lost', evidence },
    sequence: { lanes, events: events(), omitted: 0 },
    retraced: { ops: [19, 20], rows: ['bank(5)'], steps: steps() },
  };
}

function events(): SequenceEvent[] {
  const statements = STATEMENTS.map(
    ([client, text, from, until, result]): SequenceEvent => ({
      kind: 'statement',
      lane: `client ${client}`,
      to: 'tidb-0',
      text,
      atUs: before(from),
      transaction: client === 3 ? FIRST : SECOND,
      response: { atUs: before(until), outcome: 'ok', text: result },
      ...(until === 0 && { violating: true }),
    }),
  );
  const notes: SequenceEvent[] = [
    { kind: 'fault', lane: 'tikv-1', text: 'loss', atUs: before(8990), untilUs: before(25) },
    { kind: 'commit', lane: 'tikv-1', text: 'bank(5)', atUs: before(22), transaction: FIRST },
  ];
  return [...statements, ...notes].sort((a, b) => a.atUs - b.atUs);
}

function steps(): RetracedStep[] {
  return STATEMENTS.map(([client, sql, from, until, answer, balance]) => ({
    who: `#${client + 16}, client ${client}`,
    node: 'tidb-0',
    atUs: before(from),
    untilUs: before(until),
    sql,
    answer,
    failed: false,
    requests: [],
    data: [{ row: `balance=${balance}` }],
  }));
}
