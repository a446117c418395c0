import { assertAdviceIsAccepted } from '../advice/accepted-advice.ts';
import { type CommandExit, programIn } from './in-process.ts';

/**
 * Runs a command line in a folder, inside the test process, because a new process would have to
 * load and compile everything again. For signals and worker processes, use
 * `testing/commands/program.ts`. Throws if it prints a command or a flag that Wavetank would
 * refuse.
 */
export async function wavetankIn(folder: string, ...args: readonly string[]): Promise<CommandExit> {
  const exit = await programIn(folder, 'wavetank', args);
  assertAdviceIsAccepted([exit.stdout, exit.stderr], args);
  return exit;
}
