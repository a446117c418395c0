import { execa } from 'execa';

/** The symbols of a whole TiDB with coverage take about 70 MB. */
const MAX_OUTPUT_BYTES = 400 * 2 ** 20;

export interface GoOutput {
  readonly stdout: string;
  /** Absent if it has succeeded. */
  readonly failure?: string;
}

export async function goTool(
  tool: 'covdata' | 'nm',
  words: readonly string[],
  limitMs: number,
): Promise<GoOutput> {
  const { stdout, failed, code, timedOut } = await execa('go', ['tool', tool, ...words], {
    reject: false,
    timeout: Math.ceil(limitMs),
    killSignal: 'SIGKILL',
    maxBuffer: MAX_OUTPUT_BYTES,
    stdin: 'ignore',
    stderr: 'ignore',
  });
  if (!failed) return { stdout };
  const ending = timedOut ? 'did not end in time' : 'failed: use the Go that built the server';
  const failure =
    code === 'ENOENT'
      ? 'only Go can read its coverage: put go on the PATH'
      : `go tool ${tool} ${ending}`;
  return { stdout: '', failure };
}
