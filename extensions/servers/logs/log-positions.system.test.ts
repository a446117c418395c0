import { appendFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { ContractChecker } from '../../../checker/contract/contract-checker.ts';
import type { Session } from '../../../cluster/shared/session.ts';
import { temporaryFolder } from '../../../testing/commands/temporary-folder.ts';
import { openEvidence } from '../observe/evidence/open-evidence.ts';
import { LogCollector } from '../start/existing/log-collector.ts';
import {
  existingServers,
  readServersFile,
  type ServersFile,
} from '../start/existing/servers-file.ts';
import { entryLine, RACE } from '../testing/sample-logs.ts';
import { LogPositions } from './log-positions.ts';

/** Runs a seed without any entry, and counts its alarms and crashes. */
type Seed = (path: string, positions: LogPositions) => Promise<readonly (number | undefined)[]>;

const byFlag: Seed = async (path, positions) => {
  const session = { execute: async () => ({ rows: [['']] }), close() {} } as unknown as Session;
  const named = { logFiles: [path] };
  const { log } = await openEvidence({ connect: async () => session, named, index: 0, positions });
  log?.flush();
  return [log?.take('alarm').length, log?.take('crash').length];
};

function collectorOf(path: string, positions?: LogPositions): LogCollector {
  const folder = temporaryFolder();
  const file = join(folder, 'servers.yaml');
  const tidb = { running: { db: '127.0.0.1:1' }, log: ['cat', path] };
  appendFileSync(file, `address: mysql://root@127.0.0.1:1\nservers: ${JSON.stringify({ tidb })}`);
  const servers = existingServers(readServersFile(file) as ServersFile);
  return new LogCollector(servers, folder, () => {}, positions);
}

const byCommand: Seed = async (path, positions) => {
  const collector = collectorOf(path, positions);
  await collector.start();
  await collector.collect();
  const [log] = collector.logs.keys();
  return [log?.take('alarm').length, collector.uptime().crashes.length];
};

test.each([
  ['--log', byFlag],
  ['a log command', byCommand],
])('with %s, what is logged between two seeds counts once, for the second', async (_, seed) => {
  const path = join(temporaryFolder(), 'tidb.log');
  const positions = new LogPositions();
  const after = (text: string): ReturnType<Seed> => {
    appendFileSync(path, `${text}\n`);
    return seed(path, positions);
  };
  expect(await after('panic: last week')).toEqual([0, 0]);
  expect(await after(`${RACE}\npanic: nil map`)).toEqual([1, 1]);
  expect(await after(entryLine('Welcome to TiDB.'))).toEqual([0, 0]);
});

test('a rotation that hides lines from a log command leaves it unknown whether a server crashed', async () => {
  const path = join(temporaryFolder(), 'tidb.log');
  writeFileSync(path, `${entryLine('before the run')}\n`);
  const collector = collectorOf(path);
  await collector.start();
  writeFileSync(path, `${entryLine('after the rotation')}\n`);
  await collector.collect();
  expect(new ContractChecker().uptimeResult(collector.uptime())).toMatchObject({
    verdict: 'unknown',
    cause: expect.stringContaining('the log of db was rotated, so a crash may be missing'),
  });
});
