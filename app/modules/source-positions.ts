import { SourceMap, type SourceMapPayload } from 'node:module';
import { basename } from 'node:path';

/** Marks the name of a compiled script, so that no other tool maps its positions again. */
const COMPILED = '?compiled';
const COMPILED_FRAME = /(file:\/\/[^\s()]+)\?compiled:(\d+):(\d+)/g;
const FRAME =
  /^\s+at (?:.* \()?(?:async )?((?:file:\/\/|\/|[A-Za-z]:\\).+?)(?:\?[\w=]+)?(:\d+:\d+)\)?$/;

/** The folder of `wavetank/app`: this one's parent in the sources, or the bundle. */
const OWN_FOLDER = new URL(import.meta.url.endsWith('.ts') ? '..' : '.', import.meta.url).pathname;

/** By file URL. A map is parsed when a stack first needs it. */
const sourceMaps = new Map<string, SourceMap | string>();

/** Registers the source map of a compiled file, and returns the name for its script. */
export function scriptName(url: string, sourceMap: string): string {
  sourceMaps.set(url, sourceMap);
  return url + COMPILED;
}

/** A stack trace whose frames in compiled files point at the sources. */
export function originalStack(stack: unknown): unknown {
  if (typeof stack !== 'string') return stack;
  return stack.replace(COMPILED_FRAME, (frame, url: string, line: string, column: string) => {
    const known = sourceMaps.get(url);
    if (known === undefined) return frame;
    const map =
      typeof known === 'string' ? new SourceMap(JSON.parse(known) as SourceMapPayload) : known;
    sourceMaps.set(url, map);
    const entry = map.findEntry(Number(line) - 1, Number(column) - 1);
    return 'originalLine' in entry
      ? `${url}:${entry.originalLine + 1}:${entry.originalColumn + 1}`
      : frame;
  });
}

/** The frames of a stack that are neither Node's nor Wavetank's, innermost first. */
export function userFrames(error: Error): { readonly file: string; readonly position: string }[] {
  return String(originalStack(error.stack))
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
