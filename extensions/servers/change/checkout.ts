/**
 * This folder knows the change under test: the difference between the base's commit and the
 * checkout of TiDB in which Wavetank runs. It chooses the checkout's scripts by that, and finds
 * which of the changed lines have run.
 */
import { existsSync } from 'node:fs';
import { execaSync } from 'execa';

export const INTEGRATION_TESTS = 'tests/integrationtest';

export function isTidbCheckout(): boolean {
  return existsSync('go.mod') && existsSync(`${INTEGRATION_TESTS}/t`);
}

/** The output of git in the current folder; undefined if it fails or is not installed. */
export function git(...words: readonly string[]): string | undefined {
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
