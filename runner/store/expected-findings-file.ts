import { join } from 'node:path';
import { stringify } from 'yaml';
import { replaceFile } from './claim/own-files.ts';
import { FILES } from './run-folder.ts';

const HEADER = `# With these, a run fails only for a new finding. Remove a line when its defect is fixed.
# Pass this file to --config, or copy its key into your own configuration.
`;

/** Writes a configuration file that expects the signatures, if there are any. */
export function writeExpectedFindings(folder: string, signatures: readonly string[] = []): void {
  if (signatures.length === 0) return;
  const config = stringify({ 'expected-findings': signatures }, { lineWidth: 0 });
  replaceFile(join(folder, FILES.expectedFindings), HEADER + config);
}
