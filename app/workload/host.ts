import { isAbsolute } from 'node:path';
import { pathToFileURL } from 'node:url';
import { DATABASE_URL } from '../database-url.ts';
import type { Host } from '../definition.ts';
import { ModuleRegistry } from '../modules/registry.ts';
import { userFrames } from '../modules/source-positions.ts';
import { fetchIn } from '../network/fetch.ts';
import { scopes } from '../node/scope.ts';
import type { SimulatedProcess } from '../runtime/process.ts';

export function hostOf(process: SimulatedProcess, reload: readonly string[] = []): Host {
  const modules = new ModuleRegistry(process, reload);
  return {
    url: DATABASE_URL,
    name: process.name,
    import<Module>(file: URL | string) {
      const specifier = typeof file === 'string' && isAbsolute(file) ? pathToFileURL(file) : file;
      return modules.import(String(specifier), callerUrl()) as Promise<Module>;
    },
    async fetch(path, init) {
      const [port] = process.servers.keys();
      if (port === undefined) {
        throw new Error(`${process.name} has no HTTP server: start must return after its listen`);
      }
      const request = new Request(new URL(path, `http://localhost:${port}`), init);
      return fetchIn({ process, request: scopes.getStore()?.request }, request);
    },
    outside<T>(work: () => Promise<T>) {
      const working = Promise.resolve().then(work);
      const result = process.waitFor(working.finally(() => process.outsideCalls--));
      process.outsideCalls++;
      return result;
    },
  };
}

/** The file that has called `host.import`, from which relative paths and packages are resolved. */
function callerUrl(): string {
  const { file = `${process.cwd()}/` } = userFrames(new Error())[0] ?? {};
  return file.startsWith('file:') ? file : pathToFileURL(file).href;
}
