import { UsageError } from '../../base/usage-error.ts';
import { parseFlag, wallMs } from '../../runner/request/parse-flags.ts';
import { BYTES, wholeNumber } from '../../runner/settings/scalar.ts';
import { QUOTA_DEFAULTS, type QuotaFlags } from './quota-options.ts';

/** The parsed flags that shape a sweep. Sizes in bytes. */
export interface SweepSettings {
  readonly from: number | undefined;
  readonly upTo: number | undefined;
  readonly downTo: number | undefined;
  readonly rounds: number;
  readonly triesRemedies: boolean;
  readonly isDeterministic: boolean;
  /** Undefined: it adapts to the query. */
  readonly timeoutMs: number | undefined;
  readonly killTimeoutMs: number;
  readonly expectedFindings?: readonly string[] | undefined;
}

/** Node's timers and TiDB's `max_execution_time` overflow after 24 days. */
const MAX_TIMEOUT_MS = 86_400_000;

/** Throws a `UsageError`. */
export function sweepSettingsOf(flags: QuotaFlags): SweepSettings {
  const from = parseFlag('from', BYTES, flags.from);
  const upTo = parseFlag('up-to', BYTES, flags.upTo);
  const downTo = parseFlag('down-to', BYTES, flags.downTo);
  if (from !== undefined && upTo !== undefined && upTo < from) {
    throw new UsageError('--up-to is below --from: raise it, or leave it out');
  }
  if (from !== undefined && downTo !== undefined && downTo > from) {
    throw new UsageError('--down-to is above --from: lower it, or leave it out');
  }
  return {
    from,
    upTo,
    downTo,
    rounds: parseFlag('rounds', wholeNumber(1, 100), flags.rounds) ?? QUOTA_DEFAULTS.rounds,
    triesRemedies: flags.remedies,
    isDeterministic: flags.deterministic === true,
    timeoutMs: timeLimit('timeout', flags.timeout),
    killTimeoutMs: timeLimit('kill-timeout', flags.killTimeout) ?? QUOTA_DEFAULTS.killTimeoutMs,
  };
}

function timeLimit(flag: string, text: string | undefined): number | undefined {
  const ms = wallMs(flag, text);
  if (ms === undefined || ms <= MAX_TIMEOUT_MS) return ms;
  throw new UsageError(`--${flag}: expected at most 24h, got "${text}"`);
}

/** @param firstMs the time of the first execution that completed, if one has */
export function timeLimitMs({ timeoutMs }: SweepSettings, firstMs = Infinity): number {
  const { slowdown, minTimeoutMs, timeoutMs: most } = QUOTA_DEFAULTS;
  return timeoutMs ?? Math.min(most, Math.max(minTimeoutMs, Math.ceil(slowdown * firstMs)));
}
