import { expect, test, vi } from 'vitest';
import { ClientReports } from '../../../../runner/phases/client-reports.ts';
import { ServerMonitor } from '../evidence/server-monitor.ts';
import { NodeObserver } from './node-observer.ts';
import { RealConnection } from './real-connection.ts';
import { SessionSteps } from './session-steps.ts';

test.each([
  ['before', false, ['sort.go:1']],
  ['only after', true, ['sort.go:1', 'kill.go:2']],
])('the changed lines of a statement that is blocked %s its KILL', async (_, needsKill, lines) => {
  const monitor = new ServerMonitor<never>({
    log: undefined,
    spills: undefined,
    status: undefined,
    tmpStoragePath: '',
    othersMayBeSpilling: async () => false,
  });
  vi.spyOn(monitor, 'blockedStacks').mockImplementation(async (wasKilled) =>
    wasKilled || !needsKill ? ['a stack'] : undefined,
  );
  const covered: string[] = [];
  const node = {
    name: 'tidb-0',
    reports: new ClientReports({ nowUs: () => 0, nodes: () => [] }),
    connect: () => expect.unreachable(),
    takeChangedLines: () => covered.splice(0),
  };
  const observer = new NodeObserver(node, monitor);
  observer.isSerial = true;
  const session = { ping: () => expect.unreachable(), isInTransaction: () => false };
  const parts = { id: '1', session, steps: new SessionSteps(0), isOurs: '' };
  const connection = new RealConnection(observer, parts);

  const statement = { sql: 'SELECT 1', isUnmeasured: true } as const;
  const readFigures = await connection.measure(statement, async () => {});
  covered.push('sort.go:1');
  await connection.blockedStacks(false);
  covered.push('kill.go:2');
  await connection.blockedStacks(true);
  expect((await readFigures()).changedLines).toEqual(lines);
});
