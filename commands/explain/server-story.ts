import { span } from '../../reports/virtual-time.ts';
import { bytes, counted } from '../../reports/wording.ts';
import type { Incident } from './incident.ts';
import type { LogEntry } from './log-entry.ts';

/** Something that happened to the server, and not to one statement. */
export interface ServerEvent {
  readonly kind: 'alarm' | 'no victim' | 'started' | 'crashed' | 'killed by the system';
  readonly entry: LogEntry;
  /** Time since it was last short of memory, if that was not long ago. */
  readonly sinceShortMs: number | undefined;
}

/** The story of a server in words: alarms, restarts and its end. */
export function eventIncident({ kind, entry, sinceShortMs }: ServerEvent, node: string): Incident {
  const told = (ending: Incident['ending'], title: string, lines: Record<string, string>) => {
    const story = Object.entries(lines).filter(([, line]) => line !== '');
    return { time: entry.time, node, digest: '', ending, title, story };
  };
  const text = entry.text('text') ?? '';
  switch (kind) {
    case 'alarm': {
      const path = entry.text('record path');
      return told('alarm', `the server gave an alarm: ${whyAlarmed(entry)}`, {
        memory: memory(entry),
        'look at': path === undefined ? '' : `running_sql in the newest folder below ${path}`,
      });
    }
    case 'no victim': {
      const least = entry.number('tidb_server_memory_limit_sess_min_size');
      const but = 'no statement was large enough to end';
      return told('alarm', `the server was over its memory limit, and ${but}`, {
        memory: least === undefined ? '' : `none held ${bytes(least)}`,
        'look at': 'many small statements at once, and caches',
      });
    }
    case 'started': {
      const title =
        sinceShortMs === undefined
          ? 'the server started anew, and no shutdown is in the log before it'
          : `the server started anew ${span(sinceShortMs * 1000)} after it was short of memory: it was probably killed for its memory`;
      return told('restarted', title, {
        version: entry.text('Release Version') ?? '',
        'look at':
          'the log of the system, for "Out of memory: Killed process"; on Kubernetes, for OOMKilled',
      });
    }
    case 'crashed': {
      const [cause = ''] = text.replace(/^panic: /, '').split('\n');
      const isFull = /out of memory|cannot allocate/.test(cause);
      const why = isFull ? 'because the system had no memory left' : 'by a panic';
      return told('crashed', `the server ended ${why}`, { cause });
    }
    case 'killed by the system': {
      const [, held] = /anon-rss:(\d+)kB/.exec(text) ?? [];
      return told('crashed', 'the system killed the server for its memory', {
        memory: held === undefined ? '' : `${bytes(Number(held) * 1024)} held`,
        cause: text.trim(),
      });
    }
  }
}

function whyAlarmed(entry: LogEntry): string {
  if (/grows\s*too\s*fast/.test(entry.message)) return 'its memory grows fast';
  const ratio = entry.number('memory-usage-alarm-ratio');
  return ratio === undefined ? 'its memory is near its limit' : `it passed ${ratio} of its limit`;
}

function memory(entry: LogEntry): string {
  const used = entry.number('tidb-server memory usage', 'heap-inuse');
  const limit = entry.number(
    'tidb-server_memory_limit',
    'tidb_server_memory_limit',
    'server-memory-quota',
    'system memory total',
    'hard-limit',
  );
  if (used === undefined) return '';
  return `${bytes(used)}${limit === undefined ? '' : ` of ${bytes(limit)}`}`;
}

/** The file `running_sql` that a server writes at an alarm: its statements, the largest first. */

const BY_MEMORY = /^The 10 SQLs with the most memory usage/;
const BY_TIME = /^The 10 SQLs with the most time usage/;
const STATEMENT = /^SQL \d+:/;
const FIELD = /^([a-z][\w ]*): (.*)/;

export function isAlarmRecord([first = '']: readonly string[]): boolean {
  return BY_MEMORY.test(first);
}

/** The record as an incident, one line for each statement. */
export function alarmRecord(lines: readonly string[]): Incident {
  const statements: Map<string, string>[] = [];
  for (const line of lines) {
    // The second half has the same statements by their time.
    if (BY_TIME.test(line)) break;
    const [, name, value] = FIELD.exec(line) ?? [];
    if (STATEMENT.test(line)) statements.push(new Map());
    else if (name !== undefined && value !== undefined) statements.at(-1)?.set(name, value);
  }
  return {
    time: '',
    node: '',
    digest: '',
    ending: 'alarm',
    title: `at an alarm the server ran ${counted(statements.length, 'statement')}`,
    story: statements.map((fields) => {
      const held = Number.parseInt(fields.get('mem_max') ?? '', 10);
      const who = [fields.get('conn') ?? fields.get('conn_id'), fields.get('user')];
      const took = span(Number.parseFloat(fields.get('cost_time') ?? '0') * 1e6);
      return [
        Number.isNaN(held) ? '–' : bytes(held),
        `connection ${who.filter(Boolean).join(' of ')}, for ${took}: ${fields.get('sql')?.trim()}`,
      ] as const;
    }),
  };
}
