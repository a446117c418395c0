import { cpSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { execa } from 'execa';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { PROGRAM } from '../../testing/commands/program.ts';

const PLAN = 'faults:\n  - { at: 1s, until: 2s, fault: pause, target: tikv-0 }\n';
const CONFIG = 'run-time: 4s\ncluster: { tidb: 1 }\nledger: { accounts: 2, concurrency: 1 }\n';
const MISLEADING = 'run-time: 9s\npreset: hot\ncluster: { tikv: 5 }\nnemesis: [loss]\nout: ""\n';

let folder = '';
beforeAll(() => {
  folder = mkdtempSync(join(tmpdir(), "wavetank's $HOME "));
  for (const name of ['here', 'there']) mkdirSync(join(folder, name));
  writeFileSync(join(folder, 'here', 'harness.config.yaml'), CONFIG);
  writeFileSync(join(folder, 'here', 'my plan.yaml'), PLAN);
  writeFileSync(join(folder, 'there', 'harness.config.yaml'), MISLEADING);
});
afterAll(() => rmSync(folder, { recursive: true }));

test('the printed command gives the same run in a checkout with other settings', async () => {
  const node = [process.execPath, PROGRAM];
  const args = ['run', '--plan', 'my plan.yaml', '--quiet', '--verbose'];
  const first = await execa({ cwd: join(folder, 'here') })`${node} ${args}`;
  const [, command = ''] = /^Run it in this project: (.*)$/m.exec(first.stdout) ?? [];
  cpSync(join(folder, 'here', 'store'), join(folder, 'there', 'store'), { recursive: true });
  const again = await execa(`${command} --quiet --verbose`, {
    shell: true,
    cwd: join(folder, 'there'),
  });
  const hashOf = (text: string) => /\(hash (\w+)\)/.exec(text)?.[1];
  expect(hashOf(first.stdout)).toMatch(/^\w{16}$/);
  expect(hashOf(again.stdout)).toBe(hashOf(first.stdout));
});
