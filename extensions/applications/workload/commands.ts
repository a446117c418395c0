/** Runs the `start` and `migrate` commands of a definition. */
import { SECOND_US } from '../../../base/time-units.ts';
import type { NodeCommand } from '../command/command.ts';
import { commandsOf } from '../command/command-line.ts';
import { DATABASE_VARIABLES, environmentOf } from '../command/environment.ts';
import { testEnvironment } from '../inline/interception.ts';
import { unscoped } from '../node/scope.ts';
import { ChildProcess } from '../runtime/child-process.ts';
import type { Machine } from '../runtime/machine.ts';
import type { SimulatedProcess } from '../runtime/process.ts';
import type { CompleteDefinition } from './app-case.ts';

/** A service that has only listened on other ports for this long ignores `env.PORT`. */
const OTHER_PORT_US = 60 * SECOND_US;
/** The runs whose service has done so, and is not waited for again. */
const ignoringPort = new WeakSet<Machine>();

type Commands = Pick<CompleteDefinition<unknown>, 'cwd' | 'env' | 'migrate' | 'start'>;

function commandsIn(line: unknown, { cwd, env }: Commands): NodeCommand[] {
  if (typeof line !== 'string') return [];
  const variables = environmentOf(testEnvironment(), { ...DATABASE_VARIABLES, ...env });
  return unscoped(() => commandsOf(line, { cwd, env: variables }));
}

/** The last one is the service. It does not exit, so a `poststart` script never runs. */
function startCommands(definition: Commands): NodeCommand[] {
  const commands = commandsIn(definition.start, definition);
  return commands.slice(0, commands.findLastIndex(({ isPostScript }) => !isPostScript) + 1);
}

/** The commands that run once for all seeds: `migrate`, and those of `start` before the service. */
export function preparationOf(definition: Commands): NodeCommand[] {
  return [...commandsIn(definition.migrate, definition), ...startCommands(definition).slice(0, -1)];
}

/** Resolves when the service listens: on the port of `env.PORT`, or without that on any. */
export function serve(process: SimulatedProcess, definition: Commands): Promise<void> {
  const command = startCommands(definition).at(-1);
  if (command === undefined) throw new Error('the script of "start" is empty');
  const { machine } = process;
  const { PORT: port } = definition.env ?? {};
  return new Promise((resolve) => {
    const giveUp = (): void => {
      if (!process.servers.has(Number(port))) ignoringPort.add(machine);
      resolve();
    };
    process.onListen.add(() => {
      if (!Number(port) || ignoringPort.has(machine) || process.servers.has(Number(port)))
        resolve();
      else process.after(OTHER_PORT_US, giveUp);
    });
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
export function runToExit(process: SimulatedProcess, command: NodeCommand): Promise<void> {
  return complete(
    process,
    () => new Promise(() => unscoped(() => new ChildProcess(process, command))),
  );
}
