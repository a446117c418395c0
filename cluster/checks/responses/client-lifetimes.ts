/**
 * Checks the lock TTLs and the GC safe points that a transaction client chooses. A new lock must
 * have its full TTL left. A TTL counts from the start of the transaction, so the client must add
 * the transaction's age, or the lock of a long transaction would already have expired. The check
 * runs when the client sends a request, because the request may reach its store at any later time.
 */
import { say, txn } from '../../../rules/message.ts';
import type {
  PessimisticLockRequest,
  PrewriteRequest,
  TxnHeartBeatRequest,
} from '../../mvcc/request.ts';
import { physicalMs } from '../../shared/timestamp.ts';
import { duration } from '../message-parts.ts';
import type { ResponseContext } from './response-context.ts';
import type { TransactionLog } from './transaction-log.ts';

/**
 * client-go's `ManagedLockTTL` and `defaultLockTTL`. The values are copied here, not imported, so
 * that a wrong constant in the simulated client fails the check.
 */
const PESSIMISTIC_TTL_MS = 20_000;
const OPTIMISTIC_TTL_MS = 3000;

type Locking = PessimisticLockRequest | PrewriteRequest;

export function checkLockTtl(context: ResponseContext, body: Locking, log: TransactionLog): void {
  // A prewrite keeps its TTL when it is sent again.
  const chosenUs = body.kind === 'prewrite' ? log.committingUs : context.nowUs();
  if (chosenUs === undefined) return;
  context.rules.examined['txn.client.ttl']++;
  const leftMs = body.ttlMs - Math.floor((chosenUs - log.beganUs) / 1000);
  const dueMs = log.shortTtlMs ?? (body.forUpdateTs > 0 ? PESSIMISTIC_TTL_MS : OPTIMISTIC_TTL_MS);
  if (leftMs < dueMs) wrongTtl(context, body, leftMs, dueMs);
}

/** @param issuedTs PD's newest timestamp when the heartbeat became due */
export function checkHeartbeatTtl(
  context: ResponseContext,
  body: TxnHeartBeatRequest,
  issuedTs: number,
): void {
  context.rules.examined['txn.client.ttl']++;
  const expiryMs = physicalMs(body.startTs) + body.adviseTtlMs;
  const mostMs = expiryMs - physicalMs(issuedTs);
  const leastMs = expiryMs - physicalMs(context.newestTs());
  if (mostMs < PESSIMISTIC_TTL_MS) wrongTtl(context, body, mostMs, PESSIMISTIC_TTL_MS);
  if (leastMs > PESSIMISTIC_TTL_MS) wrongTtl(context, body, leastMs, PESSIMISTIC_TTL_MS);
}

function wrongTtl(
  context: ResponseContext,
  { kind, startTs, primary }: Locking | TxnHeartBeatRequest,
  leftMs: number,
  dueMs: number,
): void {
  const observed = `a TTL that ${leftMs > 0 ? `had ${leftMs} ms left` : 'had already expired'}`;
  const sent = say`${context.activeName()} sent a ${kind} for ${txn(startTs)}`;
  context.rules.fail('txn.client.ttl', say`${sent} with ${observed} (expected ${dueMs} ms)`, {
    expected: `a TTL of the transaction's age and ${dueMs} ms`,
    observed,
    variant: kind,
    keys: [primary],
    transactions: [{ startTs, role: 'owns the lock' }],
  });
}

/** Stale reads and `tidb_snapshot` do not hold back GC. Only the GC lifetime protects them. */
export function checkGcLifetime(context: ResponseContext, safePoint: number, lifeMs: number): void {
  context.rules.examined['txn.garbage.lifetime']++;
  const ageMs = physicalMs(context.newestTs()) - physicalMs(safePoint);
  if (ageMs >= lifeMs) return;
  const observed = `a safe point that was ${ageMs} ms old`;
  const lifetime = `the GC lifetime of ${duration(lifeMs * 1000)}`;
  const message = say`${context.activeName()} published ${observed}, within ${lifetime}`;
  context.rules.fail('txn.garbage.lifetime', message, {
    expected: `every snapshot within ${lifetime} stays readable`,
    observed,
  });
}
