import { basename, join } from 'node:path';
import { fileURLToPath } from 'node:url';

const FRAME =
  /^\s+at (?:.* \()?(?:async )?((?:file:\/\/|\/|[A-Za-z]:\\).+?)(?:\?[\w=]+)?(:\d+:\d+)\)?$/;

/** The folder of `wavetank/app`: this one's parent in the sources, or the bundle. */
const OWN_FOLDER = new URL(import.meta.url.endsWith('.ts') ? '..' : '.', import.meta.url).pathname;

/** The frames of a stack that are neither Node's nor Wavetank's, innermost first. */
export function userFrames(error: Error): { readonly file: string; readonly position: string }[] {
  return String(error.stack)
    .split('\n')
    .flatMap((line) => {
      const [, file, position = ''] = FRAME.exec(line) ?? [];
      const isOwn = file?.includes(OWN_FOLDER) && !file.includes('.test.');
      return file === undefined || isOwn ? [] : [{ file, position }];
    });
}

/** `uuid/dist/rng.js:17:21` for a frame in a package, `pay.ts:3:9` for one in the application. */
export function frameText({ file, position }: ReturnType<typeof userFrames>[number]): string {
  const [, inPackage] = /.*[\\/]node_modules[\\/](.*)/.exec(file) ?? [];
  return (inPackage ?? basename(file)) + position;
}

/** `, at pay.ts:3:9`: the application's own line if the stack has one, or else a package's. */
export function locationOf(error: Error): string {
  const frames = userFrames(error);
  const frame = frames.find(({ file }) => !file.includes('node_modules')) ?? frames[0];
  return frame === undefined ? '' : `, at ${frameText(frame)}`;
}

/** The message of anything that was thrown, with its location. */
export function errorText(error: unknown): string {
  const { message }: { message?: unknown } = Object(error);
  return typeof message === 'string' ? message + locationOf(error as Error) : String(error);
}

/** The path of the user's file that has made the current call. */
export function callerFile(): string {
  const { file = join(process.cwd(), 'index.js') } = userFrames(new Error())[0] ?? {};
  return file.startsWith('file:') ? fileURLToPath(file) : file;
}
