import { printable } from '../../reports/text/printable.ts';
import { UsageError } from '../../runner/settings/usage-error.ts';
import { EXIT } from '../../runner/store/exit-code.ts';
import { linesIn } from '../../runner/store/lines-in.ts';
import { fileChunks } from '../check/history-files.ts';
import type { Explanation, LogExtent } from './incident.ts';
import { renderExplanation } from './incident-text.ts';
import { Incidents } from './incidents.ts';
import { filesInArchive, isArchive } from './log-archive.ts';
import { LogReader } from './log-reader.ts';
import { alarmRecord, isAlarmRecord } from './server-story.ts';

/** `wavetank explain`: explains the statements in a log that exceeded their memory limit. */
export async function explainCommand(
  files: readonly string[],
  flags: { readonly json?: boolean },
): Promise<number> {
  const incidents = new Incidents();
  const logs: LogExtent[] = [];
  const texts = files.flatMap((name) =>
    isArchive(name) ? filesInArchive(name) : [{ name, pieces: fileChunks(name) }],
  );
  const servers = new Set(texts.map(({ name }) => serverOf(name)));
  let problem = 'no file is in it';
  // One after the other: a server's log goes on in its next file.
  for (const { name, pieces } of texts) {
    const log = await read(name, pieces, servers.size > 1 ? serverOf(name) : '', incidents);
    if (typeof log !== 'string') logs.push(log);
    else if (files.includes(name)) throw new UsageError(log);
    else {
      // The export of a whole cluster also has the logs of its stores.
      problem = log;
      process.stderr.write(`left out: ${printable(log)}\n`);
    }
  }
  // To find nothing in it would look like health.
  if (logs.length === 0) throw new UsageError(`${files[0]} holds no log of TiDB: ${problem}`);
  const schema = 'wavetank.incidents/1';
  const found: Explanation = { schema, ...incidents.end(), logs };
  const text = flags.json === true ? `${JSON.stringify(found)}\n` : renderExplanation(found);
  process.stdout.write(text);
  return EXIT.valid;
}

/** Reads a log. Returns what it covers, or why it is none. */
async function read(
  file: string,
  pieces: AsyncIterable<Uint8Array>,
  server: string,
  incidents: Incidents,
): Promise<LogExtent | string> {
  const reader = new LogReader(file, server, (entry) => incidents.take(entry));
  let record: string[] | undefined;
  let isFirst = true;
  for await (const lines of linesIn(pieces)) {
    if (isFirst && isAlarmRecord(lines)) record = [];
    isFirst = false;
    if (record === undefined) for (const line of lines) reader.push(line);
    else record.push(...lines);
  }
  if (record !== undefined) {
    incidents.add(alarmRecord(record));
    return { file, from: '', to: '', unread: 0, firstUnread: '' };
  }
  const { problem, ...log } = reader.end();
  return problem === '' ? { file, ...log } : `${file}: ${problem}`;
}

/** The name that the files of one server share: TiDB adds a time to those that are full. */
function serverOf(file: string): string {
  return file.replace(/-\d{4}-\d\d-\d\dT[\d.-]+(?=\.log)/, '').replace(/\.(gz|zst|xz|bz2)$/, '');
}
