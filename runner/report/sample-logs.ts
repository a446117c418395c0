import type { StoredLogWindow } from '../store/log-files.ts';
import { type LogSample, messageOf } from '../store/log-sample.ts';
import { fairSample } from './fair-sample.ts';

const LOG_LINES = 1_000;

/** Log lines from a whole run, in order of time. If there are too many, rare messages remain. */
export function sampleLogs(sample: LogSample, limit = LOG_LINES): StoredLogWindow {
  const logs = fairSample(sample.lines(), messageOf, limit);
  return { logs, logsOmitted: sample.total - logs.length };
}
