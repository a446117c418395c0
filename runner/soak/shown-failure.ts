import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { describeNovelty } from '../../reports/failures/novelty.ts';
import { linkTo } from '../../reports/link.ts';
import type { FailureGroup, ShownFailure } from '../../reports/model/failure-group.ts';
import { FILES, runsIn } from '../store/run-folder.ts';
import { SOAK_FILES } from './soak-folder.ts';
import type { SoakReport } from './soak-report.ts';

/** Adds what a page in the folder `from` needs to show a failure of a soak. */
export function shownFailure(
  { folder, earlierSoaks }: Pick<SoakReport, 'folder' | 'earlierSoaks'>,
  group: FailureGroup,
  from: string,
): ShownFailure {
  const seeds = new Set([...group.seeds, ...group.harms.flatMap(({ seed }) => seed ?? [])]);
  // Of earlier nights, CI restores only the summaries.
  const links = [...seeds].flatMap((seed) => {
    const own = seed === group.seeds[0] && group.runDir !== '' ? [join(folder, group.runDir)] : [];
    const runs = [...runsIn(join(folder, SOAK_FILES.runs, seed)), ...own];
    const page = runs.map((run) => join(run, FILES.html)).findLast(existsSync);
    return page === undefined ? [] : [[seed, linkTo(page, from)] as const];
  });
  const novelty = describeNovelty(group.knownSince, earlierSoaks);
  return { ...group, novelty, links: Object.fromEntries(links) };
}
