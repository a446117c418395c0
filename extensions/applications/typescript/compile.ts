/** Compiles each TypeScript file once, for all processes and runs. */

import { createHash } from 'node:crypto';
import { mkdirSync, readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { dirname } from 'node:path';
import { builtFile } from '../../../package-root.ts';
import { decodeText } from '../../../runner/settings/decode-text.ts';
import { replaceFile } from '../../../runner/store/claim/own-files.ts';
import { unscoped } from '../node/scope.ts';
import type { CompiledModule, ModuleSource } from './compiler.ts';
import { compilerOptionsOf, type Format } from './project.ts';

export function compile(path: string, format: Format): CompiledModule {
  // The compiler reads clocks, which must not depend on the state of the cache.
  return unscoped(() => {
    const text = decodeText(readFileSync(path));
    const source: ModuleSource = { path, text, format, options: compilerOptionsOf(path) };
    const key = createHash('sha256').update(JSON.stringify(source)).digest('hex');
    const file = builtFile(`.cache/typescript/${key}.json`);
    try {
      return JSON.parse(readFileSync(file, 'utf8'));
    } catch {
      const compiler: typeof import('./compiler.ts') = createRequire(file)(
        builtFile('app-compiler.cjs'),
      );
      const compiled = compiler.transpile(source);
      save(file, JSON.stringify(compiled));
      return compiled;
    }
  });
}

function save(file: string, text: string): void {
  try {
    mkdirSync(dirname(file), { recursive: true });
    replaceFile(file, text);
  } catch {
    // A read-only installation compiles every time.
  }
}
