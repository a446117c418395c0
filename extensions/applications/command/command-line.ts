/** The commands of a definition, which are written as in the `scripts` of `package.json`. */

import { parse, quote } from 'shell-quote';
import { isTypeScript } from '../typescript/project.ts';
import type { CommandEnvironment, NodeCommand } from './command.ts';
import { ENV_LOADER, loadedCommand } from './env-loader.ts';
import { executableOf } from './executable.ts';
import { scriptCalledBy } from './package-script.ts';

/** Wavetank compiles TypeScript and restarts an instance itself, so flags for either are dropped. */
const LOADER =
  /(?<=^|\s)(?:--import|--require|-r|--(?:experimental-)?loader)[= ](?:tsx|ts-node)(?:\/[\w./-]+)?(?=\s|$)/g;
const NEEDLESS_FLAG =
  /^(?:--watch(?:-path=.*|-preserve-output)?|--transpile-only|-T|--esm|--files)$/;
const FLAG_WITH_VALUE =
  /^(?:-r|-C|--(?:import|require|(?:experimental-)?loader|conditions|env-file(?:-if-exists)?))$/;

/** These only add TypeScript or restarts to Node, and start processes of their own for it. */
const RUNNERS = ['node', 'tsx', 'ts-node', 'ts-node-esm', 'nodemon'];
/** The words before a program that only find it, or only set its variables. */
const PREFIX =
  /^(?:cross-env|env|exec|npx|(?:npm|pnpm|yarn) exec|pnpm|yarn(?: run)?)(?: (?:--|-y|--yes|--no|--no-install))*(?= )/;
const ASSIGNMENT = /^([A-Za-z_]\w*)=(.*)$/s;

/**
 * The commands of a line, which `&&` separates. Throws if one is not a Node program.
 *
 * @param callers the scripts that have led to this line
 */
export function commandsOf(
  line: string,
  surroundings: CommandEnvironment,
  callers: readonly string[] = [],
): NodeCommand[] {
  const commands: string[][] = [[]];
  for (const token of parse(line, (name) => variableIn(surroundings, name))) {
    if (typeof token === 'string') commands.at(-1)?.push(token);
    else if ('pattern' in token) commands.at(-1)?.push(token.pattern);
    else if ('op' in token && token.op === '&&') commands.push([]);
    else if ('op' in token)
      throw new Error(
        `"${token.op}" needs a shell, in "${line}": name one Node program, such as node dist/main.js`,
      );
  }
  return commands.flatMap((words) => expand(words, surroundings, callers));
}

/** @param expression `PORT`, or with a default `PORT:-3000` */
function variableIn({ env }: CommandEnvironment, expression: string): string {
  const [name = '', fallback = ''] = expression.split(':-');
  return env[name] || fallback;
}

function expand(
  words: readonly string[],
  surroundings: CommandEnvironment,
  callers: readonly string[],
): NodeCommand[] {
  const { cwd, env } = surroundings;
  const [program = '', ...rest] = words;
  const [, name, value] = ASSIGNMENT.exec(program) ?? [];
  if (name !== undefined) return expand(rest, { cwd, env: { ...env, [name]: value } }, callers);
  const script = scriptCalledBy(words, surroundings);
  if (script !== undefined) {
    if (callers.includes(script.name)) {
      throw new Error(`the script "${script.name}" of package.json calls itself`);
    }
    const commandsIn = (line: string | undefined): NodeCommand[] =>
      line ? commandsOf(line, script.surroundings, [...callers, script.name]) : [];
    return [
      ...commandsIn(script.pre),
      ...commandsIn(`${script.line} ${quote(script.args)}`.trim()),
      ...commandsIn(script.post).map((command) => ({ ...command, isPostScript: true as const })),
    ];
  }
  const [prefix] = PREFIX.exec(words.join(' ')) ?? [];
  if (prefix) return expand(words.slice(prefix.split(' ').length), surroundings, callers);
  if (ENV_LOADER.test(program)) {
    const loaded = loadedCommand(program, rest, surroundings);
    const inner = { cwd, env: loaded.env };
    if (loaded.usesShell) return commandsOf(loaded.words.join(' '), inner, callers);
    return expand(loaded.words, inner, callers);
  }
  if (RUNNERS.includes(program)) return [nodeCommand(program, rest, surroundings)];
  const { file, variables } = executableOf(program, cwd);
  return [nodeCommand('node', [file, ...rest], { cwd, env: { ...variables, ...env } })];
}

/** @param runner `node`, or a program that stands for it */
function nodeCommand(
  runner: string,
  words: readonly string[],
  { cwd, env }: CommandEnvironment,
): NodeCommand {
  const rest = words.slice(runner === 'tsx' && words[0] === 'watch' ? 1 : 0);
  if (rest.length === 0 || (runner === 'nodemon' && rest[0]?.startsWith('-'))) {
    throw new Error(`${runner} needs a file as its first argument, such as node dist/main.js`);
  }
  const { NODE_OPTIONS: options = '' } = env;
  const otherOptions = options.replace(LOADER, '');
  let hasTypeScript =
    runner.startsWith('ts') || otherOptions !== options || rest.some(isTypeScript);
  const flags: string[] = [];
  while (rest[0]?.startsWith('-')) {
    const flag = rest.splice(0, FLAG_WITH_VALUE.test(rest[0]) ? 2 : 1);
    if (flag.join(' ').match(LOADER)) hasTypeScript = true;
    else if (!NEEDLESS_FLAG.test(flag.join(' '))) flags.push(...flag);
  }
  // Only with an `--import` does Node 20 ask the hooks for the format of the entry file.
  if (hasTypeScript) flags.unshift('--import', 'data:text/javascript,');
  const changed = otherOptions !== options && { NODE_OPTIONS: otherOptions };
  return { args: [...flags, ...rest], cwd, env: { ...env, ...changed }, hasTypeScript };
}
