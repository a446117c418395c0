/** The files of a project, as its `tsconfig.json` and `package.json` describe them. */

import { existsSync, readFileSync, statSync } from 'node:fs';
import { dirname, isAbsolute, join, resolve } from 'node:path';
import { createPathsMatcher, getTsconfig, type TsConfigJson } from 'get-tsconfig';
import { decodeText } from '../../../runner/settings/decode-text.ts';

export type Format = 'module' | 'commonjs';
export type CompilerOptions = TsConfigJson.CompilerOptions;

export const TYPESCRIPT_EXTENSIONS = ['.ts', '.tsx', '.mts', '.cts', '.jsx'];

const configurations = new Map<string, unknown>();

export function isTypeScript(path: string): boolean {
  return TYPESCRIPT_EXTENSIONS.some((extension) => path.endsWith(extension));
}

/** Of the nearest `tsconfig.json`. */
export function compilerOptionsOf(path: string): CompilerOptions {
  return configurationOf(path)?.config.compilerOptions ?? {};
}

function configurationOf(path: string): ReturnType<typeof getTsconfig> {
  return getTsconfig(dirname(path), 'tsconfig.json', configurations);
}

/** The folder of the nearest `package.json`. */
export function packageFolder(folder: string): string | undefined {
  if (existsSync(join(folder, 'package.json'))) return folder;
  return dirname(folder) === folder ? undefined : packageFolder(dirname(folder));
}

export function manifestIn(folder: string): Readonly<Record<string, unknown>> {
  const path = join(folder, 'package.json');
  const text = decodeText(readFileSync(path));
  try {
    return JSON.parse(text);
  } catch (cause) {
    throw new Error(`${path} is not JSON in UTF-8: ${(cause as Error).message}`, { cause });
  }
}

export function formatOf(path: string): Format {
  if (/\.m[jt]s$/.test(path)) return 'module';
  if (/\.(?:c[jt]s|json)$/.test(path)) return 'commonjs';
  const folder = packageFolder(dirname(path));
  const { type }: { type?: unknown } = folder === undefined ? {} : manifestIn(folder);
  if (type === 'module') return 'module';
  if (!isTypeScript(path)) {
    return /^(?:import|export)\s/m.test(readFileSync(path, 'utf8')) ? 'module' : 'commonjs';
  }
  return /^(?:commonjs|node)/i.test(compilerOptionsOf(path).module ?? '') ? 'commonjs' : 'module';
}

/**
 * The file that TypeScript finds where Node finds none: `./db.js` for `db.ts`, an omitted
 * extension, a folder, or an entry of `paths`.
 */
export function findSource(specifier: string, parentPath: string): string | undefined {
  const isPath = /^\.\.?(?:\/|$)/.test(specifier) || isAbsolute(specifier);
  const configuration = isPath ? undefined : configurationOf(parentPath);
  const bases = isPath
    ? [resolve(dirname(parentPath), specifier)]
    : ((configuration && createPathsMatcher(configuration)?.(specifier)) ?? []);
  return bases
    .flatMap(candidatesOf)
    .find((path) => statSync(path, { throwIfNoEntry: false })?.isFile());
}

function candidatesOf(base: string): string[] {
  const extensions = ['.ts', '.tsx', '.js', '.jsx'];
  const source = base.replace(/\.([cm]?)js(x?)$/, '.$1ts$2');
  const completed = [base, join(base, 'index')].flatMap((stem) =>
    extensions.map((end) => stem + end),
  );
  return [source, `${source}x`, base, ...completed];
}
