import { expect, test } from 'vitest';
import { type CheckRequest, checkHistory } from './check-history.ts';

/** Neighbouring timestamps of this size are equal as doubles. */
function info(start: number, commit?: number): string {
  const base = 460_000_000_000_000_000n;
  const end = commit === undefined ? '' : `, :commit_ts ${base + BigInt(commit)}`;
  return `{:start_ts ${base + BigInt(start)}${end}}`;
}

function event(process: number, type: string, operation: string, txnInfo = 'nil'): string {
  const [f, ...value] = operation.split(' ');
  return `{:process ${process}, :type :${type}, :f :${f}, :value ${value.join(' ')}, :txn-info ${txnInfo}}`;
}

async function check(events: readonly string[], request: CheckRequest = {}) {
  async function* chunks(): AsyncGenerator<Uint8Array> {
    yield new TextEncoder().encode(events.join('\n'));
  }
  const checked = await checkHistory('history.edn', chunks(), request);
  return { ...checked, names: checked.anomalies.map(({ name }) => name) };
}

/** The read overlaps the second write, so only its timestamp can show that it is stale. */
function history(
  [first = '', second = '', read = '']: readonly string[],
  ofRead: string,
): string[] {
  return [
    event(1, 'invoke', first),
    event(1, 'ok', first, info(1, 3)),
    event(0, 'invoke', second),
    event(1, 'invoke', read),
    event(1, 'ok', read, ofRead),
    event(0, 'ok', second, info(5, 8)),
  ];
}

const COUNTER = ['inc {2 1}', 'inc {2 2}', 'read {2 1}'];

test.each([
  COUNTER,
  ['txn [[:append 2 1]]', 'txn [[:append 2 2]]', 'txn [[:r 2 [1]]]'],
  ['txn [[:w 2 1]]', 'txn [[:w 2 2]]', 'txn [[:r 2 1]]'],
  ['write [2 1]', 'cas [2 [1 2]]', 'read [2 1]'],
  ['write [[:w 0 1]]', 'write [[:w 1 1]]', 'read [[:r 0 1] [:r 1 nil]]'],
  ['add 1', 'add 2', 'read [1]'],
])('a read must see a commit at its start_ts: %s, %s, %s', async (...operations) => {
  expect((await check(history(operations, info(7)))).names).toEqual([]);
  const stale = await check(history(operations, info(8)));
  expect(stale).toMatchObject({ verdict: 'invalid', names: ['timestamp-read'] });
});

test.each([info(1, 3), '{:start_ts 0}', '{:start_ts 18446744073709551615N}', info(-9, -8)])(
  'the :txn-info of an earlier transaction or of a point get is not used: %s',
  async (ofRead) => {
    expect(await check(history(COUNTER, ofRead))).toMatchObject({
      verdict: 'valid',
      notes: [expect.stringContaining('1 operation had no usable timestamps')],
    });
  },
);

test('a write that never completes may be read', async () => {
  const events = history(['inc {2 1}', 'inc 2', 'read {2 2}'], info(9)).slice(0, -1);
  expect((await check(events)).verdict).toBe('valid');
});

test('READ COMMITTED allows a read above its start_ts', async () => {
  const events = history(['inc {2 1}', 'inc {2 2}', 'read {2 2}'], info(7));
  expect((await check(events)).verdict).toBe('invalid');
  expect((await check(events, { model: 'read-committed' })).verdict).toBe('valid');
});

test('a history without its start says that its timestamps were not checked', async () => {
  const { notes } = await check(history(COUNTER, info(8)).slice(1));
  expect(notes).toContain('ignored :txn-info: the start is missing');
});
