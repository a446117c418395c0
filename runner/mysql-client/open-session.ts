import type { SessionOptions } from './mysql-session.ts';
import { MysqlSession } from './mysql-session.ts';

export const PROBE_TIMEOUT_MS = 1000;

/** Options for a server on this machine, with the short timeouts of a probe. */
export function localOptions(
  port: number,
  user: string,
  timeoutMs = PROBE_TIMEOUT_MS,
): SessionOptions {
  const timeouts = { connectTimeout: timeoutMs, statementTimeout: timeoutMs };
  return { host: '127.0.0.1', port, user, ...timeouts };
}

export function openSession(port: number, user: string, overrides: Partial<SessionOptions> = {}) {
  return MysqlSession.open({ ...localOptions(port, user), ...overrides });
}
