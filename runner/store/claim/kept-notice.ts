import { fitLines } from '../../../reports/terminal/fit-lines.ts';
import { printable } from '../../../reports/terminal/printable.ts';

/** One command may render the same result several times. */
const said = new Set<string>();

/** Says on standard error that an edited file was neither replaced nor deleted. */
export function sayKept(path: string, newVersion?: string): void {
  const instead = newVersion === undefined ? '' : `: the new version is ${newVersion}`;
  const text = printable(`wavetank: kept ${path}, which may have your edits${instead}`);
  if (!said.has(text)) process.stderr.write(fitLines(`${text}\n`, process.stderr));
  said.add(text);
}
