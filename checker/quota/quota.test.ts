import { describe, expect, it } from 'vitest';
import { MemoryAuditor } from '../../cluster/checks/memory/memory-auditor.ts';
import type {
  ActionEvent,
  AuditedStatement,
  PanicEvent,
  PickEvent,
  StatementEvent,
} from '../../cluster/tidb/index.ts';
import type { CheckResult } from '../checker.ts';
import { QuotaChecker } from './quota-checker.ts';
import type { QuotaEvidence } from './quota-evidence.ts';

const MIB = 2 ** 20;
const QUOTA = 16 * MIB;
const NAME = { node: 'tidb-0', connection: 103, beganUs: 1_000_000 };
const OLD_TEXT = 'Out Of Memory Quota![conn_id=103]';
const NEW_TEXT =
  'Your query has been cancelled due to exceeding the allowed memory limit for a single SQL ' +
  'query. Please try narrowing your query scope or increase the tidb_mem_quota_query limit and ' +
  'try again.[conn=103]';

/** A statement that slightly exceeded its quota and was cancelled correctly. */
function statement(changes: Partial<StatementEvent> = {}): StatementEvent {
  return {
    ...NAME,
    endedUs: 9_000_000,
    sql: '\nselect sum(balance)\n  from t',
    maxConsumed: 17 * MIB,
    quota: QUOTA,
    errorCode: 1105,
    errorText: OLD_TEXT,
    picked: false,
    grewPicked: false,
    inTransaction: { before: true, after: true },
    inFlight: {
      answers: 2,
      largestAnswer: MIB,
      operators: 4,
      workers: 1,
      largestCharge: MIB / 4,
    },
    lateWrites: 0,
    left: { requests: 0, files: 0, tokens: 0, unasked: 0 },
    neglects: 0,
    maxDisk: 0,
    actions: 1,
    peak: undefined,
    operators: [],
    ...changes,
  };
}

function quotaPart(part: number): number {
  return Math.trunc(QUOTA * part);
}

function act(action: ActionEvent['action'], changes: Partial<ActionEvent> = {}): ActionEvent {
  return {
    ...NAME,
    atUs: 2_000_000,
    action,
    consumed: 17 * MIB,
    quota: QUOTA,
    tokensLeft: undefined,
    isIdle: false,
    forServer: false,
    untried: [],
    crossedFrom: quotaPart(0.9),
    crossedBy: MIB,
    ...changes,
  };
}

function tokens(action: 'rate-limit' | 'delegate', tokensLeft: number): ActionEvent {
  return act(action, { tokensLeft });
}

const IN_ORDER = [
  tokens('rate-limit', 3),
  tokens('rate-limit', 2),
  tokens('delegate', 1),
  act('spill'),
  act('cancel'),
];

function results(changes: Partial<QuotaEvidence>): CheckResult[] {
  const evidence: QuotaEvidence = {
    version: 'v5.5.0-nightly',
    measured: 40,
    actions: IN_ORDER,
    panics: [],
    statements: [statement()],
    picks: [],
    neglects: [],
    audit: new MemoryAuditor(),
    ...changes,
  };
  const atOnce = checkerOf(evidence).results(evidence);
  // Every example also shows that a long run, which checks in batches, gets the same results.
  const batched = checkerOf(evidence);
  for (let seconds = 0; seconds < 9000; seconds += seconds < 400 ? 1 : 600) {
    batched.settle(seconds * 1_000_000);
  }
  expect(batched.pending.statements).toEqual([]);
  expect(batched.results(evidence)).toEqual(atOnce);
  return atOnce;
}

function checkerOf(evidence: QuotaEvidence): QuotaChecker {
  const checker = new QuotaChecker(evidence);
  const { pending } = checker;
  pending.statements.push(...evidence.statements);
  pending.actions.push(...evidence.actions);
  pending.panics.push(...evidence.panics);
  pending.picks.push(...evidence.picks);
  pending.neglects.push(...evidence.neglects);
  return checker;
}

/** Verdict of a check with its cause, or `valid`. */
function outcomeOf(name: string, changes: Partial<QuotaEvidence>): string {
  const result = results(changes).find((one) => one.name === `quota.${name}`);
  if (result === undefined) throw new Error(`there is no check ${name}`);
  return result.verdict === 'valid' ? 'valid' : `${result.verdict}: ${result.cause}`;
}

describe('the contract of a quota', () => {
  it('is satisfied by a statement that degrades step by step and is cancelled cleanly', () => {
    expect(results({}).map(({ verdict }) => verdict)).toEqual(Array(9).fill('valid'));
    expect(results({})[0]).toMatchObject({ examined: 1, unit: 'pressured statement' });
  });

  it('is exercised only for leaks where no statement exceeds its quota', () => {
    const found = results({ actions: [], statements: [] });
    expect(found.map(({ verdict }) => verdict)).toEqual(Array(9).fill('valid'));
    expect(found.filter(({ examined }) => examined > 0)).toMatchObject([
      { name: 'quota.no-leak', examined: 40 },
    ]);
  });

  it('is unknown where no statement was measured', () => {
    const found = results({ measured: 0, actions: [], statements: [] });
    expect(new Set(found.map(({ verdict }) => verdict))).toEqual(new Set(['unknown']));
  });
});

function panic(errorCode: number, errorText: string): PanicEvent {
  const message = 'copIteratorWork meet panic';
  return { ...NAME, atUs: 5_000_000, message, errorCode, errorText };
}

describe('no panic', () => {
  it('is violated by a worker that panics, even if the panic is recovered', () => {
    const [first] = results({ panics: [panic(1105, OLD_TEXT)] });
    expect(first?.atUs).toBe(5_000_000);
    expect(first?.cause).toBe(
      'tidb-0, connection 103: exceeding the memory quota caused a panic: ' +
        '"Out Of Memory Quota!"',
    );
  });

  it('accepts and counts the known panic if it is expected, and no other', () => {
    const known = { expectsKnownPanic: true, panics: [panic(1105, OLD_TEXT)] };
    const note = '1 statement ended in the known panic of v5.5.0-nightly';
    expect(results(known)[0]).toMatchObject({ verdict: 'valid', note });
    const others: Partial<QuotaEvidence>[] = [
      { version: 'v8.5.0' },
      { panics: [panic(1105, 'runtime error: index out of range')] },
      { panics: [panic(1105, 'Out Of Memory Quota![conn_id=7]')] },
      { actions: [] },
    ];
    for (const other of others) {
      expect(outcomeOf('no-panic', { ...known, ...other })).toMatch(/^invalid: .* panic: /);
    }
  });

  it('is satisfied by workers that stop with a typed error, or because a disk is full', () => {
    expect(outcomeOf('no-panic', { panics: [panic(8175, NEW_TEXT)] })).toBe('valid');
    const full = panic(1105, 'Out Of Quota For Local Temporary Space!');
    expect(outcomeOf('no-panic', { panics: [full] })).toBe('valid');
    expect(outcomeOf('no-panic', { panics: [panic(1105, NEW_TEXT)], version: 'v8.5.0' })).toContain(
      'caused a panic',
    );
  });

  it('is violated by a lost connection', () => {
    const statements = [statement({ errorCode: undefined, errorText: 'the connection broke' })];
    expect(outcomeOf('no-panic', { statements })).toContain(
      'closed the connection: the connection broke',
    );
  });
});

describe('order', () => {
  it('is violated if the quota is exceeded and no action takes effect', () => {
    const statements = [statement({ neglects: 1 })];
    expect(outcomeOf('order', { statements })).toContain(
      'reached 106 % of its 16.0 MiB quota before it was cancelled',
    );
    expect(outcomeOf('order', { statements, actions: [] })).toContain(
      'quota with no quota action in effect',
    );
  });

  const broken: readonly [title: string, actions: readonly ActionEvent[], cause: string][] = [
    [
      'a cancellation while a reader still has tokens',
      [act('cancel', { untried: [{ action: 'rate-limit', bytes: undefined }] })],
      'cancelled before trying rate-limit at this breach',
    ],
    [
      'a cancellation while rows are being spilled',
      [act('spill'), act('cancel', { untried: [{ action: 'spill', bytes: undefined }] })],
      'cancelled before trying spill at this breach',
    ],
    [
      'a rate limit that delegates with tokens left',
      [tokens('rate-limit', 3), tokens('delegate', 2)],
      'the rate limit delegated to the next action with 2 tokens left',
    ],
    [
      'a rate limit that destroys the last token',
      [tokens('rate-limit', 1)],
      "the rate limit destroyed a table reader's last token",
    ],
  ];

  it.each(broken)('is violated by %s', (_title, actions, cause) => {
    expect(outcomeOf('order', { actions })).toBe(`invalid: tidb-0, connection 103: ${cause}`);
  });

  it('allows the spill of an allocation that was already waiting at the cancellation', () => {
    const actions = [act('cancel'), { ...act('spill'), wasQueued: true }];
    expect(outcomeOf('order', { actions, version: 'v8.5.0' })).toBe('valid');
  });

  it('is violated by a spill after the cancellation, once that stops all workers', () => {
    const actions = [act('cancel'), act('spill')];
    expect(outcomeOf('order', { actions, version: 'v8.5.0' })).toContain('spill after the');
    expect(outcomeOf('order', { actions, version: 'v6.5.0' })).toBe('valid');
  });

  it('ignores the actions of another statement of the connection', () => {
    const actions = [...IN_ORDER, act('spill', { beganUs: 20_000_000 })];
    expect(outcomeOf('order', { actions, version: 'v8.5.0' })).toBe('valid');
  });

  it('does not apply to the server limit, which throttles no reader', () => {
    const untried: ActionEvent['untried'] = [{ action: 'rate-limit', bytes: undefined }];
    const actions = [act('cancel', { untried, forServer: true })];
    expect(outcomeOf('order', { actions })).toBe('valid');
  });
});

describe('a clean cancellation', () => {
  it('has the typed error from v7.6, and error 1105 before', () => {
    const typed = [statement({ errorCode: 8175, errorText: NEW_TEXT })];
    expect(outcomeOf('clean-cancel', { statements: typed, version: 'v8.5.0' })).toBe('valid');
    expect(outcomeOf('clean-cancel', { statements: typed })).toContain('cancelled with error 8175');
    expect(outcomeOf('clean-cancel', { version: 'v8.5.0' })).toMatch(
      / with error 1105 instead of 8175$/,
    );
  });

  it('names its own connection', () => {
    const statements = [statement({ errorText: 'Out Of Memory Quota![conn_id=7]' })];
    expect(outcomeOf('clean-cancel', { statements })).toContain('another error or connection');
  });

  it('returns an error, not a result', () => {
    const statements = [statement({ errorCode: undefined, errorText: undefined })];
    expect(outcomeOf('clean-cancel', { statements })).toContain('no error was sent: it succeeded');
  });

  it('may return a result that did not need the cancelled worker', () => {
    const succeeded = { errorCode: undefined, errorText: undefined };
    const statements = [statement({ ...succeeded, isCancellationUnread: true })];
    expect(outcomeOf('clean-cancel', { statements })).toBe('valid');
  });

  it('leaves the transaction open', () => {
    const statements = [statement({ inTransaction: { before: true, after: false } })];
    expect(outcomeOf('clean-cancel', { statements })).toContain('also ended its transaction');
  });

  it.each([
    [1317, { killCode: 1317 }],
    [3024, { killCode: 3024 }],
    [1205, { isCancellationUnread: true }],
  ])('may end with error %i only if that came first', (errorCode, cameFirst) => {
    const failed = { errorCode, errorText: 'interrupted' };
    const statements = [statement({ ...failed, ...cameFirst })];
    expect(outcomeOf('clean-cancel', { statements })).toBe('valid');
    expect(outcomeOf('clean-cancel', { statements: [statement(failed)] })).toContain('instead of');
  });
});

describe('no leak', () => {
  it('is violated by a leaked request or file', () => {
    const statements = [statement({ left: { ...statement({}).left, requests: 1, files: 2 } })];
    expect(outcomeOf('no-leak', { statements })).toContain('leaked 2 temporary files: select sum');
    const asking = [statement({ left: { ...statement({}).left, requests: 1 } })];
    expect(outcomeOf('no-leak', { statements: asking })).toContain('leaked 1 request: select sum');
  });

  it('is violated by a token that a reader never returns', () => {
    const statements = [statement({ left: { ...statement({}).left, tokens: 1 } })];
    expect(outcomeOf('no-leak', { statements })).toContain(
      "leaked 1 token of a table reader's rate limit",
    );
  });

  it('is violated by rows that are spilled although they fit in memory', () => {
    const statements = [statement({ left: { ...statement({}).left, unasked: 7 } })];
    expect(outcomeOf('no-leak', { statements })).toContain('spilled 7 rows without a spill action');
  });
});

describe('the memory audit', () => {
  function audited(audit: MemoryAuditor): CheckResult | undefined {
    return results({ audit }).find(({ name }) => name === 'quota.audit');
  }

  it('reports a failure with its statement and figures, even if the statement never ended', () => {
    const audit = new MemoryAuditor();
    const facts = { expected: '900 bytes', observed: '0 bytes' };
    const running = {
      now: { ...NAME, connection: 7, atUs: 5 },
      sql: 'SELECT 1',
    } as AuditedStatement;
    audit.failed(running, { ...facts, rule: 'quota.audit.held', text: 'Sort_3 held more' });
    expect(audited(audit)).toMatchObject({
      verdict: 'invalid',
      cause: 'tidb-0, connection 7: Sort_3 held more: SELECT ?',
      evidence: { ...facts, subRule: 'quota.audit.held', statement: { sql: 'SELECT 1' } },
    });
  });

  it('counts its comparisons, and says what it has left out', () => {
    const audit = new MemoryAuditor();
    audit.compared('sort');
    audit.compared('file');
    audit.opened('window-partition');
    expect(audited(audit)).toMatchObject({
      verdict: 'valid',
      examined: 2,
      note: 'not tracked, as in TiDB: the partitions of a Window',
    });
  });
});

describe('no needless cancellation', () => {
  it('is violated if an operator could have spilled enough', () => {
    const untried: ActionEvent['untried'] = [{ action: 'agg-spill', bytes: 2 * MIB }];
    const actions = [act('cancel', { untried })];
    expect(outcomeOf('no-needless-cancel', { actions })).toBe(
      'invalid: tidb-0, connection 103: cancelled although agg-spill could have released 2.0 MiB ' +
        '(17.0 MiB tracked, quota 16.0 MiB): select sum(balance) from t',
    );
  });

  it('is satisfied if spilling would not have been enough', () => {
    const untried: ActionEvent['untried'] = [{ action: 'agg-spill', bytes: MIB }];
    expect(outcomeOf('no-needless-cancel', { actions: [act('cancel', { untried })] })).toBe(
      'valid',
    );
  });

  it('is satisfied from v6.4 if one allocation crossed both the soft and the hard limit', () => {
    const untried: ActionEvent['untried'] = [{ action: 'agg-spill', bytes: 9 * MIB }];
    const statements = [statement({ errorCode: 8175, errorText: NEW_TEXT })];
    const outcomeOnV85 = (part: number, by = MIB): string => {
      const crossing = { crossedFrom: quotaPart(part), crossedBy: by };
      const actions = [act('cancel', { untried, ...crossing })];
      return outcomeOf('no-needless-cancel', { actions, statements, version: 'v8.5.0' });
    };
    expect(outcomeOnV85(0.79)).toBe('valid');
    // The same allocation made the aggregation large enough to spill.
    expect(outcomeOnV85(0.81, 6 * MIB)).toBe('valid');
    expect(outcomeOnV85(0.81)).toContain(
      'cancelled although agg-spill could have released 9.0 MiB',
    );
    const actions = [act('cancel', { untried, crossedFrom: quotaPart(0.79) })];
    expect(outcomeOf('no-needless-cancel', { actions })).toContain('cancelled although agg-spill');
  });

  it('is violated by a cancellation below the quota', () => {
    const actions = [act('cancel', { consumed: 15 * MIB })];
    expect(outcomeOf('no-needless-cancel', { actions })).toContain('cancelled below its quota');
  });

  it('is satisfied if a waiting worker is cancelled after its statement has failed', () => {
    const actions = [act('cancel', { consumed: 0 })];
    const statements = [statement({ errorText: 'Out Of Quota For Local Temporary Space!' })];
    expect(outcomeOf('no-needless-cancel', { actions, statements })).toBe('valid');
  });
});

describe('temporary storage', () => {
  it('is violated by a statement that keeps writing after its node reached the disk quota', () => {
    const statements = [statement({ lateWrites: 3 })];
    expect(outcomeOf('tmp-storage', { statements })).toBe(
      'invalid: tidb-0, connection 103: made 3 more writes to temporary files after reaching ' +
        'tmp-storage-quota: select sum(balance) from t',
    );
  });
});

describe('the server memory limit', () => {
  const text =
    'Your query has been cancelled due to exceeding the allowed memory limit for the tidb-server ' +
    'instance and this query is currently using the most memory. Please try narrowing your query ' +
    'scope or increase the tidb_server_memory_limit limit and try again.[conn=103]';

  function pick(changes: Partial<PickEvent> = {}): PickEvent {
    return {
      ...NAME,
      atUs: 3_000_000,
      heap: 65 * MIB,
      limit: 64 * MIB,
      least: 2 * MIB,
      consumed: 14 * MIB,
      peak: 17 * MIB,
      statementPeak: 17 * MIB,
      rival: 16 * MIB,
      ...changes,
    };
  }

  function victim(changes: Partial<StatementEvent> = {}): StatementEvent {
    return statement({ picked: true, errorCode: 8176, errorText: text, ...changes });
  }

  function checkLimit(changes: Partial<QuotaEvidence>): string {
    const statements = [victim()];
    const now = { version: 'v8.5.0', actions: [], statements, picks: [pick()] };
    return outcomeOf('server-limit', { ...now, ...changes });
  }

  it('is satisfied if the largest session is killed with the right error', () => {
    expect(checkLimit({})).toBe('valid');
  });

  it('is violated by a victim that is not the largest, or is too small', () => {
    expect(checkLimit({ picks: [pick({ rival: 18 * MIB })] })).toContain("another's was 18.0 MiB");
    expect(checkLimit({ picks: [pick({ consumed: MIB })] })).toContain(
      'less than the minimum of 2.0 MiB',
    );
  });

  it('is violated by a victim that grows and still succeeds', () => {
    const succeeded = { errorCode: undefined, errorText: undefined };
    expect(checkLimit({ statements: [victim(succeeded)] })).toBe('valid');
    expect(checkLimit({ statements: [victim({ ...succeeded, grewPicked: true })] })).toContain(
      'allocated memory after the server memory limit had killed it, and still succeeded',
    );
  });

  it('lets a victim succeed if the kill stopped a scan that it no longer read', () => {
    const succeeded = { errorCode: undefined, errorText: undefined, grewPicked: true };
    const unread = victim({ ...succeeded, isCancellationUnread: true });
    expect(checkLimit({ statements: [unread] })).toBe('valid');
  });

  it('lets a victim end in a deadlock only if it has not allocated since', () => {
    const refused = { errorCode: 1213, errorText: 'Deadlock found when trying to get lock' };
    expect(checkLimit({ statements: [victim(refused)] })).toBe('valid');
    expect(checkLimit({ statements: [victim({ ...refused, grewPicked: true })] })).toContain(
      'error 1213 instead of 8176',
    );
  });

  it('lets a victim reach the lock retry limit only if it has not allocated since', () => {
    const refused = { errorCode: 1105, errorText: 'pessimistic lock retry limit reached' };
    expect(checkLimit({ statements: [victim(refused)] })).toBe('valid');
    expect(checkLimit({ statements: [victim({ ...refused, grewPicked: true })] })).toContain(
      '1105',
    );
  });

  it('may kill a session that has shrunk, before v8', () => {
    const statements = [victim({ errorCode: 1105, errorText: OLD_TEXT })];
    const picks = [pick({ consumed: MIB })];
    expect(checkLimit({ version: 'v6.5.0', statements, picks })).toBe('valid');
  });

  it('is violated by a second victim while the first one has not ended', () => {
    const second = { ...pick(), connection: 104, beganUs: 2_000_000 };
    expect(checkLimit({ picks: [pick(), { ...second, atUs: 8_000_000 }] })).toContain(
      'while connection',
    );
    expect(checkLimit({ picks: [pick(), { ...second, atUs: 9_000_000 }] })).toBe('valid');
    const late = [victim({ endedUs: 99_000_000 })];
    const given = { statements: late, picks: [pick(), { ...second, atUs: 63_000_000 }] };
    expect(checkLimit(given)).toBe('valid');
  });

  it('is violated by a victim that grows by more than the work in flight', () => {
    expect(checkLimit({ statements: [victim({ maxConsumed: 18 * MIB })] })).toContain(
      'kept growing',
    );
  });

  it('allows one allocation for each parallel worker, and no more', () => {
    const inFlight = { answers: 0, largestAnswer: 0, operators: 4, workers: 7, largestCharge: MIB };
    const grownBy = (bytes: number): string =>
      checkLimit({ statements: [victim({ inFlight, maxConsumed: pick().consumed + bytes })] });
    expect(grownBy(7 * MIB)).toBe('valid');
    expect(grownBy(7 * MIB + 1)).toContain('kept growing');
  });

  it('does not take a peak from before the kill for growth', () => {
    const statements = [victim({ maxConsumed: 30 * MIB })];
    expect(checkLimit({ statements, picks: [pick({ statementPeak: 30 * MIB })] })).toBe('valid');
  });

  it('lets a victim grow on v6.5 if the last action only logs', () => {
    const grown = victim({ maxConsumed: 18 * MIB, errorCode: undefined, errorText: undefined });
    const logged = { statements: [grown], actions: [act('log')] };
    expect(checkLimit({ ...logged, version: 'v6.5.0' })).toBe('valid');
    expect(checkLimit({ ...logged, version: 'v6.5.0', actions: [] })).toContain('kept growing');
    expect(checkLimit(logged)).toContain('kept growing');
  });

  it('is violated by a victim that gets another error, or loses its transaction', () => {
    const other = [victim({ errorText: OLD_TEXT, errorCode: 1105 })];
    expect(checkLimit({ statements: other })).toContain('cancelled with error 1105');
    const lost = [victim({ inTransaction: { before: true, after: false } })];
    expect(checkLimit({ statements: lost })).toContain('also ended its transaction');
    const ended = [victim({ errorCode: undefined, errorText: undefined })];
    expect(checkLimit({ statements: ended })).toBe('valid');
  });

  it('is violated by a node that stays above it', () => {
    const neglect = { node: 'tidb-0', fromUs: 3_000_000, limit: 64 * MIB, heap: 70 * MIB };
    expect(checkLimit({ neglects: [{ ...neglect, untilUs: 3_300_000 }] })).toBe('valid');
    expect(checkLimit({ neglects: [{ ...neglect, untilUs: 5_500_000 }] })).toBe(
      'invalid: tidb-0: used up to 70.0 MiB with a limit of 64.0 MiB, ' +
        'but killed no session for 2.5 s',
    );
  });
});
