import { stripVTControlCharacters } from 'node:util';
import { UsageError } from '../../base/usage-error.ts';
import { type LogEntry, unescaped } from '../../runner/logs/log-entry.ts';
import { jsonOf } from '../servers/logs/json-entry.ts';
import { alarmRecordIncident, hasStatement, isAlarmRecord } from './alarm-record.ts';
import type { Incident } from './incident.ts';
import { recordsOf } from './json-records.ts';
import { hasLevelError, LogText, type ReadLog } from './log-text.ts';
import { PastedPlans } from './pasted-plan.ts';
import { SlowLog, type SlowQuery } from './slow-log.ts';
import { relayedIn } from './tipocket-relay.ts';

/** A line, or a JSON value that spans lines, is held in memory as a whole. */
export const MAX_RECORD_BYTES = 64 * 2 ** 20;
/** An alarm record lists ten statements; only their plans make it long. */
const MAX_ALARM_LINES = 100_000;
/** A record has its memory within this many lines. */
const ALARM_FIELDS = 50;
const MAX_PARSE_ATTEMPTS = 100;

/** Excludes a bracketed message such as `["killed"]`, which happens to be valid JSON. */
const JSON_START = /\{\s*"|\[\s*[{[]|^\s*[{[]\s*$/;

/** Grafana exports each line as a logfmt field, after its time and perhaps other labels. */
const EXPORTED = /(?<=^|\s)log="([^"\\]*(?:\\.[^"\\]*)*)/;

export interface LogSink {
  entry(entry: LogEntry): void;
  /** An entry of level ERROR that has nothing to do with memory. */
  otherError(entry: LogEntry): void;
  slowQuery(query: SlowQuery): void;
  event(ms: number, incident: () => Incident): void;
}

/**
 * Reads a file line by line: a text log, the JSON of a collector, a slow-query log, an alarm
 * record or a plan. Delivers the entries that may concern memory or have an event, oldest first.
 */
export class LogReader {
  private readonly text: LogText;
  /** The lines of an incomplete JSON value. */
  private json: string[] = [];
  private jsonLength = 0;
  private attempts = 0;
  /** The start of a line that Docker has split. */
  private part = '';
  private readonly slow: SlowLog;
  private readonly plans: PastedPlans;
  private alarmRecord: string[] | undefined;
  private hasContent = false;

  constructor(
    private readonly name: string,
    private readonly node: string,
    private readonly sink: LogSink,
  ) {
    this.text = new LogText(
      name,
      node,
      (entry) => sink.entry(entry),
      (entry) => sink.otherError(entry),
    );
    // A plan has no time, and comes after the incidents that it may explain.
    this.plans = new PastedPlans((incident) => sink.event(Number.MAX_SAFE_INTEGER, incident));
    this.slow = new SlowLog((query) => sink.slowQuery(query));
  }

  push(line: string): void {
    this.text.number++;
    if (line === '') return;
    let plain = line.includes('\u001b') ? stripVTControlCharacters(line) : line;
    // Text that was copied from a web page has no-break spaces.
    if (plain.includes('\u00a0')) plain = plain.replaceAll('\u00a0', ' ');
    // Classic Mac OS ends lines with a carriage return alone.
    if (plain.includes('\r')) for (const each of plain.split('\r')) this.read(each);
    else this.read(plain);
  }

  end(): ReadLog {
    this.giveUpAlarmRecord();
    const { slow, alarmRecord } = this;
    this.giveUpJson();
    slow.flush();
    this.plans.flush();
    const log = this.text.end();
    if (alarmRecord !== undefined) {
      this.sink.event(0, () => alarmRecordIncident(alarmRecord));
      return { ...log, problem: undefined };
    }
    if (slow.count === 0 && this.plans.count > 0) return { ...log, problem: undefined };
    if (slow.count === 0 || log.problem === undefined) return log;
    return {
      ...log,
      problem: undefined,
      from: slow.from,
      to: slow.to,
      slowQueries: slow.summary(),
    };
  }

  private read(line: string): void {
    if (!this.hasContent && /\w/.test(line) && !line.startsWith('```')) {
      this.hasContent = true;
      if (isAlarmRecord(line)) this.alarmRecord = [];
    }
    if (this.alarmRecord !== undefined) {
      if (this.alarmRecord.length < MAX_ALARM_LINES) this.alarmRecord.push(line);
      if (this.alarmRecord.length === ALARM_FIELDS) this.giveUpAlarmRecord();
      return;
    }
    if (this.json.length === 0 && (this.slow.take(line, this.node) || this.readsRelay(line)))
      return;
    const head = this.text.headOf(line);
    if (this.json.length > 0) this.continueJson(line, head);
    else if (head < 0 && this.plans.take(line)) return;
    else if (head === 0 || !(this.readsExport(line, head) || this.readsJson(line, head)))
      this.text.push(line, head);
  }

  private readsRelay(line: string): boolean {
    const relayed = relayedIn(line);
    if (relayed === undefined) return false;
    this.text.relayFrom(relayed.node);
    for (const each of relayed.lines) if (each !== '') this.text.push(each, this.text.headOf(each));
    return true;
  }

  private readsExport(line: string, head: number): boolean {
    const field = line.includes('log="') ? EXPORTED.exec(line) : null;
    if (field === null || (head >= 0 && head < field.index)) return false;
    const prefix = line.slice(0, field.index).replaceAll('"', '');
    for (const each of unescaped(field[1] ?? '').split(/\r?\n/))
      if (each !== '') this.read(prefix + each);
    return true;
  }

  /**
   * Reads a line that is JSON, has JSON after a prefix, or starts a JSON value; false otherwise.
   */
  private readsJson(line: string, head: number): boolean {
    const at = (head < 0 ? line : line.slice(0, head)).search(JSON_START);
    if (at < 0) return false;
    const isRoutine = head > 0 && this.text.isIrrelevant(line) && !hasLevelError(line, head);
    if (isRoutine && this.part === '' && line.includes('\\n"')) {
      this.text.skip(line, head);
      return true;
    }
    const prefix = line.slice(0, at);
    const value = jsonOf(line.slice(at));
    if (value !== undefined) this.readValue(value, line, prefix);
    else if (prefix.trim() === '') this.json = [line];
    else return false;
    return true;
  }

  private readValue(value: object, source: string, prefix: string): void {
    let isLog = false;
    for (const { node, text, isPartial = false } of recordsOf(value, this.text.nodeOf(prefix))) {
      isLog = true;
      const whole = this.part + text;
      this.part = isPartial ? whole : '';
      if (isPartial) continue;
      for (const each of whole.split(/\r?\n/)) {
        if (each === '' || this.slow.take(each, node)) continue;
        this.text.push(each, this.text.headOf(each), node);
      }
    }
    if (!isLog) this.text.pushUnknown(source);
  }

  private continueJson(line: string, head: number): void {
    // Records may be one per line within an array, or follow a truncated record.
    const isNext = this.json.length === 1 && /^\s*\{"/.test(line);
    const isText = head >= 0 && line[head - 1] !== '"';
    if (isText || (isNext && jsonOf(line) !== undefined)) {
      this.giveUpJson();
      this.read(line);
      return;
    }
    this.json.push(line);
    this.jsonLength += line.length;
    if (this.jsonLength > MAX_RECORD_BYTES) {
      const limit = `the limit of ${MAX_RECORD_BYTES / 2 ** 20} MiB`;
      throw new UsageError(
        `${this.name}: a JSON value exceeds ${limit}: write one record per line`,
      );
    }
    const mayEnd =
      /^[\]}]/.test(line) || (this.attempts < MAX_PARSE_ATTEMPTS && /[\]}]\s*,?\s*$/.test(line));
    if (!mayEnd) return;
    this.attempts++;
    // A line break is either whitespace between tokens, or was added by wrapping.
    const value = jsonOf(this.json.join(''));
    if (value !== undefined) this.readValue(value, this.takeJson()[0] ?? '', '');
  }

  private takeJson(): string[] {
    const lines = this.json;
    this.json = [];
    this.jsonLength = 0;
    this.attempts = 0;
    return lines;
  }

  /** Reads a file that only began like an alarm record as any other. */
  private giveUpAlarmRecord(): void {
    const lines = this.alarmRecord;
    if (lines === undefined || hasStatement(lines)) return;
    this.alarmRecord = undefined;
    this.text.number -= lines.length;
    for (const line of lines) {
      this.text.number++;
      this.read(line);
    }
  }

  /** Reads an unterminated JSON value as plain text. */
  private giveUpJson(): void {
    const lines = this.takeJson();
    this.text.number -= lines.length;
    for (const line of lines) {
      this.text.push(line, this.text.headOf(line));
      this.text.number++;
    }
  }
}
