import { createInterface } from 'node:readline/promises';
import { UsageError } from '../../base/usage-error.ts';
import { loadExtension } from '../../extensions.ts';
import { printable } from '../../reports/terminal/printable.ts';
import { proseWidth, wrap } from '../../reports/terminal/wrap.ts';
import type { ServerOptions } from '../../runner/settings/options.ts';
import { targetOf } from '../../runner/settings/target.ts';

export interface ConfirmFlags {
  readonly yes?: true;
  readonly quiet?: true;
}

export const RISKS_OF_BREACHES =
  'On some TiDB versions that can crash the server, leave temporary files, or leave a statement that only a restart ends.';

/** Prints a notice, and asks. Throws a `UsageError` unless the user agrees. */
export async function confirm(lines: readonly string[], flags: ConfirmFlags): Promise<void> {
  if (flags.yes !== true || flags.quiet !== true)
    process.stderr.write(`${printable(wrap(lines.join('\n'), proseWidth(process.stderr)))}\n`);
  if (flags.yes === true) return;
  if (!process.stdin.isTTY || !process.stderr.isTTY || process.stdin.readableEnded) {
    throw new UsageError('there is no terminal to confirm this on: add --yes');
  }
  const terminal = createInterface({ input: process.stdin, output: process.stderr });
  // Ctrl-C and Ctrl-D close the interface, which leaves a question unanswered forever.
  const closed = new Promise<string>((resolve) => terminal.once('close', () => resolve('')));
  const asked = terminal.question('Continue? [y/N] ').catch(() => '');
  const answer = await Promise.race([asked, closed]);
  terminal.close();
  if (!/^y(es)?$/i.test(answer.trim())) throw new UsageError('not confirmed: nothing was run');
}

/** Asks before memory defects are provoked on servers that Wavetank does not start. */
export async function confirmPressure(options: ServerOptions, flags: ConfirmFlags): Promise<void> {
  if (targetOf(options).isDisposable) return;
  if ((await loadExtension('serverTargets')).isDisposable(options)) return;
  await confirm(
    [
      `Use a staging server. Statements will exceed their memory quota on ${options.target} on purpose. ${RISKS_OF_BREACHES}`,
      'Wavetank stays in its own database, sets only session variables, and kills only its own statements.',
    ],
    flags,
  );
}
