/** Finds which lines of the change under test have run, with git and Go's own tools. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { ifPossible } from '../../../base/if-possible.ts';
import type { ComparedBuilds } from '../../../reports/model/base-comparison.ts';
import type { MarkedDiff } from '../../../reports/model/change-coverage.ts';
import type { CoverageFacts } from '../../../reports/wording/base-answer.ts';
import type { CoverageFolder } from '../process/coverage-folder.ts';
import { changeBetween } from './checkout.ts';
import { goTool } from './go-tool.ts';
import { type Profile, parseProfile, summaryOf, withMarks } from './marked-diff.ts';

/** The page shows whole files of the diff until it has so many lines. */
const LINES_SHOWN = 5000;

const HOW_TO_BUILD = 'the build has no coverage: build it with GOFLAGS=-cover make server';
const NO_CHECKOUT = 'run this in the root of a checkout that has the commits of both builds';

/** @param limitMs for Go's tool */
export async function coverageOfChange(
  builds: ComparedBuilds,
  folder: CoverageFolder,
  limitMs: number,
): Promise<CoverageFacts> {
  if (builds.isIdentical) return {};
  if (!folder.isInstrumented) return { whyNoCoverage: HOW_TO_BUILD };
  const change = changeBetween(builds);
  if (change === undefined) return { whyNoCoverage: NO_CHECKOUT };
  const { module, diff, packages } = change;
  if (folder.saved === 0)
    return { whyNoCoverage: 'no server exited by itself, which saves its coverage' };
  const profile = diff.length === 0 ? new Map() : await profileOf(folder, packages, limitMs);
  if (typeof profile === 'string') return { whyNoCoverage: profile };
  const blocksOf = ({ path }: MarkedDiff) => profile.get(`${module}/${path}`);
  const seen = [...(folder.live?.ran ?? [])].map((block) => ({ ...block, hasRun: true }));
  const marked = diff.map((file) =>
    withMarks(file, [...(blocksOf(file) ?? []), ...seen.filter(({ path }) => path === file.path)]),
  );
  const files = marked.map((file) => summaryOf(file, blocksOf(file) !== undefined));
  const total = (mark: 'ran' | 'missed'): number =>
    files.reduce((sum, file) => sum + file[mark].length, 0);
  let shown = 0;
  return {
    coverage: { ran: total('ran'), missed: total('missed'), files, lostProcesses: folder.lost },
    diff: marked.filter(({ lines }) => {
      const fits = shown + lines.length <= LINES_SHOWN;
      if (fits) shown += lines.length;
      return fits;
    }),
  };
}

/** Resolves to the reason if there is none. */
async function profileOf(
  { path }: CoverageFolder,
  packages: readonly string[],
  limitMs: number,
): Promise<Profile | string> {
  const output = join(path, 'profile.txt');
  const flags = [`-i=${path}`, `-o=${output}`, `-pkg=${packages.join()}`];
  const { failure } = await goTool('covdata', ['textfmt', ...flags], limitMs);
  return failure ?? parseProfile(ifPossible(() => readFileSync(output, 'utf8')) ?? '');
}
