import { Console } from 'node:console';
import { EXIT } from '../runner/store/exit-code.ts';

/**
 * A closed pipe (`| head -1`), a closed terminal or a full device must not end a run. The exit code
 * reports a result that could not be printed, unless the reader closed the pipe or the run failed.
 */
export function outliveStandardStreams(): void {
  // Standard output is for results: `--json`, a plan. A user's case may print too.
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
