import type { Bugs } from '../shared/bugs.ts';
import type { Rng } from '../sim/index.ts';
import type { BasicCluster } from './inventory/basic-cluster.ts';
import type { StoreInfo } from './inventory/store-info.ts';
import type { OperatorController } from './operators/operator-controller.ts';
import type { ScheduleConfig } from './schedule-config.ts';

/** The cluster and the random stream that schedulers and checkers make operators from. */
export interface ScheduleContext {
  readonly cluster: BasicCluster;
  readonly config: ScheduleConfig;
  readonly operators: OperatorController;
  /** Whether an administrator is keeping all leaders away from a store. */
  readonly isEvicted: (store: StoreInfo) => boolean;
  /** The scheduler's own stream. */
  readonly rng: Rng;
  /** A fresh id for a peer. */
  readonly allocId: () => number;
  readonly nowUs: number;
  /** For the seeded defect `pd.mergeLimitIgnored`. */
  readonly bugs: Bugs;
}
