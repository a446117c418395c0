import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Plugin } from 'esbuild';
import { packageRoot } from '../../package-root.ts';

/** The packages of the manifest that are not installed. */
export function missingPackages(): string[] {
  const root = packageRoot();
  const { devDependencies } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8'));
  const names = Object.keys(devDependencies);
  return names.filter((name) => !existsSync(join(root, 'node_modules', name)));
}

/**
 * Replaces each of these packages with a module that throws when it is loaded. The program loads
 * them only for the target or the flag that needs them, so everything else still works.
 */
export function withoutPackages(names: readonly string[]): Plugin {
  return {
    name: 'missing',
    setup({ onResolve, onLoad }) {
      const filter = new RegExp(`^(?:${names.join('|')})$`);
      onResolve({ filter }, ({ path }) => ({ path, namespace: 'missing' }));
      onLoad({ filter: /./, namespace: 'missing' }, ({ path }) => {
        const message = `this needs the package ${path}, which npm start does not install: run "npm ci" in ${packageRoot()}`;
        const contents = `import { UsageError } from './base/usage-error.ts';
          module.exports = {};
          throw new UsageError(${JSON.stringify(message)});`;
        return { contents, resolveDir: packageRoot() };
      });
    },
  };
}
