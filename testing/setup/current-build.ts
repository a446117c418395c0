import { execFileSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { existsSync, mkdirSync, writeFileSync } from 'node:fs';
import { dirname, relative } from 'node:path';
import type { TestProject } from 'vitest/node';
import { builtFile } from '../../package-root.ts';
import { REPOSITORY, repositoryFiles, repositoryText } from '../conventions/repository.ts';

const NOT_BUILT = /^(?:testing|docs|examples)\/|\/(?:testing|testdata)\/|\.test\.ts$|\.md$/;
/** These tests use nothing in `dist/`, so they start without a build. */
const CORE_TEST = /^(?:base|rules|cluster|nemesis|checker|cases)[/\\].*(?<!\.system)\.test\.ts$/;

/** Child processes and pages are loaded from `dist/`, so it has to match the sources under test. */
export default function setUp(project: TestProject): void {
  const tests = project.vitest.state.getPaths().map((path) => relative(REPOSITORY, path));
  const isOnlyCore = tests.length > 0 && tests.every((path) => CORE_TEST.test(path));
  if (!isOnlyCore) buildIfChanged();
  project.onTestsRerun(buildIfChanged);
}

function buildIfChanged(): void {
  // Every build removes this folder, and the tarball omits it.
  const stamp = builtFile(`.cache/sources-${hashOfSources()}`);
  if (existsSync(stamp)) return;
  execFileSync(process.execPath, ['--import=tsx', 'tools/build/build.ts'], {
    cwd: REPOSITORY,
    stdio: 'inherit',
  });
  mkdirSync(dirname(stamp), { recursive: true });
  writeFileSync(stamp, '');
}

function hashOfSources(): string {
  const hash = createHash('sha1');
  for (const path of repositoryFiles()) {
    if (!NOT_BUILT.test(path)) hash.update(path).update(repositoryText(path));
  }
  return hash.digest('hex');
}
