/**
 * A stack frame in a source file, with the `?run=` suffix that `load-definitions.ts` appends.
 * Without the lookbehind, a long word in the message would take quadratic time.
 */
const FRAME = /(?<![\w.-])([\w.-]+\.[cm]?[jt]sx?)(?:\?run=\d+)?(:\d+:\d+)\)?$/;
/** The heading that Node puts above an error in a file that it cannot load. */
const HEADING = /^\S*?([\w.-]+\.[cm]?[jt]sx?)(?:\?run=\d+)?(:\d+)\n/;
/** Frames of Node, of dependencies, and of the installed Wavetank bundle. */
const EXTERNAL_FRAME = /node:|[\\/]node_modules[\\/]|[\\/]dist[\\/]bundle[\\/]/;

/** The message of an error in user code, with its source location. */
export function messageOf(error: unknown): string {
  if (!isError(error)) return String(error);
  const location = locationOf(error);
  return location === undefined ? error.message : `${error.message}, at ${location}`;
}

/** Jest runs a test in a realm of its own, whose errors fail `instanceof`. */
function isError(value: unknown): value is Error {
  return value instanceof Error || Object.prototype.toString.call(value) === '[object Error]';
}

function locationOf(error: Error): string | undefined {
  const { stack = '' } = error;
  const heading = HEADING.exec(stack);
  if (heading !== null) return `${heading[1]}${heading[2]}`;
  const frames = stack.split('\n').filter((line) => FRAME.test(line));
  const isDefect = error instanceof TypeError || error instanceof ReferenceError;
  const frame =
    frames.find((line) => !EXTERNAL_FRAME.test(line)) ?? (isDefect ? frames[0] : undefined);
  const [, file, location] = FRAME.exec(frame ?? '') ?? [];
  return file && `${file}${location}`;
}
