import { groupBy } from '../../../../base/group-by.ts';
import {
  ACCEPTED,
  type ProcessUsage,
  UNCONNECTED,
  WHOLE,
} from '../../../../checker/growth/judge.ts';
import type { OpenSocket } from '../../process/open-sockets.ts';
import { familyOf, filesOf, procText } from '../../process/proc-files.ts';

/**
 * The memory, threads, files and sockets of a server; empty without Linux's `/proc`.
 *
 * @param connections its established ones
 * @param nodeAt the server that listens on a port
 */
export function processUsage(
  pid: number,
  connections: readonly OpenSocket[],
  nodeAt: (port: number) => string | undefined,
): ProcessUsage {
  const files = filesOf(pid);
  if (files.length === 0) return {};
  const statuses = familyOf(pid).map((member) => procText(`${member}/status`));
  const field = (name: string): number =>
    statuses.reduce((sum, text) => sum + Number(text.match(`\n${name}:\\s+(\\d+)`)?.[1] ?? 0), 0);
  const sockets = files.filter((file) => file.startsWith('socket:'));
  const byPeer = groupBy(connections, ({ localPort, remotePort, owner }) =>
    nodeAt(localPort) === owner
      ? `${ACCEPTED} on port ${localPort}`
      : `to ${nodeAt(remotePort) ?? 'other programs'}`,
  );
  return {
    // The kernel loads and drops the pages of the binary as it sees fit.
    memory: new Map([[WHOLE, 1024 * (field('VmRSS') - field('RssFile') + field('VmSwap'))]]),
    threads: new Map([[WHOLE, field('Threads')]]),
    files: new Map([[WHOLE, files.length - sockets.length]]),
    sockets: new Map([
      ...[...byPeer].map(([peer, { length }]) => [peer, length] as const),
      [UNCONNECTED, Math.max(0, new Set(sockets).size - connections.length)],
    ]),
  };
}
