import { stripVTControlCharacters } from 'node:util';
import { UsageError } from '../../runner/settings/usage-error.ts';
import { jsonOf, recordsOf } from './json-records.ts';
import type { LogEntry } from './log-entry.ts';
import { LogText, type ReadLog } from './log-text.ts';

/** JSON in one value or over many lines is read at once. */
const LONGEST_JSON = 256 * 2 ** 20;
const MANY_TRIES = 100;

/** A message in brackets and quotes, `["killed"]`, is JSON by chance. */
const JSON_BEGINS = /\{\s*"|\[\s*[{[]|^\s*[{[]\s*$/;

/**
 * Reads a log line by line, as text or as the JSON of a collector, and hands on the entries that
 * may tell of memory or of the end of a server, the oldest first.
 */
export class LogReader {
  private readonly text: LogText;
  /** Lines of JSON that has not ended yet. */
  private json: string[] = [];
  private jsonLength = 0;
  private tries = 0;
  /** Beginning of a line that Docker has cut. */
  private part = '';

  constructor(
    private readonly name: string,
    node: string,
    take: (entry: LogEntry) => void,
  ) {
    this.text = new LogText(name, node, take);
  }

  push(line: string): void {
    this.text.number++;
    const plain = line.includes('\u001b') ? stripVTControlCharacters(line) : line;
    // Old editors end lines by it alone.
    if (plain.includes('\r')) for (const each of plain.split('\r')) this.read(each);
    else this.read(plain);
  }

  end(): ReadLog {
    this.giveUpJson();
    return this.text.end();
  }

  private read(line: string): void {
    const head = this.text.headOf(line);
    if (this.json.length > 0) this.goOn(line, head);
    else if (head === 0 || !this.readsJson(line, head)) this.text.push(line, head);
  }

  /** Whether the line is JSON, or JSON with something in front, or the beginning of some. */
  private readsJson(line: string, head: number): boolean {
    const at = (head < 0 ? line : line.slice(0, head)).search(JSON_BEGINS);
    if (at < 0) return false;
    if (head > 0 && this.part === '' && this.text.isIdle(line) && line.includes('\\n"')) {
      this.text.pass(line, head);
      return true;
    }
    const before = line.slice(0, at);
    const value = jsonOf(line.slice(at));
    if (value !== undefined) this.readValue(value, line, before);
    else if (before.trim() === '') this.json = [line];
    else return false;
    return true;
  }

  private readValue(value: object, source: string, before: string): void {
    let isLog = false;
    for (const { node, text, goesOn = false } of recordsOf(value, this.text.nodeOf(before))) {
      isLog = true;
      const whole = this.part + text;
      this.part = goesOn ? whole : '';
      if (goesOn) continue;
      for (const each of whole.split(/\r?\n/)) {
        if (each !== '') this.text.push(each, this.text.headOf(each), node);
      }
    }
    if (!isLog) this.text.missed(source);
  }

  private goOn(line: string, head: number): void {
    // Records may stand one a line in an array, or come after one that was cut off.
    const isNext = this.json.length === 1 && /^\s*\{"/.test(line);
    const isText = head >= 0 && line[head - 1] !== '"';
    if (isText || (isNext && jsonOf(line) !== undefined)) {
      this.giveUpJson();
      this.read(line);
      return;
    }
    this.json.push(line);
    this.jsonLength += line.length;
    if (this.jsonLength > LONGEST_JSON) {
      throw new UsageError(`${this.name}: JSON of more than 256 MiB: write one record a line`);
    }
    const mayEnd = /^[\]}]/.test(line) || (this.tries < MANY_TRIES && /[\]}]\s*,?\s*$/.test(line));
    if (!mayEnd) return;
    this.tries++;
    // A break is either between two values, where it means nothing, or was not there before.
    const value = jsonOf(this.json.join(''));
    if (value !== undefined) this.readValue(value, this.takeJson()[0] ?? '', '');
  }

  private takeJson(): string[] {
    const lines = this.json;
    this.json = [];
    this.jsonLength = 0;
    this.tries = 0;
    return lines;
  }

  /** JSON whose end is missing is text like any other. */
  private giveUpJson(): void {
    const lines = this.takeJson();
    this.text.number -= lines.length;
    for (const line of lines) {
      this.text.push(line, this.text.headOf(line));
      this.text.number++;
    }
  }
}
