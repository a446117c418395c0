import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { EXTENSIONS } from '../../extensions.ts';
import { packageRoot } from '../../package-root.ts';

/** Source files, relative to the root, by the names of their outputs. */
type Entries = Readonly<Record<string, string>>;

/** What an extension adds to the build. Its `build.ts`, if it has one, exports this as `BUILD`. */
export interface ExtensionBuild {
  /** Further entry points of the main bundle. */
  readonly entries?: Entries;
  /** Programs for child processes and threads, each bundled into one CommonJS file. */
  readonly standalone?: Entries;
  /** The packages in those programs that the main bundle lacks, for their licence notices. */
  readonly standalonePackages?: readonly string[];
  /** Files of the bundle that are written as they are, by their names. */
  readonly texts?: Readonly<Record<string, string>>;
  /** The modules whose type declarations are published. */
  readonly types?: readonly string[];
  /** The paths below `dist/types` of source folders, where they differ. */
  readonly publishedPaths?: Readonly<Record<string, string>>;
  /** Scenarios of `npm run bench`. Each module exports a function `measure`. */
  readonly benchmarks?: Entries;
}

/** The file of this name in each extension that has one, relative to the root. */
export function filesOfExtensions(name: string): string[] {
  return Object.keys(EXTENSIONS)
    .map((extension) => `extensions/${extension}/${name}`)
    .filter((path) => existsSync(join(packageRoot(), path)));
}

export function importFromExtensions<Module>(name: string): Promise<Module[]> {
  const urls = filesOfExtensions(name).map((path) => pathToFileURL(join(packageRoot(), path)));
  return Promise.all(urls.map(({ href }) => import(href)));
}

/** The additions of all extensions together. */
export async function extensionBuilds(): Promise<Required<ExtensionBuild>> {
  const modules = await importFromExtensions<{ readonly BUILD: ExtensionBuild }>('build.ts');
  const builds = modules.map(({ BUILD }) => BUILD);
  const merged = (field: (build: ExtensionBuild) => Entries | undefined): Entries =>
    Object.assign({}, ...builds.map(field));
  return {
    entries: merged(({ entries }) => entries),
    standalone: merged(({ standalone }) => standalone),
    standalonePackages: builds.flatMap(({ standalonePackages = [] }) => standalonePackages),
    texts: merged(({ texts }) => texts),
    types: builds.flatMap(({ types = [] }) => types),
    publishedPaths: merged(({ publishedPaths }) => publishedPaths),
    benchmarks: merged(({ benchmarks }) => benchmarks),
  };
}
