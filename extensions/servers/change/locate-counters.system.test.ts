/** The counters of a running program that the installed Go has built. */
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { execa } from 'execa';
import { expect, onTestFinished, test } from 'vitest';
import { MissingProgram, systemProgram } from '../../../testing/programs/system-package.ts';
import type { LiveCounters } from '../process/live-counters.ts';
import type { Change } from './checkout.ts';
import { locateCounters } from './locate-counters.ts';
import { parseDiff, parseProfile } from './marked-diff.ts';

const MODULE = 'example.com/m';

/** It responds to each line of its input. The literal must not shift the index of `spill`. */
const SOURCE = `package main

import (
	"bufio"
	"fmt"
	"os"
)

func main() {
	respond := func(text string) { fmt.Println(text) }
	for input := bufio.NewScanner(os.Stdin); input.Scan(); {
		respond(spill(input.Text()))
	}
}

func spill(size string) string {
	if size == "large" {
		return "spilled"
	}
	return "kept"
}
`;

const CHANGE: Change = {
  module: MODULE,
  packages: [MODULE],
  diff: parseDiff(
    'diff --git \n+++ b/a.go\n@@ -18,3 +18,3 @@\n+\treturn "spilled"\n \t}\n+\treturn "kept"\n',
  ),
};

test('each request shows the changed lines that it has run, and they stay covered', async () => {
  if (process.platform !== 'linux') throw new MissingProgram('/proc: run this test on Linux');
  const go = systemProgram('go', 'golang-go');
  const env = { CGO_ENABLED: '1', CC: systemProgram('gcc', 'gcc') };
  const cwd = mkdtempSync(join(tmpdir(), 'wavetank-counters-'));
  onTestFinished(() => rmSync(cwd, { recursive: true }));
  const [binary, folder] = [join(cwd, 'server'), join(cwd, 'coverage')];
  mkdirSync(folder);
  writeFileSync(join(cwd, 'go.mod'), `module ${MODULE}\n\ngo 1.20\n`);
  writeFileSync(join(cwd, 'a.go'), SOURCE);
  await execa(go, ['build', '-cover', '-ldflags=-linkmode=external', '-o', binary], { cwd, env });

  const server = execa(binary, { env: { GOCOVERDIR: folder } });
  onTestFinished(() => void server.kill());
  const responses = server.iterable();
  const request = async (size: string): Promise<void> => {
    server.stdin.write(`${size}\n`);
    await responses.next();
  };
  await request('small');
  const counters = (await locateCounters(CHANGE, binary, folder, 120_000)) as LiveCounters;
  const take = () => counters.take(server.pid as number);
  expect([take(), take()]).toEqual([['a.go:20'], []]);
  await request('large');
  expect(take()).toEqual(['a.go:18']);
  await request('large');
  expect(take()).toEqual(['a.go:18']);
  expect([...counters.ran].map(({ line }) => line)).toEqual(['a.go:20', 'a.go:18']);
  const otherProgram = execa('sleep', ['60'], { reject: false });
  expect([otherProgram.pid as number, process.pid].map((pid) => counters.take(pid))).toEqual([
    undefined,
    undefined,
  ]);
  otherProgram.kill();

  server.stdin.end();
  await server;
  await execa(go, ['tool', 'covdata', 'textfmt', `-i=${folder}`, '-o=profile'], { cwd });
  const blocks = parseProfile(readFileSync(join(cwd, 'profile'), 'utf8')).get(`${MODULE}/a.go`);
  expect(blocks?.filter(({ from }) => from >= 16).map(({ hasRun }) => hasRun)).toEqual([
    true,
    true,
    true,
  ]);
});
