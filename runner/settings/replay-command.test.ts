import { resolve } from 'node:path';
import { expect, test } from 'vitest';
import { resolveOptions } from './options.ts';
import { replayCommand } from './replay-command.ts';

test('the command names the files of servers by absolute paths, and quotes words that a shell would split', () => {
  const target = "processes:anna's cluster.yaml";
  const options = resolveOptions('ledger', { target, passwordFile: 'secret' }, () => '7');
  const command = replayCommand({ ...options, plan: { faults: [] } }, 'my runs/plan.yaml');
  expect(command).toContain(` "--target=processes:${resolve("anna's cluster.yaml")}" `);
  expect(command).toContain(` --password-file=${resolve('secret')} `);
  expect(command).toMatch(/ "--plan=my runs\/plan\.yaml" --no-config$/);
});
