import type { Bugs } from '../../shared/bugs.ts';
import { HEALTH_CHECK } from '../../shared/health-check.ts';
import { isRpcError, type Process, sleep, type Wait } from '../../sim/index.ts';

/** `store-liveness-timeout`. */
const TIMEOUT_US = 1_000_000;
/** Interval between the health checks of an unreachable store. */
const INTERVAL_US = 1_000_000;

/**
 * The stores that have failed a health check. They get no requests until they pass one. So an
 * outage exhausts the backoff budget with region errors (9005) rather than RPC errors (9002), and
 * a commit that starts during it is never sent, and fails definitely. Source: client-go
 * `internal/locate/store_cache.go`, as of TiDB v8.5.0.
 */
export class StoreLiveness {
  private hasStoreReturned = false;
  private readonly unreachable = new Set<number>();

  constructor(private readonly process: Process) {}

  isReachable(store: number): boolean {
    return !this.unreachable.has(store);
  }

  /** Whether a seeded defect delays the next response. */
  delaysResponses(bugs: Bugs): boolean {
    if (this.unreachable.size > 0) return bugs.has('txn.slowWhileStoreIsDown');
    return this.hasStoreReturned && bugs.has('txn.slowAfterStoreReturns');
  }

  /** Called after an RPC error, which may have affected only one request. */
  *check(store: number): Wait<void> {
    if ((yield* this.responds(store)) || this.unreachable.has(store)) return;
    this.unreachable.add(store);
    this.process.spawn(this.awaitRecovery(store));
  }

  private *awaitRecovery(store: number): Wait<void> {
    do yield* sleep(this.process, INTERVAL_US);
    while (!(yield* this.responds(store)));
    this.unreachable.delete(store);
    this.hasStoreReturned = true;
  }

  private *responds(store: number): Wait<boolean> {
    this.process.request(store, HEALTH_CHECK, 0, TIMEOUT_US);
    return !isRpcError(yield);
  }
}
