/**
 * Collectors keep a server's log as JSON, each with names of its own: Docker, Loki, journald,
 * Elasticsearch, the clouds. They agree in two things: a line of the log is a text somewhere in a
 * record, and beside it stands which server wrote it. TiDB itself can log in JSON, too.
 */

export interface JsonRecord {
  readonly node: string;
  readonly text: string;
  /** Docker cuts long lines: the rest is in the next record. */
  readonly goesOn?: boolean;
}

type Fields = Readonly<Record<string, unknown>>;

/** Names under which collectors keep the server, the best first. */
const NODE_NAMES: readonly string[] = [
  'pod',
  'pod_name',
  'podname',
  'instance',
  'container_name',
  'hostname',
  '_hostname',
  'host',
  'node',
  'container',
  'filename',
  'file',
  'source',
  'unit',
  '_systemd_unit',
];

/** Names under which they keep the line, where it does not look like one of TiDB. */
const LINE_NAMES = /^(log|line|message|msg|textPayload|_raw)$/i;
const OF_TIDB = /\[\d{4}\/\d\d\/\d\d\s|\[[\w.-]+\.go:\d+\]/;
const DEPTH = 8;

/**
 * The object or list that a JSON text holds; undefined if it is none. Numbers with more digits than
 * JavaScript keeps, such as connection ids, become texts.
 */
export function jsonOf(text: string): object | undefined {
  const json = text.replace(/,\s*$/, '');
  const exact = json.replace(/([:[,]\s*)(\d{16,})(?=\s*[,}\]])/g, '$1"$2"');
  for (const each of exact === json ? [json] : [exact, json]) {
    try {
      const value: unknown = JSON.parse(each);
      return isObject(value) ? value : undefined;
    } catch {
      // Digits in a text of the user look like a number.
    }
  }
  return undefined;
}

function isObject(value: unknown): value is object {
  return typeof value === 'object' && value !== null;
}

/** The records in a value, in order. */
export function* recordsOf(value: unknown, node = '', depth = 0): Generator<JsonRecord> {
  if (depth > DEPTH || !isObject(value)) return;
  if (Array.isArray(value)) {
    const texts = value.filter((each) => typeof each === 'string');
    const line = texts.find((text) => OF_TIDB.test(text)) ?? (depth > 1 ? texts[1] : undefined);
    if (line !== undefined) yield { node, text: line };
    else for (const each of value) yield* recordsOf(each, node, depth + 1);
    return;
  }
  const record = value as Fields;
  const server = nodeIn(record) ?? node;
  const line = ownLine(record) ?? lineIn(record);
  const inner = line === undefined ? Object.values(record) : /^\s*\{/.test(line) && jsonOf(line);
  if (inner) yield* recordsOf(inner, server, depth + 1);
  else if (line)
    yield { node: server, text: line, goesOn: 'stream' in record && !line.endsWith('\n') };
}

/** An entry in TiDB's own JSON as the line that TiDB writes by default. */
function ownLine({ time, level, caller, message, ...fields }: Fields): string | undefined {
  if (![time, caller, message].every((each) => typeof each === 'string')) return undefined;
  const rest = Object.entries(fields).map(([name, value]) => {
    const text = typeof value === 'string' ? value : JSON.stringify(value);
    return ` ["${name}"=${JSON.stringify(text)}]`;
  });
  return `[${time}] [${level}] [${caller}] [${JSON.stringify(message)}]${rest.join('')}\n`;
}

function lineIn(record: Fields): string | undefined {
  const texts = Object.entries(record).map(([name, value]): [string, unknown] => {
    // journald keeps a text with control characters as a list of bytes.
    const isBytes = name === 'MESSAGE' && Array.isArray(value);
    return [name, isBytes ? Buffer.from(value as number[]).toString() : value];
  });
  const lines = texts.filter((each): each is [string, string] => typeof each[1] === 'string');
  const found = lines.find(([, text]) => OF_TIDB.test(text));
  return (found ?? lines.find(([name]) => LINE_NAMES.test(name)))?.[1];
}

/** The server that a record names, itself or among its labels. */
function nodeIn(record: Fields, depth = 0): string | undefined {
  const names = new Map(Object.entries(record).map(([name, value]) => [name.toLowerCase(), value]));
  const own = NODE_NAMES.map((name) => names.get(name)).find(
    (value) => typeof value === 'string' && value !== '',
  );
  if (own !== undefined || depth > 2) return own as string | undefined;
  for (const value of names.values()) {
    const found =
      isObject(value) && !Array.isArray(value) ? nodeIn(value as Fields, depth + 1) : undefined;
    if (found !== undefined) return found;
  }
  return undefined;
}
