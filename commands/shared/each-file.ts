import { UsageError } from '../../base/usage-error.ts';
import { oneLine } from '../../reports/terminal/terminal.ts';
import { StoreError } from '../../runner/store/store-error.ts';
import { print } from './output.ts';

/** A file that a command could not read. */
export interface UnreadableFile {
  readonly file: string;
  /** The error message. */
  readonly problem: string;
}

/** Reads the files in order, and continues after one that is unreadable. */
export async function readEach(
  files: readonly string[],
  read: (file: string) => Promise<void>,
): Promise<UnreadableFile[]> {
  const unreadable: UnreadableFile[] = [];
  for (const file of files) {
    try {
      await read(file);
    } catch (error) {
      const isOfFile = error instanceof UsageError || error instanceof StoreError;
      if (!isOfFile || files.length === 1) throw error;
      unreadable.push({ file, problem: error.message });
    }
  }
  return unreadable;
}

/** Prints the errors, or throws them as a `UsageError` if no file was read. */
export function reportUnreadable(unreadable: readonly UnreadableFile[], read: number): void {
  const lines = unreadable.map(({ file, problem }) =>
    oneLine(problem.includes(file) ? problem : `${file}: ${problem}`),
  );
  if (read === 0) throw new UsageError(lines.join('\n'));
  for (const line of lines) print(`wavetank: ${line}\n`, process.stderr);
}
