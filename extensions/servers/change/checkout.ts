/**
 * This folder knows the change under test: the difference between the base's commit and the
 * checkout of TiDB in which Wavetank runs. It chooses the checkout's scripts by that, and finds
 * which of the changed lines have run.
 */
import { existsSync, readFileSync } from 'node:fs';
import { posix } from 'node:path';
import { execaSync } from 'execa';
import { ifPossible } from '../../../base/if-possible.ts';
import type { ComparedBuilds } from '../../../reports/model/base-comparison.ts';
import type { MarkedDiff } from '../../../reports/model/change-coverage.ts';
import { parseDiff } from './marked-diff.ts';

export const INTEGRATION_TESTS = 'tests/integrationtest';

/** The user's configuration of git must not change it. */
const DIFF_FORMAT = [
  '--no-ext-diff',
  '--no-color',
  '--relative',
  '--src-prefix=a/',
  '--dst-prefix=b/',
];

export function isTidbCheckout(): boolean {
  return existsSync('go.mod') && existsSync(`${INTEGRATION_TESTS}/t`);
}

/** The output of git in the current folder; undefined if it fails or is not installed. */
function git(...words: readonly string[]): string | undefined {
  const { failed, stdout } = execaSync('git', ['-c', 'core.quotePath=false', ...words], {
    reject: false,
  });
  return failed ? undefined : stdout;
}

/** The files that differ from a commit, or are new. Without one, those that are not committed. */
export function changedFiles(commit = 'HEAD'): string[] {
  const changed = git('diff', '--name-only', '--relative', commit, '--') ?? '';
  const added = git('ls-files', '--others', '--exclude-standard', INTEGRATION_TESTS) ?? '';
  return `${changed}\n${added}`.split('\n').filter(Boolean);
}

export interface Change {
  /** The path of the Go module. */
  readonly module: string;
  /** Of the Go files, without tests. */
  readonly diff: readonly MarkedDiff[];
  /** The import paths of those files. */
  readonly packages: readonly string[];
}

/**
 * Undefined unless the current folder is a checkout with both commits. A build of the checked-out
 * commit also has the changes that are not committed.
 *
 * @param context what the diff shows around each change: three lines, or its whole function
 */
export function changeBetween(
  { build, base }: ComparedBuilds,
  context: 'lines' | 'function' = 'lines',
): Change | undefined {
  const [, module] =
    /^module\s+(\S+)/m.exec(ifPossible(() => readFileSync('go.mod', 'utf8')) ?? '') ?? [];
  if (module === undefined || !build.commit || !base.commit) return undefined;
  const commits =
    build.commit === git('rev-parse', 'HEAD') ? [base.commit] : [base.commit, build.commit];
  const around = context === 'lines' ? ['-U3'] : ['-U0', '--function-context'];
  const text = git('diff', ...DIFF_FORMAT, ...around, ...commits, '--', '*.go', ':!*_test.go');
  if (text === undefined) return undefined;
  const diff = parseDiff(text);
  const packages = diff.map(({ path }) => posix.join(module, posix.dirname(path)));
  return { module, diff, packages: [...new Set(packages)] };
}
