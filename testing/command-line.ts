import { commandLine } from '../commands/command-line.ts';

/** How a command ended. */
export interface Ended {
  readonly exitCode: number;
  readonly stdout: string;
  readonly stderr: string;
}

/**
 * Runs a command line in a folder, in the process of the test: a process of its own would load and
 * compile everything anew. For signals and worker processes there is `testing/program.ts`.
 */
export async function wavetankIn(folder: string, ...args: readonly string[]): Promise<Ended> {
  const { argv, stdout, stderr } = process;
  const before = process.cwd();
  const told = [stdout, stderr].map(collect);
  process.chdir(folder);
  process.argv = [process.execPath, 'wavetank'];
  try {
    const exitCode = await commandLine(args);
    const [out = '', err = ''] = told.map(({ text }) => text().replace(/\n$/, ''));
    return { exitCode, stdout: out, stderr: err };
  } finally {
    for (const { restore } of told) restore();
    process.argv = argv;
    process.chdir(before);
  }
}

/** Keeps what is written to a stream instead of passing it on. */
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
