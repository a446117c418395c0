import { existsSync, mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { ifPossible } from '../../base/if-possible.ts';
import type { ContractFinding } from '../../checker/contract/finding.ts';
import { folderNameOf } from '../../checker/contract/signature.ts';
import { textsOf } from '../../reports/bug-report/finding-texts.ts';
import { PROGRAM_FILE } from '../../reports/bug-report/repro-commands.ts';
import type { FindingOrigin } from '../../reports/model/finding-origin.ts';
import { recordContent, removeOwn, replaceFile } from './claim/own-files.ts';
import { readAnyReport } from './read/report.ts';
import { FILES } from './run-folder.ts';
import { StoreError } from './store-error.ts';

/** Writes `findings/<name>/` for each finding of a run or a sweep. Throws a `StoreError`. */
export function writeFindings(
  folder: string,
  findings: readonly ContractFinding[],
  origin: FindingOrigin,
): void {
  for (const finding of findings) {
    const path = folderOf(folder, finding);
    StoreError.guard(path, () => mkdirSync(path, { recursive: true }));
    for (const [name, text] of filesOf(finding, origin)) {
      if (text === undefined) removeOwn(join(path, name));
      else replaceFile(join(path, name), text);
    }
  }
}

/**
 * Up to 0.11.0 no checksums were recorded, but a file that says what the saved report says has no
 * edits. Call this before that report is replaced or deleted.
 */
export function recogniseFindings(folder: string): void {
  if (!existsSync(join(folder, FILES.findings))) return;
  // After a damaged report or a full disk, the files merely count as edited.
  ifPossible(() => {
    const { kind, report } = readAnyReport(join(folder, FILES.report));
    const lists: readonly SavedList[] =
      kind === 'sweep' ? report.targets : kind === 'run' ? [report.contract ?? {}] : [];
    for (const { findings = [], origin } of lists) {
      for (const finding of findings) {
        for (const [name, text] of origin ? filesOf(finding, origin) : [])
          if (text !== undefined) recordContent(join(folderOf(folder, finding), name), text);
      }
    }
  });
}

interface SavedList {
  readonly findings?: readonly ContractFinding[];
  readonly origin?: FindingOrigin;
}

/** The name comes from a saved report, which may have been edited. */
function folderOf(folder: string, { name }: ContractFinding): string {
  return join(folder, FILES.findings, folderNameOf(name));
}

function filesOf(finding: ContractFinding, origin: FindingOrigin): [string, string | undefined][] {
  const { script, issue, program } = textsOf(finding, origin);
  return Object.entries({ 'repro.sql': script, 'issue.md': issue, [PROGRAM_FILE]: program });
}
