import { describe, expect, it } from 'vitest';
import type {
  ActionEvent,
  PanicEvent,
  PickEvent,
  StatementEvent,
} from '../../cluster/tidb/index.ts';
import type { CheckResult } from '../checker.ts';
import { checkQuota } from './quota.ts';
import type { QuotaEvidence } from './quota-evidence.ts';

const MIB = 2 ** 20;
const QUOTA = 16 * MIB;
const NAME = { node: 'tidb-0', connection: 103, beganUs: 1_000_000 };
const OLD_TEXT = 'Out Of Memory Quota![conn_id=103]';
const NEW_TEXT =
  'Your query has been cancelled due to exceeding the allowed memory limit for a single SQL ' +
  'query. Please try narrowing your query scope or increase the tidb_mem_quota_query limit and ' +
  'try again.[conn=103]';

/** A statement that came a little over its quota and was cancelled, as it should be. */
function statement(changes: Partial<StatementEvent> = {}): StatementEvent {
  return {
    ...NAME,
    endedUs: 9_000_000,
    sql: '\nselect sum(balance)\n  from t',
    maxConsumed: 17 * MIB,
    heldBefore: 0,
    quota: QUOTA,
    errorCode: 1105,
    errorText: OLD_TEXT,
    picked: false,
    grewPicked: false,
    inTransaction: { before: true, after: true },
    inFlight: { answers: 2, largestAnswer: MIB, operators: 4, workers: 4, largestCharge: MIB / 4 },
    lateWrites: 0,
    left: { requests: 0, files: 0, tokens: 0, uncharged: 0, unasked: 0 },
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
  ...[3, 2].map((left) => tokens('rate-limit', left)),
  tokens('delegate', 1),
  act('spill'),
  act('cancel'),
];

function results(changes: Partial<QuotaEvidence>): CheckResult[] {
  return checkQuota({
    version: 'v5.5.0-nightly',
    measured: 40,
    actions: IN_ORDER,
    panics: [],
    statements: [statement()],
    picks: [],
    neglects: [],
    ...changes,
  });
}

/** Verdict of a check with its cause, or `valid`. */
function said(name: string, changes: Partial<QuotaEvidence>): string {
  const result = results(changes).find((one) => one.name === `quota.${name}`);
  if (result === undefined) throw new Error(`there is no check ${name}`);
  return result.verdict === 'valid' ? 'valid' : `${result.verdict}: ${result.cause}`;
}

describe('the contract of a quota', () => {
  it('is kept by a statement that gives way step by step and is cancelled cleanly', () => {
    expect(results({}).map(({ verdict }) => verdict)).toEqual(Array(8).fill('valid'));
    expect(results({})[0]).toMatchObject({ examined: 1, unit: 'quota breach' });
  });

  it('is exercised only for leaks where no statement exceeds its quota', () => {
    const found = results({ actions: [], statements: [] });
    expect(found.map(({ verdict }) => verdict)).toEqual(Array(8).fill('valid'));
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
  it('is broken by a worker that ends by one, recovered or not', () => {
    const [first] = results({ panics: [panic(1105, OLD_TEXT)] });
    expect(first?.atUs).toBe(5_000_000);
    expect(first?.cause).toBe(
      'tidb-0, connection 103: a quota ended a worker by a panic, ' +
        'logged as "copIteratorWork meet panic"',
    );
  });

  it('is kept by workers that stop with a typed error, or because a disk is full', () => {
    expect(said('no-panic', { panics: [panic(8175, NEW_TEXT)] })).toBe('valid');
    const full = panic(1105, 'Out Of Quota For Local Temporary Space!');
    expect(said('no-panic', { panics: [full] })).toBe('valid');
    expect(said('no-panic', { panics: [panic(1105, NEW_TEXT)] })).toContain('by a panic');
  });

  it('is broken by a connection that is lost', () => {
    const statements = [statement({ errorCode: undefined, errorText: 'the connection broke' })];
    expect(said('no-panic', { statements })).toContain('lost the connection: the connection broke');
  });
});

describe('order', () => {
  it('is broken where the quota is exceeded and no action does anything', () => {
    const statements = [statement({ neglects: 1 })];
    expect(said('order', { statements })).toContain('over its quota, and no action did anything');
  });

  const broken: readonly [title: string, actions: readonly ActionEvent[], cause: string][] = [
    [
      'a cancel while a reader has tokens to give up',
      [act('cancel', { untried: [{ action: 'rate-limit', bytes: undefined }] })],
      'cancelled while it could still try rate-limit',
    ],
    [
      'a cancel while rows are being written to disk',
      [act('spill'), act('cancel', { untried: [{ action: 'spill', bytes: undefined }] })],
      'cancelled while it could still try spill',
    ],
    [
      'a reader that passes on with tokens left',
      [tokens('rate-limit', 3), tokens('delegate', 2)],
      'a reader passes on with 2 tokens left',
    ],
    [
      'a reader that gives up its last token',
      [tokens('rate-limit', 1)],
      'a reader is to give up its last token',
    ],
    [
      'a spill after the cancel',
      [act('cancel'), act('spill')],
      'spill after the statement was cancelled',
    ],
  ];

  it.each(broken)('is broken by %s', (_title, actions, cause) => {
    expect(said('order', { actions })).toBe(`invalid: tidb-0, connection 103: ${cause}`);
  });

  it('ignores the actions of another statement of the connection', () => {
    const later = act('spill', { beganUs: 20_000_000 });
    expect(said('order', { actions: [...IN_ORDER, later] })).toBe('valid');
  });

  it('leaves the server alone, which asks no reader to slow down', () => {
    const untried: ActionEvent['untried'] = [{ action: 'rate-limit', bytes: undefined }];
    const actions = [act('cancel', { untried, forServer: true })];
    expect(said('order', { actions })).toBe('valid');
  });
});

describe('overshoot', () => {
  const actions = [act('spill'), act('cancel')];

  it('may be the awaited answers and one charge of each operator', () => {
    const statements = [statement({ maxConsumed: 19 * MIB })];
    expect(said('overshoot', { statements, actions })).toBe('valid');
  });

  it('is not bounded while a rate limit holds the other actions back', () => {
    const statements = [statement({ maxConsumed: 99 * MIB })];
    expect(said('overshoot', { statements })).toBe('valid');
    const result = results({ statements }).find(({ name }) => name === 'quota.overshoot');
    expect(result?.note).toMatch(/^1 statement not checked/);
  });

  it('may not be a byte more', () => {
    const statements = [statement({ maxConsumed: 19 * MIB + 1 })];
    expect(said('overshoot', { statements, actions })).toBe(
      'invalid: tidb-0, connection 103: held 19.0 MiB, 118 % of its quota of 16.0 MiB; work ' +
        'already under way allows 118 % (answers awaited: 2 of up to 1.0 MiB; workers: 4, ' +
        'each in one charge of up to 256.0 KiB)',
    );
  });

  it('is allowed where exceeding is only logged, without a quota, and by single steps', () => {
    const inFlight = { ...statement().inFlight, largestCharge: QUOTA };
    const tiny = [statement({ maxConsumed: 99 * MIB, inFlight })];
    expect(said('overshoot', { statements: tiny })).toBe('valid');
    const logged = [statement({ maxConsumed: 99 * MIB, errorCode: undefined })];
    expect(said('overshoot', { statements: logged, actions: [act('log')] })).toBe('valid');
    const free = [statement({ maxConsumed: 99 * MIB, quota: 0 })];
    expect(said('overshoot', { statements: free, actions: [] })).toBe('valid');
  });
});

describe('a clean cancel', () => {
  it('has the typed error from v7.6 on, and the older one before', () => {
    const typed = [statement({ errorCode: 8175, errorText: NEW_TEXT })];
    expect(said('clean-cancel', { statements: typed, version: 'v8.5.0' })).toBe('valid');
    expect(said('clean-cancel', { statements: typed })).toContain('cancelled with error 8175');
    expect(said('clean-cancel', { version: 'v8.5.0' })).toMatch(
      / with error 1105 instead of 8175$/,
    );
  });

  it('names its own connection', () => {
    const statements = [statement({ errorText: 'Out Of Memory Quota![conn_id=7]' })];
    expect(said('clean-cancel', { statements })).toContain('another error or connection');
  });

  it('is an error, not an answer', () => {
    const statements = [statement({ errorCode: undefined, errorText: undefined })];
    expect(said('clean-cancel', { statements })).toContain('answered as if nothing had happened');
  });

  it('leaves the transaction open', () => {
    const statements = [statement({ inTransaction: { before: true, after: false } })];
    expect(said('clean-cancel', { statements })).toContain('its transaction was ended with it');
  });

  it('may lose the race against KILL', () => {
    const statements = [statement({ errorCode: 1317, errorText: 'interrupted' })];
    expect(said('clean-cancel', { statements })).toBe('valid');
  });
});

describe('no leak', () => {
  it('is broken by a request or a file that is left', () => {
    const statements = [statement({ left: { ...statement({}).left, requests: 1, files: 2 } })];
    expect(said('no-leak', { statements })).toContain(
      'left 1 request and 2 temporary files behind: select sum',
    );
  });

  it('is broken by a token that a reader keeps to its end', () => {
    const statements = [statement({ left: { ...statement({}).left, tokens: 1 } })];
    expect(said('no-leak', { statements })).toContain('left 1 token behind');
  });

  it('is broken by rows on disk for which there was room in memory', () => {
    const statements = [statement({ left: { ...statement({}).left, unasked: 7 } })];
    expect(said('no-leak', { statements })).toContain('wrote 7 rows to disk unasked');
  });

  it('is broken by bytes that an operator held and did not charge', () => {
    const statements = [statement({ left: { ...statement({}).left, uncharged: 2048 } })];
    expect(said('no-leak', { statements })).toContain('had charged 2.0 KiB too little or too much');
  });
});

describe('no needless cancel', () => {
  it('is broken where an operator could have spilled enough', () => {
    const untried: ActionEvent['untried'] = [{ action: 'agg-spill', bytes: 2 * MIB }];
    const actions = [act('cancel', { untried })];
    expect(said('no-needless-cancel', { actions })).toBe(
      'invalid: tidb-0, connection 103: cancelled though agg-spill could have given back 2.0 MiB ' +
        '(17.0 MiB held, quota 16.0 MiB): select sum(balance) from t',
    );
  });

  it('is kept where spilling would not have been enough', () => {
    const untried: ActionEvent['untried'] = [{ action: 'agg-spill', bytes: MIB }];
    expect(said('no-needless-cancel', { actions: [act('cancel', { untried })] })).toBe('valid');
  });

  it('is kept, from v6.4 on, where one charge leapt over the limit at which it would spill', () => {
    const untried: ActionEvent['untried'] = [{ action: 'agg-spill', bytes: 9 * MIB }];
    const statements = [statement({ errorCode: 8175, errorText: NEW_TEXT })];
    const said85 = (part: number, by = MIB): string => {
      const crossing = { crossedFrom: quotaPart(part), crossedBy: by };
      const actions = [act('cancel', { untried, ...crossing })];
      return said('no-needless-cancel', { actions, statements, version: 'v8.5.0' });
    };
    expect(said85(0.79)).toBe('valid');
    // It became worth it with that very charge.
    expect(said85(0.81, 6 * MIB)).toBe('valid');
    expect(said85(0.81)).toContain('cancelled though agg-spill could have given back 9.0 MiB');
    const actions = [act('cancel', { untried, crossedFrom: quotaPart(0.79) })];
    expect(said('no-needless-cancel', { actions })).toContain('cancelled though agg-spill');
  });

  it('is broken by a cancel below the quota', () => {
    const actions = [act('cancel', { consumed: 15 * MIB })];
    expect(said('no-needless-cancel', { actions })).toContain('cancelled below its quota');
  });
});

describe('temporary storage', () => {
  it('is broken by a statement that writes on though its node’s files are at the quota', () => {
    const statements = [statement({ lateWrites: 3 })];
    expect(said('tmp-storage', { statements })).toBe(
      'invalid: tidb-0, connection 103: wrote to its files 3 times more after they had come to ' +
        'tmp-storage-quota: select sum(balance) from t',
    );
  });
});

describe('the limit of the server', () => {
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
      exempt: false,
      rival: 16 * MIB,
      ...changes,
    };
  }

  function victim(changes: Partial<StatementEvent> = {}): StatementEvent {
    return statement({ picked: true, errorCode: 8176, errorText: text, ...changes });
  }

  function judged(changes: Partial<QuotaEvidence>): string {
    const statements = [victim()];
    const now = { version: 'v8.5.0', actions: [], statements, picks: [pick()] };
    return said('server-limit', { ...now, ...changes });
  }

  it('is kept where the largest session is ended, and told why', () => {
    expect(judged({})).toBe('valid');
  });

  it('is broken by a victim that another is larger than, that is small, or that is spared', () => {
    expect(judged({ picks: [pick({ rival: 18 * MIB })] })).toContain('another 18.0 MiB');
    expect(judged({ picks: [pick({ consumed: MIB })] })).toContain('less than 2.0 MiB');
    expect(judged({ picks: [pick({ exempt: true })] })).toContain('though it is exempt');
  });

  it('is broken by a victim that grows and is answered', () => {
    const answered = { errorCode: undefined, errorText: undefined };
    expect(judged({ statements: [victim(answered)] })).toBe('valid');
    expect(judged({ statements: [victim({ ...answered, grewPicked: true })] })).toContain(
      'grew after the server limit had picked it, and was answered',
    );
  });

  it('may meet a session that has shrunk, before v8', () => {
    const statements = [victim({ errorCode: 1105, errorText: OLD_TEXT })];
    const picks = [pick({ consumed: MIB })];
    expect(judged({ version: 'v6.5.0', statements, picks })).toBe('valid');
  });

  it('is broken by a second victim while the first one has not ended', () => {
    const second = { ...pick(), connection: 104, beganUs: 2_000_000 };
    expect(judged({ picks: [pick(), { ...second, atUs: 8_000_000 }] })).toContain(
      'while connection',
    );
    expect(judged({ picks: [pick(), { ...second, atUs: 9_000_000 }] })).toBe('valid');
    const late = [victim({ endedUs: 99_000_000 })];
    const given = { statements: late, picks: [pick(), { ...second, atUs: 63_000_000 }] };
    expect(judged(given)).toBe('valid');
  });

  it('is broken by a victim that goes on growing beyond the work under way', () => {
    expect(judged({ statements: [victim({ maxConsumed: 18 * MIB })] })).toContain(
      'went on growing',
    );
  });

  it('is broken by a victim that is told something else, or loses its transaction', () => {
    const other = [victim({ errorText: OLD_TEXT, errorCode: 1105 })];
    expect(judged({ statements: other })).toContain('cancelled with error 1105');
    const lost = [victim({ inTransaction: { before: true, after: false } })];
    expect(judged({ statements: lost })).toContain('its transaction was ended with it');
    const ended = [victim({ errorCode: undefined, errorText: undefined })];
    expect(judged({ statements: ended })).toBe('valid');
  });

  it('is broken by a node that is left above it', () => {
    const neglect = { node: 'tidb-0', fromUs: 3_000_000, limit: 64 * MIB, heap: 70 * MIB };
    expect(judged({ neglects: [{ ...neglect, untilUs: 3_300_000 }] })).toBe('valid');
    expect(judged({ neglects: [{ ...neglect, untilUs: 5_500_000 }] })).toBe(
      'invalid: tidb-0: held up to 70.0 MiB, its limit is 64.0 MiB, ' +
        'and for 2.5 s no session was ended for it',
    );
  });
});
