import { expect, test } from 'vitest';
import type { FaultPeriods } from '../../../checker/causes/fault-periods.ts';
import { runChecks } from '../../../checker/check.ts';
import { SERVER_AUDIT_CHECKS } from '../../../checker/truth/server-audit.ts';
import { type AuditedServers, DataAudit } from '../audit/data-audit.ts';
import { ResourceWatch } from '../observe/growth/resource-watch.ts';

function slip(): never {
  throw new TypeError('a slip');
}

test('every audit of real servers is unknown if each access to them throws', async () => {
  let nowUs = 0;
  const clock = {
    nowUs: () => nowUs,
    async sleep(us: number) {
      nowUs += us;
    },
    every() {},
  };
  const audit = await new DataAudit({ ...clock, connect: slip } as unknown as AuditedServers).run();
  const periods = Object.defineProperty({}, 'endedCount', { get: slip }) as FaultPeriods;
  const growth = new ResourceWatch([], clock, periods);
  await growth.finish(() => {});
  const results = [...runChecks(SERVER_AUDIT_CHECKS, audit), ...growth.results()];
  const names = SERVER_AUDIT_CHECKS.map(({ name }) => name);
  const cause = expect.stringMatching(/^the checker itself failed: .*a slip/);
  expect(results).toMatchObject(
    [...names, 'servers.no-goroutine-leak', 'servers.no-socket-leak'].map((name) => ({
      name,
      verdict: 'unknown',
      cause,
    })),
  );
});
