/** The goroutines of statements in a dump of `/debug/pprof/goroutine?debug=2`. */

import { groupBy } from '../../../../base/group-by.ts';
import {
  isPassiveWorker,
  isReaderWorker,
} from '../../../../checker/contract/blocked-goroutines.ts';
import {
  callsOperator,
  functionsOf,
  IN_COMMAND,
  IN_EXECUTOR,
  tidbFrames,
  topFrame,
} from '../../../../checker/contract/go-stack.ts';

export interface Goroutine {
  readonly id: string;
  /** Go names it from 1.21 on. */
  readonly parent: string | undefined;
  /** `connection`: it executes a client's command. `internal`: a statement of the server's own. */
  readonly role: 'connection' | 'internal' | 'worker';
  /** Whether only another goroutine of its statement could wake it. */
  readonly isBlocked: boolean;
  /** Its state and its frames, without addresses. */
  readonly stack: string;
}

/** The loops that these packages start with the server. After a restart they have new ids. */
const BACKGROUND = /^created by \S+\(\*MPP(?:FailedStoreProber|CoordinatorManager)\)\.Run\b/m;
/** The root of a statement, whichever package has begun it. No worker has it in its stack. */
const RUNS_STATEMENT = /executor\.\(\*(?:ExecStmt|recordSet)\)\./;
const OF_EXECUTOR = /^(?:executor|distsql|store\/copr)\b/;
const OWNS_SESSION = /^(?:server|session|domain|ddl|statistics|ttl|timer|disttask|bindinfo)\b/;

/**
 * Go's wait reasons for channels and locks. Sleep, I/O and the garbage collector end by themselves.
 */
const BLOCKED = /^(?:chan |select|semacquire|sync\.)/;

/** The frames of the runtime and of `errgroup`, above the code that waits. */
const RUNTIME = /^(?:runtime|sync|internal|golang\.org\/x\/sync\/errgroup)\b/;

export function statementGoroutines(dump: string): Goroutine[] {
  return dump
    .split('\n\n')
    .filter((text) => IN_COMMAND.test(text) || IN_EXECUTOR.test(text))
    .filter((text) => !BACKGROUND.test(text))
    .map(parse);
}

function parse(text: string): Goroutine {
  const [, id = '', state = ''] = /^goroutine (\d+) .*?\[([^,\]]+)/.exec(text) ?? [];
  const frames = framesOf(text);
  // A wait in the client library or in unistore ends with a response or a timeout.
  const waiter = functionsOf(frames).find((name) => !RUNTIME.test(name)) ?? '';
  const isInTidb = waiter.includes('pingcap/tidb/') && !waiter.includes('unistore');
  const isThrottled = waiter.endsWith('(*RateLimit).GetToken');
  const isInternal = RUNS_STATEMENT.test(frames) || isCalledBySession(frames);
  return {
    id,
    parent: / in goroutine (\d+)$/m.exec(text)?.[1],
    role: IN_COMMAND.test(text) ? 'connection' : isInternal ? 'internal' : 'worker',
    isBlocked: BLOCKED.test(state) && (isInTidb || isThrottled),
    stack: `goroutine [${state}]:\n${frames.trimEnd()}`,
  };
}

/** One goroutine of a dump, without its header, arguments and addresses. */
export function framesOf(text: string): string {
  return text
    .slice(text.indexOf('\n') + 1)
    .replaceAll(/\([^()\n]*\)$| \+0x[\da-f]+$| in goroutine \d+$/gm, '');
}

/** A worker may itself call the session, as it does to lock a row. Only its callers count. */
function isCalledBySession(frames: string): boolean {
  const functions = tidbFrames(frames);
  const outermost = functions.findLastIndex((frame) => OF_EXECUTOR.test(frame));
  return functions.slice(outermost + 1).some((frame) => OWNS_SESSION.test(frame));
}

const STACKS_SHOWN = 6;

/**
 * Each distinct stack once, with its number: the connection's, then operators', then readers'. Only
 * readers' are left out: the lowest operator that waits, or one of its workers, may be the cause.
 */
export function distinctStacks(goroutines: readonly Goroutine[]): string[] {
  const rankOf = ({ role, stack }: Goroutine): string => {
    return role === 'connection' ? '' : `${Number(isPassiveWorker(stack))} ${topFrame(stack)}`;
  };
  const ordered = goroutines.toSorted((a, b) => (rankOf(a) < rankOf(b) ? -1 : 1));
  // One of a coprocessor request shows that a reader was not closed, which names a leak.
  const ofReader = ordered.find(({ stack }) => isReaderWorker(stack))?.stack;
  const mayBeCause = (stack: string): boolean =>
    stack === ofReader || callsOperator(stack) || !isPassiveWorker(stack);
  return [...groupBy(ordered, ({ stack }) => stack)]
    .filter(([stack], at) => at < STACKS_SHOWN || mayBeCause(stack))
    .map(([stack, { length }]) => stack.replace('goroutine ', `goroutine ×${length} `));
}
