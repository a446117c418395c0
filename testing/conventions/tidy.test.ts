/** Applies the coding conventions to every file. `conventions.test.ts` tests the rules. */

import { describe, expect, test } from 'vitest';
import { scriptTitle } from '../golden/golden-script.ts';
import { orderBan, platformBan, promiseBan } from './bans.ts';
import { moduleOverviews } from './documentation.ts';
import { lastingState, noNestedGenerator } from './lasting-state.ts';
import { ambiguousTypeNames, fileNames } from './names.ts';
import { everyTestRuns, nothingUnfinished } from './plain-code.ts';
import { repositoryFiles, repositoryText } from './repository.ts';
import { readSource } from './rule.ts';
import { fileSize, functionSize, lineSize } from './size.ts';

const RULES = [
  functionSize,
  fileSize,
  lineSize,
  platformBan,
  orderBan,
  promiseBan,
  lastingState,
  nothingUnfinished,
  everyTestRuns,
  moduleOverviews,
  fileNames,
  noNestedGenerator,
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

describe('documents', () => {
  test('every golden script begins with a sentence', () => {
    const scripts = files.filter((path) => /(^|\/)testdata\/.*\.txt$/.test(path));
    expect(scripts).not.toHaveLength(0);
    for (const path of scripts) scriptTitle(repositoryText(path), path);
  });
});

test('the lock file records no registry URL', () => {
  expect(repositoryText('package-lock.json')).not.toMatch(/"resolved"/);
});

test('no two files export a type of the same name', () => {
  const own = sources.filter(
    ({ path }) => !/^(examples|extensions\/applications\/compatibility\/apps)\//.test(path),
  );
  expect(ambiguousTypeNames(own)).toEqual({});
});
