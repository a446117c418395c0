import { expect, test } from 'vitest';
import { missingPaths } from '../../testing/conventions/missing-paths.ts';
import { repositoryFiles, repositoryText } from '../../testing/conventions/repository.ts';
import { readSource } from '../../testing/conventions/rule.ts';

const files = repositoryFiles();
const maps = files.filter((path) => /^\w+\/README\.md$/.test(path));

test.each(['ARCHITECTURE.md', 'README.md', ...maps])('every path named in %s exists', (path) => {
  const document = readSource(path, repositoryText(path));
  expect(missingPaths(document, files)).toEqual([]);
});
