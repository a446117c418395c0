import { existsSync } from 'node:fs';
import { basename, dirname, join, resolve, win32 } from 'node:path';
import { formatCommand } from '../../base/format-command.ts';
import type { FaultPlan } from '../../nemesis/plan/plan.ts';
import type { ShrinkReport } from '../../reports/model/shrink-report.ts';
import type { RunOptions } from '../settings/options.ts';
import { portable, portablePath } from '../settings/project-path.ts';
import { writeConfig, writePlan } from '../settings/write-yaml.ts';
import { replaceFile } from './claim/own-files.ts';
import { FileFormat } from './file-format.ts';
import { makeFolder } from './make-folder.ts';
import { StoreError } from './store-error.ts';

/** Subfolder of the original run that holds the shrunk run, and its files. */
const SHRUNK = 'shrunk';
export const SHRUNK_FILES = {
  plan: 'plan.yaml',
  config: 'config.yaml',
  report: 'shrink.json',
} as const;

const SHRINK_REPORT = new FileFormat<ShrinkReport>();

/** The files of a shrunk run, and the command that runs it. */
export type ShrunkPaths = Pick<ShrinkReport, 'plan' | 'config' | 'command'>;

/** Where the shrunk run is saved. */
export function shrunkFolder(runDir: string): string {
  return join(runDir, SHRUNK);
}

/** Writes the plan and the configuration of a shrunk run. */
export function writeShrunkRun(
  runDir: string,
  options: RunOptions & { plan: FaultPlan },
): ShrunkPaths {
  const folder = resolve(runDir, SHRUNK);
  StoreError.guard(folder, () => makeFolder(folder));
  const write = (name: string, text: string) => replaceFile(join(runDir, SHRUNK, name), text);
  return shrunkPaths(runDir, {
    plan: write(SHRUNK_FILES.plan, writePlan(options.plan)),
    config: write(SHRUNK_FILES.config, writeConfig(portable(options))),
  });
}

/** Whether a configuration file is that of a shrunk run. */
export function isShrunkConfig(file: string): boolean {
  const name = basename(file).replaceAll('.new', '');
  return basename(dirname(resolve(file))) === SHRUNK && name === SHRUNK_FILES.config;
}

/** The paths from here, which differ from the saved ones if the run was moved. */
export function shrunkPaths(
  runDir: string,
  saved: Pick<ShrinkReport, 'plan' | 'config' | 'replayed'>,
): ShrunkPaths {
  // The run may have been saved on Windows.
  const here = (path: string): string => portablePath(join(runDir, SHRUNK, win32.basename(path)));
  const [plan, config] = [here(saved.plan), here(saved.config)];
  const { replayed } = saved;
  const command =
    replayed === undefined
      ? formatCommand('run', [], { config, plan })
      : formatCommand('replay', [portablePath(join(runDir, replayed))]);
  return { plan, config, command };
}

/** The shrink report of a run; undefined if the run was never shrunk. */
export function readShrinkReport(runDir: string): ShrinkReport | undefined {
  const file = join(runDir, SHRUNK, SHRUNK_FILES.report);
  return existsSync(file) ? SHRINK_REPORT.read(file) : undefined;
}

/** Writes the report next to the files of the shrunk run. */
export function writeShrinkReport(report: ShrinkReport): void {
  const file = resolve(report.plan, '..', SHRUNK_FILES.report);
  replaceFile(file, `${JSON.stringify(SHRINK_REPORT.stamp(report), null, 2)}\n`);
}
