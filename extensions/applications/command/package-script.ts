/** Reads the script of `package.json` that npm, pnpm, Yarn or `node --run` would run. */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { manifestIn, packageFolder } from '../typescript/project.ts';
import type { CommandEnvironment } from './command.ts';

interface Script {
  readonly name: string;
  readonly line: string;
  /** The lines of the scripts that run before and after it. */
  readonly pre: string | undefined;
  readonly post: string | undefined;
  readonly args: readonly string[];
  readonly surroundings: CommandEnvironment;
}

const MANAGERS = ['npm', 'pnpm', 'yarn'];
const RUN = ['run', 'run-script', '--run'];
const QUIET = ['-s', '--silent', '-q', '--quiet'];

/** Undefined if the words call a program instead. Throws if their script does not exist. */
export function scriptCalledBy(
  [manager = '', ...words]: readonly string[],
  { cwd, env }: CommandEnvironment,
): Script | undefined {
  const isNode = manager === 'node' && words[0] === '--run';
  if (!(isNode || MANAGERS.includes(manager)) || words[0] === 'exec') return undefined;
  const { name, args } = callOf(manager, words);
  const folder = packageFolder(cwd);
  if (folder === undefined) throw new Error(`${cwd} has no package.json: set "cwd" to its folder`);
  const { scripts: declared, name: packageName = '', version = '' } = manifestIn(folder);
  const implied = existsSync(join(folder, 'server.js')) && { start: 'node server.js' };
  const scripts = new Map<string, string>(Object.entries({ ...implied, ...Object(declared) }));
  const line = scripts.get(name);
  if (line === undefined) {
    // These two also run the executable of a package by its name.
    const mayBeProgram = manager === 'yarn' || (manager === 'pnpm' && words[0] === name);
    if (mayBeProgram && name !== 'start') return undefined;
    const known = [...scripts.keys()].join(', ') || 'none';
    throw new Error(`${join(folder, 'package.json')} has no script "${name}"; it has ${known}`);
  }
  const variables = {
    npm_lifecycle_event: name,
    npm_package_name: String(packageName),
    npm_package_version: String(version),
  };
  const [pre, post] = isNode ? [] : [scripts.get(`pre${name}`), scripts.get(`post${name}`)];
  const surroundings = { cwd: folder, env: { ...env, ...variables } };
  return { name, line, pre, post, args, surroundings };
}

function callOf(manager: string, words: readonly string[]): Pick<Script, 'name' | 'args'> {
  const end = words.includes('--') ? words.indexOf('--') : words.length;
  const own = words.slice(0, end).filter((word) => !QUIET.includes(word));
  const [name = '', ...args] = RUN.includes(own[0] ?? '') ? own.slice(1) : own;
  // Only npm also reads the flags after the name of the script.
  const flag = [name, ...(manager === 'npm' ? args : [])].find((word) => word.startsWith('-'));
  if (flag === undefined) return { name, args: [...args, ...words.slice(end + 1)] };
  throw new Error(
    `${manager}'s flag ${flag} is not supported: set "cwd" to choose a package, and put the script's own flags after --`,
  );
}
