/**
 * Each process needs its own copy of the application's modules, because they hold its pool and its
 * timers. Node's loader could load them again under new URLs, but never frees a module. So they are
 * compiled once (`project.ts`) and evaluated here, and die with their process. Packages are
 * loaded by Node, once for all processes.
 */
import { createRequire } from 'node:module';
import { dirname } from 'node:path';
import { fileURLToPath } from 'node:url';
import { loadingRandom } from '../node/process-object.ts';
import { scopes } from '../node/scope.ts';
import type { SimulatedProcess } from '../runtime/process.ts';

type Project = typeof import('./project.ts');
type Namespace = Record<string, unknown>;

/** A module in the System format, once it is declared. */
interface Declaration {
  readonly setters: readonly (((namespace: Namespace) => void) | null)[];
  execute(): Promise<void> | undefined;
}

interface OwnModule {
  readonly namespace: Namespace;
  /** Only of a CommonJS module. */
  readonly commonjs?: { exports: unknown };
  /** Update the bindings of its importers. */
  readonly setters: ((namespace: Namespace) => void)[];
  dependencies: OwnModule[];
  execute(): Promise<void> | undefined;
  /** Absent until its evaluation starts. `pending`: it, or a dependency, has top-level `await`. */
  evaluation?: { pending?: Promise<void> | undefined; failure?: { readonly error: unknown } };
}

/** Packages that keep state between calls, and are small enough to evaluate for each process. */
const ALWAYS_RELOADED = ['uuid', 'nanoid'];

/** The compiler takes a quarter of a second to load, so it is loaded on first use. */
let compiler: Project | undefined;
/** Packages and built-in modules, by URL. */
const shared = new Map<string, Namespace>();

/** The application's modules in one process. */
export class ModuleRegistry {
  private readonly modules = new Map<string, OwnModule>();
  private readonly reloaded: Set<string>;

  /** @param reload packages that are treated like the application's own files */
  constructor(
    private readonly process: SimulatedProcess,
    reload: readonly string[],
  ) {
    this.reloaded = new Set([...ALWAYS_RELOADED, ...reload]);
  }

  /** Like `import()`. Virtual time stands still while files load, but not while they run. */
  async import(specifier: string, parentUrl: string): Promise<Namespace> {
    const loading = { process: this.process, isReal: true, random: loadingRandom() } as const;
    const fetching = scopes.run(loading, () => this.fetch(specifier, parentUrl, new Set()));
    const { project, url } = await this.process.waitFor(fetching);
    if (!this.isOwn(url, specifier)) return shared.get(url) ?? {};
    const module = this.link(project, url);
    await evaluate(module);
    return module.namespace;
  }

  /** Loads the packages that a module imports, directly or through other modules. */
  private async fetch(specifier: string, parentUrl: string, seen: Set<string>) {
    compiler ??= await import('./project.ts');
    const project = compiler;
    const url = project.resolve(specifier, parentUrl, 'import');
    // A file that is named by its path is the application's, even inside a package.
    if (seen.size === 0 && /^(?:\.|file:)/.test(specifier)) this.reloaded.add(packageOf(url));
    if (!this.isOwn(url, specifier)) {
      if (!shared.has(url)) shared.set(url, await importShared(url));
    } else if (!seen.has(url) && !this.modules.has(url)) {
      seen.add(url);
      for (const each of project.compile(url).imports) await this.fetch(each, url, seen);
    }
    return { project, url };
  }

  private isOwn(url: string, specifier: string): boolean {
    if (!url.startsWith('file:') || url.endsWith('.node')) return false;
    if (/^wavetank(?:\/|$)/.test(specifier)) return false;
    const name = packageOf(url);
    return name === '' || this.reloaded.has(name);
  }

  /** Creates a module and those that it imports, without running them. */
  private link(project: Project, url: string): OwnModule {
    const known = this.modules.get(url);
    if (known !== undefined) return known;
    const { format, imports, body } = project.compile(url);
    const filename = fileURLToPath(url);
    const require = this.requireFrom(project, url);
    if (format === 'commonjs') {
      const commonjs = { exports: {}, filename, require };
      const { exports } = commonjs;
      const module = this.add(url, { commonjs });
      module.execute = () => {
        body.call(exports, undefined, exports, require, commonjs, filename, dirname(filename));
        publish(module, namespaceOf(commonjs.exports));
        return undefined;
      };
      return module;
    }
    const module = this.add(url, {});
    const register = (_: unknown, declare: (...args: unknown[]) => Declaration): void => {
      const { setters, execute } = declare(exporterOf(module), this.contextOf(project, url));
      module.execute = () => execute.call(undefined);
      module.dependencies = imports.flatMap((specifier, i) =>
        this.bind(project, specifier, url, setters[i] ?? (() => {})),
      );
    };
    body({ register }, undefined, require, undefined, filename, dirname(filename));
    return module;
  }

  private add(url: string, format: Pick<OwnModule, 'commonjs'>): OwnModule {
    const namespace: Namespace = Object.create(null);
    const module = {
      ...format,
      namespace,
      setters: [],
      dependencies: [],
      execute: () => undefined,
    };
    this.modules.set(url, module);
    return module;
  }

  /** Connects an import to its module, and returns that module if it is the application's. */
  private bind(
    project: Project,
    specifier: string,
    parentUrl: string,
    set: OwnModule['setters'][0],
  ) {
    const url = project.resolve(specifier, parentUrl, 'import');
    if (!this.isOwn(url, specifier)) {
      // Not fetched if CommonJS requires the importer.
      set(shared.get(url) ?? namespaceOf(createRequire(parentUrl)(specifier)));
      return [];
    }
    const module = this.link(project, url);
    module.setters.push(set);
    set(module.namespace);
    return [module];
  }

  /** `import.meta` and `import()` of a module. */
  private contextOf(project: Project, url: string): object {
    const filename = fileURLToPath(url);
    const resolve = (specifier: string): string => project.resolve(specifier, url, 'import');
    return {
      meta: { url, filename, dirname: dirname(filename), resolve, main: false },
      import: (specifier: unknown) => this.import(String(specifier), url),
    };
  }

  private requireFrom(project: Project, parentUrl: string): (specifier: string) => unknown {
    const native = createRequire(parentUrl);
    const require = (specifier: string): unknown => {
      const url = project.resolve(specifier, parentUrl, 'require');
      if (!this.isOwn(url, specifier)) return native(specifier);
      const module = this.link(project, url);
      if (evaluate(module) !== undefined) {
        throw new Error(`${specifier} uses top-level await, so it cannot be required: import it`);
      }
      return module.commonjs === undefined ? module.namespace : module.commonjs.exports;
    };
    return Object.assign(require, native);
  }
}

/** Empty for a file outside of `node_modules`. */
function packageOf(url: string): string {
  return /.*\/node_modules\/((?:@[^/]+\/)?[^/]+)\//.exec(url)?.[1] ?? '';
}

function importShared(url: string): Promise<Namespace> {
  return url.endsWith('.json') || url.endsWith('.node')
    ? Promise.resolve(namespaceOf(createRequire(url)(fileURLToPath(url))))
    : import(url);
}

/** Runs a module after its dependencies. Returns a promise only if one of them has to wait. */
function evaluate(module: OwnModule): Promise<void> | undefined {
  if (module.evaluation === undefined) {
    // Set first, so that a cycle ends here.
    module.evaluation = {};
    try {
      const waits = module.dependencies.flatMap((each) => evaluate(each) ?? []);
      module.evaluation.pending =
        waits.length === 0 ? module.execute() : Promise.all(waits).then(module.execute);
    } catch (error) {
      module.evaluation.failure = { error };
    }
  }
  if (module.evaluation.failure !== undefined) throw module.evaluation.failure.error;
  return module.evaluation.pending;
}

/** The function with which a System module sets one export, or several. */
function exporterOf(module: OwnModule): (name: string | Namespace, value?: unknown) => unknown {
  return (name, value) => {
    publish(module, typeof name === 'string' ? { [name]: value } : name);
    return value;
  };
}

function publish({ namespace, setters }: OwnModule, exports: Namespace): void {
  const isNew = (name: string): boolean =>
    !(name in namespace) || !Object.is(namespace[name], exports[name]);
  // Modules that re-export each other would otherwise notify each other forever.
  if (!Object.keys(exports).some(isNew)) return;
  Object.assign(namespace, exports);
  for (const set of setters) set(namespace);
}

/** The exports of a CommonJS module, as an importer sees them. */
function namespaceOf(exports: unknown): Namespace {
  const members: Namespace = Object(exports);
  const isCompiled = Object(exports).__esModule === true && 'default' in members;
  return { ...members, ...(!isCompiled && { default: exports }) };
}
