import type { PressureSession } from '../../cases/memory/server-access.ts';
import { digestOf } from '../../cases/shared/pressure/result-digest.ts';

type Execute = (sql: string) => Promise<Parameters<typeof digestOf>[0]>;

/** A session whose statements `execute` answers. It measures nothing, and its timers never fire. */
export function fakePressureSession(execute: Execute, nowUs: () => number): PressureSession {
  const observed = {
    nowUs,
    sleepUs: () => new Promise(() => {}),
    excuseFor() {},
    isInTransaction: () => false,
    ping: async () => false,
    measure: (_: unknown, applyLimits: () => Promise<void>) =>
      applyLimits().then(() => async () => ({})),
  };
  const digest = (sql: string) => execute(sql).then(digestOf);
  return { execute, observed, digest, close() {} } as unknown as PressureSession;
}
