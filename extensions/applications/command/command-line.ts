/** The commands of a definition, which are written as in the `scripts` of `package.json`. */

import { parse, quote } from 'shell-quote';
import type { CommandEnvironment, NodeCommand } from './command.ts';
import { ENV_LOADER, loadedCommand } from './env-loader.ts';
import { executableOf } from './executable.ts';
import { nodeCommand } from './node-arguments.ts';
import { scriptCalledBy } from './package-script.ts';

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
