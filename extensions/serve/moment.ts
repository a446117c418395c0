import { UsageError } from '../../base/usage-error.ts';
import { parseDuration } from '../../runner/settings/duration.ts';
import { findRun } from '../../runner/soak/results-folder/find-run.ts';
import { FILES, type RunFolder } from '../../runner/store/run-folder.ts';

/** Keyword for the time of a saved run's first violation. */
const FAILURE = 'failure';
const EXPECTED = 'a time such as 1:54:48.250 or 1h54m48s, or <run>@<time>, or <run>@failure';

export interface ServedMoment {
  /** The saved run; absent if other flags describe the run. */
  readonly folder?: RunFolder;
  /** Virtual µs from the start of the run. */
  readonly atUs: number;
  /** The time is that of the run's first violation. */
  readonly isFailure?: true;
}

/**
 * Parses `--at`. Throws a `UsageError` for an invalid time, for a run that does not exist, and for
 * `failure` if the run has none.
 *
 * @param out the folder of all runs
 */
export function readMoment(out: string, text: string): ServedMoment {
  const at = text.lastIndexOf('@');
  const time = text.slice(at + 1);
  const folder = at < 0 ? undefined : findRun(out, text.slice(0, at));
  if (folder !== undefined && time === FAILURE)
    return { folder, atUs: failureUs(folder), isFailure: true };
  const atUs = parseDuration(time);
  if (atUs === undefined) throw new UsageError(`--at: expected ${EXPECTED}, got "${text}"`);
  return { ...(folder && { folder }), atUs };
}

function failureUs(folder: RunFolder): number {
  const report = folder.readReport();
  if (report === undefined)
    throw new UsageError(`--at: ${folder.file(FILES.report)} is missing: the run has no report`);
  const { firstViolation, summary } = report;
  if (firstViolation !== undefined) return firstViolation.atUs;
  throw new UsageError(
    `--at: ${folder.path} ended ${summary.verdict} and has no violation: give a time`,
  );
}
