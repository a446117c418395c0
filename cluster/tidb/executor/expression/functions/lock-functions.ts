/** GET_LOCK and its relatives. Source: TiDB `expression/builtin_miscellaneous.go`. */

import { ER } from '../../../../../base/error-codes.ts';
import { SqlError } from '../../../../shared/errors.ts';
import type { Wait } from '../../../../sim/index.ts';
import { BIGINT } from '../../../schema/catalog-type.ts';
import { checkNoopFeature } from '../../../settings/checks.ts';
import { missingFunction } from '../../../sql/not-simulated.ts';
import type { Compiled, SessionView, StatementContext } from '../../context.ts';
import { blockingCall } from '../blocking-call.ts';
import type { Build, FunctionTable } from '../call.ts';
import { toInteger, toText } from '../coerce.ts';
import { varying } from '../expression-constant.ts';
import type { Value } from '../value.ts';

const MAX_NAME_LENGTH = 64;
/** The maximum of `innodb_lock_wait_timeout`, which replaces a negative timeout too. */
const MAX_SECONDS = 3600;

export const LOCK_FUNCTIONS: FunctionTable = {
  GET_LOCK: [2, 2, orNoop('GET_LOCK', getLock)],
  RELEASE_LOCK: [1, 1, orNoop('RELEASE_LOCK', releaseLock)],
  RELEASE_ALL_LOCKS: [0, 0, since('userLocks', 'RELEASE_ALL_LOCKS', releaseAll)],
  IS_FREE_LOCK: [1, 1, since('userLockTests', 'IS_FREE_LOCK', isFree)],
  IS_USED_LOCK: [1, 1, since('userLockTests', 'IS_USED_LOCK', userOf)],
};

/** The values of a call's arguments, converted on demand. */
interface LockCall {
  readonly ctx: StatementContext;
  /** The lock's name in lower case. Throws 3057. */
  name(): string;
  seconds(): number;
}

type Body = (call: LockCall) => Wait<Value>;

function* getLock({ ctx, name, seconds }: LockCall): Wait<Value> {
  const [lock, given] = [name(), seconds()];
  const isValid = given >= 0 && given <= MAX_SECONDS;
  if (!isValid)
    ctx.warn(ER.TRUNCATED_WRONG_VALUE, `Truncated incorrect get_lock value: '${given}'`);
  const waitUs = (isValid ? given : MAX_SECONDS) * 1_000_000;
  return Number(yield* ctx.session.userLocks.acquire(lock, waitUs));
}

// biome-ignore lint/correctness/useYield: it does not wait, but must not be repeated
function* releaseLock({ ctx, name }: LockCall): Wait<Value> {
  return Number(ctx.session.userLocks.release(name()));
}

// biome-ignore lint/correctness/useYield: it does not wait, but must not be repeated
function* releaseAll({ ctx }: LockCall): Wait<Value> {
  return ctx.session.userLocks.releaseAll();
}

/** TiDB finds out by trying to take the lock, and reports any other session as 1. */
function* userOf({ ctx, name }: LockCall): Wait<Value> {
  const { userLocks, connectionId } = ctx.session;
  const lock = name();
  if (userLocks.holds(lock)) return connectionId;
  try {
    if (!(yield* userLocks.acquire(lock, 0))) return 1;
  } catch (error) {
    if (error instanceof SqlError) return 1;
    throw error;
  }
  userLocks.release(lock);
  return null;
}

function* isFree(call: LockCall): Wait<Value> {
  return Number((yield* userOf(call)) === null);
}

function lockFunction(callee: string, args: readonly Compiled[], body: Body): Compiled {
  const [lock, timeout] = args as readonly [Compiled, Compiled];
  return varying(BIGINT, (ctx, chunk, row) => {
    const [text = null, time = null] = args.map((arg) => arg.evaluate(ctx, chunk, row));
    const name = (): string => lockName(text === null ? null : toText(text, lock.type));
    const seconds = (): number => (time === null ? 0 : Number(toInteger(time, timeout.type, ctx)));
    return blockingCall(ctx, callee, () => body({ ctx, name, seconds }));
  });
}

function lockName(given: string | null): string {
  if (given && [...given].length <= MAX_NAME_LENGTH) return given.toLowerCase();
  throw new SqlError(
    ER.USER_LOCK_WRONG_NAME,
    `Incorrect user-level lock name '${given ?? 'NULL'}'.`,
  );
}

function since(feature: 'userLocks' | 'userLockTests', name: string, body: Body): Build {
  return (args, { profile, database, version }: SessionView) => {
    if (!profile.sql[feature]) throw missingFunction(name, database, version);
    return lockFunction(name, args, body);
  };
}

/** Before v6.1 the function does nothing and returns 1, if `tidb_enable_noop_functions` is set. */
function orNoop(name: string, body: Body): Build {
  return (args, { profile }) => {
    if (profile.sql.userLocks) return lockFunction(name, args, body);
    return varying(BIGINT, (ctx) => {
      const allowed = String(ctx.session.systemVariable('tidb_enable_noop_functions').value);
      const warning = checkNoopFeature(name.toLowerCase(), allowed);
      if (warning !== undefined) ctx.warn(warning.code, warning.message);
      return 1;
    });
  };
}
