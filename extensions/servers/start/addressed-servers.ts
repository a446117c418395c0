import { setTimeout as sleep } from 'node:timers/promises';
import { UsageError } from '../../../base/usage-error.ts';
import { SqlError } from '../../../cluster/shared/errors.ts';
import type { Session } from '../../../cluster/shared/session.ts';
import type { Address, ServerAddress } from '../../../runner/settings/address.ts';
import type { MysqlSource } from '../connect/mysql-source.ts';
import { cannotInject } from '../fault/diagnosis.ts';
import type { Servers } from './servers.ts';

const RETRY_MS = 200;

export function nameOf({ host, port }: ServerAddress): string {
  return `${host}:${port}`;
}

/**
 * A session on each server. Throws a `UsageError` if one refuses, or is unreachable for too long.
 */
export async function connectToAll(
  source: MysqlSource,
  { servers }: Address,
  patienceMs: number,
  stopping = () => false,
) {
  const deadlineMs = Date.now() + patienceMs;
  let hasFailed = false;
  const connect = async (server: ServerAddress, index: number): Promise<Session> => {
    for (;;) {
      try {
        return await source.connect(index);
      } catch (error) {
        hasFailed ||= error instanceof SqlError || Date.now() > deadlineMs || stopping();
        if (hasFailed)
          throw new UsageError(`--target: ${nameOf(server)}: ${(error as Error).message}`);
        await sleep(RETRY_MS);
      }
    }
  };
  if (servers.length === 0) throw new UsageError('--target: it has no server that speaks SQL');
  return (await Promise.all(servers.map(connect))) as [Session, ...Session[]];
}

export const NO_COMMANDS = 'an address alone allows no faults: use --target=processes:<file>';

/**
 * Existing servers of which only the address is known: they can be observed, but not controlled.
 */
export function serversAt(address: Address): Servers {
  return {
    address,
    nodes: address.servers.map((server) => ({ name: nameOf(server), kind: 'server' })),
    inspect: async ({ plan }) => plan.faults.map((fault) => cannotInject(fault, NO_COMMANDS)),
    watch: (source) => address.servers.map((server) => source.probeOf(server, nameOf(server))),
    arm: () => NO_COMMANDS,
    isGone: (source) => source.isDead(),
    stop: () => Promise.resolve(),
  };
}
