import { startExistingMariaDb } from '../../../testing/programs/existing-mariadb.ts';
import { freePorts } from '../../../testing/programs/free-ports.ts';
import { systemProgram } from '../../../testing/programs/system-package.ts';
import { type Page, pages } from '../pages.ts';
import { type OutputComparison, type Pace, shortened } from './shortening.ts';
import { type CommandStep, excerpt, stepsOf } from './steps.ts';
import { Terminal } from './terminal.ts';

/** A command of a guide that has run. */
export interface Followed {
  readonly step: CommandStep;
  /** As the guide should show it. */
  readonly output: string;
  readonly comparison: OutputComparison;
  /** For the message of a failed test. */
  readonly stderr: string;
}

export function guides(): Page[] {
  return pages().filter(({ name }) => name.startsWith('docs/1-guides/'));
}

/** Follows a guide from top to bottom in the folder of a project. */
export async function* follow(
  { text }: Page,
  folder: string,
  pace: Pace,
): AsyncGenerator<Followed> {
  if (text.includes('fuser')) systemProgram('fuser', 'psmisc');
  // A MariaDB takes the place of the reader's own server.
  const server = text.includes('address: mysql://') ? await startExistingMariaDb() : undefined;
  const [port = 0] = server === undefined ? await freePorts(1) : [server.port];
  const terminal = new Terminal(folder, port, pace);
  try {
    for (const step of stepsOf(text)) {
      if (step.kind === 'file') terminal.write(step.name, step.text);
      else yield await perform(step, terminal, pace);
    }
  } finally {
    await terminal.close();
    server?.stop();
  }
}

async function perform(step: CommandStep, terminal: Terminal, pace: Pace): Promise<Followed> {
  const { command, comparison } = shortened(step.command, pace);
  if (step.readyAt !== undefined) {
    return { step, comparison, output: await terminal.serve(command, step.readyAt), stderr: '' };
  }
  const { output, exitCode, stderr } = await terminal.run(command);
  const shown = comparison === 'exit code' ? '' : excerpt(output, step);
  return {
    step,
    comparison,
    output: shown + (exitCode === 0 ? '' : `[exit ${exitCode}]\n`),
    stderr,
  };
}
