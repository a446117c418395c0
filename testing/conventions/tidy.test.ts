/** Applies the coding conventions to every file. `conventions.test.ts` tests the rules. */

import { describe, expect, test } from 'vitest';
import { orderBan, platformBan, promiseBan } from './bans.ts';
import { onlyOwnFilesChange } from './file-changes.ts';
import { lastingState, noNestedGenerator } from './lasting-state.ts';
import { everyTestRuns, nothingUnfinished } from './plain-code.ts';
import { repositoryFiles, repositoryText } from './repository.ts';
import { readSource } from './rule.ts';
import { fileSize, functionSize } from './size.ts';
import { oneSqlReader } from './sql-patterns.ts';
import { viewsDoNotCount } from './views-do-not-count.ts';

const RULES = [
  functionSize,
  fileSize,
  platformBan,
  orderBan,
  promiseBan,
  lastingState,
  nothingUnfinished,
  everyTestRuns,
  noNestedGenerator,
  onlyOwnFilesChange,
  oneSqlReader,
  viewsDoNotCount,
];

const files = repositoryFiles();
const sources = files
  .filter((path) => RULES.some((rule) => rule.applies(path)))
  .map((path) => readSource(path, repositoryText(path)));

describe('code', () => {
  test.each(RULES.map((rule) => ({ rule, title: rule.title })))('$title', ({ rule }) => {
    const applicable = sources.filter(({ path }) => rule.applies(path));
    expect(applicable).not.toHaveLength(0);
    const offences = applicable.flatMap((source) => rule.check(source));
    expect(offences.map(({ path, line, message }) => `${path}:${line}: ${message}`)).toEqual([]);
  });
});

test('only runner/store/ names a release of Wavetank', () => {
  const product = files.filter((path) =>
    /^(?!tools|(.*\/)?testing\/|.*\/compatibility\/).*(?<!\.test)\.tsx?$/.test(path),
  );
  const naming = product.filter((path) => /\s0\.[1-9]\.0\b/.test(repositoryText(path)));
  expect(naming).not.toEqual([]);
  expect(naming.filter((path) => !path.startsWith('runner/store/'))).toEqual([]);
});

test('the lock file records no registry URL', () => {
  expect(repositoryText('package-lock.json')).not.toMatch(/"resolved"/);
});
