import { expect, test } from 'vitest';
import { resolveOptions } from '../../runner/settings/options.ts';
import type { Settings } from '../../runner/settings/settings.ts';
import { ISSUE_RUN, noteOnIssueCommand } from './issue-32624.ts';

function noteOn(settings: Settings): string | undefined {
  return noteOnIssueCommand(resolveOptions('ledger', settings, () => '1'));
}

test("the issue's command says which version runs, unless it is the issue's", () => {
  expect(noteOn(ISSUE_RUN)).toMatch(/on TiDB v8\.5\.0\. .* add --tidb-version=v5\.5\.0-nightly/);
  expect(noteOn({ ...ISSUE_RUN, profile: 'v5.5.0-nightly' })).toBeUndefined();
  expect(noteOn({})).toBeUndefined();
});
