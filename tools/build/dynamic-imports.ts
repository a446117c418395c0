import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { packageRoot } from '../../package-root.ts';

/** The deterministic folders load nothing on demand. */
const FOLDERS = ['commands', 'extensions', 'library', 'runner'];
const ROOT_FILES = ['cli.ts', 'extensions.ts'];

/**
 * A pattern for the paths that the program imports dynamically, as its sources spell them. esbuild
 * cannot filter imports by their kind, and asking a plugin about each one doubles its work.
 */
export function dynamicImports(): RegExp {
  const root = packageRoot();
  const files = [
    ...ROOT_FILES.map((file) => join(root, file)),
    ...FOLDERS.flatMap((folder) => sourcesIn(join(root, folder))),
  ];
  const paths = files.flatMap(
    (file) => readFileSync(file, 'utf8').match(/(?<=\bimport\(\s*')[\w./-]+\.ts(?=')/g) ?? [],
  );
  return new RegExp(`^(?:${[...new Set(paths)].join('|').replaceAll('.', '\\.')})$`);
}

function sourcesIn(folder: string): string[] {
  return readdirSync(folder, { withFileTypes: true }).flatMap((entry) => {
    const path = join(folder, entry.name);
    if (entry.isDirectory()) return entry.name === 'node_modules' ? [] : sourcesIn(path);
    return /(?<!\.test)\.ts$/.test(entry.name) ? [path] : [];
  });
}
