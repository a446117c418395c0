import { UsageError } from '../../base/usage-error.ts';
import { BUGS, type BugName, type TimedBug } from '../../cluster/shared/bugs.ts';
import { DURATION_EXPECTED, parseDuration } from './duration.ts';
import { oneNamed } from './suggest.ts';

/** The name in a value of `--bug`, without its time. */
export function defectName(text: string): string {
  return text.replace(/@.*/s, '');
}

/** Reads `name`, or `name@2h` for a defect that begins then. Throws a `UsageError`. */
export function parseDefect(text: string): TimedBug {
  const name = defectName(text);
  oneNamed('defect', name, Object.keys(BUGS));
  const fromUs = name === text ? 0 : parseDuration(text.slice(name.length + 1));
  if (fromUs === undefined) {
    throw new UsageError(`--bug=${text}: after the @, expected ${DURATION_EXPECTED}`);
  }
  return { name: name as BugName, fromUs };
}
