/** A moment, as logs and their collectors write it. */
const MOMENT =
  /(\d{4})[/-](\d\d)[/-](\d\d)[\sT]+(\d\d:\d\d:\d\d(?:[.,]\d+)?)\s*(?:([+-]\d\d):?(\d\d)|Z)?/;
/** Length of a moment as TiDB writes it, `2026/05/06 10:00:00.000 +08:00`. */
const USUAL = 30;

/** The first moment in a text, without its zone; empty if there is none. */
function timeIn(text: string): string {
  const [all, year, month, day, clock] = MOMENT.exec(text) ?? [];
  return all === undefined ? '' : `${year}/${month}/${day} ${clock}`;
}

/** The time of an entry that begins at `head`, or else the one that a collector wrote before it. */
export function timeAt(text: string, head: number): string {
  return timeIn(text.slice(head, head + 40)) || timeIn(text.slice(0, head));
}

function msOf(text: string): number {
  // Most of the time of a large log would go into the expression.
  if (text.length === USUAL && text[4] === '/') return Date.parse(text);
  const [, year, month, day, clock = '', hours = '+00', minutes = '00'] = MOMENT.exec(text) ?? [];
  return Date.parse(`${year}-${month}-${day}T${clock.replace(',', '.')}${hours}:${minutes}`);
}

/**
 * One entry of a server's log, in the format that TiDB, PD and TiKV share:
 * `[time] [LEVEL] [file.go:12] ["a message"] [key=value] ["another key"="a \"quoted\" value"]`.
 */
export class LogEntry {
  /** Since the epoch; not a number if the entry has no time. */
  readonly ms: number;
  /** As the log has it, or else empty. */
  readonly message: string;
  private readonly moment: string;
  /** Where each field and its value begin, in turn, as far as one was looked for. */
  private readonly fields: number[] = [];
  /** The bracket behind them; below 0 if there is none. */
  private next: number;

  constructor(
    private readonly source: string,
    /** The server, as the log's collector names it; empty if it does not. */
    readonly node: string,
    /** Words of the collector in front, where a time may stand, too. */
    before: string,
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
    this.moment = first[4] === '/' ? first : before;
    this.ms = msOf(this.moment);
    this.message = last === 0 ? '' : plain(this.wordAt(last));
  }

  /** As it stands in the log, without its zone; empty if there is none. */
  get time(): string {
    return timeIn(this.moment);
  }

  /** Whether a pattern occurs anywhere in it. */
  has(pattern: RegExp): boolean {
    return pattern.test(this.source);
  }

  /** The first of these fields that has a value. Of an error only the first line, no stack. */
  text(...names: readonly string[]): string | undefined {
    for (const name of names) {
      const at = this.valueOf(name);
      const word = at === 0 ? '' : this.wordAt(at);
      const end = name.startsWith('err') ? word.indexOf('\\n') : -1;
      if (word !== '') return plain(end < 0 ? word : word.slice(0, end));
    }
    return undefined;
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

  /** The word that begins there, without the quotes around it; the last one may be missing. */
  private wordAt(at: number): string {
    const { source } = this;
    const end = endOfWord(source, at, BRACKET);
    if (source.charCodeAt(at) !== QUOTE) return source.slice(at, end);
    return source.slice(at + 1, source.charCodeAt(end - 1) === QUOTE ? end - 1 : end);
  }
}

/** Enough of any number. */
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

/** Text as it was before the log quoted it. */
function plain(word: string): string {
  if (!word.includes('\\')) return word;
  return word.replace(/\\(?:u([\da-f]{4})|(.))/gis, (_, code?: string, letter = '') =>
    code === undefined
      ? (ESCAPES[letter] ?? letter)
      : String.fromCharCode(Number.parseInt(code, 16)),
  );
}

/** Text without blanks of any kind. */
export function squeezed(text: string): string {
  return /\s/.test(text) ? text.replace(/\s+/g, '') : text;
}
