/** Runs the `start` and `migrate` commands of a definition. */
import { type Command, commandsOf } from '../command/command.ts';
import { DATABASE_VARIABLES, environmentOf } from '../command/environment.ts';
import { testEnvironment } from '../inline/interception.ts';
import { unscoped } from '../node/scope.ts';
import { ChildProcess } from '../runtime/child-process.ts';
import type { SimulatedProcess } from '../runtime/process.ts';
import type { CompleteDefinition } from './app-case.ts';

export function commandsIn(
  line: string,
  { cwd, env }: Pick<CompleteDefinition<unknown>, 'cwd' | 'env'>,
): Command[] {
  const variables = environmentOf(testEnvironment(), { ...DATABASE_VARIABLES, ...env });
  return commandsOf(line, { cwd, env: variables });
}

/** Resolves when the service listens on a port. */
export function serve(
  process: SimulatedProcess,
  [command, second]: readonly Command[],
): Promise<void> {
  if (command === undefined || second !== undefined) {
    throw new Error(
      '"start" must be one command: move the others to "migrate", or run them before the test',
    );
  }
  return new Promise((resolve) => {
    process.onListen.add(resolve);
    unscoped(() => new ChildProcess(process, command));
  });
}

/** Resolves when the work has returned, or when its process has exited with code 0. */
export async function complete(process: SimulatedProcess, work: () => unknown): Promise<void> {
  try {
    await process.call(work);
  } catch (error) {
    if (process.ending?.exitCode !== 0) throw error;
  } finally {
    process.kill();
  }
}

/** Resolves when the command has exited with code 0. */
export function runToExit(process: SimulatedProcess, command: Command): Promise<void> {
  return complete(
    process,
    () => new Promise(() => unscoped(() => new ChildProcess(process, command))),
  );
}
