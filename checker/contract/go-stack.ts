/** Go's stack traces: a line for each function, followed by an indented line for its file. */

/** Packages moved into `pkg/` in v7.4. A signature is the same on both sides. */
const TIDB_FUNCTION = /^github\.com\/pingcap\/tidb\/(?:pkg\/)?(.+)$/;

const CLUSTER_FUNCTION = /^(?:github\.com\/tikv|go\.etcd\.io)\/(?!.*logutil\.)/;

/** Code that every operator calls to track, wait or allocate, so that it tells no defects apart. */
const PLUMBING =
  /^util(?:\/(?:memory|sqlkiller|channel|syncutil))?\.|^executor\/internal\/exec\.|^parser\/terror\.|PanicOnExceed/;

/** The stacks of a connection that executes a client's command, and of any part of a statement. */
export const IN_COMMAND = /\.\(\*clientConn\)\.dispatch(?:\(|$)/m;
export const IN_EXECUTOR =
  /pingcap\/tidb\/(?:pkg\/)?(?:executor|distsql|store\/copr|util\/chunk)[\w/]*\.(?!go:)/;

const PANIC_FRAME = /^(?:runtime\.gopanic|panic)$/;

const BLOCKED_HEADER = /^goroutine .*\[(?!running)/;

export const CALLS_OPERATOR = /internal\/exec\.(?:Next|Close)$/m;

export function callsOperator(stack: string): boolean {
  return CALLS_OPERATOR.test(stack);
}

/**
 * A running goroutine's stack from its innermost operator on, because the functions that a loop
 * calls differ from dump to dump. A worker that calls no operator has only its own function.
 * Empty outside the executor.
 */
export function fromOperator(stack: string): string {
  const [header, ...frames] = stack.split(/\n(?=\S)/);
  const caller = frames.findIndex(callsOperator);
  const isOfExecutor = (frame: string): boolean => /^executor\b/.test(tidbFrames(frame)[0] ?? '');
  const first = caller > 0 ? caller - 1 : frames.findLastIndex(isOfExecutor);
  return first < 0 ? '' : [header, ...frames.slice(first)].join('\n');
}

/** Whether an allocation is a parameter of a prepared statement, as it arrives or once decoded. */
export function keepsParameter(stack: string): boolean {
  return /\.(?:handleStmtSendLongData|ExecBinaryParam)\b/.test(stack);
}

/**
 * The frame that closes its input for the second time, whichever operator below it then panics. A
 * stream aggregation that fails to open has already closed its input, and there is no record set
 * yet. Source: TiDB `aggregate.closeBaseExecutor`.
 */
export function repeatedCloser(stack: string): string | undefined {
  const frames = tidbFrames(stack);
  if (frames.some((frame) => /\(\*recordSet\)\.(?:Finish|Close)$/.test(frame))) return undefined;
  return frameName(frames.find((frame) => frame.endsWith('(*StreamAggExec).Close')));
}

/** The functions of a stack, innermost first, without their arguments. */
export function functionsOf(stack: string): string[] {
  return stack
    .split('\n')
    .filter((line) => /^\S/.test(line) && !/^(?:goroutine|created by) /.test(line))
    .map((line) => line.trim().replace(/\([^()]*\)$/, ''));
}

/** Whether a stack was taken while a panic unwound. */
export function isPanicking(stack: string): boolean {
  return functionsOf(stack).some((name) => PANIC_FRAME.test(name));
}

/**
 * TiDB's functions, below the original panic if there is one:
 * `executor/sortexec.(*SortExec).Close`.
 */
export function tidbFrames(stack: string): string[] {
  return framesBelowPanic(stack).flatMap((name) => TIDB_FUNCTION.exec(name)?.[1] ?? []);
}

/** The top frame of PD, of its etcd or of TiKV's client, as a signature has it. */
export function topClusterFrame(stack: string): string | undefined {
  return frameName(framesBelowPanic(stack).find((name) => CLUSTER_FUNCTION.test(name)));
}

/** The heading of either access in a report of Go's race detector. */
export const RACING_ACCESS = /(?:Previous )?(?:atomic )?(?:read|write) at 0x\w+ by [\w ]+/i;

/** The two accesses of a data race, each with its functions outside Go's own library, if any. */
export function racingAccesses(report: string): { heading: string; frames: string[] }[] {
  return report.split('\n\n').flatMap((stack) => {
    const [heading] = RACING_ACCESS.exec(stack) ?? [];
    const all = functionsOf(stack).filter((name) => /^[\w/-]+\./.test(name));
    const own = all.filter((name) => /^main\.|^[\w-]+\.[\w.]+\//.test(name));
    const frames = (own.length > 0 ? own : all).flatMap((name) => frameName(name) ?? []);
    return heading === undefined ? [] : { heading, frames };
  });
}

function framesBelowPanic(stack: string): string[] {
  const functions = functionsOf(stack);
  // A blocked goroutine matters where it waits, even if that is in the handler of a panic.
  const origin = BLOCKED_HEADER.test(stack)
    ? -1
    : functions.findLastIndex((name) => PANIC_FRAME.test(name));
  return functions.slice(origin + 1);
}

/**
 * The top TiDB frame as a signature has it: `sortexec.SortExec.Close`. It has no line or number of
 * a closure, which would change with every build.
 *
 * @param within preferred packages
 */
export function topFrame(stack: string, within?: RegExp): string | undefined {
  const frames = tidbFrames(stack).filter((frame) => !PLUMBING.test(frame));
  return frameName(frames.find((frame) => within?.test(frame)) ?? frames[0]);
}

/** One of `tidbFrames` as a signature has it. */
export function frameName(frame: string | undefined): string | undefined {
  return frame
    ?.replaceAll(/\[.*\]|[(*)]/g, '')
    .replace(/^.*\//, '')
    .replace(/(?:\.(?:func|gowrap|deferwrap)?\d+|-fm|-range\d+)+$/, '');
}
