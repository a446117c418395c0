import { expect, test } from 'vitest';
import { checkHistory } from './check-history.ts';

async function check(lines: readonly string[]) {
  async function* source(): AsyncGenerator<Uint8Array> {
    yield new TextEncoder().encode(`${lines.join('\n')}\n`);
  }
  return checkHistory('history', source(), {});
}

/** `ok write 1` as an event of process 0. */
function event(text: string): string {
  const [, type, f, value] = /^(\w+) (\w+) (.*)/.exec(text) ?? [];
  return `{:process 0, :type :${type}, :f :${f}, :value ${value}}`;
}

const NAMES_LINES = 'the completion in line 2 contradicts its invocation in line 1: ';

test.each([
  ['write 6', 'ok read nil'],
  ['write 6', 'fail read nil'],
  ['write 6', 'ok write 7'],
  ['write 6', 'info write 7'],
  ['write 9007199254740993', 'ok write 9007199254740995'],
  ['write [a 6]', 'ok write [b 6]'],
  ['write [a 6]', 'ok write 7'],
  ['put "x", :key "a"', 'ok put "x", :key "b"'],
  ['read [a nil]', 'ok read [b nil]'],
  ['read 7', 'ok read [8 ["8_0"]]'],
  ['cas [1 2]', 'ok cas [1 3]'],
  ['add 1', 'ok add 2'],
  ['enqueue 1', 'ok enqueue 2'],
  ['inc 5', 'ok inc {6 1}'],
  ['transfer {:from 0 :to 1 :amount 2}', 'ok transfer {:from 0 :to 1 :amount 3}'],
  ['txn [[:append 1 3] [:r 2 nil]]', 'ok txn [[:r 2 []]]'],
  ['txn [[:append 1 3]]', 'ok txn []'],
  ['txn [[:append 1 3]]', 'ok txn [[:append 1 3] [:append 1 4]]'],
  ['txn [[:append 1 3]]', 'ok txn [[:append 1 4]]'],
  ['txn [[:append 1 3]]', 'fail txn [[:append 2 3]]'],
  ['txn [[:w 1 3] [:r 1 nil]]', 'ok txn [[:r 1 nil] [:w 1 3]]'],
  ['txn [[:w 1 3] [:r 1 nil]]', 'ok txn [[:w 1 3] [:r 2 nil]]'],
  ['send [[:send 1 5]]', 'ok send [[:send 1 [0 6]]]'],
])('a history in which %s completes as "%s" is not valid', async (invoked, completed) => {
  const { verdict, problem, notes } = await check([`invoke ${invoked}`, completed].map(event));
  expect(verdict).not.toBe('valid');
  expect([problem, ...notes].join('\n')).toContain(NAMES_LINES);
});

test.each([
  ['write [a 6]', 'ok write 6, :key a'],
  ['write 6', 'info write :timed-out'],
  ['put "x", :key "a"', 'fail put :timed-out'],
  ['read 0', 'ok read 5'],
  ['read 7', 'ok read [7 [nil "7_0"]]'],
  ['cas [a [1 2]]', 'ok cas [a 1 2]'],
  ['add 1', 'ok add true'],
  ['inc 5', 'ok inc {5 1}'],
  ['acquire 1', 'ok acquire 77'],
  ['transfer {:from 0 :to 1 :amount 2}', 'ok transfer {:amount 2 :to 1 :from 0 :ts 9}'],
  ['transfer {:from 0 :to 1 :amount 2}', 'fail transfer [:negative 0 -1]'],
  ['txn nil', 'ok txn [[:append 1 3]]'],
  ['txn [[:r 1 []] [:append 1 3]]', 'ok txn [[:r 1 nil] [:append 1 3]]'],
  ['txn [[:r 1 nil] [:w 1 nil]]', 'ok txn [[:r 1 nil] [:w 1 1]]'],
  ['txn [[:r 1 nil] [:r 2 nil]]', 'ok txn [[:r 2 []] [:r 1 []]]'],
  ['txn [[:append 1 3] [:append 2 3]]', 'info txn [[:append 1 3]]'],
  ['txn [[:send 1 5] [:poll]]', 'ok txn [[:send 1 [0 5]] [:poll {}]]'],
])('%s may complete as "%s"', async (invoked, completed) => {
  const { problem, notes } = await check([`invoke ${invoked}`, completed].map(event));
  expect([problem, ...notes].join('\n')).not.toContain('contradicts');
});

const EVENTS = [
  [0, 'invoke', 'write', 6],
  [1, 'invoke', 'read', null],
  [1, 'ok', 'read', null],
  [0, 'ok', 'read', null],
] as const;

test.each([
  ['JSON', EVENTS.map(([process, type, f, value]) => JSON.stringify({ process, type, f, value }))],
  [
    "Jepsen's log",
    EVENTS.map(
      ([id, type, f, value]) => `INFO jepsen.util - ${id} :${type} :${f} ${value ?? 'nil'}`,
    ),
  ],
])('the verdict is unknown, and names both lines, in %s', async (_, lines) => {
  expect(await check(lines)).toMatchObject({
    verdict: 'unknown',
    problem:
      'the completion in line 4 contradicts its invocation in line 1: write 6 completes as read nil',
  });
});

test('in a history on one line, the two operations are named by their positions', async () => {
  const { problem } = await check([`[${['invoke write 6', 'ok write 7'].map(event).join(' ')}]`]);
  expect(problem).toContain('in line 1 (operation 1) contradicts its invocation (operation 0)');
});
