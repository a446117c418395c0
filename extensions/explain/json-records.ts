/**
 * Docker, Loki, journald, Elasticsearch and the cloud services store logs as JSON, each with its
 * own field names. In all of them a log line is a string somewhere in a record, next to the name of
 * the server. TiDB can also log JSON itself.
 */

import { isObject, type JsonFields, jsonOf, ownLine } from '../servers/logs/json-entry.ts';
import { hasErrorOfTidb } from './other-programs.ts';

export interface JsonRecord {
  readonly node: string;
  readonly text: string;
  /** Docker splits long lines; the rest is in the next record. */
  readonly isPartial?: boolean;
}

/** Fields that name the server, the most specific first. */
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

/** Fields that hold the line, if it does not look like an entry of TiDB. */
const LINE_NAMES = /^(log|line|message|msg|textPayload|_raw)$/i;
const TIDB_ENTRY = /\[\d{4}\/\d\d\/\d\d\s|\[[\w.-]+\.go:\d+\]/;
const MAX_DEPTH = 8;

/** The records in a value, in order. */
export function* recordsOf(value: unknown, node = '', depth = 0): Generator<JsonRecord> {
  if (depth > MAX_DEPTH || !isObject(value)) return;
  if (Array.isArray(value)) {
    const texts = value.filter((each) => typeof each === 'string');
    const line = texts.find((text) => TIDB_ENTRY.test(text)) ?? (depth > 1 ? texts[1] : undefined);
    if (line !== undefined) yield { node, text: line };
    else for (const each of value) yield* recordsOf(each, node, depth + 1);
    return;
  }
  const record = value as JsonFields;
  const server = nodeIn(record) ?? node;
  const line = ownLine(record) ?? lineIn(record);
  const inner = line === undefined ? Object.values(record) : /^\s*\{/.test(line) && jsonOf(line);
  if (inner) yield* recordsOf(inner, server, depth + 1);
  else if (line)
    yield { node: server, text: line, isPartial: 'stream' in record && !line.endsWith('\n') };
}

function lineIn(record: JsonFields): string | undefined {
  const texts = Object.entries(record).map(([name, value]): [string, unknown] => {
    // journald stores a string with control characters as an array of bytes.
    const isBytes = name === 'MESSAGE' && Array.isArray(value);
    return [name, isBytes ? Buffer.from(value as number[]).toString() : value];
  });
  const lines = texts.filter((each): each is [string, string] => typeof each[1] === 'string');
  const found =
    lines.find(([, text]) => TIDB_ENTRY.test(text)) ??
    lines.find(([, text]) => hasErrorOfTidb(text));
  return (found ?? lines.find(([name]) => LINE_NAMES.test(name)))?.[1];
}

/** The server that a record names, itself or among its labels. */
function nodeIn(record: JsonFields, depth = 0): string | undefined {
  const names = new Map(Object.entries(record).map(([name, value]) => [name.toLowerCase(), value]));
  const own = NODE_NAMES.map((name) => names.get(name)).find(
    (value) => typeof value === 'string' && value !== '',
  );
  if (own !== undefined || depth > 2) return own as string | undefined;
  for (const value of names.values()) {
    const found =
      isObject(value) && !Array.isArray(value) ? nodeIn(value as JsonFields, depth + 1) : undefined;
    if (found !== undefined) return found;
  }
  return undefined;
}
