import { fileURLToPath } from 'node:url';
import { execa } from 'execa';

/** Runs this program with other arguments and returns its output. */
export async function inOwnProcess(...args: readonly string[]): Promise<string> {
  const self = fileURLToPath(new URL('./index.js', import.meta.url));
  const { stdout } = await execa(process.execPath, [self, ...args], {
    stderr: 'inherit',
  });
  return stdout;
}
