import { existsSync, readFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { quoted } from '../../runner/settings/replay-command.ts';
import { writeConfig, writePlan } from '../../runner/settings/write-yaml.ts';
import { makeFolder } from '../../runner/store/make-folder.ts';
import { replaceFile } from '../../runner/store/replace-file.ts';
import { StoreError } from '../../runner/store/store-error.ts';
import type { PlannedOptions } from './failing-run.ts';
import type { ShrinkReport } from './shrink-report.ts';

/** Folder of the shrunk run, inside that of the run it was made from, and its files. */
const SHRUNK = 'shrunk';
const FILES = { plan: 'plan.yaml', config: 'config.yaml', report: 'shrink.json' } as const;

/** Where the shrunk run of a run lies, and how it is run. */
export type ShrunkPaths = Pick<ShrinkReport, 'plan' | 'config' | 'command'>;

/** Writes the plan and the configuration of a shrunk run. */
export function keepShrunk(runDir: string, options: PlannedOptions): ShrunkPaths {
  const folder = resolve(runDir, SHRUNK);
  const [plan, config] = [join(folder, FILES.plan), join(folder, FILES.config)];
  StoreError.guard(folder, () => makeFolder(folder));
  replaceFile(plan, writePlan(options.plan));
  replaceFile(config, writeConfig(options));
  const words = ['npx', 'wavetank', 'run', `--config=${config}`, `--plan=${plan}`];
  return { plan, config, command: words.map(quoted).join(' ') };
}

/** The report on the shrinking of a run, if that was done. */
export function readShrinkReport(runDir: string): ShrinkReport | undefined {
  const file = join(runDir, SHRUNK, FILES.report);
  return existsSync(file) ? (JSON.parse(readFileSync(file, 'utf8')) as ShrinkReport) : undefined;
}

/** Writes the report beside the files of the shrunk run. */
export function keepShrinkReport(report: ShrinkReport): void {
  const file = resolve(report.plan, '..', FILES.report);
  replaceFile(file, `${JSON.stringify(report, null, 2)}\n`);
}
