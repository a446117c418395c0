import fc from 'fast-check';
import { expect, test } from 'vitest';
import { NIL, Scalars } from '../recorded/scalars.ts';
import { ILLEGAL } from './object-model.ts';
import { CAS, READ, RegisterModel, WRITE } from './register-model.ts';
import { type Calls, OrderSearch } from './search.ts';

interface Call {
  readonly kind: number;
  readonly a: number;
  readonly b: number;
  readonly from: number;
  /** ∞ if unknown. */
  readonly until: number;
}

const value = fc.integer({ min: 1, max: 2 });
const call = fc
  .record({
    kind: fc.constantFrom(READ, WRITE, CAS),
    a: value,
    b: value,
    from: fc.nat(12),
    length: fc.integer({ min: 1, max: 6 }),
    ends: fc.integer({ min: 0, max: 4 }),
  })
  .map(({ length, ends, ...rest }): Call => {
    const isKnown = ends > 0 || rest.kind === READ;
    return { ...rest, until: isKnown ? rest.from + length : Number.POSITIVE_INFINITY };
  });

/** Tries every order by brute force. */
function hasOrder(left: readonly Call[], state: number, model: RegisterModel): boolean {
  if (left.every(({ until }) => until === Number.POSITIVE_INFINITY)) return true;
  return left.some((next) => {
    const others = left.filter((other) => other !== next);
    if (others.some((other) => other.until < next.from)) return false;
    const after = model.step(state, next.kind, next.a, next.b);
    return after !== ILLEGAL && hasOrder(others, after, model);
  });
}

const MODEL = new RegisterModel(new Scalars());
const EMPTY = MODEL.stateOf(NIL);

/** Result of a search for calls in the order of invocation. */
function searched(calls: readonly Call[], stepped = (): void => {}) {
  const at = (call: number): Call => calls[call] as Call;
  const input: Calls = {
    count: calls.length,
    invokedAt: Float64Array.from(calls, ({ from }) => from),
    completedAt: Float64Array.from(calls, ({ until }) => until),
    step(state, call) {
      stepped();
      return MODEL.step(state, at(call).kind, at(call).a, at(call).b);
    },
    isReadOnly: (call) => MODEL.isReadOnly(at(call).kind, at(call).a, at(call).b),
    effect: (call) => [at(call).kind, at(call).a, at(call).b].join(),
    rank: () => Number.NaN,
  };
  const { deadEnd, gaveUp } = new OrderSearch(input).run(EMPTY, 100_000);
  return { isOrdered: deadEnd === undefined, gaveUp };
}

test('the search finds an order if and only if brute force does', () => {
  const found = { yes: 0, no: 0 };
  const calls = fc.array(call, { minLength: 1, maxLength: 6 });
  fc.assert(
    fc.property(calls, (given) => {
      const sorted = [...given].sort((one, other) => one.from - other.from);
      const isOrdered = hasOrder(sorted, EMPTY, MODEL);
      found[isOrdered ? 'yes' : 'no']++;
      expect(searched(sorted)).toEqual({ isOrdered, gaveUp: false });
    }),
    { seed: 1, numRuns: 1000 },
  );
  expect(Math.min(found.yes, found.no)).toBeGreaterThan(100);
});

test('a write of the current value can take effect after another write', () => {
  const write = (a: number, from: number, until: number) => ({ kind: WRITE, a, b: 0, from, until });
  const calls = [write(1, 0, 1), write(1, 2, 9), write(2, 3, 4)];
  const read = { kind: READ, a: 1, b: 0, from: 10, until: 11 };
  expect(searched([...calls, read])).toEqual({ isOrdered: true, gaveUp: false });
});

test('dozens of concurrent writes of a few values are decided either way', () => {
  const write = (at: number) => ({ kind: WRITE, a: at === 0 ? 3 : 1 + (at % 2), b: 0, from: at });
  const writes = Array.from({ length: 30 }, (_, at) => ({ ...write(at), until: 90 - at }));
  const thenRead = (a: number) => [...writes, { kind: READ, a, b: 0, from: 95, until: 96 }];
  expect(searched(thenRead(3))).toEqual({ isOrdered: true, gaveUp: false });
  expect(searched(thenRead(4))).toEqual({ isOrdered: false, gaveUp: false });
});

test('the work before it gives up does not grow with the number of concurrent calls', () => {
  const call = (kind: number, a: number) => ({ kind, a, b: 0, from: 0, until: 9 });
  const writes = Array.from({ length: 20 }, (_, at) => call(WRITE, 1 + at));
  const impossibleReads = Array.from({ length: 300 }, () => call(READ, 99));
  let steps = 0;
  expect(searched([...writes, ...impossibleReads], () => void steps++).gaveUp).toBe(true);
  expect(steps).toBeLessThan(5_000_000);
});
