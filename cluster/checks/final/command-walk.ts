import { SECOND_US } from '../../../base/time-units.ts';
import { say } from '../../../rules/message.ts';
import type { MutationOp } from '../../mvcc/request.ts';
import { makeKey } from '../../shared/key.ts';
import { composeTs, MAX_TS } from '../../shared/timestamp.ts';
import { Rng, type Wait } from '../../sim/index.ts';
import type { TxnClient } from '../../tidb/index.ts';
import type { KvRequestBody } from '../../tikv/request.ts';
import { RECOVERY_BOUND_US } from '../state/bounds.ts';
import { ASYNC_WINDOW_MS, AUDIT_SPACE, lockOf, prewriteOf, send } from './audit-keys.ts';
import type { ClusterProbe, ProbeAttempt, Probing } from './probe.ts';

/** A long run can afford a longer walk. */
const STEPS = { least: 200, perMinute: 50, most: 5000 };
/** The transactions that take steps. Those that have ended still resend their requests. */
const TRANSACTIONS = 3;
const KEY = makeKey(AUDIT_SPACE, [0, -1]);
const OPS: readonly MutationOp[] = ['put', 'put', 'delete', 'lock'];

interface Walker {
  readonly startTs: number;
  /** 0 in an optimistic transaction. */
  forUpdateTs: number;
  state: 'open' | 'prewritten' | 'committed' | 'aborted';
  /** The commit_ts of an async commit; else 0. */
  calculatedTs: number;
  sent: KvRequestBody[];
}

/**
 * A workload resends a request only after a fault, so a store meets few of the legal orders of
 * requests. Here transactions on one key take seeded steps, and resend earlier requests as a slow
 * network would. The invariants check each response.
 */
export function commandProbe({ client, cluster }: Probing): ClusterProbe {
  const rng = new Rng(cluster.world.seed, 'audit/commands');
  const minutes = Math.floor(cluster.world.nowUs / (60 * SECOND_US));
  const steps = Math.min(STEPS.most, Math.max(STEPS.least, minutes * STEPS.perMinute));
  return {
    rule: 'liveness.regions.write',
    boundUs: RECOVERY_BOUND_US,
    message: say`a region has not answered the commands of a few transactions`,
    facts: { expected: 'each command gets a response' },
    attempt: () => new CommandWalk(client, rng).run(steps),
  };
}

class CommandWalk {
  private readonly walkers: Walker[] = [];

  constructor(
    private readonly client: TxnClient,
    private readonly rng: Rng,
  ) {}

  *run(steps: number): ProbeAttempt {
    const { walkers, rng } = this;
    for (let step = 0; step < steps; step++) {
      if (walkers.length < TRANSACTIONS) yield* this.begin();
      else if (rng.chance(1, 8)) yield* this.finish(walkers.shift() as Walker);
      else yield* this.step(this.pick(walkers));
    }
    for (const walker of walkers) yield* this.finish(walker);
    return undefined;
  }

  private *begin(): Wait<void> {
    const startTs = yield* this.client.pd.timestamp();
    const forUpdateTs = this.rng.chance(2, 3) ? startTs : 0;
    this.walkers.push({ startTs, forUpdateTs, state: 'open', calculatedTs: 0, sent: [] });
  }

  private *step(walker: Walker): Wait<unknown> {
    const { state, sent, forUpdateTs } = walker;
    const choice = this.rng.nextInt(8);
    if (choice < 2 && sent.length > 0) return yield* send(this.client, KEY, this.pick(sent));
    if (choice === 2) return yield* this.inspect(walker);
    if (state !== 'open') return yield* this.finish(walker);
    return yield* forUpdateTs > 0 && choice < 6 ? this.lock(walker) : this.prewrite(walker);
  }

  /** A reader meets the key, or checks the transaction. */
  private *inspect(walker: Walker): Wait<unknown> {
    const { rng } = this;
    const readTs = yield* this.client.pd.timestamp();
    const isRead = rng.chance(1, 3);
    if (isRead) return yield* this.send(walker, { kind: 'get', key: KEY, readTs, bypass: [] });
    return yield* this.send(walker, {
      kind: 'check-txn-status',
      primary: KEY,
      lockTs: walker.startTs,
      callerStartTs: readTs,
      currentTs: rng.chance(1, 4) ? MAX_TS : readTs,
      rollbackIfNotExist: rng.chance(1, 4),
      forceSyncCommit: false,
      resolvingPessimisticLock: walker.forUpdateTs > 0 && rng.chance(1, 2),
    });
  }

  private *lock(walker: Walker): Wait<unknown> {
    const { rng } = this;
    if (rng.chance(1, 2)) walker.forUpdateTs = yield* this.client.pd.timestamp();
    const { startTs, forUpdateTs } = walker;
    if (rng.chance(1, 5)) {
      const keys = [KEY];
      return yield* this.send(walker, { kind: 'pessimistic-rollback', keys, startTs, forUpdateTs });
    }
    const checks = { shouldNotExist: [rng.chance(1, 3)], returnValues: rng.chance(1, 2) };
    return yield* this.send(walker, { ...lockOf(KEY, KEY, startTs), forUpdateTs, ...checks });
  }

  private *prewrite(walker: Walker): Wait<void> {
    const { rng } = this;
    const { startTs, forUpdateTs } = walker;
    const op = forUpdateTs === 0 && rng.chance(1, 4) ? 'insert' : this.pick(OPS);
    const value = op === 'put' || op === 'insert' ? [rng.nextInt(1000)] : null;
    const { errors, minCommitTs, onePcCommitTs } = yield* this.send(walker, {
      ...prewriteOf(KEY, KEY, startTs),
      mutations: [{ op, key: KEY, value, pessimisticLock: forUpdateTs > 0 }],
      forUpdateTs,
      txnSize: 1,
      secondaries: rng.chance(1, 2) ? [] : undefined,
      tryOnePc: rng.chance(1, 3),
      // A bound of 1 makes the store fall back to two-phase commit.
      maxCommitTs: rng.chance(1, 6) ? 1 : startTs + composeTs(ASYNC_WINDOW_MS, 0),
    });
    walker.calculatedTs = minCommitTs;
    if (errors.length > 0) yield* this.abort(walker);
    else walker.state = onePcCommitTs > 0 ? 'committed' : 'prewritten';
  }

  /** Commits a transaction that is prewritten, and removes the lock of any other. */
  private *finish(walker: Walker): Wait<void> {
    const { state, startTs, calculatedTs } = walker;
    if (state === 'committed') return;
    if (state === 'prewritten') {
      const commitTs = calculatedTs || (yield* this.client.pd.timestamp());
      const reply = yield* this.send(walker, { kind: 'commit', keys: [KEY], startTs, commitTs });
      walker.state = 'committed';
      if (reply.errors.length === 0) return;
    }
    yield* this.abort(walker);
  }

  private *abort(walker: Walker): Wait<void> {
    walker.state = 'aborted';
    // A client rolls back only if no prewrite that could commit it is still on its way.
    walker.sent = walker.sent.filter(({ kind }) => kind !== 'prewrite');
    yield* this.send(walker, { kind: 'batch-rollback', keys: [KEY], startTs: walker.startTs });
  }

  private *send<Body extends KvRequestBody>(walker: Walker, body: Body) {
    walker.sent.push(body);
    return (yield* send(this.client, KEY, body)).reply;
  }

  private pick<T>(items: readonly T[]): T {
    return items[this.rng.nextInt(items.length)] as T;
  }
}
