import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { resolveOptions } from '../../../runner/settings/options.ts';
import { temporaryFolder } from '../../../testing/commands/temporary-folder.ts';
import { rankOf, scriptsOfRun } from './scripts-of-run.ts';

test('scripts that a change touches come first, then its namesakes, then those of the executor', () => {
  const changed = ['tests/integrationtest/r/ddl/db.result', 'pkg/executor/window.go'];
  const names = ['ddl/db', 'executor/window', 'executor/insert', 'planner/core/plan'];
  const ranks = names.map((name) => rankOf(`tests/integrationtest/t/${name}.test`, changed));
  expect(ranks).toEqual([0, 1, 2, 3]);
});

test('scripts are refused on an existing server', () => {
  const path = join(temporaryFolder(), 'a.sql');
  writeFileSync(path, 'DROP DATABASE shop;');
  const settings = { target: 'mysql://root@127.0.0.1:1', scripts: [path] };
  const options = resolveOptions('memory', settings, () => '1');
  expect(() => scriptsOfRun(options, false, () => undefined)).toThrow(
    /only on servers that Wavetank starts/,
  );
});
