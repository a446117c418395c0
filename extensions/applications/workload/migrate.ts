/**
 * Runs the `migrate` command once, on a small cluster of its own. Every run then restores the
 * tables that it left, the first one too, so a seed has one trace in a fresh and in a warm process.
 */
import { SECOND_US } from '../../../base/time-units.ts';
import { createCluster } from '../../../cluster/cluster.ts';
import { Rng } from '../../../cluster/sim/rng.ts';
import type { NodeCommand } from '../command/command.ts';
import { Machine } from '../runtime/machine.ts';
import { SimulatedProcess } from '../runtime/process.ts';
import { runToExit } from './commands.ts';
import { type Dump, dump, restore } from './dump.ts';
import { Observations } from './observations.ts';
import { startFailure } from './start-failure.ts';

const SEED = '0';
const LIMIT_US = 3600 * SECOND_US;

interface Migrated {
  readonly tables: Dump;
  /** The rows hold times up to this one. */
  readonly endedUs: number;
  readonly machine: Pick<Machine, 'databases'>;
  readonly observations: Pick<Observations, 'refusals' | 'inconclusiveReasons'>;
}

/** By the commands and the kind of database. */
const migrations = new Map<string, Promise<Migrated>>();

/** Gives the cluster of a run the tables that the commands create. */
export async function migrate(
  commands: readonly NodeCommand[],
  machine: Machine,
  observations: Observations,
): Promise<void> {
  const { cluster, profile, loop } = machine;
  const key = JSON.stringify([commands, profile.name, cluster.database]);
  const migrating = migrations.get(key) ?? migrateOnce(commands, machine);
  migrations.set(key, migrating);
  const migrated = await loop.pauseFor(migrating);
  observations.adopt(migrated.observations);
  for (const name of migrated.machine.databases) machine.databases.add(name);
  const session = await cluster.source.connect(0);
  await restore(session, migrated.tables);
  session.close();
  await cluster.sleep(Math.max(0, migrated.endedUs - cluster.nowUs()));
}

async function migrateOnce(
  commands: readonly NodeCommand[],
  { profile, cluster: { database } }: Machine,
): Promise<Migrated> {
  const cluster = createCluster({
    ...{ seed: SEED, tidb: 1, tikv: 1, pd: 1, scaleDenominator: 1, bugs: [], database },
    profile: profile.name,
    drain: () => machine.loop.drain(),
    onBroken: () => {},
  });
  const observations = new Observations(cluster, []);
  const machine: Machine = new Machine(
    cluster,
    profile,
    (label) => new Rng(SEED, label),
    observations,
  );
  let process: SimulatedProcess | undefined;
  let hasEnded = false;
  const working = (async () => {
    await machine.awaitLeaders();
    for (const command of commands) {
      process = new SimulatedProcess(machine, 'migrate');
      await runToExit(process, command);
    }
    return { endedUs: cluster.nowUs(), tables: await dump(await cluster.source.connect()) };
  })();
  void Promise.allSettled([working]).then(() => (hasEnded = true));
  try {
    while (!hasEnded && cluster.nowUs() < LIMIT_US)
      await cluster.advanceTo(cluster.nowUs() + SECOND_US);
    if (!hasEnded)
      throw 'migrate has not exited after 1 h of virtual time: end it with process.exit(0)';
    const { refusals, inconclusiveReasons } = observations;
    return {
      ...(await working),
      machine: { databases: machine.databases },
      observations: { refusals, inconclusiveReasons },
    };
  } catch (error) {
    throw startFailure(error, process, observations);
  } finally {
    machine.stop();
    await cluster.stop();
  }
}
