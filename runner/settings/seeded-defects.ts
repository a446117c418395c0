import { UsageError } from '../../base/usage-error.ts';
import { span } from '../../base/virtual-time.ts';
import { BUGS, type BugName, type TimedBug } from '../../cluster/shared/bugs.ts';
import { DURATION_EXPECTED, formatDuration, parseDuration } from './duration.ts';
import { oneNamed } from './suggest.ts';

/** The name in a value of `--bug`, without its time. */
export function defectName(text: string): string {
  return text.replace(/@.*/s, '');
}

/** Reads `name`, or `name@2h` for a defect that begins then. Throws a `UsageError`. */
export function parseDefect(text: string): TimedBug {
  const name = defectName(text);
  oneNamed('defect', name, Object.keys(BUGS));
  const fromUs = startOf(text);
  if (fromUs === undefined) {
    throw new UsageError(`--bug=${timeProblemOf(text)}`);
  }
  return { name: name as BugName, fromUs };
}

/** The same value of `--bug` with another time. */
export function defectFrom(text: string, fromUs: number): string {
  if (fromUs === startOf(text)) return text;
  return fromUs > 0 ? `${defectName(text)}@${formatDuration(fromUs)}` : defectName(text);
}

/** Undefined if the value has a valid time, or none. */
export function timeProblemOf(text: string): string | undefined {
  if (startOf(text) !== undefined) return undefined;
  return `${text}: after the @, expected ${DURATION_EXPECTED}`;
}

/** A run that ends before its defect begins would be valid, as if the checks had missed it. */
export function rejectLateDefects(defects: readonly string[], runTimeUs: number): void {
  const late = defects.find((text) => parseDefect(text).fromUs >= Math.max(1, runTimeUs));
  if (late === undefined) return;
  throw new UsageError(
    `--bug=${late}: the workload ends after ${span(runTimeUs)}, before that defect begins: ` +
      'give an earlier time, or a longer --run-time',
  );
}

function startOf(text: string): number | undefined {
  const name = defectName(text);
  return name === text ? 0 : parseDuration(text.slice(name.length + 1));
}
