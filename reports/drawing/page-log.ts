import type { ViolationWindow } from '../model/run-report.ts';

type Lines = Pick<ViolationWindow, 'logs' | 'logsOmitted'>;

/** The log lines of a page, in order of time. */
export interface PageLog extends Lines {
  /** Present if it has a sample of the whole run besides the lines around the failure. */
  readonly hasSample?: true;
}

/** A later panic of a failed run has its lines only in the sample. */
export function pageLog(around: Lines | undefined, sample: Lines | undefined): PageLog {
  const { logs = [], logsOmitted = 0 } = around ?? sample ?? {};
  if (around === undefined || sample === undefined) return { logs, logsOmitted };
  const [fromUs = Number.POSITIVE_INFINITY, untilUs = 0] = [logs[0]?.atUs, logs.at(-1)?.atUs];
  const before = sample.logs.filter(({ atUs }) => atUs < fromUs);
  const after = sample.logs.filter(({ atUs }) => atUs >= fromUs && atUs > untilUs);
  const all = [...before, ...logs, ...after];
  const total = sample.logs.length + sample.logsOmitted;
  return { logs: all, logsOmitted: Math.max(0, total - all.length), hasSample: true };
}
