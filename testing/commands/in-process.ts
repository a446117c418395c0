import { commandLine } from '../../commands/command-line.ts';

/** How a command ended. */
export interface CommandExit {
  readonly exitCode: number;
  readonly stdout: string;
  readonly stderr: string;
}

/**
 * Runs a command line inside this process, and captures its output.
 *
 * @param program the script from which the command starts its workers
 */
export async function programIn(
  folder: string,
  program: string,
  args: readonly string[],
): Promise<CommandExit> {
  const { argv, stdout, stderr } = process;
  const before = process.cwd();
  const captured = [stdout, stderr].map(collect);
  process.chdir(folder);
  process.argv = [process.execPath, program];
  try {
    const exitCode = await commandLine(args);
    const [out = '', err = ''] = captured.map(({ text }) => text().replace(/\n$/, ''));
    return { exitCode, stdout: out, stderr: err };
  } finally {
    for (const { restore } of captured) restore();
    process.argv = argv;
    process.chdir(before);
  }
}

/** Captures what is written to a stream instead of passing it on. */
function collect(stream: NodeJS.WriteStream): { text(): string; restore(): void } {
  const { write } = stream;
  const pieces: string[] = [];
  stream.write = (piece: string | Uint8Array): boolean => {
    pieces.push(String(piece));
    return true;
  };
  return {
    text: () => pieces.join(''),
    restore() {
      stream.write = write;
    },
  };
}
