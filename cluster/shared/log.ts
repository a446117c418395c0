/**
 * Log lines in TiDB's unified format (TiKV RFC 0018), so that greps written for real clusters work:
 *
 * ```
 * [2022/02/23 01:54:43.913 +00:00] [INFO] [client.go:774] ["[pd] tso stream is not ready"]
 *     [dc=global]
 * ```
 */

import { civilOf, VIRTUAL_EPOCH_US } from './calendar.ts';

/** Levels of the unified format. */
export type LogLevel = 'DEBUG' | 'INFO' | 'WARN' | 'ERROR' | 'FATAL';

/** Writes one line; `source` is file:line in the original, fields are printed in order. */
export type Log = (
  level: LogLevel,
  source: string,
  message: string,
  fields?: readonly (readonly [string, string | number])[],
) => void;

/** Formats one line. `wallMs` is ms since the world began, on the node's own clock. */
export function formatLogLine(
  wallMs: number,
  level: LogLevel,
  source: string,
  message: string,
  fields: readonly (readonly [string, string | number])[] = [],
): string {
  let line = `[${formatTime(wallMs)}] [${level}] [${source}] [${quote(message)}]`;
  for (const [name, value] of fields) line += ` [${quote(name)}=${quote(String(value))}]`;
  return line;
}

/** `2022/02/23 01:54:43.913 +00:00`. */
export function formatTime(wallMs: number): string {
  const total = wallMs + VIRTUAL_EPOCH_US / 1000;
  const days = Math.floor(total / 86_400_000);
  const ms = total - days * 86_400_000;
  const [year, month, day] = civilOf(days);
  const hours = pad(Math.floor(ms / 3_600_000), 2);
  const minutes = pad(Math.floor(ms / 60_000) % 60, 2);
  const seconds = pad(Math.floor(ms / 1000) % 60, 2);
  const date = `${year}/${pad(month, 2)}/${pad(day, 2)}`;
  return `${date} ${hours}:${minutes}:${seconds}.${pad(ms % 1000, 3)} +00:00`;
}

function pad(value: number, width: number): string {
  return String(value).padStart(width, '0');
}

const ESCAPES: ReadonlyMap<string, string> = new Map([
  ['\\', '\\\\'],
  ['"', '\\"'],
  ['\n', '\\n'],
  ['\r', '\\r'],
  ['\t', '\\t'],
]);

const NEEDS_QUOTES = /[^!-\uffff]|[\\"[\]=]/;

/**
 * Quotes a message, name or value if it contains spaces, control characters, quotes, backslashes,
 * brackets or an equals sign. Other strings, including the empty one, are unchanged. A lone
 * surrogate cannot be encoded, and is escaped as Go escapes invalid bytes.
 */
function quote(text: string): string {
  const quoted = NEEDS_QUOTES.test(text);
  const safe = quoted ? text.replace(/\p{Cc}|["\\]/gu, escaped) : text;
  const whole = safe.replace(/\p{Surrogate}/gu, '\\ufffd');
  return quoted ? `"${whole}"` : whole;
}

function escaped(character: string): string {
  const code = character.charCodeAt(0);
  if (code >= 0x7f) return character;
  return ESCAPES.get(character) ?? `\\u${code.toString(16).padStart(4, '0')}`;
}
