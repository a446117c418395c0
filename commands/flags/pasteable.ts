import { realpathSync } from 'node:fs';
import { basename } from 'node:path';
import { PROGRAM_NAME, quoted } from '../../base/format-command.ts';
import { fitLines } from '../../reports/terminal/fit-lines.ts';
import type { ProgressStream } from '../../runner/run/progress-line.ts';

/**
 * Makes the commands in a text work in this shell. They start with `npx wavetank`, as in saved
 * files, unless the program was started by its path: npx might not find it then.
 */
export function pasteable(text: string): string {
  const [, script = ''] = process.argv;
  if (basename(script) === 'wavetank') return text;
  const program = ['node', ...process.execArgv, realpathSync(script)];
  // A function, because "$" is special in a replacement string.
  return text.replaceAll(`${PROGRAM_NAME} `, () => `${program.map(quoted).join(' ')} `);
}

/** The same for the progress that a command prints. */
export function withPasteable(stream: ProgressStream): ProgressStream {
  return {
    isTTY: stream.isTTY === true,
    // A getter, because the terminal can be resized.
    get columns() {
      return stream.columns ?? 0;
    },
    write: (text) => stream.write(fitLines(pasteable(text), stream)),
  };
}
