/** What a soak tests besides its settings: the user's code, and the binaries of local servers. */
import { createHash } from 'node:crypto';
import { createReadStream, readFileSync, statSync } from 'node:fs';
import { dirname, relative, resolve } from 'node:path';
import { pipeline } from 'node:stream/promises';
import { ifPossible } from '../../../base/if-possible.ts';

/** SHA-256 digests, by the name of a program or by the path of a file relative to its case. */
export type Digests = Readonly<Record<string, string>>;

const RELATIVE_PATH = /(?<=['"`])\.\.?\/[^'"`\n]*(?=['"`])/g;
const SOURCE_FILE = /\.(?:[cm]?[jt]sx?|sql)$/;
const IMPLIED_ENDINGS = ['', '.ts', '.js', '/index.ts', '/index.js'];

/**
 * The digests of source files, and of those that they name by a relative path, as an import does.
 * Line ends are ignored, because Git converts them on some machines.
 */
export function digestsOfSources(entries: readonly string[]): Digests {
  const digests: Record<string, string> = {};
  const root = dirname(entries[0] ?? '');
  const files = new Set(entries);
  for (const file of files) {
    const text = ifPossible(() => readFileSync(file, 'utf8').replaceAll('\r\n', '\n'));
    if (text === undefined) continue;
    const name = relative(root, file).replaceAll('\\', '/');
    digests[name] = createHash('sha256').update(text).digest('hex');
    for (const path of text.match(RELATIVE_PATH) ?? []) {
      const imported = sourceAt(resolve(dirname(file), path));
      if (imported !== undefined) files.add(imported);
    }
  }
  return digests;
}

/** TypeScript imports `a.ts` as `a.js`. */
function sourceAt(path: string): string | undefined {
  const candidates = [...IMPLIED_ENDINGS.map((end) => path + end), path.replace(/js$/, 'ts')];
  return candidates.find(
    (file) => SOURCE_FILE.test(file) && ifPossible(() => statSync(file).isFile()),
  );
}

/** @param paths by the name of each program */
export async function digestsOfPrograms(paths: Readonly<Record<string, string>>): Promise<Digests> {
  const digests: Record<string, string> = {};
  for (const [name, path] of Object.entries(paths)) {
    const hash = createHash('sha256');
    await pipeline(createReadStream(path), hash);
    digests[name] = hash.digest('hex');
  }
  return digests;
}

/** The first name whose digest differs; undefined also if a side has recorded none. */
export function firstChanged(a: Digests | undefined, b: Digests | undefined): string | undefined {
  if (a === undefined || b === undefined) return undefined;
  return Object.keys({ ...a, ...b }).find((name) => a[name] !== b[name]);
}
