import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import type { ContractFinding } from '../../checker/contract/finding.ts';
import { folderNameOf } from '../../checker/contract/signature.ts';
import { textsOf } from '../../reports/bug-report/finding-texts.ts';
import { PROGRAM_FILE } from '../../reports/bug-report/repro-commands.ts';
import type { FindingOrigin } from '../../reports/model/finding-origin.ts';
import { removeOwn, replaceFile } from './claim/own-files.ts';
import { FILES } from './run-folder.ts';
import { StoreError } from './store-error.ts';

/** Writes `findings/<name>/` for each finding of a run or a sweep. Throws a `StoreError`. */
export function writeFindings(
  folder: string,
  findings: readonly ContractFinding[],
  origin: FindingOrigin,
): void {
  for (const finding of findings) {
    // The name comes from a saved report, which may have been edited.
    const path = join(folder, FILES.findings, folderNameOf(finding.name));
    StoreError.guard(path, () => mkdirSync(path, { recursive: true }));
    const { script, issue, program } = textsOf(finding, origin);
    replaceFile(join(path, 'repro.sql'), script);
    if (issue !== undefined) replaceFile(join(path, 'issue.md'), issue);
    const programPath = join(path, PROGRAM_FILE);
    if (program !== undefined) replaceFile(programPath, program);
    else removeOwn(programPath);
  }
}
