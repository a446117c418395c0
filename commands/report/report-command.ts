import { printable } from '../../reports/text/printable.ts';
import { warn } from '../../runner/run/warn.ts';
import { EXIT } from '../../runner/store/exit-code.ts';
import { pasteable } from '../flags/pasteable.ts';
import { findResult } from './find-result.ts';
import { openInBrowser } from './open-in-browser.ts';
import type { ReportFlags } from './report-options.ts';
import { writePage } from './write-page.ts';

/** `wavetank report`. It exits 0 once the page is written, whatever the verdict of the run. */
export async function reportCommand(run: string | undefined, flags: ReportFlags): Promise<number> {
  const notify = (text: string): void => warn(printable(pasteable(text)));
  const result = await findResult(run, flags);
  // Scripts read the page's path from standard output.
  if (result.kind === 'soak' && result.overview) process.stderr.write(`${result.overview}\n`);
  const page = writePage(result, notify);
  process.stdout.write(`report: ${printable(page)}\n`);
  const problem = flags.open ? await openInBrowser(page) : undefined;
  if (problem !== undefined) warn(`${problem}: open the file in a browser; it needs no other file`);
  return EXIT.valid;
}
