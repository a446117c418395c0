import type { LogLine } from '../../reports/model/run-report.ts';
import type { LogStore, LogWindow } from '../store/log-files.ts';
import { fairSample } from './fair-sample.ts';

const LOG_LINES = 1_000;
/** Characters at the start of a line that identify its message, including time and level. */
const MESSAGE_CHARS = 90;

/** Log lines from a whole run, in order of time. If there are too many, rare messages remain. */
export function sampleLogs(store: Pick<LogStore, 'window'>, limit = LOG_LINES): LogWindow {
  const all = store.window(0, Infinity, Infinity).logs;
  const logs = fairSample(all, messageOf, limit);
  return { logs, logsOmitted: all.length - logs.length };
}

function messageOf({ line }: LogLine): string {
  return line.slice(0, MESSAGE_CHARS).replace(/[\d.]+/g, '');
}
