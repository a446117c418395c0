import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { linkTo } from '../../reports/html/link.ts';
import { FILES, runsIn } from '../store/run-folder.ts';
import { SOAK_FILES } from './soak-folder.ts';
import type { SoakReport } from './soak-report.ts';

/** Links from a page in the folder `from` to the reports that its failures name, by seed. */
export function linksOfFailures(
  { folder, failures }: Pick<SoakReport, 'folder' | 'failures'>,
  from: string,
): Record<string, string> {
  const links = failures.flatMap(({ seeds, harms, runDir }) =>
    [...new Set([...seeds, ...harms.flatMap(({ seed }) => seed ?? [])])].flatMap((seed) => {
      const own = seed === seeds[0] && runDir !== '' ? [join(folder, runDir)] : [];
      const runs = [...runsIn(join(folder, SOAK_FILES.runs, seed)), ...own];
      // Of earlier nights, CI restores only the summaries.
      const page = runs.map((run) => join(run, FILES.html)).findLast(existsSync);
      return page === undefined ? [] : [[seed, linkTo(page, from)] as const];
    }),
  );
  return Object.fromEntries(links);
}
