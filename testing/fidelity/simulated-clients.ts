import { setImmediate } from 'node:timers/promises';
import { SECOND_US } from '../../base/time-units.ts';
import { createCluster } from '../../cluster/cluster.ts';
import { ConnectionLost, SqlError } from '../../cluster/shared/errors.ts';
import type { Session } from '../../cluster/shared/session.ts';
import type { LoadableCluster } from '../../cluster/surface.ts';
import { simulatedSite } from '../../nemesis/inject/index.ts';
import { Injector } from '../../nemesis/inject/inject.ts';
import { readPlan } from '../../runner/settings/plan-file.ts';
import { type Observation, readRecorded } from './recording.ts';

/** The plan starts when the cluster is up and has its table. */
const START_US = 60 * SECOND_US;
/** The recordings omit the faster successes of repeated statements. */
const SLOW_SECONDS = 1.5;

const SETUP = `CREATE TABLE t (id INT PRIMARY KEY, n INT);
  INSERT INTO t VALUES (1, 0), (2, 0), (3, 0), (4, 0)`;
const REPEATED = {
  point: 'SELECT n FROM t WHERE id = 1',
  // The real scan worked until the leader's lease expired, so it hit no lock of the writers.
  scan: 'SELECT SUM(n) FROM t WHERE id < 2',
  update: 'UPDATE t SET n = n + 1 WHERE id = 2',
};

/**
 * The clients of a recording, on a simulated cluster. Their SQL and pauses are reconstructed from
 * its lines. Times are seconds since the start of the plan.
 */
export class SimulatedClients {
  private readonly cluster: LoadableCluster;
  private readonly observations: Observation[] = [];

  constructor(seed: string) {
    const size = { tidb: 2, tikv: 3, pd: 3, scaleDenominator: 1 };
    this.cluster = createCluster({
      ...size,
      seed,
      profile: 'v8.5.0',
      bugs: [],
      drain: setImmediate,
    });
  }

  /** Moves all leaders to a store, because the effect of a kill depends on where they are. */
  async moveLeaders(atSeconds: number, to: string): Promise<void> {
    await this.until(atSeconds);
    const { pdControl } = this.cluster;
    const store = this.cluster.nodes().find(({ name }) => name === to)?.id as number;
    for (const name of pdControl.schedulers() ?? []) pdControl.removeScheduler(name);
    for (const { region } of pdControl.view()?.regions ?? [])
      pdControl.request({ kind: 'transfer-leader', region: region.id, store });
  }

  /** Commits a write of five seconds earlier. */
  async commit(atSeconds: number): Promise<void> {
    const session = await this.connect(atSeconds - 5);
    await session.execute('BEGIN; UPDATE t SET n = n + 1 WHERE id = 3');
    await this.until(atSeconds);
    this.observations.push(await this.observe(session, 'COMMIT', 'COMMIT'));
    const next = await this.observe(session, 'after COMMIT', 'SELECT 1');
    if (next.outcome !== 'ok') this.observations.push(next);
  }

  /** Locks a row, and keeps the transaction open. */
  async lock(atSeconds: number, statement: string, node: number): Promise<void> {
    const session = await this.connect(atSeconds, node);
    const sql = 'BEGIN; SELECT n FROM t WHERE id = 4 FOR UPDATE';
    this.observations.push(await this.observe(session, statement, sql));
  }

  async run(name: string, seconds: number): Promise<Observation[]> {
    const { cluster } = this;
    void this.connect(-30).then((session) => session.execute(SETUP));
    for (const [statement, sql] of Object.entries(REPEATED)) void this.repeat(statement, sql);
    await cluster.advanceTo(START_US);
    const lengthUs = seconds * SECOND_US;
    const plan = readPlan(name, readRecorded(`${name}.yaml`), { nodes: cluster.nodes() }, lengthUs);
    new Injector(simulatedSite(cluster), plan, START_US);
    await cluster.advanceTo(START_US + lengthUs);
    return this.observations;
  }

  private async repeat(statement: string, sql: string): Promise<never> {
    const session = await this.connect(0);
    for (;;) {
      const observation = await this.observe(session, statement, sql);
      const hasFailed = observation.outcome !== 'ok';
      if (hasFailed || observation.seconds > SLOW_SECONDS) this.observations.push(observation);
      await this.cluster.sleep(hasFailed ? 2_300_000 : 300_000);
    }
  }

  private async observe(session: Session, statement: string, sql: string): Promise<Observation> {
    const fromUs = this.cluster.nowUs();
    const outcome = await session.execute(sql).then(() => 'ok', outcomeOf);
    const nowUs = this.cluster.nowUs();
    const atSeconds = (nowUs - START_US) / SECOND_US;
    return { atSeconds, statement, outcome, seconds: (nowUs - fromUs) / SECOND_US };
  }

  private async connect(atSeconds: number, node = 1): Promise<Session> {
    await this.until(atSeconds);
    return this.cluster.source.connect(node);
  }

  private until(seconds: number): Promise<void> {
    return this.cluster.sleep(START_US + seconds * SECOND_US - this.cluster.nowUs());
  }
}

function outcomeOf(error: unknown): string {
  if (error instanceof ConnectionLost) return 'connection lost';
  if (error instanceof SqlError) return `ERR ${error.code} ${error.message}`;
  throw error;
}
