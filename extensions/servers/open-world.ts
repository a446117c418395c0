import { UsageError } from '../../base/usage-error.ts';
import { ConnectionLost } from '../../cluster/shared/errors.ts';
import type { Session } from '../../cluster/shared/session.ts';
import type { FaultPlan } from '../../nemesis/plan/plan.ts';
import { onServers } from '../../nemesis/schema-changes.ts';
import type { Address, ServerAddress } from '../../runner/settings/address.ts';
import type { NamedEvidence } from '../../runner/settings/options.ts';
import { MysqlSource } from './connect/mysql-source.ts';
import { passwordFor } from './connect/password.ts';
import { assertAdminCheck } from './connect/privileges.ts';
import { freeConnections, readServerVersion, type ServerVersion } from './connect/server-info.ts';
import { DEFAULT_DATABASE, TestDatabase } from './connect/test-database.ts';
import { enforce } from './fault/diagnosis.ts';
import { RealWorld } from './observe/real-world.ts';
import { type RealTarget, rejectImpossibleFaults } from './real-target.ts';
import { connectToAll, nameOf } from './start/addressed-servers.ts';
import { undoLeftovers } from './start/existing/undo-journal.ts';
import type { Opening, Servers } from './start/servers.ts';

/** Time for the first response of a server that is up, and of one that may be restarting. */
const RESPONSE_MS = 6_000;
const RECOVERY_MS = 120_000;

export interface WorldRequest extends Opening {
  readonly target: RealTarget;
  readonly passwordFile: string | undefined;
  /** A plan that cannot be carried out there is refused before anything is changed. */
  readonly plan?: FaultPlan;
  /** If given, TiDB servers are observed for the quota contract. */
  readonly evidence?: NamedEvidence;
  /** See `Intent`. */
  readonly isSample?: boolean;
  /** The case runs ADMIN CHECK TABLE. */
  readonly checksTable?: boolean | undefined;
  /** Waits for servers that are down, and leaves no tables behind. */
  readonly isUnattended?: boolean;
  /**
   * Removes the database afterwards, if it has created it and the caller has dropped its tables.
   */
  readonly leavesNothing?: boolean;
  /** Throws a `UsageError` if the server does not suit the run. */
  checkServer?(version: ServerVersion, freeConnections: number): void;
}

/**
 * Opens real servers for a run: starts them if necessary, makes the checks of `wavetank preflight`
 * that change nothing, and acquires a database. Throws a `UsageError` for any obstacle.
 */
export async function openWorld(request: WorldRequest): Promise<RealWorld> {
  const { target, isSample = false, isUnattended = false, say } = request;
  const { faults = [] } = request.plan ?? {};
  rejectImpossibleFaults(target, { faults });
  const owner = target.nodes?.nodes.find(({ kind }) => kind === 'tidb')?.name ?? 'tidb-0';
  const plan = { faults: faults.flatMap((fault) => onServers(fault, owner)) };
  const undone = await undoLeftovers(say);
  const servers = await target.open({ ...request, plan });
  try {
    const diagnoses = (await servers.inspect?.({ plan, isSample })) ?? [];
    enforce(diagnoses, say);
    await servers.prepare?.(plan);
    // A port-forward takes a moment to open.
    const mayTakeLong = undone > 0 || isUnattended || target.topology === 'api';
    const world = await connect(request, servers, mayTakeLong ? RECOVERY_MS : 0);
    world.omitted = diagnoses.filter(({ status, fault }) => status === 'skipped' && fault);
    return world;
  } catch (error) {
    await servers.stop();
    if (!(error instanceof ConnectionLost)) throw error;
    throw new UsageError(`--target: the connection was lost before the run: ${error.message}`);
  }
}

async function connect(request: WorldRequest, servers: Servers, patienceMs: number) {
  const { address } = servers;
  const { isUnattended = false } = request;
  const password = servers.password ?? passwordFor(request.target, request.passwordFile);
  const source = new MysqlSource(address, password);
  const givesUp = (): boolean =>
    request.stopping?.() ||
    servers.lostControl?.() !== undefined ||
    (servers.own !== undefined && servers.isGone(source));
  let database: TestDatabase | undefined;
  let world: RealWorld | undefined;
  try {
    const sessions = await connectToAll(source, address, patienceMs, givesUp);
    const [first] = sessions;
    const version = await readServerVersion(first);
    source.room = await freeConnections(first, version);
    request.checkServer?.(version, source.room);
    database = await acquireDatabase(
      source,
      address,
      servers.areSeparate ? [first] : sessions,
      isUnattended,
    );
    for (const other of servers.areSeparate ? sessions.slice(1) : [])
      await other.execute(`CREATE DATABASE \`${database.name}\``);
    source.dialect = version.product === 'TiDB' ? 'tidb' : 'mysql';
    if (request.checksTable === true && version.product === 'TiDB') {
      await assertAdminCheck(first, database.ownerTable);
    }
    source.closeSessions();
    const wanted = isUnattended ? 'everything' : request.leavesNothing ? 'acquired' : 'owner';
    const cleanup = request.target.isDisposable ? 'owner' : wanted;
    world = new RealWorld(version, source, servers, database, cleanup);
    await world.assertHealthy(Math.max(patienceMs, RESPONSE_MS));
    if (request.evidence && version.product === 'TiDB')
      await world.observeContract(request.evidence, request.keeper?.logPositions);
    return world;
  } catch (error) {
    await (world === undefined ? database?.release('acquired') : world.stop());
    source.close();
    throw error;
  }
}

/**
 * Acquires the database of the address, and makes it the default of the source's new sessions.
 *
 * @param sessions one on each server, all of which must share the database
 */
export async function acquireDatabase(
  source: MysqlSource,
  address: Address,
  [first, ...others]: readonly [Session, ...Session[]],
  waits = false,
): Promise<TestDatabase> {
  const name = address.database ?? DEFAULT_DATABASE;
  const database = await TestDatabase.acquire(source, first, name, waits);
  try {
    for (const [i, session] of others.entries()) {
      await database.assertShared(session, nameOf(address.servers[i + 1] as ServerAddress));
    }
  } catch (error) {
    await database.release('acquired');
    throw error;
  }
  source.database = name;
  return database;
}
