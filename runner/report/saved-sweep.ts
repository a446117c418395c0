import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { quoted } from '../../base/format-command.ts';
import { harmOfFinding } from '../../checker/contract/finding.ts';
import { renderQuotaHtml } from '../../reports/html/quota-html.ts';
import type { QuotaReport } from '../../reports/model/quota-sweep.ts';
import { harmsData } from '../../rules/harm.ts';
import { replaceFile } from '../store/claim/own-files.ts';
import { writeExpectedFindings } from '../store/expected-findings-file.ts';
import { recogniseFindings, writeFindings } from '../store/finding-files.ts';
import { readAnyReport, SWEEP } from '../store/read/report.ts';
import { FILES, foldersIn } from '../store/run-folder.ts';

/** The folder of a store that holds its sweeps. */
export const SWEEPS = 'quota';

/** Oldest first: the names begin with the time. */
export function sweepsIn(out: string): string[] {
  return foldersIn(join(out, SWEEPS))
    .filter((folder) => existsSync(join(folder, FILES.report)))
    .sort();
}

/** The sweep in a folder, with the paths that it has now; undefined for any other folder. */
export function readSweep(folder: string): QuotaReport | undefined {
  if (!existsSync(join(folder, FILES.report)) || existsSync(join(folder, FILES.run)))
    return undefined;
  const { kind, report } = readAnyReport(join(folder, FILES.report));
  return kind === 'sweep' ? locatedIn(folder, report) : undefined;
}

/** Writes the report, its page and its findings. Throws a `StoreError`. */
export function writeSweep(folder: string, report: QuotaReport): QuotaReport {
  const saved = locatedIn(folder, report);
  recogniseFindings(folder);
  replaceFile(join(folder, FILES.report), `${JSON.stringify(SWEEP.stamp(saved), null, 2)}\n`);
  // Of two targets with the same signature, the first keeps the folder.
  for (const { findings = [], origin } of saved.targets.toReversed()) {
    if (origin !== undefined) writeFindings(folder, findings, origin);
  }
  const expected = saved.targets.flatMap(({ expectedNext = [] }) => expectedNext);
  // Lost or corrupt data is never offered for acceptance.
  const withheld = saved.targets
    .flatMap(({ findings = [] }) => findings)
    .filter(({ isExpected, parts }) => !isExpected && harmsData(harmOfFinding(parts)))
    .map(({ signature }) => signature);
  writeExpectedFindings(
    folder,
    [...new Set(expected)].filter((entry) => !withheld.includes(entry)),
  );
  replaceFile(saved.report, renderQuotaHtml(saved));
  return saved;
}

function locatedIn(folder: string, report: QuotaReport): QuotaReport {
  const targets = report.targets.map((target) =>
    target.origin
      ? { ...target, origin: { ...target.origin, quotedFolder: quoted(folder) } }
      : target,
  );
  return { ...report, targets, report: join(folder, FILES.html) };
}
