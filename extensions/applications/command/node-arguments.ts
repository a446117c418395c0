/**
 * Wavetank compiles TypeScript and restarts an instance itself, so flags for either are dropped.
 */
import { isTypeScript } from '../typescript/project.ts';
import type { CommandEnvironment, NodeCommand } from './command.ts';

const LOADER =
  /(?<=^|\s)(?:--import|--require|-r|--(?:experimental-)?loader)[= ](?:tsx|ts-node)(?:\/[\w./-]+)?(?=\s|$)/g;
const NEEDLESS_FLAG =
  /^(?:--watch(?:-path=.*|-preserve-output)?|--transpile-only|-T|--esm|--files)$/;
const FLAG_WITH_VALUE =
  /^(?:-r|-C|--(?:import|require|(?:experimental-)?loader|conditions|env-file(?:-if-exists)?))$/;

/** @param runner `node`, or a program that stands for it */
export function nodeCommand(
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
