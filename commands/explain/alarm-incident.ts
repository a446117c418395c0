import { ER } from '../../base/error-codes.ts';
import { alarmOfError, alarmOfMessage, MAY_HAVE_ALARM } from '../../checker/contract/alarms.ts';
import { shortened } from '../../reports/text/terminal.ts';
import type { LogEntry } from '../../runner/servers/observe/logs/log-entry.ts';
import type { Incident } from './incident.ts';

const TEXT_CHARS = 400;

/** The name of the alarm that an entry is, or that it passes on as an error. */
export function alarmIn(entry: LogEntry): string | undefined {
  const own = alarmOfMessage(entry.message);
  if (own !== undefined || !entry.has(MAY_HAVE_ALARM)) return own;
  const [, code = ER.UNKNOWN_ERROR, text] =
    /^(?:\[\w+:(\d+)\])?(.*)/.exec(entry.text('err', 'error') ?? '') ?? [];
  return alarmOfError(`${code} ${text}`);
}

export function alarmIncident(name: string, entry: LogEntry): Incident {
  const lines = {
    statement: entry.text('sql'),
    table: entry.text('table_name'),
    index: entry.text('index_name'),
    error: entry.text('err', 'error') ?? entry.excerpt,
    check: 'ADMIN CHECK TABLE, and the versions of the key before GC removes them',
  };
  return {
    time: entry.time,
    node: entry.node,
    digest: '',
    ending: 'failed',
    title: `the server reported inconsistent data: ${name}`,
    story: Object.entries(lines).flatMap(([label, text]) =>
      text === undefined ? [] : [[label, shortened(text, TEXT_CHARS)] as const],
    ),
  };
}
