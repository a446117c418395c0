import { counted } from '../../base/counted.ts';
import { parseTidbSize } from '../../base/size.ts';
import { span } from '../../base/virtual-time.ts';
import { bytes } from '../../reports/wording/wording.ts';
import type { Incident } from './incident.ts';

/** The file `running_sql` that TiDB writes at a memory alarm: its statements, the largest first. */

const BY_MEMORY = /SQLs with the most memory usage/;
const BY_TIME = /SQLs with the most time usage/;
const STATEMENT = /^SQL \d+:\s*$/;
const FIELD = /^([a-z][\w ]*):(?: (.*))?$/;
/** A statement may span lines, so only these fields end it. */
const AFTER_SQL = /^(?:session_alias|affected rows|tidb_\w+|current_analyze_plan):/;

/** The fields before the SQL, at any of which a copy of one record may start. */
const BEFORE_SQL =
  /^(?:\w+_(?:time|addr|keys)|(?:request|backoff)_count|num_cop_tasks|stats|conn|conn_id|user|database|table_ids|index_names|txn_start_ts|mem_max): \S/;

/** Whether a file may be one; it is if `hasStatement` holds too. */
export function isAlarmRecord(firstLine: string): boolean {
  return [BY_MEMORY, BY_TIME, STATEMENT, BEFORE_SQL].some((start) => start.test(firstLine.trim()));
}

export function hasStatement(lines: readonly string[]): boolean {
  return lines.some((line) => BY_MEMORY.test(line) || /^\s*(?:SQL \d+:|mem_max: \d)/.test(line));
}

/** The record as one incident, with a line for each statement. */
export function alarmRecordIncident(lines: readonly string[]): Incident {
  const statements: Map<string, string>[] = [];
  let isInSql = false;
  for (const line of lines.map((each) => each.trim())) {
    // The second half lists the statements again, by running time.
    if (BY_TIME.test(line) && statements.length > 0) break;
    if (line.startsWith('```')) continue;
    if (statements.length === 0 && BEFORE_SQL.test(line)) statements.push(new Map());
    const fields = statements.at(-1);
    const [, name, value = ''] = FIELD.exec(line) ?? [];
    if (STATEMENT.test(line)) {
      statements.push(new Map());
      isInSql = false;
    } else if (isInSql && !AFTER_SQL.test(line)) fields?.set('sql', `${fields.get('sql')} ${line}`);
    else if (name !== undefined) {
      fields?.set(name, value.trim());
      isInSql = name === 'sql';
    }
  }
  const title = `at a memory alarm, the server was running ${counted(statements.length, 'statement')}`;
  return { time: '', node: '', digest: '', ending: 'alarm', title, story: statements.map(lineOf) };
}

function lineOf(fields: ReadonlyMap<string, string>): [label: string, text: string] {
  const held = parseTidbSize(fields.get('mem_max') ?? '');
  const seconds = Number.parseFloat(fields.get('cost_time') ?? '');
  const quota = Number(fields.get('tidb_mem_quota_query'));
  const connection = fields.get('conn') ?? fields.get('conn_id');
  const facts = [
    connection !== undefined && `connection ${connection}`,
    fields.has('user') && `user ${fields.get('user')}`,
    seconds >= 0 && `running for ${span(seconds * 1e6)}`,
    quota > 0 && `quota ${bytes(quota)}`,
  ].filter(Boolean);
  const sql = fields.get('sql')?.replace(/\s+/g, ' ').trim() ?? '';
  return [held === undefined ? '–' : bytes(held), `${facts.join(', ')}: ${sql}`];
}
