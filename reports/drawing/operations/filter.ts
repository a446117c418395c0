/** The search of the tab Operations. Each term narrows the list, and has the form that pages print. */
import { parseClock } from '../../../base/virtual-time.ts';
import { patternsOf, searchFor } from '../../wording/search.ts';
import { type ListedOperation, transferOf } from './listed.ts';

export type OperationTest = (one: ListedOperation) => boolean;

type Term = readonly [syntax: RegExp, testOf: (...parts: string[]) => OperationTest];

const TIME = String.raw`\d+:\d\d(?::\d\d)?(?:\.\d+)?`;

/** In the order in which they are taken out of a query. What remains is searched as words. */
const TERMS: readonly Term[] = [
  [new RegExp(`(?:at )?(${TIME})(?:(?:\\.\\.| to )(${TIME}))?`, 'g'), ranDuring],
  [
    /(?:#|\b(?:operation|op) #?)(\d+)/gi,
    (index) =>
      ({ op }) =>
        op.index === Number(index),
  ],
  [
    /\b(?:client|process) (\d+)/gi,
    (client) =>
      ({ op }) =>
        op.process === Number(client),
  ],
  [/\b(?:txn)?(start|commit)_?ts[ =:]+(…?\d+)/gi, hasTimestamp],
  [/\btimestamp[ =:]+(…?\d+)/gi, hasNumber],
  [/\b(conn(?:ection|_?id)?[ =:]+\d+)/gi, hasText],
  [/\b([\w.]+\((acc)?([^,()\s]+)[^()]*\))/gi, hasRow],
  [/\b(?:(?:account(?:_id)?|key)[ =]+'?(?:acc)?|acc(?=\d))([^\s,;']+)'?/gi, hasKey],
  [/(?<=^|\s)(\d+)(?=\s|$)/g, hasNumber],
];

export function operationFilter(query: string): OperationTest {
  const tests: OperationTest[] = [];
  let words = query;
  for (const [syntax, testOf] of TERMS) {
    for (const [, ...parts] of words.matchAll(syntax)) tests.push(testOf(...parts));
    words = words.replace(syntax, ' ');
  }
  for (const pattern of patternsOf(words)) tests.push(({ text }) => pattern.test(text));
  return (one) => tests.every((test) => test(one));
}

/** A time stands for all that would be printed like it: `0:01:11` is a whole second. */
function ranDuring(from: string, to = from): OperationTest {
  const decimals = to.split('.')[1]?.length ?? 0;
  const [fromUs, untilUs] = [parseClock(from), parseClock(to) + 10 ** (6 - decimals)];
  return ({ op }) => op.invokedAtUs < untilUs && op.completedAtUs >= fromUs;
}

function hasTimestamp(kind: string, digits: string): OperationTest {
  const field = kind.toLowerCase() === 'start' ? 'startTs' : 'commitTs';
  const matches = searchFor(digits);
  return (one) => matches(one[field] ?? '');
}

function hasText(words: string): OperationTest {
  const matches = searchFor(words);
  return ({ text }) => matches(text);
}

/**
 * A row, such as `ledger_accounts(acc7, 4)`, is looked up by the first column of its key. A number
 * alone is a row id in the ledger, which only the evidence links to a transfer.
 */
function hasRow(row: string, account: string | undefined, key: string): OperationTest {
  const hasItsKey = hasKey(key);
  return (one) =>
    one.text.includes(row) || (hasItsKey(one) && Boolean(account || !transferOf(one.op)));
}

function hasKey(key: string): OperationTest {
  const wanted = key.toLowerCase();
  return ({ keys }) => keys.includes(wanted);
}

/** A number alone may be anything: that of the operation, a key, a timestamp or an error code. */
function hasNumber(digits: string): OperationTest {
  const isInText = searchFor(digits);
  return ({ op, text }) => op.index === Number(digits) || isInText(text);
}
