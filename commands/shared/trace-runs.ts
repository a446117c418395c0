import { messageOf } from '../../checker/errors/error-message.ts';
import { progressOn, SILENT } from '../../runner/run/progress.ts';
import { traceSavedRun } from '../../runner/run/trace-failure.ts';
import { warn } from '../../runner/run/warn.ts';
import { RunFolder } from '../../runner/store/run-folder.ts';

/** Completes the reports of late failures. Never rejects: a page without its trace still helps. */
export async function traceRuns(
  paths: readonly string[],
  stopping: () => boolean,
  isQuiet = false,
): Promise<void> {
  for (const path of paths) {
    const progress = isQuiet ? SILENT : progressOn(process.stderr);
    await traceSavedRun(new RunFolder(path), { progress, stopping }).catch((error: unknown) =>
      warn(`${path}: the failure was not traced: ${messageOf(error)}`),
    );
  }
}
