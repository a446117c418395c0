import { existsSync } from 'node:fs';
import { basename, dirname, join, normalize } from 'node:path';
import { UsageError } from '../../base/usage-error.ts';
import type { ContractFinding } from '../../checker/contract/finding.ts';
import type { Scenario } from '../../checker/contract/scenario.ts';
import { isRepeatable } from '../../checker/contract/scenario-sql.ts';
import type { QuotaReport } from '../../reports/model/quota-sweep.ts';
import type { TextOptions } from '../../reports/terminal/terminal.ts';
import { render, withFindings } from '../../runner/report/render.ts';
import { readSweep, writeSweep } from '../../runner/report/saved-sweep.ts';
import { readStoredReport } from '../../runner/report/stored-report.ts';
import { parseSettings } from '../../runner/request/parse-flags.ts';
import type { OutFlags } from '../../runner/request/resolve.ts';
import { serverOptionsOf } from '../../runner/settings/fates.ts';
import type { ServerOptions } from '../../runner/settings/options.ts';
import { TARGET_SETTINGS } from '../../runner/settings/setting-groups.ts';
import { SETTINGS, setAmong } from '../../runner/settings/settings.ts';
import { targetOf } from '../../runner/settings/target.ts';
import { FILES, type RunFolder } from '../../runner/store/run-folder.ts';
import { runNamed } from './saved-run.ts';

const WHERE = [...TARGET_SETTINGS, 'expectedFindings', 'profile'] as const;

/** The findings of a run or a sweep on real servers. */
export interface SavedFindings {
  readonly folder: string;
  readonly findings: readonly ContractFinding[];
  readonly where: ServerOptions;
  /** Replaces the findings with the same names, in the report and in `findings/`. */
  update(changed: readonly ContractFinding[]): void;
}

/** Adds a reduced finding to the configuration, and returns the text that says so. */
export type KeepFinding = (
  finding: ContractFinding & { readonly scenario: Scenario },
) => (look: TextOptions) => string;

/**
 * The findings that an argument names: those of a run or a sweep, or one by its folder. Undefined
 * for a simulated run. Throws a `UsageError` if there is nothing to repeat.
 */
export async function savedFindings(
  name: string | undefined,
  flags: OutFlags,
): Promise<SavedFindings | undefined> {
  const path = normalize(name ?? '');
  const isOne = basename(dirname(path)) === FILES.findings;
  const parent = isOne ? dirname(dirname(path)) : name;
  const sweep = parent === undefined ? undefined : readSweep(parent);
  const saved = sweep ? ofSweep(parent as string, sweep) : ofRun(await runNamed(parent, flags));
  const given = setAmong(WHERE, parseSettings(flags));
  if (saved === undefined) {
    const misplaced = WHERE.find((setting) => setting in given);
    if (misplaced === undefined) return undefined;
    throw new UsageError(
      `--${SETTINGS[misplaced].flag}: this run was simulated, and has no findings of a real server: leave out the flag`,
    );
  }
  if (targetOf({ ...saved.where, ...given }).isSimulated)
    throw new UsageError('--target: findings are repeated on a real TiDB: name one');
  const findings = saved.findings.filter((finding) => !isOne || finding.name === basename(path));
  if (findings.length === 0)
    throw new UsageError(`no finding ${name}: see ${join(saved.folder, FILES.findings)}`);
  if (!findings.some(isRepeatable)) {
    throw new UsageError(
      `the rows of its tables were not saved, so no finding can be repeated: ${join(saved.folder, FILES.findings)}/*/issue.md has the command that finds each again`,
    );
  }
  // The evidence and the password of one server are not those of another.
  const { target = saved.where.target ?? '' } = given;
  const isSame =
    given.target === undefined || (target === saved.where.target && targetOf(given).isDisposable);
  const where = { ...(isSame && saved.where), ...serverOptionsOf({ ...given, target }) };
  return { ...saved, findings, where };
}

function ofRun(folder: RunFolder): SavedFindings | undefined {
  const record = folder.readRecord();
  if (targetOf(record.options).isSimulated) return undefined;
  let report = existsSync(folder.file(FILES.report)) ? readStoredReport(folder.path) : undefined;
  const findings = report?.contract?.findings ?? [];
  if (findings.length === 0) {
    const again = report === undefined ? '' : `\nto run it again: ${report.replayCommand}`;
    throw new UsageError(
      `${folder.path}: the run used real servers, so it has no trace, and it has no finding of the quota contract to repeat${again}`,
    );
  }
  return {
    folder: folder.path,
    findings,
    where: record.options,
    update(changed) {
      report &&= render(folder, withFindings(report, replaced(findings, changed)));
      if (record.summary !== undefined)
        folder.writeRecord({ ...record, ...(report && { summary: report.summary }) });
    },
  };
}

/** Of several targets, the first with a finding is the default. */
function ofSweep(folder: string, report: QuotaReport): SavedFindings {
  const real = report.targets.filter(({ isEstimate }) => !isEstimate);
  const where = real.find(({ findings = [] }) => findings.length > 0)?.settings;
  if (where === undefined)
    throw new UsageError(
      `${folder}: the sweep has no finding on a real server, so there is nothing to repeat`,
    );
  return {
    folder,
    findings: real.flatMap(({ findings = [] }) => findings),
    where,
    update(changed) {
      const targets = report.targets.map((target) => ({
        ...target,
        findings: replaced(target.findings ?? [], changed),
      }));
      writeSweep(folder, { ...report, targets });
    },
  };
}

function replaced(
  findings: readonly ContractFinding[],
  changed: readonly ContractFinding[],
): ContractFinding[] {
  return findings.map((finding) => changed.find(({ name }) => name === finding.name) ?? finding);
}
