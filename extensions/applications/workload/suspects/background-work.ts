/** Finds the background work that has handled the rows of a request, such as a queue's worker. */
import { type Activity, type AppStatement, hasFailed, isWrite } from '../../sql/statement.ts';
import { mayShareRows, partsOf } from '../../sql/statement-parts.ts';

const ACTIVITIES_MAX = 4;
/**
 * A value with at least this many characters is taken to identify a row in any statement. Shorter
 * values are ambiguous across tables, so they count only as the id of a row in the same table.
 */
const KEY_CHARS = 6;
/**
 * Code takes no virtual time, so its next step follows after at most a connect or a stub's latency.
 */
const STEP_US = 25_000;

/**
 * The work that names a key that only these requests have written. Without such a key, the first
 * work that wrote to their rows after them.
 */
export function backgroundWorkFor(
  requests: readonly Activity[],
  all: readonly AppStatement[],
): Activity[] {
  const writes = requests.flatMap(({ statements }) => statements.filter(isWrite));
  const fromUs = Math.min(...writes.map(({ atUs }) => atUs));
  const later = all.filter(({ activity, atUs }) => isBackground(activity) && atUs >= fromUs);
  if (later.length === 0) return [];
  const foreign = all.filter(
    ({ activity }) => !isBackground(activity) && !requests.includes(activity),
  );
  const common = new Set(foreign.filter(isWrite).flatMap((each) => partsOf(each).values));
  const keysOf = (write: AppStatement): string[] =>
    partsOf(write).values.filter((value) => !common.has(value));
  const byKey = later.filter((each) =>
    writes.some((write) => namesRow(each, write, keysOf(write))),
  );
  const byRows = later.filter(
    (each) => each.effect === 'wrote' && writes.some((write) => mayShareRows(each, write)),
  );
  const related = [...new Set((byKey.length > 0 ? byKey : byRows).map(({ activity }) => activity))];
  if (byKey.length === 0) return related.slice(0, ACTIVITIES_MAX);
  const failures = later.filter(hasFailed);
  const troubled = related.filter(
    (one) => one.statements.some(hasFailed) || failureBefore(one, failures),
  );
  return [...new Set([...troubled, ...related])].slice(0, ACTIVITIES_MAX);
}

function namesRow(statement: AppStatement, write: AppStatement, keys: readonly string[]): boolean {
  const { values, pinned } = partsOf(statement);
  if (values.some((value) => value.length >= KEY_CHARS && keys.includes(value))) return true;
  const ids = write.insertId === undefined ? keys : [write.insertId];
  return (
    mayShareRows(statement, write) && pinned.get('id')?.some((id) => ids.includes(id)) === true
  );
}

/**
 * Each statement of background work is an activity of its own. This adds the steps that belong to
 * the same job without naming its key: a failure just before or after, and the calls of stubs.
 */
export function withAdjacentSteps(
  shown: readonly Activity[],
  all: readonly AppStatement[],
  callers: readonly Activity[],
): Activity[] {
  const failures = all.filter(hasFailed);
  const calls = callers.filter(isBackground);
  const steps = shown
    .filter(isBackground)
    .flatMap((activity) => [
      failureBefore(activity, failures),
      calls.findLast((call) => follows(activity, call)),
      activity.calls.length > 0
        ? failures.find((each) => follows(each.activity, activity))?.activity
        : undefined,
    ]);
  return [...new Set([...shown, ...steps.flatMap((step) => step ?? [])])];
}

/** The failed background work to which some other work may have reacted. */
export function failureBefore(
  activity: Activity,
  failures: readonly AppStatement[],
): Activity | undefined {
  return failures.findLast((each) => follows(activity, each.activity))?.activity;
}

function follows(next: Activity, previous: Activity): boolean {
  if (next.instance !== previous.instance || !isBackground(next) || !isBackground(previous))
    return false;
  const first = next.statements[0] ?? next.calls[0];
  const end = (previous.statements.at(-1) ?? previous.calls.at(-1))?.response;
  if (first === undefined || end === undefined) return false;
  return first.atUs >= end.atUs && first.atUs - end.atUs <= STEP_US;
}

function isBackground({ op }: Activity): boolean {
  return op === undefined;
}
