import { counted } from '../../base/counted.ts';
import { span } from '../../base/virtual-time.ts';
import { shortened } from '../../reports/terminal/terminal.ts';
import { bytes } from '../../reports/wording/wording.ts';
import { epochMsIn, timeIn } from '../../runner/logs/log-time.ts';
import { LARGE_STATEMENT_BYTES } from './breach.ts';
import type { Incident } from './incident.ts';
import { describeOperators, largestInSlowLog, type Operator } from './operators.ts';
import { statementAdvice } from './statement-advice.ts';

/** A record of the slow-query log. Sizes are in bytes. */
export interface SlowQuery {
  readonly node: string;
  /** When it finished. */
  readonly time: string;
  readonly ms: number;
  readonly seconds: number;
  readonly connection: string;
  readonly user: string;
  readonly sql: string;
  readonly digest: string;
  readonly memory: number;
  readonly disk: number;
  /** Undefined if the record does not say. */
  readonly succeeded: boolean | undefined;
  /** Whether it held much or spilled, and so is an incident by itself. */
  readonly isLarge: boolean;
  /** Those that held the most. Only the plan of a large or a failed statement is decoded. */
  readonly operators: readonly Operator[];
}

/** A pasted record may start with any of these. */
const FIRST_FIELD = /^# (?:Time|Txn_start_ts|User@Host|Conn_ID|Query_time|Mem_max): /;
const FIELD = /^# ([\w@]+): (.*)/;
const SQL_CHARS = 8192;

/** Reads the records of TiDB's slow-query log, and reports those that were large or failed. */
export class SlowLog {
  count = 0;
  from = '';
  to = '';
  private failed = 0;
  private largest: SlowQuery | undefined;
  private fields: Map<string, string> | undefined;
  private sql = '';
  private node = '';

  constructor(private readonly report: (query: SlowQuery) => void) {}

  /** Returns whether the line belongs to a record. */
  take(line: string, node: string): boolean {
    const isComment = line.charCodeAt(0) === 0x23;
    if (this.fields === undefined && !isComment) return false;
    const isAfterSql = this.sql.endsWith(';');
    if (line.startsWith('# Time: ') || isAfterSql || /^\[\d{4}\//.test(line)) this.flush();
    if (this.fields === undefined && !FIRST_FIELD.test(line)) return false;
    this.fields ??= new Map();
    this.node = node;
    const [, name, value = ''] = FIELD.exec(line) ?? [];
    if (name !== undefined && this.sql === '') this.fields.set(name, value.trim());
    else if (this.sql !== '' || !/^use \S+;\s*$/.test(line)) {
      this.sql = `${this.sql.slice(0, SQL_CHARS)} ${line.slice(-SQL_CHARS)}`.trim();
    }
    return true;
  }

  flush(): void {
    const { fields, node } = this;
    if (fields === undefined) return;
    const text = (name: string): string => fields.get(name) ?? '';
    const number = (name: string): number => Number.parseFloat(text(name)) || 0;
    const isLarge = number('Mem_max') >= LARGE_STATEMENT_BYTES || number('Disk_max') > 0;
    const query: SlowQuery = {
      node,
      time: timeIn(text('Time')),
      ms: epochMsIn(text('Time')) || 0,
      seconds: number('Query_time'),
      connection: text('Conn_ID').replace(/^0$/, ''),
      user: text('User@Host').replace(/[[ ].*/, ''),
      sql: this.sql.replace(/;$/, ''),
      digest: text('Digest'),
      memory: number('Mem_max'),
      disk: number('Disk_max'),
      succeeded: fields.has('Succ') ? text('Succ') === 'true' : undefined,
      isLarge,
      operators: isLarge || text('Succ') === 'false' ? largestInSlowLog(text('Plan')) : [],
    };
    this.fields = undefined;
    this.sql = '';
    this.count++;
    this.from ||= query.time;
    this.to = query.time || this.to;
    if (query.succeeded === false) this.failed++;
    if (query.memory > (this.largest?.memory ?? 0)) this.largest = query;
    if (isLarge || query.operators.length > 0) this.report(query);
  }

  /** Empty if there was no record. */
  summary(): string {
    const { count, failed, largest } = this;
    if (count === 0) return '';
    const statements = `${counted(count, 'statement')}, ${failed} failed`;
    const peak = largest && `; the largest held ${bytes(largest.memory)}: ${largest.sql}`;
    return shortened(`slow-query log with ${statements}${peak ?? ''}`, 240);
  }
}

export function slowQueryIncident(query: SlowQuery, digest: string): Incident {
  const { time, node, connection, sql, user, seconds, memory, disk, succeeded } = query;
  const subject = connection === '' ? 'a statement' : `connection ${connection}`;
  const spill = disk > 0 ? `, spilled ${bytes(disk)}` : '';
  const [ending, result, end] = outcomeOf(succeeded);
  const lines: Incident['story'] = [
    ['statement', sql.replace(/\s+/g, ' ')],
    ['client', user],
    ['progress', seconds > 0 ? `ran for ${span(seconds * 1e6)}` : ''],
    ['operators', describeOperators(query.operators)],
    ['end', end],
    ...statementAdvice(query).map((text) => ['try', text] as const),
  ];
  const title = `${subject} held ${bytes(memory)}${spill}${result}`;
  return { time, node, digest, ending, title, story: lines.filter(([, text]) => text !== '') };
}

function outcomeOf(succeeded: boolean | undefined): [Incident['ending'], string, string] {
  if (succeeded === undefined) return ['unknown', '', 'not in this part of the slow-query log'];
  if (succeeded)
    return ['answered', ' and succeeded', 'the slow-query log does not record the quota'];
  return ['failed', ' and failed', 'the slow-query log does not record the error: see tidb.log'];
}
