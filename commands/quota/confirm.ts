import { createInterface } from 'node:readline/promises';
import { UsageError } from '../../base/usage-error.ts';
import { printable } from '../../reports/text/printable.ts';
import { wrap } from '../../reports/text/wrap.ts';
import { bytes } from '../../reports/wording.ts';
import type { QueryFile } from './guard/query-file.ts';
import type { QuotaFlags } from './quota-options.ts';
import type { Target } from './target.ts';

const RISKS =
  'Use a staging server. The query will run many times and exceed its memory quota on purpose. ' +
  'On some TiDB versions that can crash the server, leave temporary files, or leave a statement ' +
  'that only a restart ends. DDL on its tables waits until the sweep is over.';

/**
 * Names the servers and the risks, and asks. It comes before the first execution, because even
 * that may exceed its quota. Throws a `UsageError` unless the user agrees.
 */
export async function confirm(targets: readonly Target[], file: QueryFile, flags: QuotaFlags) {
  const lines = targets.map((target) => describe(target, file));
  const ignored = file.ignored.map((text) => `ignored: ${text}`);
  const notice = printable(
    wrap([`${file.name} will run on:`, ...lines, ...ignored, RISKS].join('\n')),
  );
  if (flags.yes !== true || flags.quiet !== true) process.stderr.write(`${notice}\n`);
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

function describe(target: Target, { setup }: QueryFile): string {
  const { name, version, database, address, quotaBytes, onlyLogs } = target;
  const quota = quotaBytes > 0 ? `quota ${bytes(quotaBytes)}` : 'no quota';
  const own = setup.length > 0 ? ", which is Wavetank's own and is dropped afterwards" : '';
  const parts = [
    `${version} at ${name} as ${address.user}`,
    onlyLogs ? `${quota}, which the server only logs` : quota,
    database === undefined ? 'no default database' : `database ${database}${own}`,
  ];
  return `  ${parts.join('; ')}`;
}
