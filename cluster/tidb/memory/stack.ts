import type { Profile } from '../../shared/profiles.ts';

/**
 * Builds Go stack traces from what really ran: a frame for each action, then the frames from the
 * consuming call up to the goroutine's entry point. Line numbers come from a log of v5.5.0-nightly;
 * where none is known, only the file is printed.
 */

/** One call in a stack trace. */
export interface Frame {
  /** Package below TiDB's module, or `runtime`. */
  readonly package: string;
  /** As Go prints it: `(*SpillDiskAction).Action`. */
  readonly method: string;
  /** Base name of the file. */
  readonly file: string;
  readonly line: number | undefined;
}

/** @param path package below TiDB's module, or `runtime` */
export function frame(path: string, method: string, file: string, line?: number): Frame {
  return { package: path, method, file, line };
}

const VERSION_OF_LINES = 'v5.5.0-nightly';
const MODULE = 'github.com/pingcap/tidb';
const BUILD_ROOT = '/home/jenkins/agent/workspace/build-common/go/src';

/** The runtime's frame for a panic. */
export const GO_PANIC: Frame = frame('runtime', 'gopanic', 'panic.go', 965);

/** The outermost frame of every goroutine. */
export const GO_EXIT: Frame = frame('runtime', 'goexit', 'asm_amd64.s', 1371);

/** The source location of a log line, such as `coprocessor.go:660`. */
export function sourceOf(profile: Profile, file: string, line: number | undefined): string {
  const known = line !== undefined && profile.name === VERSION_OF_LINES;
  return known ? `${file}:${line}` : file;
}

/** Formats a stack, innermost call first, with one line for the method and one for its file. */
export function formatStack(profile: Profile, frames: readonly Frame[]): string {
  const lines = frames.map(({ package: path, method, file, line }) => {
    const name = path === 'runtime' ? path : `${MODULE}/${profile.memory.packageRoot}${path}`;
    const root = path === 'runtime' ? '/usr/local/go/src' : BUILD_ROOT;
    return `${name}.${method}\n\t${root}/${name}/${sourceOf(profile, file, line)}`;
  });
  return lines.join('\n');
}
