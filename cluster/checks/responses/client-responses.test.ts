import { describe, expect, test } from 'vitest';
import { throwingContext } from '../../../testing/txn/assertions.ts';
import { keyOf } from '../../../testing/txn/kv-cluster.ts';
import type { PrewriteRequest } from '../../mvcc/request.ts';
import { MAX_TS } from '../../shared/timestamp.ts';
import type { ReportedOutcome } from '../../tidb/index.ts';
import { TxnMemBuffer } from '../../tidb/txn/mem-buffer.ts';
import type { KvReply, KvRequestBody } from '../../tikv/request.ts';
import { ClientResponses } from './client-responses.ts';

const [A, B] = [keyOf('a'), keyOf('b')];

type Step = readonly [KvRequestBody, KvReply | 'lost'];

function prewrite(more: Partial<PrewriteRequest> = {}, key = A): PrewriteRequest {
  const mutations = [{ op: 'put', key, value: [1], pessimisticLock: false }] as const;
  const times = { startTs: 10, forUpdateTs: 0, minCommitTs: 11, ttlMs: 3000 };
  return { kind: 'prewrite', mutations, primary: A, txnSize: 1, isRetry: false, ...times, ...more };
}

function prewritten(minCommitTs = 0): KvReply {
  return { body: { kind: 'prewrite', errors: [], minCommitTs, onePcCommitTs: 0 } };
}

const COMMIT = { kind: 'commit', keys: [A], startTs: 10, commitTs: 20 } as const;
const ASYNC = prewrite({ secondaries: [] });
const PREWRITTEN: Step = [prewrite(), prewritten()];
const COMMITTED: Step = [COMMIT, { body: { kind: 'commit', errors: [] } }];
const NOT_FOUND = { kind: 'TxnLockNotFound', key: A, startTs: 10 } as const;
const REFUSED: Step = [COMMIT, { body: { kind: 'commit', errors: [NOT_FOUND] } }];
const MOVED: KvReply = { regionError: { kind: 'RegionNotFound' } };

/** A transaction that writes `a`. PD's newest timestamp is 15, and 20 from its commit on. */
function play(steps: readonly Step[], reported: ReportedOutcome): () => void {
  return () => {
    let newestTs = 15;
    const client = new ClientResponses(throwingContext(undefined, () => newestTs));
    const buffer = new TxnMemBuffer();
    buffer.put(A, [1], false);
    client.began(10);
    for (const [body, reply] of steps) {
      if (body.kind === 'commit') newestTs = 20;
      client.sent(body)?.ended(reply === 'lost' ? undefined : reply);
    }
    client.ended({ startTs: 10, pessimistic: false, buffer }, reported);
  };
}

describe('a client must follow the commit protocol', () => {
  test.each<[says: string, Step[]]>([
    ['with 1 of its 2 keys prewritten', [[prewrite({ txnSize: 2 }), prewritten()], COMMITTED]],
    ['of its async commit lists 2', [[prewrite({ secondaries: [B] }), prewritten(20)]]],
    ['in one phase with 1 of its 2 keys', [[prewrite({ txnSize: 2, tryOnePc: true }), 'lost']]],
    ['also named t(a) as its primary key', [PREWRITTEN, [prewrite({ primary: B }, B), 'lost']]],
    ['resent a prewrite without is_retry_request', [[prewrite(), 'lost'], PREWRITTEN]],
    ['PD had issued before its last prewrite', [PREWRITTEN, [{ ...COMMIT, commitTs: 15 }, 'lost']]],
    ['not the commit_ts that its locks determine', [[ASYNC, prewritten(19)], COMMITTED]],
    ['without its change of t(a)', [[prewrite({ primary: B, secondaries: [] }, B), prewritten(9)]]],
  ])('%s', (says, steps) => {
    expect(play(steps, 'committed')).toThrow(says);
  });
});

describe('a client may report only what its responses prove', () => {
  const STALE: KvReply = { regionError: { kind: 'StaleCommand' } };
  test.each<[string, Step[], ...allowed: ReportedOutcome[]]>([
    ['the primary is committed', [PREWRITTEN, COMMITTED], 'committed'],
    ['all keys of an async commit are prewritten', [[ASYNC, prewritten(20)]], 'committed'],
    ['the commit is refused', [PREWRITTEN, REFUSED], 'failed'],
    ['the commit gets a region error', [PREWRITTEN, [COMMIT, MOVED]], 'failed'],
    ['the commit gets StaleCommand', [PREWRITTEN, [COMMIT, STALE]], 'undetermined'],
    [
      'a region error follows a loss',
      [PREWRITTEN, [COMMIT, 'lost'], [COMMIT, MOVED]],
      'undetermined',
    ],
    ['a refusal follows a loss', [PREWRITTEN, [COMMIT, 'lost'], REFUSED], 'failed', 'undetermined'],
    ['an async prewrite gets no response', [[ASYNC, 'lost']], 'undetermined'],
    ['a two-phase prewrite gets no response', [[prewrite(), 'lost']], 'failed', 'undetermined'],
  ])('%s', (_, steps, ...allowed) => {
    for (const reported of ['committed', 'failed', 'undetermined'] as const) {
      if (allowed.includes(reported)) expect(play(steps, reported)).not.toThrow();
      else expect(play(steps, reported)).toThrow(`was reported as ${reported}, although`);
    }
  });
});

describe('a read at the maximum timestamp', () => {
  test('may bypass a concurrent commit, but not one that was acknowledged before it', () => {
    let nowUs = 0;
    const client = new ClientResponses(
      throwingContext(
        () => nowUs,
        () => 15,
      ),
    );
    const concurrent = client.batchGet(MAX_TS);
    const buffer = new TxnMemBuffer();
    buffer.put(A, [1], false);
    client.began(10);
    client.sent({ ...ASYNC, minCommitTs: 16 })?.ended(prewritten(16));
    client.ended({ startTs: 10, pessimistic: false, buffer }, 'committed');
    nowUs++;
    const request = { kind: 'batch-get', keys: [A], readTs: MAX_TS, bypass: [10] } as const;
    concurrent.received(request, undefined);
    expect(() => client.batchGet(MAX_TS).received(request, undefined)).toThrow('bypassed the lock');
  });

  test('must have only one key', () => {
    const read = new ClientResponses(throwingContext()).batchGet(MAX_TS);
    expect(() => read.returned([A, B], [[1], [1]])).toThrow('read 2 keys');
  });
});
