/** A rule takes its declaration and its reporting site, and nothing else. */
import { expect, test } from 'vitest';
import {
  AUDIT_RULES,
  hasSubRules,
  INVARIANTS,
  idsOf,
  isRuleId,
  RULES,
} from '../../rules/catalogue/index.ts';
import { REQUEST_RULES } from '../../rules/catalogue/requests.ts';
import { repositoryFiles, repositoryText } from './repository.ts';

const SOURCES = repositoryFiles()
  .filter((path) => /(?<!\.test)\.ts$/.test(path) && !/(^|\/)testing\//.test(path))
  .map((path) => ({ path, text: repositoryText(path) }));

function filesWith(text: string): string[] {
  return SOURCES.filter((source) => source.text.includes(text)).map(({ path }) => path);
}

test('the example of the page for contributors is all the code of its rule', () => {
  const [, section = ''] = repositoryText('docs/4-internals/contributing.md').split(
    /^## Adding a rule$/m,
  );
  const blocks = [...section.matchAll(/```ts\n(.*?)```/gs)].map(([, code = '']) => code);
  expect(blocks).toHaveLength(2);
  expect(blocks.flatMap(filesWith).sort()).toEqual(filesWith("'region.members'").sort());
});

test('every rule is declared in one place', async () => {
  const files = SOURCES.filter(({ path }) => /^rules\/catalogue\/(?!index)/.test(path));
  const modules: Record<string, object>[] = await Promise.all(
    files.map(({ path }) => import(`../../${path}`)),
  );
  const groups = modules.flatMap((module) => Object.values(module));
  const declared = groups.flatMap((group) => Object.keys(group)).filter(isRuleId);
  expect(declared.sort()).toEqual(idsOf(RULES).sort());
});

test('every rule of the cluster is reported somewhere, and counts its cases', () => {
  const code = SOURCES.filter(({ path }) => path.startsWith('cluster/'))
    .map(({ text }) => text)
    .join();
  const own = idsOf({ ...INVARIANTS, ...AUDIT_RULES, ...REQUEST_RULES }).filter(
    (id) => !hasSubRules(id),
  );
  const isReported = (id: string): boolean =>
    new RegExp(`(?<!(?:examined|skipped)\\[)'${id}'`).test(code);
  // A transient state is counted where it is noted.
  const isCounted = (id: string): boolean =>
    new RegExp(`examined(?:\\['${id}'\\]|\\.${id}\\+)|transient\\([^;]*rule: '${id}'`).test(code);
  expect(own.filter((id) => !isReported(id) || !isCounted(id))).toEqual([]);
});
