/** Teaches Node's module loaders TypeScript, as the nearest `tsconfig.json` describes it. */
import module, { SourceMap } from 'node:module';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { builtFile } from '../../../package-root.ts';
import type { Callback } from '../node/patches.ts';
import { compile } from './compile.ts';
import { load, resolve } from './import-hooks.ts';
import { findSource, formatOf, TYPESCRIPT_EXTENSIONS } from './project.ts';

const FRAME = /((?:file:\/\/|\/|[A-Za-z]:\\)[^\n()]*?\.(?:[cm]?ts|[jt]sx)):(\d+):(\d+)/g;

let hasImportHooks = false;
const sourceMaps = new Map<string, SourceMap | undefined>();

/** Only on demand, because the hooks slow every import down. */
export function hookImports(): void {
  if (hasImportHooks) return;
  hasImportHooks = true;
  const registerHooks = Reflect.get(module, 'registerHooks') as Callback | undefined;
  if (registerHooks !== undefined) registerHooks({ resolve, load });
  else module.register(pathToFileURL(builtFile('app-hooks.cjs')));
}

/** `require` has no public hooks before Node 22.15. */
export function hookRequire(): void {
  const { extensions } = module.createRequire(import.meta.url);
  for (const extension of TYPESCRIPT_EXTENSIONS) {
    // Not enumerable, so that Node does not try these extensions for every package.
    Object.defineProperty(extensions, extension, {
      value: evaluate,
      writable: true,
      configurable: true,
    });
  }
  const resolveFilename = Reflect.get(module, '_resolveFilename') as Callback;
  Reflect.set(module, '_resolveFilename', function (this: unknown, ...args: unknown[]) {
    try {
      return resolveFilename.apply(this, args);
    } catch (error) {
      const [specifier, parent] = args as [string, NodeJS.Module | undefined];
      const isOwn = parent?.filename && !parent.filename.includes('node_modules');
      const path = isOwn ? findSource(specifier, parent.filename) : undefined;
      if (path === undefined) throw error;
      return path;
    }
  });
  mapStacks();
}

function evaluate(loading: NodeJS.Module, path: string): void {
  Reflect.apply(Reflect.get(loading, '_compile'), loading, [compile(path, 'commonjs').code, path]);
}

/** Node's own support would read the source map of every package at each start. */
function mapStacks(): void {
  const prepare = Error.prepareStackTrace as Callback | undefined;
  if (prepare === undefined) return;
  Error.prepareStackTrace = (...args) => {
    const stack = prepare(...args);
    return typeof stack === 'string' && /\.(?:[cm]?ts|[jt]sx):/.test(stack)
      ? stack.replace(FRAME, originalFrame)
      : stack;
  };
}

function originalFrame(frame: string, file: string, line: string, column: string): string {
  if (!sourceMaps.has(file)) sourceMaps.set(file, sourceMapOf(file));
  const entry = sourceMaps.get(file)?.findEntry(Number(line) - 1, Number(column) - 1) ?? {};
  return 'originalLine' in entry
    ? `${file}:${Number(entry.originalLine) + 1}:${Number(Reflect.get(entry, 'originalColumn')) + 1}`
    : frame;
}

/** Undefined for a file that was not compiled here, such as one that a source map has named. */
function sourceMapOf(file: string): SourceMap | undefined {
  const isModule = file.startsWith('file:');
  const isLoaded = isModule ? hasImportHooks : file in module.createRequire(file).cache;
  try {
    const path = isModule ? fileURLToPath(file) : file;
    const format = isModule ? formatOf(path) : 'commonjs';
    return isLoaded ? new SourceMap(JSON.parse(compile(path, format).sourceMap)) : undefined;
  } catch {
    return undefined;
  }
}
