import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import ts from 'typescript';
import { expect, test } from 'vitest';
import { wavetankIn } from '../commands/command-line.ts';
import { temporaryFolder } from '../commands/temporary-folder.ts';
import { repositoryFiles, repositoryText } from '../conventions/repository.ts';
import { nodes, readSource } from '../conventions/rule.ts';
import { refusedAdviceIn } from './accepted-advice.ts';
import { takeChildOutputs } from './child-output.ts';

test.each([
  ['next: npx wavetank rerun last', /unknown command/],
  ['next: npx wavetank replay last --seed=1', /unknown option/],
  ['name the case first: wavetank run transfers', /unknown case/],
  ['node /opt/dist/cli.js run bank --nemesis=flood', /unknown nemesis/],
  ['npx wavetank run bank --verify-from=stale', /does not have this option/],
  ['npx wavetank soak --seeds=1..many', /--seeds: expected/],
  ['npx wavetank soak --for 10', /--for: expected/],
  ['npx wavetank replay /my runs/1', /too many arguments/],
  ['npx wavetank check', /missing required argument/],
  ['see: npx wavetank list things.', /unknown list/],
  ['(--tikv-replicas=65)', /from 1 to 64/],
  [JSON.stringify({ commands: ['npx wavetank shrink \'a "b"\' --jobs'] }), /argument missing/],
])('%s is refused', (text, reason) => {
  expect(refusedAdviceIn(text)).toEqual([expect.stringMatching(reason)]);
});

test.each([
  "npx wavetank run './my case.ts' '--plan=it'\\''s.yaml' --no-config",
  "(Did you mean npx wavetank run ledger?) Or 'quote' it.",
  'npx wavetank plan ledger --seed 7 > plan.yaml',
  'npx wavetank report ..',
  'npx wavetank reproduce 32624 --quick takes seconds',
  'use npx wavetank soak --for=1m, or npx wavetank run --help-all.',
  'npx wavetank run <case> --plan <this file>',
  'Usage: wavetank quota [options] <query.sql>',
  'wavetank: another wavetank is using it; warning: wavetank 9.9 started this soak',
  '--scale=1/3: expected a power of two',
  'set NODE_OPTIONS=--max-old-space-size=4096, use --target=processes:<file> or --run-time=1s..2s',
])('%s is accepted', (text) => {
  expect(refusedAdviceIn(text)).toEqual([]);
});

test('an error may quote the wrong flag that it was given', () => {
  expect(refusedAdviceIn('got --seed=x here', ['--seed', 'x'])).toEqual([]);
  expect(refusedAdviceIn('got --seed=x here', ['--seed', 'y'])).toHaveLength(1);
});

test('a command in the process of a test fails if it prints refused advice', async () => {
  const folder = temporaryFolder();
  writeFileSync(join(folder, 'a.yaml'), 'seed: try npx wavetank run --faster now\n');
  await expect(wavetankIn(folder, 'plan', '--config=a.yaml')).rejects.toThrow(
    "unknown option '--faster'",
  );
});

test('the output of a process is recorded for the check after each test', async () => {
  const script = join(temporaryFolder(), 'cli.js');
  writeFileSync(script, "console.log('npx wavetank run --faster'); process.stderr.write('npx w');");
  expect((await execa(process.execPath, [script])).stdout).toBe('npx wavetank run --faster');
  const texts = takeChildOutputs().map((child) => child.texts());
  expect(texts).toEqual([['npx wavetank run --faster\n', '']]);
});

test('advice that no test prints is accepted too, and only help spells out a command', () => {
  const product =
    /^(?:cases|checker|commands|extensions|nemesis|reports|rules|runner)\/.*(?<!\.test)\.tsx?$/;
  // Mocks print nothing to users, and an application's advice is for its own test runner.
  const exempt = /\/(?:testing|applications)\//;
  const problems = repositoryFiles()
    .filter((path) => !exempt.test(path))
    .filter((path) => product.test(path) && /wavetank |--[a-z-]+=/.test(repositoryText(path)))
    .flatMap((path) =>
      nodes(readSource(path, repositoryText(path))).flatMap((node) => {
        if (!ts.isStringLiteralLike(node) && !ts.isTemplateExpression(node)) return [];
        const text = ts.isTemplateExpression(node)
          ? [node.head, ...node.templateSpans.map(({ literal }) => literal)]
              .map((part) => part.text)
              .join('…')
          : node.text;
        if (path.startsWith('commands/help/')) return [];
        const spelled = text.includes('npx wavetank ') ? ['use formatCommand'] : [];
        return [...spelled, ...refusedAdviceIn(text)].map((problem) => `${path}: ${problem}`);
      }),
    );
  expect(problems).toEqual([]);
});
