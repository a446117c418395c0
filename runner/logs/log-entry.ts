import { parseTidbSize } from '../../base/size.ts';
import { epochMsIn, timeIn } from './log-time.ts';

/**
 * One entry of a server's log, in the format that TiDB, PD and TiKV share:
 * `[time] [LEVEL] [file.go:12] ["a message"] [key=value] ["another key"="a \"quoted\" value"]`.
 */
export class LogEntry {
  /** Since the epoch; NaN if the entry has no time. */
  readonly ms: number;
  /** Empty if the entry has none. */
  readonly message: string;
  private readonly timestamp: string;
  /** The start of each field and of its value, alternating. Fields are parsed on demand. */
  private readonly fields: number[] = [];
  /** The opening bracket of the next field; negative if there is none. */
  private next: number;

  constructor(
    private readonly source: string,
    /** The server, as the log's collector names it; empty if it does not. */
    readonly node: string,
    /** The collector's text before the entry, which may hold its time and level. */
    private readonly prefix: string,
  ) {
    let first = '';
    let last = 0;
    let at = source.indexOf('[');
    while (at >= 0) {
      const end = endOfWord(source, at + 1, EQUALS);
      if (source.charCodeAt(end) === EQUALS) break;
      first ||= source.slice(at + 1, end);
      last = at + 1;
      at = source.indexOf('[', end);
    }
    this.next = at;
    this.timestamp = first[4] === '/' ? first : prefix;
    this.ms = epochMsIn(this.timestamp);
    this.message = last === 0 ? '' : unescaped(this.wordAt(last));
  }

  /** Text in another format, as an entry with the field `text`. */
  static of(message: string, text: string, node: string, time: string): LogEntry {
    return new LogEntry(`["${message}"] [text=${JSON.stringify(text)}]`, node, time);
  }

  /** As in the log, without the zone; empty if there is none. */
  get time(): string {
    return timeIn(this.timestamp);
  }

  /** In capitals; empty if neither the entry nor its prefix has one. */
  get level(): string {
    return LEVEL.exec(`${this.prefix} ${this.source.slice(0, 50)}`)?.[1]?.toUpperCase() ?? '';
  }

  /** Whether its level is WARN or higher, or unknown. */
  get isWarning(): boolean {
    return this.level !== 'INFO' && this.level !== 'DEBUG';
  }

  /** A server exits after it. `level` alone would also match a prefix such as `fatal.log:`. */
  get isFatal(): boolean {
    return this.has(OWN_FATAL) || (this.has(STARTS_WITH_CALLER) && this.level === 'FATAL');
  }

  /** The entry without its time; of text in another format, its first line. */
  get excerpt(): string {
    const text = this.source.startsWith('["') ? this.text('text') : undefined;
    return text?.split('\n')[0]?.trim() ?? this.source.replace(/^\[\d{4}\/[^\]]*\]\s*/, '');
  }

  fieldNames(): string[] {
    while (this.readField());
    const { source, fields } = this;
    const starts = fields.filter((_, i) => i % 2 === 0);
    return starts.map((at, i) =>
      source.slice(at, (fields[2 * i + 1] as number) - 1).replaceAll('"', ''),
    );
  }

  /** A size in bytes, from a field such as `"1024 Bytes (1 KB)"` or `"1.5 GB"`. */
  bytes(name: string): number | undefined {
    return parseTidbSize(this.text(name) ?? '');
  }

  /** Whether a pattern occurs anywhere in it. */
  has(pattern: RegExp): boolean {
    return pattern.test(this.source);
  }

  /** The first of these fields that has a value. An error is cut before its stack. */
  text(...names: readonly string[]): string | undefined {
    for (const name of names) {
      const at = this.valueOf(name);
      const word = at === 0 ? '' : this.wordAt(at);
      const end = name.startsWith('err') ? word.indexOf('\\n') : -1;
      if (word !== '') return unescaped(end < 0 ? word : word.slice(0, end));
    }
    return undefined;
  }

  /** The value of a field with all its lines. */
  whole(name: string): string | undefined {
    const at = this.valueOf(name);
    return at === 0 ? undefined : unescaped(this.wordAt(at));
  }

  /** The first of these fields that begins with a number, as `mem_max` does. */
  number(...names: readonly string[]): number | undefined {
    for (const name of names) {
      const at = this.valueOf(name);
      const from = this.source.charCodeAt(at) === QUOTE ? at + 1 : at;
      const number =
        at === 0 ? Number.NaN : Number.parseFloat(this.source.slice(from, from + DIGITS));
      if (!Number.isNaN(number)) return number;
    }
    return undefined;
  }

  /** Where the value of a field begins; 0 if there is none. */
  private valueOf(name: string): number {
    const { source, fields } = this;
    for (let i = 0; i < fields.length || this.readField(); i += 2) {
      const at = fields[i] as number;
      const value = fields[i + 1] as number;
      const quote = source.charCodeAt(at) === QUOTE ? 1 : 0;
      const isAsLong = value - at - 1 - 2 * quote === name.length;
      if (isAsLong && source.startsWith(name, at + quote)) return value;
    }
    return 0;
  }

  /** Finds the next field. Returns whether there is one. */
  private readField(): boolean {
    const { source, fields, next } = this;
    if (next < 0) return false;
    const last = fields.at(-1);
    const at = last === undefined ? next : source.indexOf('[', endOfWord(source, last, BRACKET));
    this.next = at;
    if (at < 0) return false;
    fields.push(at + 1, endOfWord(source, at + 1, EQUALS) + 1);
    return true;
  }

  /** The word at a position, without its quotes. The closing quote may be missing. */
  private wordAt(at: number): string {
    const { source } = this;
    const end = endOfWord(source, at, BRACKET);
    if (source.charCodeAt(at) !== QUOTE) return source.slice(at, end);
    return source.slice(at + 1, source.charCodeAt(end - 1) === QUOTE ? end - 1 : end);
  }
}

/** Fields that hold an error, or the value of a panic. */
export const ERROR_FIELDS = [
  'err',
  'error',
  'r',
  'recover',
  'recover()',
  'recover message',
  'recoveryErr',
  'panic',
  'panicValue',
  'panicInfo',
  'reason',
  'fail reason',
  'text',
] as const;

export const CONNECTION_FIELDS = ['conn', 'conn_id', 'connID', 'connection ID', 'uid'] as const;

const LEVEL = /\b(DEBUG|INFO|WARN|ERROR|FATAL)(?:ING)?\b/i;
/** The servers' log search, which tipocket uses, gives FATAL as UNKNOWN or Critical. */
const OWN_FATAL = /^\[[^\]]*\]\s*\[(?:FATAL\]|(?:UNKNOWN|CRITICAL)\]\s*\[[\w.-]+:\d+\])/i;
/** A log viewer shows the time and the level in columns before such an entry. */
const STARTS_WITH_CALLER = /^\[[\w.-]+:\d+\]/;
/** Longer than any number. */
const DIGITS = 24;
const QUOTE = 0x22;
const EQUALS = 0x3d;
const BACKSLASH = 0x5c;
const BRACKET = 0x5d;

/** The end of a word in quotes, or of one that ends with a bracket or `stop`. */
function endOfWord(text: string, from: number, stop: number): number {
  let at = from;
  if (text.charCodeAt(from) !== QUOTE) {
    for (; at < text.length; at++) {
      const code = text.charCodeAt(at);
      if (code === BRACKET || code === stop) break;
    }
    return at;
  }
  do at = text.indexOf('"', at + 1);
  while (at > 0 && isEscaped(text, at));
  return at < 0 ? text.length : at + 1;
}

function isEscaped(text: string, at: number): boolean {
  let slashes = 0;
  while (text.charCodeAt(at - 1 - slashes) === BACKSLASH) slashes++;
  return slashes % 2 === 1;
}

const ESCAPES: Readonly<Record<string, string>> = { n: '\n', r: '\r', t: '\t' };

/** Undoes the escapes of a quoted value. */
export function unescaped(word: string): string {
  if (!word.includes('\\')) return word;
  return word.replace(/\\(?:u([\da-f]{4})|(.))/gis, (_, code?: string, letter = '') =>
    code === undefined
      ? (ESCAPES[letter] ?? letter)
      : String.fromCharCode(Number.parseInt(code, 16)),
  );
}

/** A text without any whitespace. */
export function withoutSpaces(text: string): string {
  return /\s/.test(text) ? text.replace(/\s+/g, '') : text;
}
