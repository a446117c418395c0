/** The commands of a definition, which are written as in the `scripts` of `package.json`. */
import { existsSync, readFileSync, realpathSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { parse } from 'shell-quote';
import { isTypeScript } from '../typescript/project.ts';

/** The start of a Node process. */
export interface Command {
  /** Node's flags, the entry file, and its arguments. */
  readonly args: readonly string[];
  readonly cwd: string;
  readonly env: NodeJS.ProcessEnv;
  readonly hasTypeScript: boolean;
}

/** The folder and the variables that every command of an application starts with. */
export type Surroundings = Pick<Command, 'cwd' | 'env'>;

/** These only add TypeScript to Node, and start processes of their own for it. */
const RUNNERS = ['node', 'tsx', 'ts-node'];
const PREFIXES = ['cross-env', 'npx'];
const ASSIGNMENT = /^([A-Za-z_]\w*)=(.*)$/s;

/** The commands of a line, which `&&` separates. Throws if one is not a Node program. */
export function commandsOf(line: string, surroundings: Surroundings): Command[] {
  const commands: string[][] = [[]];
  for (const token of parse(line, (name) => surroundings.env[name] ?? '')) {
    if (typeof token === 'string') commands.at(-1)?.push(token);
    else if ('pattern' in token) commands.at(-1)?.push(token.pattern);
    else if ('op' in token && token.op === '&&') commands.push([]);
    else if ('op' in token)
      throw new Error(
        `"${token.op}" needs a shell: name one Node program, such as node dist/main.js`,
      );
  }
  return commands.map((words) => commandOf(words, surroundings));
}

function commandOf(words: readonly string[], { cwd, env }: Surroundings): Command {
  const [program = '', ...rest] = words;
  const [, name, value] = ASSIGNMENT.exec(program) ?? [];
  if (name !== undefined) return commandOf(rest, { cwd, env: { ...env, [name]: value } });
  if (PREFIXES.includes(program)) return commandOf(rest, { cwd, env });
  const isRunner = RUNNERS.includes(program);
  if (isRunner && rest.length === 0)
    throw new Error(`${program} needs a file, such as node dist/main.js`);
  const args = isRunner ? rest : [scriptOf(program, cwd), ...rest];
  const hasTypeScript = args.some(isTypeScript);
  // Only with an `--import` does Node 20 ask the hooks for the format of the entry file.
  const flags = hasTypeScript ? ['--import', 'data:text/javascript,'] : [];
  return { args: [...flags, ...args], cwd, env, hasTypeScript };
}

/** The file behind the executable of a package. */
function scriptOf(program: string, folder: string): string {
  const path = join(folder, 'node_modules', '.bin', program);
  if (program !== '' && existsSync(path) && /^#!.*\bnode\b/.test(readFileSync(path, 'utf8'))) {
    return realpathSync(path);
  }
  if (dirname(folder) !== folder) return scriptOf(program, dirname(folder));
  const remedy = /^(?:npm|pnpm|yarn)$/.test(program)
    ? 'copy the command from the scripts of package.json'
    : 'name its JavaScript file, such as node dist/main.js';
  throw new Error(`"${program}" is not a Node program in node_modules/.bin: ${remedy}`);
}
