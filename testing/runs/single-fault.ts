/**
 * Runs a few transactions under one kind of fault, which is then the true cause of every symptom.
 */
import { setImmediate } from 'node:timers/promises';
import { SECOND_US } from '../../base/time-units.ts';
import { ignoreFailure } from '../../cases/shared/responses.ts';
import { type Symptom, symptomsOfError } from '../../checker/errors/symptoms.ts';
import { createCluster } from '../../cluster/cluster.ts';
import type { LoadableCluster } from '../../cluster/surface.ts';
import type { PlannedFault } from '../../nemesis/faults/fault.ts';
import { simulatedSite } from '../../nemesis/inject/index.ts';
import { Injector } from '../../nemesis/inject/inject.ts';

export interface SingleFault
  extends Pick<PlannedFault, 'fault' | 'target' | 'parameters' | 'during'> {
  readonly tikv?: number;
  /** How long a transaction holds its locks; others wait for them meanwhile. */
  readonly holdSeconds?: number;
}

/** The least time limit that a statement under pressure gets. */
const LONG_US = 5 * SECOND_US;

/** Shorter than a lock TTL, longer than that, and longer than every backoff budget. */
const EPISODE_SECONDS = [2, 25, 25, 25, 400];
const REST_SECONDS = 30;

const SETUP = `CREATE TABLE t (id INT PRIMARY KEY, n INT);
  INSERT INTO t VALUES (0, 0), (1, 0), (2, 0), (100, 0), (101, 0), (102, 0);
  SPLIT TABLE t BY (100)`;

/** The symptoms that the clients of the last TiDB node see: tidb-1, or one that joins. */
export async function symptomsUnder({
  tikv = 1,
  holdSeconds = 1,
  ...fault
}: SingleFault): Promise<Set<Symptom>> {
  const size = { tidb: 2, tikv, pd: 1, scaleDenominator: 1 };
  const cluster = createCluster({
    ...size,
    seed: '1',
    profile: 'v8.5.0',
    bugs: [],
    drain: setImmediate,
  });
  const seen = new Set<Symptom>();
  cluster.watchFailures(({ node, error, mayCommit, cause }) => {
    // A lost COMMIT could be either of two symptoms.
    const [symptom, other] = symptomsOfError(error, mayCommit);
    if (node !== 'tidb-0' && symptom && !other && cause !== 'conflict') seen.add(symptom);
  });
  await cluster.advanceTo(REST_SECONDS * SECOND_US);
  void cluster.source.connect().then((session) => session.execute(SETUP));
  await cluster.advanceTo(2 * REST_SECONDS * SECOND_US);
  let endUs = 0;
  const faults = EPISODE_SECONDS.map((seconds) => {
    const atUs = endUs + REST_SECONDS * SECOND_US;
    endUs = atUs + seconds * SECOND_US;
    return { ...fault, nemesis: 'test', atUs, untilUs: endUs };
  });
  new Injector(simulatedSite(cluster), { faults }, cluster.nowUs());
  for (const row of [0, 1, 2]) {
    void transact(cluster, () => 0, row, holdSeconds, new Set());
    void transact(cluster, () => cluster.source.nodeCount - 1, row, holdSeconds, seen);
  }
  await cluster.advanceTo(cluster.nowUs() + endUs + REST_SECONDS * SECOND_US);
  return seen;
}

async function transact(
  cluster: LoadableCluster,
  node: () => number,
  row: number,
  holdSeconds: number,
  seen: Set<Symptom>,
): Promise<void> {
  const statements = [
    'BEGIN',
    `UPDATE t SET n = n + 1 WHERE id IN (${row}, ${100 + row})`,
    'COMMIT',
  ];
  const once = async (): Promise<void> => {
    const session = await cluster.source.connect(node());
    try {
      for (const sql of statements) {
        await cluster.sleep(SECOND_US * ((sql === 'COMMIT' ? holdSeconds : 1) + (1 + row) / 4));
        const fromUs = cluster.nowUs();
        await session.execute(sql).finally(() => {
          if (cluster.nowUs() - fromUs > LONG_US) seen.add('long wait');
        });
      }
    } finally {
      session.close();
    }
  };
  for (;;)
    await once()
      .catch(ignoreFailure)
      .then(() => cluster.sleep(SECOND_US / 4));
}
