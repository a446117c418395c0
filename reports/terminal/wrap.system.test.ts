import { execFileSync } from 'node:child_process';
import { expect, test } from 'vitest';
import { wrapCommand } from './wrap.ts';

test('a wrapped command fits the width, and a shell reads the same words from it', () => {
  const command =
    "echo run --seed=1 --nemesis=loss,delay,random_kill,storm '--out=a, b' --no-config";
  const wrapped = wrapCommand(command, 28);
  expect(wrapped.split('\n').filter((line) => line.length > 28)).toEqual([]);
  const output = (text: string) => execFileSync('sh', ['-c', text], { encoding: 'utf8' });
  expect(output(wrapped)).toBe(output(command));
});
