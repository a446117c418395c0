/**
 * When a user's `check` fails without naming a request, this folder finds the requests and the
 * background work that may have caused the failure.
 */
import { cached } from '../../../../base/cached.ts';
import type { Truth } from '../../../../cluster/inspect/truth.ts';
import { type Activity, type AppStatement, isWrite } from '../../sql/statement.ts';
import { mayShareRows, partsOf, type Sql } from '../../sql/statement-parts.ts';
import { patternsIn, repeatedCalls, type Writer } from './patterns.ts';

export const SUSPECTS_SHOWN = 'The check names no request in "ops", so these are only suspects';
export const NO_SUSPECTS =
  'No request stands out. To see the SQL of those involved, return { cause, ops } from the check';

/** A shorter string, or a number, occurs in a message by chance. */
const KEY_CHARS = 5;
/** A value of more writers than this identifies no row. */
const NAMED_MAX = 4;

export interface FailedAppCheck {
  readonly cause: string;
  readonly queries: readonly Sql[];
}

export interface Work {
  readonly statements: readonly AppStatement[];
  /** Everything that may have called a stub. */
  readonly callers: readonly Activity[];
}

/**
 * Only writers of the rows that the check read are suspects, and only if its message names their
 * values or they show a pattern of a known bug. A check stops at its first violation, so the rows
 * of its last query come first.
 *
 * The order of preference: writers whose values the message names, then a write outside its own
 * open transaction, a lost update, the retry of a commit, and a repeated POST to a stub.
 */
export function suspectsIn(
  { cause, queries }: FailedAppCheck,
  work: Work,
  truth: Truth,
): Activity[] {
  const writes = work.statements.filter((each) => each.instance !== 'setup' && isWrite(each));
  const writers = writersOf(writes, queries);
  const words = new Set(cause.split(/\W+/));
  const relevance = (group: readonly Writer[]): number =>
    new Set(group.flatMap(valuesOf).filter((value) => words.has(value))).size;
  const [last, all] = [writersOf(writes, queries.slice(-1)), writers].map((some) =>
    patternsIn(some, work.statements, truth),
  );
  const best = (patterns: readonly Writer[][][] = []): Activity[] => {
    const groups = patterns.find(({ length }) => length > 0) ?? [];
    const [group = []] = groups.toSorted((a, b) => relevance(b) - relevance(a));
    return group.map(({ activity }) => activity);
  };
  const candidates = [
    namedIn(cause, writers),
    best(last?.bugs),
    best(all?.bugs),
    repeatedCalls(work.callers, words),
    best(last?.risks),
  ];
  return candidates.find(({ length }) => length > 0) ?? [];
}

function writersOf(writes: readonly AppStatement[], queries: readonly Sql[]): Writer[] {
  const writers = new Map<Activity, AppStatement[]>();
  for (const write of writes.filter((each) => queries.some((query) => mayShareRows(each, query)))) {
    cached(writers, write.activity, () => []).push(write);
  }
  return [...writers].map(([activity, own]) => ({ activity, writes: own }));
}

function valuesOf({ writes }: Writer): string[] {
  return writes.flatMap((write) => [...partsOf(write).values, write.insertId ?? []].flat());
}

/** The few writers of a key that the message contains, such as an email address. */
function namedIn(cause: string, writers: readonly Writer[]): Activity[] {
  const spaced = (text: string): string => ` ${text.toLowerCase().replace(/\W+/g, ' ').trim()} `;
  const message = spaced(cause);
  const isNamed = (value: string): boolean =>
    value.length >= KEY_CHARS && Number.isNaN(Number(value)) && message.includes(spaced(value));
  const named = writers.filter((writer) => valuesOf(writer).some(isNamed));
  return named.length > NAMED_MAX ? [] : named.map(({ activity }) => activity);
}
