import { span } from '../../base/virtual-time.ts';
import { shortened } from '../../reports/terminal/terminal.ts';
import { bytes } from '../../reports/wording/wording.ts';
import { ERROR_FIELDS, type LogEntry } from '../../runner/logs/log-entry.ts';
import type { Incident } from './incident.ts';

const CAUSE_CHARS = 400;

/** An event of a whole server, rather than of one statement. */
export interface ServerEvent {
  readonly kind: 'alarm' | 'no victim' | 'started' | 'crashed' | 'fatal' | 'TiFlash crashed';
  readonly entry: LogEntry;
  /** The time since it was last short of memory, if that was recent. */
  readonly sinceShortageMs: number | undefined;
}

export function eventIncident(event: ServerEvent, node: string): Incident {
  const { kind, entry, sinceShortageMs } = event;
  const incident = (ending: Incident['ending'], title: string, lines: Record<string, string>) => {
    const story = Object.entries(lines).filter(([, line]) => line !== '');
    return { time: entry.time, node, digest: '', ending, title, story };
  };
  switch (kind) {
    case 'alarm': {
      const path = entry.text('record path');
      return incident('alarm', `the server raised a memory alarm: ${alarmReason(entry)}`, {
        memory: memory(entry),
        see: path === undefined ? '' : `running_sql in the newest folder under ${path}`,
      });
    }
    case 'no victim': {
      const minimum = entry.number('tidb_server_memory_limit_sess_min_size');
      const title =
        'the server exceeded its memory limit, and no statement was large enough to kill';
      return incident('alarm', title, {
        memory: minimum === undefined ? '' : `no statement held ${bytes(minimum)}`,
        check: 'the number of concurrent statements, and the caches',
      });
    }
    case 'started': {
      const after = sinceShortageMs === undefined ? '' : ` ${span(sinceShortageMs * 1000)}`;
      const shortage = after === '' ? '' : `,${after} after it was short of memory`;
      return incident('restarted', `the server restarted without a logged shutdown${shortage}`, {
        version: entry.text('Release Version') ?? '',
        check: 'the system log for "Out of memory: Killed process", or the pod for OOMKilled',
      });
    }
    case 'crashed': {
      const [cause = ''] = (entry.text('text') ?? '').replace(/^\W*panic: /, '').split('\n');
      const isOutOfMemory = /out of memory|cannot allocate/.test(cause);
      const why = isOutOfMemory ? 'because the system was out of memory' : 'with a panic';
      return incident('crashed', `the server crashed ${why}`, { cause });
    }
    case 'fatal':
    case 'TiFlash crashed': {
      const [cause = ''] = entry.message.split('\n');
      const title =
        kind === 'fatal'
          ? 'the server exited with a FATAL entry'
          : 'TiFlash crashed at its memory limit';
      return incident('crashed', title, {
        cause: shortened(cause, CAUSE_CHARS),
        error: shortened(entry.text(...ERROR_FIELDS) ?? '', CAUSE_CHARS),
      });
    }
  }
}

function alarmReason(entry: LogEntry): string {
  if (/grows\s*too\s*fast/.test(entry.message)) return 'its usage is growing fast';
  const ratio = entry.number('memory-usage-alarm-ratio');
  if (ratio === undefined) return 'its usage is near the limit';
  return `its usage exceeded ${Math.round(ratio * 100)} % of the limit`;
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
