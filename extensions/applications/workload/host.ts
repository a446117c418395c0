import { existsSync } from 'node:fs';
import { isAbsolute } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { moduleResolve } from 'import-meta-resolve';
import { environmentOf } from '../command/environment.ts';
import { DATABASE_URL } from '../database-url.ts';
import type { AppDefinition, Host } from '../definition.ts';
import { testEnvironment } from '../inline/interception.ts';
import { fetchIn } from '../node/fetch.ts';
import { activeScope, unscoped } from '../node/scope.ts';
import { callerFile } from '../node/source-positions.ts';
import { ChildProcess } from '../runtime/child-process.ts';
import type { SimulatedProcess } from '../runtime/process.ts';
import { findSource } from '../typescript/project.ts';

const IMPORT_CONDITIONS = new Set(['node', 'import', 'module-sync']);

export function hostOf(
  process: SimulatedProcess,
  { env = {} }: Pick<AppDefinition<unknown>, 'env'>,
): Host {
  const { PORT: preferred } = env;
  return {
    url: DATABASE_URL,
    name: process.name,
    async import<Module>(file: URL | string) {
      const url = unscoped(() => resolve(String(file), callerFile()));
      if (process.child === undefined && process.isAlive) {
        const cwd = globalThis.process.cwd();
        const command = {
          args: [],
          cwd,
          env: environmentOf(testEnvironment(), env),
          hasTypeScript: false,
        };
        unscoped(() => new ChildProcess(process, command));
      }
      return (await (process.child as ChildProcess).import(url)) as Module;
    },
    async fetch(path, init) {
      const ports = [...process.servers.keys()];
      const port = ports.find((each) => String(each) === preferred) ?? ports[0];
      if (port === undefined) {
        throw new Error(`${process.name} has no HTTP server: start must return after its listen`);
      }
      const request = new Request(new URL(path, `http://localhost:${port}`), init);
      return fetchIn({ process, request: activeScope()?.request }, request);
    },
    outside<T>(work: () => Promise<T>) {
      const working = Promise.resolve().then(work);
      const result = process.waitFor(working.finally(() => process.outsideCalls--));
      process.outsideCalls++;
      return result;
    },
  };
}

/** Relative paths and packages start at the file that has called `host.import`. */
function resolve(specifier: string, caller: string): string {
  const name = specifier.startsWith('file:') ? fileURLToPath(specifier) : specifier;
  try {
    if (isAbsolute(name) && existsSync(name)) return pathToFileURL(name).href;
    return moduleResolve(specifier, pathToFileURL(caller), IMPORT_CONDITIONS, false).href;
  } catch (error) {
    const path = findSource(name, caller);
    if (path === undefined) throw error;
    return pathToFileURL(path).href;
  }
}
