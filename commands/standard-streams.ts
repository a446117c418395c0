import { Console } from 'node:console';
import { EXIT } from '../runner/store/exit-code.ts';

/**
 * Output is the smaller part of the work: a reader that goes away (`| head -1`), a closed terminal
 * or a full device must not end it. The exit code tells that a result was not delivered, unless the
 * reader had seen enough, or there is worse to tell.
 */
export function outliveStandardStreams(): void {
  // Standard output is for results: `--json`, a plan. A person's case may print, too.
  globalThis.console = new Console(process.stderr);
  let undelivered = false;
  process.stderr.on('error', () => {});
  process.stdout.on('error', (error: NodeJS.ErrnoException) => {
    if (undelivered || error.code === 'EPIPE') return;
    undelivered = true;
    process.stderr.write(`wavetank: cannot write to standard output: ${error.message}\n`);
  });
  process.on('exit', (code) => {
    if (undelivered && code === EXIT.valid) process.exitCode = EXIT.crashed;
  });
}
