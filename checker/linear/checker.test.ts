import fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import type { Op } from '../history.ts';
import { OpFeed } from '../recorded/checker.ts';
import { Scalars } from '../recorded/scalars.ts';
import { WORKLOADS } from '../workload/workloads.ts';

type Event = Omit<Op, 'index' | 'process'>;

/** A naive model: returns the new content, or undefined if the operation is illegal. */
type Reference = (content: readonly number[], f: string, value: number) => number[] | undefined;

interface Subject {
  readonly workload: 'cas-register' | 'counter' | 'mutex' | 'queue';
  readonly words: readonly string[];
  readonly first: readonly number[];
  readonly reference: Reference;
}

const SUBJECTS: readonly Subject[] = [
  {
    workload: 'cas-register',
    words: ['read', 'write'],
    first: [0],
    reference: (content, f, value) => (f === 'write' || content[0] === value ? [value] : undefined),
  },
  {
    workload: 'counter',
    words: ['read', 'add'],
    first: [0],
    reference: ([sum = 0], f, value) =>
      f === 'add' ? [sum + value] : sum === value ? [sum] : undefined,
  },
  {
    workload: 'mutex',
    words: ['acquire', 'release'],
    first: [],
    reference: ({ length }, f) => {
      if (f === 'acquire') return length === 0 ? [1] : undefined;
      return length === 1 ? [] : undefined;
    },
  },
  {
    workload: 'queue',
    words: ['enqueue', 'dequeue'],
    first: [],
    reference: (content, f, value) => {
      if (f === 'enqueue') return [...content, value];
      const place = content.indexOf(value);
      return place < 0 ? undefined : content.toSpliced(place, 1);
    },
  },
];

/** Tries every order by brute force. */
function hasOrder(left: readonly Event[], content: readonly number[], is: Reference): boolean {
  if (left.every(({ outcome }) => outcome === 'info')) return true;
  return left.some((next) => {
    const others = left.filter((other) => other !== next);
    const isLate = ({ outcome, completedAtUs }: Event): boolean =>
      outcome === 'ok' && completedAtUs < next.invokedAtUs;
    if (others.some(isLate)) return false;
    const after = is(content, next.f, next.value as number);
    return after !== undefined && hasOrder(others, after, is);
  });
}

function events(words: readonly string[]): fc.Arbitrary<Event[]> {
  const event = fc
    .record({
      f: fc.constantFrom(...words),
      value: fc.integer({ min: 1, max: 2 }),
      invokedAtUs: fc.nat(12),
      length: fc.integer({ min: 1, max: 6 }),
      ends: fc.nat(3),
    })
    .map(({ length, ends, ...rest }): Event => {
      const isKnown = ends > 0 || rest.f === 'read' || rest.f === 'dequeue';
      const outcome = isKnown ? 'ok' : 'info';
      return { ...rest, outcome, completedAtUs: rest.invokedAtUs + length };
    });
  return fc.array(event, { minLength: 1, maxLength: 6 });
}

/** Whether the checker of a workload finds nothing wrong. */
function isAccepted(workload: Subject['workload'], given: readonly Event[]): boolean {
  const scalars = new Scalars();
  const checker = WORKLOADS[workload](scalars, { model: 'strict-serializable' });
  const feed = new OpFeed(checker, scalars);
  // The reference register starts at 0.
  const zero = { f: 'write', value: 0, outcome: 'ok', invokedAtUs: -2, completedAtUs: -1 } as const;
  const all = workload === 'cas-register' ? [zero, ...given] : given;
  all.forEach((event, index) => {
    feed.observe({ ...event, index, process: index });
  });
  return checker.conclude(true).anomalies.length === 0;
}

describe('the checker agrees with a brute-force search over a naive model', () => {
  test.each(SUBJECTS)('$workload', ({ workload, words, first, reference }) => {
    const found = { yes: 0, no: 0 };
    fc.assert(
      fc.property(events(words), (given) => {
        const expected = hasOrder(given, first, reference);
        found[expected ? 'yes' : 'no']++;
        expect(isAccepted(workload, given)).toBe(expected);
      }),
      { seed: 1, numRuns: 500 },
    );
    expect(Math.min(found.yes, found.no)).toBeGreaterThan(50);
  });
});
