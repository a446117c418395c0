import { appendFileSync, existsSync, mkdtempSync, readFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { messageOf } from '../../../../checker/errors/error-message.ts';
import { makeFolder } from '../../../../runner/store/make-folder.ts';
import type { ServerProcess } from '../../process/server-process.ts';

/** Copies the logs of a failed start, and returns a line that says where to, or why not. */
export function keepLogs(
  servers: readonly ServerProcess[],
  out: string = tmpdir(),
): string | undefined {
  const logs = servers.flatMap(({ name, log }) =>
    log.files.filter(existsSync).map((path) => ({ name, text: readFileSync(path) })),
  );
  if (logs.every(({ text }) => text.length === 0)) return undefined;
  try {
    makeFolder(out);
    const folder = mkdtempSync(join(out, 'failed-start-'));
    for (const { name, text } of logs) appendFileSync(join(folder, `${name}.log`), text);
    return `the servers' logs are in ${folder}`;
  } catch (error) {
    return `the servers' logs could not be kept: ${messageOf(error)}`;
  }
}
