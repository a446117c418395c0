/** Module hooks that compile TypeScript. In JavaScript, since Node 20 can load nothing else. */
import { createHash, randomUUID } from 'node:crypto';
import { existsSync, mkdirSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { transformSync, version } from 'esbuild';

const CACHE = fileURLToPath(new URL('../../node_modules/.cache/tests', import.meta.url));

const OPTIONS = {
  loader: 'ts',
  target: 'node20',
  sourcemap: 'inline',
  sourcesContent: false,
  // The options of tsconfig.json that affect the output.
  tsconfigRaw: { compilerOptions: { useDefineForClassFields: false, verbatimModuleSyntax: true } },
};

export function load(url, context, nextLoad) {
  const isTypeScript = url.startsWith('file:') && new URL(url).pathname.endsWith('.ts');
  if (!isTypeScript) return nextLoad(url, context);
  return { format: 'module', source: compile(fileURLToPath(url)), shortCircuit: true };
}

function compile(sourcefile) {
  const text = readFileSync(sourcefile, 'utf8');
  const options = { ...OPTIONS, sourcefile };
  const key = createHash('sha1').update(JSON.stringify([version, options, text]));
  const cached = join(CACHE, key.digest('hex'));
  if (existsSync(cached)) return readFileSync(cached, 'utf8');
  const { code } = transformSync(text, options);
  // Another test process may read the file at any moment.
  const partial = `${cached}.${randomUUID()}`;
  mkdirSync(CACHE, { recursive: true });
  writeFileSync(partial, code);
  renameSync(partial, cached);
  return code;
}
