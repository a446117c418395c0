import type { MvccReader } from '../mvcc/engine.ts';
import type { KeyError, PrewriteRequest, TxnStatus } from '../mvcc/request.ts';
import { type RarePath, reach } from '../shared/rare-paths.ts';
import type { SimWorld } from '../sim/index.ts';
import type { Executed } from './commands.ts';
import type { WriteRequestBody } from './request.ts';

const ERROR_PATHS: Readonly<Partial<Record<KeyError['kind'], RarePath>>> = {
  PessimisticLockNotFound: 'mvcc.lock-not-found',
  PessimisticLockRolledBack: 'mvcc.lock-after-rollback',
  AlreadyExist: 'mvcc.already-exists',
  PrimaryMismatch: 'mvcc.primary-mismatch',
};

const STATUS_PATHS: Readonly<Partial<Record<TxnStatus['action'], RarePath>>> = {
  MinCommitTSPushed: 'mvcc.min-commit-ts-pushed',
  TTLExpireRollback: 'mvcc.expired-primary',
  LockNotExistRollback: 'mvcc.missing-primary',
};

/**
 * Marks the rare paths of a Percolator command. They are read from its result, because `mvcc/` is
 * made of pure functions.
 *
 * @param reader the state before the command
 */
export function markCommand(
  world: SimWorld,
  region: number,
  body: WriteRequestBody,
  executed: Executed,
  reader: MvccReader,
): void {
  const path = pathOf(body, executed, reader);
  if (path !== undefined) reach(world, path, region);
  if (body.kind === 'prewrite' || body.kind === 'commit' || body.kind === 'pessimistic-lock')
    return;
  for (const modify of executed.modifies) {
    if (modify.kind === 'delete-write') reach(world, 'mvcc.collapsed-rollback', region);
    if (modify.kind === 'put-write' && modify.write.overlappedRollback) {
      reach(world, 'mvcc.overlapped-rollback', region);
    }
  }
}

function pathOf(
  body: WriteRequestBody,
  { reply, modifies }: Executed,
  reader: MvccReader,
): RarePath | undefined {
  const isChanged = modifies.length > 0;
  if (body.kind === 'resolve-lock' && isChanged) {
    return body.commitTs > 0 ? 'txn.resolve-committed' : 'txn.resolve-rolled-back';
  }
  switch (reply.kind) {
    case 'prewrite':
    case 'commit':
    case 'pessimistic-lock': {
      if (isChanged) return undefined;
      const [error] = reply.errors;
      if (error !== undefined) return pathOfError(error);
      if (body.kind === 'prewrite') return pathOfRepeated(body, reader);
      return body.kind === 'commit' ? 'mvcc.repeated-commit' : undefined;
    }
    case 'check-txn-status':
      if (reply.error !== undefined) return pathOfError(reply.error);
      return isChanged && reply.status ? STATUS_PATHS[reply.status.action] : undefined;
    case 'txn-heart-beat':
      return isChanged ? 'txn.heartbeat' : undefined;
    default:
      return undefined;
  }
}

function pathOfError(error: KeyError): RarePath | undefined {
  const isRolledBack = error.kind === 'WriteConflict' && error.reason === 'SelfRolledBack';
  return isRolledBack ? 'mvcc.prewrite-after-rollback' : ERROR_PATHS[error.kind];
}

/** A prewrite succeeded without a change. */
function pathOfRepeated(
  { mutations, startTs }: PrewriteRequest,
  reader: MvccReader,
): RarePath | undefined {
  const written = mutations.filter(({ op }) => op !== 'check-not-exists');
  if (written.length === 0) return undefined;
  const isLocked = written.every(({ key }) => reader.lock(key)?.startTs === startTs);
  return isLocked ? 'mvcc.repeated-prewrite' : 'mvcc.prewrite-after-commit';
}
