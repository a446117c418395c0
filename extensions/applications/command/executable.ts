/** Finds the JavaScript file behind the executable of a package. */
import { readFileSync, realpathSync, statSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';

interface Executable {
  readonly file: string;
  readonly variables: NodeJS.ProcessEnv;
}

const NODE_SHEBANG = /^#!.*\b(?:node|tsx)\b/;
/**
 * Instead of a link, pnpm writes a shell script that ends in such a call. So does npm on Windows.
 */
const SHIM_CALL = /\bnode(?:\.exe)?"? .*"\$basedir\w*\/([^"]+)" +"\$@"/;
const SHIM_MODULES = /\bNODE_PATH="([^"$]+)"/;

/** @param program a name in `node_modules/.bin`, or a path. Throws if it is no Node program. */
export function executableOf(program: string, cwd: string): Executable {
  const paths = program.includes('/') ? [resolve(cwd, program)] : candidatesOf(program, cwd);
  const path = paths.find((each) => statSync(each, { throwIfNoEntry: false })?.isFile());
  const executable = path === undefined ? undefined : read(realpathSync(path));
  if (executable !== undefined) return executable;
  throw new Error(
    `"${program}" is not a Node program in node_modules/.bin: run it before the test, or name its JavaScript file, such as node dist/main.js`,
  );
}

function candidatesOf(program: string, folder: string): string[] {
  const above = dirname(folder) === folder ? [] : candidatesOf(program, dirname(folder));
  return [join(folder, 'node_modules', '.bin', program), ...above];
}

function read(path: string): Executable | undefined {
  const text = readFileSync(path, 'utf8');
  if (NODE_SHEBANG.test(text)) return { file: path, variables: {} };
  const [, target] = SHIM_CALL.exec(text) ?? [];
  if (target === undefined) return undefined;
  const [, modules] = SHIM_MODULES.exec(text) ?? [];
  const variables = modules === undefined ? {} : { NODE_PATH: modules };
  return { file: resolve(dirname(path), target), variables };
}
