import { setTimeout as sleep } from 'node:timers/promises';
import { SqlError } from '../../cluster/shared/errors.ts';
import type { Session } from '../../cluster/shared/session.ts';
import type { Plan } from '../../nemesis/plan.ts';
import {
  type Address,
  isOnKubernetes,
  parseAddress,
  parseClusterAddress,
  type ServerAddress,
} from '../settings/address.ts';
import { UsageError } from '../settings/usage-error.ts';
import { undoLeftovers } from './commands/owed-commands.ts';
import { OwnServers } from './commands/own-servers.ts';
import { readVersion, roomFor, type ServerVersion } from './demands.ts';
import { MysqlSource } from './mysql-source.ts';
import { type NamedServers, serversNamed } from './named-servers.ts';
import { DEFAULT_DATABASE, OwnDatabase } from './own-database.ts';
import { readPassword } from './password.ts';
import { StartedServers } from './processes/started-servers.ts';
import { RealWorld, type Servers } from './real-world.ts';

/** Time in which servers answer that are up, and those that have just been started again. */
const ANSWER_MS = 5_000;
const RECOVERY_MS = 120_000;
const LOOK_MS = 200;

export interface WorldRequest {
  /** `mysql://…`, `kubernetes:…` or `processes:<file>`. */
  readonly target: string;
  readonly passwordFile: string | undefined;
  /** Refused by a `UsageError` before anything is started if it cannot be carried out there. */
  readonly plan?: Plan;
  /** It waits for servers that are down, and leaves no tables. */
  readonly isUnattended?: boolean;
  /** Throws a `UsageError` if the servers do not meet the demands. */
  demand(version: ServerVersion, room: number): void;
  say(text: string): void;
  /** Whether the person has had enough; `openWorld` then throws `Interrupted`. */
  stopping?(): boolean;
}

/**
 * Opens a world of real servers: starts them if they are ours, and takes a database there. Throws a
 * `UsageError` for any obstacle: no server, a wrong password, a database of others.
 */
export async function openWorld(request: WorldRequest): Promise<RealWorld> {
  const { target, plan, isUnattended = false, say } = request;
  const named = serversNamed(target);
  if (plan !== undefined) named?.demandPossible(plan);
  const undone = await undoLeftovers(say);
  const servers = await open(request, named);
  try {
    // A way through an API server takes a moment to open.
    const mayTakeLong = undone > 0 || isUnattended || isOnKubernetes(target);
    return await onServers(request, servers, mayTakeLong ? RECOVERY_MS : 0);
  } catch (error) {
    await servers.stop();
    throw error;
  }
}

async function open(request: WorldRequest, named: NamedServers | undefined): Promise<Servers> {
  const { target, plan = { faults: [] }, say, stopping } = request;
  if (isOnKubernetes(target)) {
    const { OperatedServers } = await import('./kubernetes/operated-servers.ts');
    return OperatedServers.open(parseClusterAddress(target), plan, say, stopping);
  }
  if (named === undefined) return runningServers(parseAddress(target));
  const { file } = named;
  if ('running' in file) return new OwnServers(file.running, say);
  return StartedServers.start(file.toStart, say, stopping);
}

/** The world, once its servers are there. */
async function onServers(request: WorldRequest, servers: Servers, patienceMs: number) {
  const { address } = servers;
  const source = new MysqlSource(address, readPassword(request.passwordFile));
  let own: OwnDatabase | undefined;
  let world: RealWorld | undefined;
  try {
    const [first, ...others] = await reachAll(source, address, patienceMs);
    const { rows } = await first.execute('SELECT VERSION()');
    const version = readVersion(String(rows[0]?.[0]));
    source.room = await roomFor(first, version);
    request.demand(version, source.room);
    const database = address.database ?? DEFAULT_DATABASE;
    own = await OwnDatabase.take(source, first, database, request.isUnattended);
    for (const [i, session] of others.entries()) {
      await own.demandShared(session, nameOf(address.servers[i + 1] as ServerAddress));
      session.close();
    }
    source.database = database;
    source.dialect = version.product === 'TiDB' ? 'tidb' : 'mysql';
    world = new RealWorld(version, source, own, servers);
    await world.demandAnswers(Math.max(patienceMs, ANSWER_MS));
    return world;
  } catch (error) {
    await (world === undefined ? own?.release() : world.stop());
    source.closeAll();
    throw error;
  }
}

const nameOf = ({ host, port }: ServerAddress): string => `${host}:${port}`;

/** A session on each server, once all have let us in. */
async function reachAll(source: MysqlSource, { servers }: Address, patienceMs: number) {
  const untilMs = Date.now() + patienceMs;
  const reach = async (server: ServerAddress, at: number): Promise<Session> => {
    for (;;) {
      try {
        return await source.connect(at);
      } catch (error) {
        if (error instanceof SqlError || Date.now() > untilMs) {
          throw new UsageError(`--target: ${nameOf(server)}: ${(error as Error).message}`);
        }
        await sleep(LOOK_MS);
      }
    }
  };
  return (await Promise.all(servers.map(reach))) as [Session, ...Session[]];
}

/** Servers that run already and are not in our hands: nothing can be done to them but ask. */
function runningServers(address: Address): Servers {
  return {
    address,
    nodes: address.servers.map((server) => ({ name: nameOf(server), kind: 'server' })),
    watch: (source) => address.servers.map((server) => source.pulseOf(server, nameOf(server))),
    isGone: (source) => source.isDead(),
    arm({ fault }) {
      throw new UsageError(`Wavetank cannot ${fault} a server that it did not start`);
    },
    stop: () => Promise.resolve(),
  };
}
