import { LogEntry } from './log-entry.ts';

const ENTRY_START = /\[\d{4}\/\d\d\/\d\d /;

export type LoggedFields = Pick<LogEntry, 'message' | 'text' | 'whole'>;

/** The entry in a line of a log, in its text or JSON format. */
export function entryOf(line: string): LoggedFields | undefined {
  if (line.startsWith('{')) return jsonEntryOf(line);
  const at = line.search(ENTRY_START);
  return at < 0 ? undefined : new LogEntry(line.slice(at), '', '');
}

function jsonEntryOf(line: string): LoggedFields | undefined {
  let fields: Readonly<Record<string, unknown>>;
  try {
    // A connection id has up to 64 bits.
    fields = JSON.parse(line.replaceAll(/(?<!\\)":(\d{16,})/g, '":"$1"'));
  } catch {
    return undefined;
  }
  const whole = (name: string): string | undefined =>
    typeof fields[name] === 'object' ? JSON.stringify(fields[name]) : fields[name]?.toString();
  // Docker wraps each line of a container.
  const wrapped = whole('log');
  if (wrapped !== undefined) return entryOf(wrapped.trimEnd());
  return {
    message: whole('message') ?? '',
    whole,
    text: (...names) => names.map(whole).find(Boolean),
  };
}
