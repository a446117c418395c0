import type { CheckResult } from '../../checker/checker.ts';

/** Results of checks for tests, each of which has examined one operation. */
export function valid(name: string): CheckResult {
  return { name, verdict: 'valid', cause: '', ops: [], examined: 1, unit: 'operation' };
}

export function unknown(name: string, cause: string): CheckResult {
  return { ...valid(name), verdict: 'unknown', cause };
}

export function invalid(name: string, cause: string, more: Partial<CheckResult> = {}): CheckResult {
  return { ...valid(name), verdict: 'invalid', cause, ...more };
}
