/** Modules of the application, which Node's own loader loads. */
import module from 'node:module';
import { fileURLToPath } from 'node:url';
import { unscoped } from '../node/scope.ts';
import { hookImports } from '../typescript/hooks.ts';
import { formatOf } from '../typescript/project.ts';

const requireFile = module.createRequire(import.meta.url);

/** `host.import`. @param url of an existing file, or of a built-in module */
export async function importFile(url: string): Promise<unknown> {
  const path = url.startsWith('file:') ? fileURLToPath(url) : undefined;
  const isRequired = path !== undefined && formatOf(path) === 'commonjs';
  if (!isRequired) unscoped(hookImports);
  const namespace: unknown = isRequired ? namespaceOf(requireFile(path)) : await import(url);
  saveCompiledCode();
  return namespace;
}

/** Unlike `import`, this finds every export of a CommonJS module, and calls none of its getters. */
function namespaceOf(exports: unknown): object {
  const members = Object.getOwnPropertyDescriptors(Object(exports));
  const isCompiled = '__esModule' in members && 'default' in members;
  const named = {
    ...members,
    ...(!isCompiled && { default: { value: exports, enumerable: true } }),
  };
  return Object.create(Object.create({}), named);
}

/** Node would write its compile cache at the exit, which a killed process does not reach. */
export function saveCompiledCode(): void {
  (Reflect.get(module, 'flushCompileCache') as (() => void) | undefined)?.();
}

/** Size of the loaded JavaScript. Unlike the time of a start, it is the same on every machine. */
export function codeBytes(): number {
  if (!process.features.inspector) return 0;
  const session = new (process.getBuiltinModule('node:inspector').Session)();
  const ownFolder = new URL('.', import.meta.url).href;
  let bytes = 0;
  session.connect();
  session.on('Debugger.scriptParsed', ({ params: { url, length = 0 } }) => {
    // The compiler is loaded only if the cache lacks a file.
    if (url.startsWith('file:') && !url.startsWith(ownFolder)) bytes += length;
  });
  session.post('Debugger.enable');
  session.disconnect();
  return bytes;
}
