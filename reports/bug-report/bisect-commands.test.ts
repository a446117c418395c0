import { expect, test } from 'vitest';
import type { ContractFinding } from '../../checker/contract/finding.ts';
import type { FindingOrigin } from '../model/finding-origin.ts';
import { bisectCommands } from './bisect-commands.ts';

test('the merge commit of a pull request is fetched, and cannot be taken for a path', () => {
  const finding = { name: 'hang', scenario: {}, label: { name: 'regression' } } as ContractFinding;
  const build = { path: 'a', commit: 'abc', fetchFrom: 'https://example.com/db/tidb' };
  const origin = { builds: { build, base: { path: 'b', commit: 'def' } }, quotedFolder: 'run' };
  expect(bisectCommands(finding, origin as FindingOrigin)[0]).toMatch(
    /&& git fetch https:\/\/example.com\/db\/tidb abc && git bisect start abc def --$/,
  );
});
