import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { formatCommand } from '../../../base/format-command.ts';
import { ifPossible } from '../../../base/if-possible.ts';
import { linkTo } from '../../../reports/html/link.ts';
import type { FailureGroup, ShownFailure } from '../../../reports/model/failure-group.ts';
import { portablePath } from '../../settings/project-path.ts';
import { targetOf } from '../../settings/target.ts';
import { FILES, RunFolder, runsIn } from '../../store/run-folder.ts';
import { SOAK_FILES } from '../folder/soak-folder.ts';
import type { SoakReport } from './soak-report.ts';

/** Links from a page in the folder `from` to the reports that its failures name, by seed. */
export function linksOfFailures(
  { folder, failures }: Pick<SoakReport, 'folder' | 'failures'>,
  from: string,
): Record<string, string> {
  const links = failures.flatMap(({ seeds, harms, runDir }) =>
    [...new Set([...seeds, ...harms.flatMap((harm) => harm.seeds ?? harm.seed ?? [])])].flatMap(
      (seed) => {
        const own = seed === seeds[0] && runDir !== '' ? [join(folder, runDir)] : [];
        const runs = [...runsIn(join(folder, SOAK_FILES.runs, seed)), ...own];
        // Of earlier nights, CI restores only the summaries.
        const page = runs.map((run) => join(run, FILES.html)).findLast(existsSync);
        return page === undefined ? [] : [[seed, linkTo(page, from)] as const];
      },
    ),
  );
  return Object.fromEntries(links);
}

/** Whether a run is saved, has ended, and has a trace to repeat. */
export function canReplay(run: string): boolean {
  const { options, summary } = ifPossible(() => new RunFolder(run).readRecord()) ?? {};
  return options !== undefined && summary !== undefined && targetOf(options).isSimulated;
}

/** Adds a command that is shorter than the one with all settings of the seed. */
export function withReplay(soakFolder: string, failure: FailureGroup): ShownFailure {
  const run = join(soakFolder, failure.runDir);
  if (failure.runDir === '' || !canReplay(run)) return failure;
  return { ...failure, replay: formatCommand('replay', [portablePath(run)]) };
}
