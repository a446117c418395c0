/** The ways in which applications most often write a wrong result. */
import { cached } from '../../../../base/cached.ts';
import type { Truth } from '../../../../cluster/inspect/truth.ts';
import {
  type Activity,
  type AppStatement,
  hasFailed,
  isWrite,
  kindOf,
  shapeOf,
} from '../../sql/statement.ts';
import { mayShareRows, partsOf } from '../../sql/statement-parts.ts';
import { hasCommittedUnseen, turningPoint } from '../app-violation.ts';
import { failureBefore } from './background-work.ts';

export interface Writer {
  readonly activity: Activity;
  /** Its writes to the rows in question. */
  readonly writes: readonly AppStatement[];
}

/** For each pattern, the likeliest first, the groups of writers that show it. */
interface Patterns {
  /** These are rarely harmless. */
  readonly bugs: readonly Writer[][][];
  /** These also occur in a correct application. */
  readonly risks: readonly Writer[][][];
}

export function patternsIn(
  writers: readonly Writer[],
  all: readonly AppStatement[],
  truth: Truth,
): Patterns {
  const each = (test: (writer: Writer) => boolean): Writer[][] =>
    writers.filter(test).map((writer) => [writer]);
  const failures = all.filter(hasFailed);
  return {
    bugs: [
      each(escapesTransaction),
      racesOf(writers, (write) => partsOf(write).overwrites),
      each((writer) => repeatsCommit(writer, truth)),
    ],
    risks: [
      each(isPartial),
      racesOf(writers, ({ effect }) => effect === 'wrote'),
      each(({ activity }) => failureBefore(activity, failures) !== undefined),
      each(({ activity }) => hasCommittedUnseen(activity, truth)),
      each(({ writes }) => writes.some(hasFailed)),
    ],
  };
}

/** Whether it wrote beside its own open transaction, which it then did not commit. */
function escapesTransaction({ activity: { statements }, writes }: Writer): boolean {
  const isBoundary = ({ sql }: AppStatement): boolean =>
    ['begin', 'commit', 'rollback'].includes(kindOf(sql));
  return writes.filter(isAutocommitted).some((write) => {
    const at = statements.indexOf(write);
    const [begin, end] = [
      statements.slice(0, at).findLast(isBoundary),
      statements.slice(at).find(isBoundary),
    ];
    const isCommitted = end !== undefined && kindOf(end.sql) === 'commit' && end.effect === 'read';
    return (
      begin !== undefined && kindOf(begin.sql) === 'begin' && !hasFailed(begin) && !isCommitted
    );
  });
}

/** Whether it wrote again after a commit whose response was lost. */
function repeatsCommit({ activity, writes }: Writer, truth: Truth): boolean {
  if (!hasCommittedUnseen(activity, truth)) return false;
  const { atUs: lostUs = 0 } = turningPoint(activity, truth) ?? {};
  return writes.some(({ atUs, effect }) => atUs > lostUs && effect === 'wrote');
}

/** Whether one write took effect without a transaction, and the request then ended in a failure. */
function isPartial({ activity: { statements } }: Writer): boolean {
  const last = statements.at(-1) as AppStatement;
  return hasFailed(last) && last.effect !== 'wrote' && statements.some(isAutocommitted);
}

function isAutocommitted(statement: AppStatement): boolean {
  return isWrite(statement) && statement.effect === 'wrote' && !statement.inTransaction;
}

/** Pairs that concurrently read the same result without a lock, and then both wrote those rows. */
function racesOf(writers: readonly Writer[], counts: (write: AppStatement) => boolean): Writer[][] {
  const latest = new Map<string, Writer>();
  const pairs: Writer[][] = [];
  for (const writer of writers.filter(({ activity }) => !activity.statements.some(hasFailed))) {
    const { statements } = writer.activity;
    for (const write of writer.writes.filter(counts)) {
      const before = statements.slice(0, statements.indexOf(write));
      const read = before.findLast((each) => mayShareRows(each, write));
      if (read === undefined || kindOf(read.sql) !== 'read') continue;
      const key = JSON.stringify([
        read.sql,
        partsOf(read).values,
        read.response?.text,
        shapeOf(write.sql),
      ]);
      const earlier = latest.get(key) ?? writer;
      const endUs = earlier.activity.statements.at(-1)?.response?.atUs ?? 0;
      if (earlier !== writer && read.atUs < endUs) pairs.push([earlier, writer]);
      latest.set(key, writer);
    }
  }
  return pairs;
}

/**
 * The senders of a POST that a stub received more than once, although most are unique.
 *
 * @param words of the check's message; a call that has one of its numbers is preferred
 */
export function repeatedCalls(
  callers: readonly Activity[],
  words: ReadonlySet<string>,
): Activity[] {
  const senders = new Map<string, Activity[]>();
  for (const caller of callers) {
    for (const { host, text, body = '' } of caller.calls) {
      if (text.startsWith('POST '))
        cached(senders, `${host} ${text} ${body}`, () => []).push(caller);
    }
  }
  const repeated = [...senders].filter(([, { length }]) => length > 1);
  const numbers = [...words].filter((word) => /\d/.test(word));
  const [named] = numbers.flatMap((word) =>
    repeated.filter(([call]) => call.split(/\W+/).includes(word)),
  );
  const [, group = []] = named ?? (2 * repeated.length < senders.size ? repeated[0] : []) ?? [];
  return [...new Set(group)];
}
