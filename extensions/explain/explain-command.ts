/**
 * `wavetank explain` finds the memory incidents in TiDB's logs. Each line is extracted from the
 * format of its log collector, classified, and assigned to a statement by connection and time. Only
 * figures and outcomes that the log contains are reported.
 */

import { UsageError } from '../../base/usage-error.ts';
import { fileChunks } from '../../commands/check/history-files.ts';
import {
  readEach,
  reportUnreadable,
  type UnreadableFile,
} from '../../commands/shared/each-file.ts';
import { print, printJson, terminal } from '../../commands/shared/output.ts';
import { withoutRotationTime } from '../../runner/logs/log-time.ts';
import { EXIT } from '../../runner/store/exit-code.ts';
import { linesIn } from '../../runner/store/lines-in.ts';
import type { Explanation, LogExtent } from './incident.ts';
import { renderExplanation } from './incident-text.ts';
import { Incidents } from './incidents.ts';
import { filesInArchive, isArchive, type LogFile } from './log-archive.ts';
import { LogReader, MAX_RECORD_BYTES } from './log-reader.ts';

/**
 * `wavetank explain`: reports the memory incidents in logs. Among several files, one that is not a
 * log of TiDB is skipped with a message; one that cannot be read also gives a usage error's code.
 */
export async function explainCommand(
  names: readonly string[],
  flags: { readonly json?: boolean },
): Promise<number> {
  const files: LogFile[] = [];
  const failed = await readEach(names, async (name) => {
    if (!isArchive(name)) files.push({ name, chunks: () => fileChunks(name) });
    else files.push(...(await nonEmptyArchive(name)));
  });
  const hasSeveralServers = new Set(files.map(({ name }) => serverOf(name))).size > 1;
  const incidents = new Incidents();
  const logs: LogExtent[] = [];
  const skipped: UnreadableFile[] = [];
  // In order, because the log of a server continues in its next file.
  for (const { name, chunks } of files) {
    const reader = new LogReader(name, hasSeveralServers ? serverOf(name) : '', incidents);
    try {
      for await (const lines of linesIn(withLineLimit(name, chunks()))) {
        for (const line of lines) reader.push(line);
      }
      const { problem, ...log } = reader.end();
      if (problem === undefined) logs.push({ file: name, ...log });
      else skipped.push({ file: name, problem: `${name}: ${problem}` });
    } catch (error) {
      if (!(error instanceof UsageError)) throw error;
      failed.push({ file: name, problem: error.message });
    }
  }
  const unreadable = [...failed, ...skipped];
  reportUnreadable(unreadable, logs.length);
  const result: Explanation = {
    schema: 'wavetank.incidents/1',
    ...incidents.end(),
    logs,
    unreadable,
  };
  if (flags.json === true) printJson(result);
  else print(renderExplanation(result, terminal().columns));
  return failed.length > 0 ? EXIT.usage : EXIT.valid;
}

async function nonEmptyArchive(name: string): Promise<LogFile[]> {
  const files = await filesInArchive(name);
  if (files.length === 0) throw new UsageError(`${name} contains no files`);
  return files;
}

/** Rejects an overlong line before it is decoded and buffered. */
async function* withLineLimit(
  name: string,
  chunks: AsyncIterable<Uint8Array>,
): AsyncGenerator<Uint8Array> {
  let length = 0;
  for await (const chunk of chunks) {
    const lineFeed = chunk.lastIndexOf(0x0a);
    length = lineFeed < 0 ? length + chunk.length : chunk.length - lineFeed;
    if (length > MAX_RECORD_BYTES) {
      const limit = `the limit of ${MAX_RECORD_BYTES / 2 ** 20} MiB`;
      throw new UsageError(`${name}: a line exceeds ${limit}: write one entry per line`);
    }
    yield chunk;
  }
}

/** The name that all files of one server share. */
function serverOf(file: string): string {
  return withoutRotationTime(file).replace(/\.(gz|zst|xz|bz2)$/, '');
}
