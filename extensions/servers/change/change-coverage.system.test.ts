/** The coverage of a change from the command line, with a real git and mocks of TiDB and Go. */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { execaSync } from 'execa';
import { expect, test } from 'vitest';
import { rowsOfRun } from '../../../reports/summary/run-rows.ts';
import { systemProgram } from '../../../testing/programs/system-package.ts';
import { LocalMachine } from '../testing/local-machine.ts';

const SOURCE = 'package m\n\nfunc spill() {\n\tstart()\n}\n\nfunc close() {\n\tstop()\n}\n';

/** @param counts of the two functions; undefined for a build without coverage */
async function runWith(counts: readonly [number, number] | undefined) {
  const machine = new LocalMachine('mock-tidb');
  const { folder: cwd } = machine;
  const git = (...words: string[]): string =>
    execaSync(
      systemProgram('git', 'git'),
      ['-c', 'user.name=test', '-c', 'user.email=test@example.com', ...words],
      { cwd },
    ).stdout;
  writeFileSync(join(cwd, 'go.mod'), 'module example.com/m\n');
  writeFileSync(join(cwd, 'a.go'), SOURCE);
  git('init');
  git('add', 'go.mod', 'a.go');
  git('commit', '--message=base');
  writeFileSync(join(cwd, 'a.go'), SOURCE.replace('start', 'consume').replace('stop', 'release'));
  const mock = `export MOCK_COMMIT=${git('rev-parse', 'HEAD')}\n${readFileSync(join(cwd, 'bin', 'tidb-server'), 'utf8')}`;
  const profile = `example.com/m/a.go:3.14,5.2 1 ${counts?.[0]}\nexample.com/m/a.go:7.14,9.2 1 ${counts?.[1]}`;
  machine.install('base', mock);
  machine.install('tidb-server', `export MOCK_COVERAGE='${counts ? profile : ''}'\n${mock}`);
  // tool covdata textfmt -i=<folder> -o=<file>
  machine.install('go', 'cat "$(echo "$4" | cut -c4-)"/covcounters.* > "$(echo "$5" | cut -c4-)"');
  const flags = ['--search=basic', '--run-time=5s', '--jobs=1', '--base=bin/base'];
  const report = await machine.run('memory', ...flags).report();
  expect(machine.leftovers()).toEqual([]);
  return { report, lines: rowsOfRun(report).find(({ name }) => name === 'change')?.lines };
}

test('the result lists the changed lines that did not run, and the report has the diff', async () => {
  const { report, lines } = await runWith([1, 0]);
  expect(report.summary.base?.answer).toMatch(/^no regression/);
  expect(lines).toEqual([
    '1 of 2 changed lines ran',
    expect.stringMatching(/^the search was not aimed at them: /),
    'did not run: a.go:8',
  ]);
  expect(report.change?.[0]?.lines).toContainEqual({
    text: '+\trelease()',
    number: 8,
    mark: 'missed',
  });
});

test('if none of them ran, the first line says so instead of "no regression"', async () => {
  const { report } = await runWith([0, 0]);
  expect(report.summary.base?.answer).toMatch(/^none of the changed code ran/);
  expect(report.summary.base?.answer).not.toContain('no regression');
});

test('without coverage, one line says how to get it', async () => {
  expect((await runWith(undefined)).lines).toEqual([expect.stringContaining('GOFLAGS=-cover')]);
});
