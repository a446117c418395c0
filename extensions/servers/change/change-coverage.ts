/** Finds which lines of the change under test have run, with git and Go's own tools. */
import { readFileSync } from 'node:fs';
import { join, posix } from 'node:path';
import { execa } from 'execa';
import { ifPossible } from '../../../base/if-possible.ts';
import type { ComparedBuilds } from '../../../reports/model/base-comparison.ts';
import type { MarkedDiff } from '../../../reports/model/change-coverage.ts';
import type { CoverageFacts } from '../../../reports/wording/base-answer.ts';
import type { CoverageFolder } from '../process/coverage-folder.ts';
import { git } from './checkout.ts';
import { type Profile, parseDiff, parseProfile, summaryOf, withMarks } from './marked-diff.ts';

/** The page shows whole files of the diff until it has so many lines. */
const LINES_SHOWN = 5000;

const HOW_TO_BUILD = 'the build has no coverage: build it with GOFLAGS=-cover make server';

/** @param limitMs for Go's tool */
export async function coverageOfChange(
  builds: ComparedBuilds,
  folder: CoverageFolder,
  limitMs: number,
): Promise<CoverageFacts> {
  if (builds.isIdentical) return {};
  if (!folder.isInstrumented) return { whyNoCoverage: HOW_TO_BUILD };
  const [, module] =
    /^module\s+(\S+)/m.exec(ifPossible(() => readFileSync('go.mod', 'utf8')) ?? '') ?? [];
  const diff = diffOf(builds);
  if (module === undefined || diff === undefined)
    return {
      whyNoCoverage: 'run this in the root of a checkout that has the commits of both builds',
    };
  if (folder.saved === 0)
    return { whyNoCoverage: 'no server exited by itself, which saves its coverage' };
  const packages = diff.map(({ path }) => posix.join(module, posix.dirname(path)));
  const profile = diff.length === 0 ? new Map() : await profileOf(folder, packages, limitMs);
  if (typeof profile === 'string') return { whyNoCoverage: profile };
  const blocksOf = ({ path }: MarkedDiff) => profile.get(`${module}/${path}`);
  const marked = diff.map((file) => withMarks(file, blocksOf(file) ?? []));
  const files = marked.map((file) => summaryOf(file, blocksOf(file) !== undefined));
  const total = (mark: 'ran' | 'missed'): number =>
    files.reduce((sum, file) => sum + file[mark].length, 0);
  const lostProcesses = Math.max(0, folder.launches - folder.saved);
  let shown = 0;
  return {
    coverage: { ran: total('ran'), missed: total('missed'), files, lostProcesses },
    diff: marked.filter(({ lines }) => {
      const fits = shown + lines.length <= LINES_SHOWN;
      if (fits) shown += lines.length;
      return fits;
    }),
  };
}

/** A build of the checked-out commit also has the changes that are not committed. */
function diffOf({ build, base }: ComparedBuilds): MarkedDiff[] | undefined {
  if (build.commit === undefined || base.commit === undefined) return undefined;
  const commits =
    build.commit === git('rev-parse', 'HEAD') ? [base.commit] : [base.commit, build.commit];
  const format = [
    '--no-ext-diff',
    '--no-color',
    '--relative',
    '-U3',
    '--src-prefix=a/',
    '--dst-prefix=b/',
  ];
  const text = git('diff', ...format, ...commits, '--', '*.go', ':!*_test.go');
  return text === undefined ? undefined : parseDiff(text);
}

/** Resolves to the reason if there is none. */
async function profileOf(
  { path }: CoverageFolder,
  packages: readonly string[],
  limitMs: number,
): Promise<Profile | string> {
  const output = join(path, 'profile.txt');
  const flags = [`-i=${path}`, `-o=${output}`, `-pkg=${[...new Set(packages)].join()}`];
  const options = {
    reject: false,
    timeout: Math.ceil(limitMs),
    killSignal: 'SIGKILL',
    stdio: 'ignore',
  } as const;
  const { failed, code, timedOut } = await execa(
    'go',
    ['tool', 'covdata', 'textfmt', ...flags],
    options,
  );
  if (!failed) return parseProfile(ifPossible(() => readFileSync(output, 'utf8')) ?? '');
  if (code === 'ENOENT') return 'only Go can read its coverage: put go on the PATH';
  return `go tool covdata ${timedOut ? 'did not end in time' : 'failed: use the Go that built the server'}`;
}
