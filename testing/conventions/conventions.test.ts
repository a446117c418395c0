/** The convention rules find planted violations, and accept code that only looks similar. */

import { describe, expect, test } from 'vitest';
import { isCore, orderBan, platformBan, promiseBan } from './bans.ts';
import { onlyOwnFilesChange } from './file-changes.ts';
import { lastingState, noNestedGenerator } from './lasting-state.ts';
import { missingPaths } from './missing-paths.ts';
import { everyTestRuns, nothingUnfinished } from './plain-code.ts';
import { repositoryFiles } from './repository.ts';
import { type Convention, readSource } from './rule.ts';
import { fileSize, functionSize } from './size.ts';
import { oneSqlReader } from './sql-patterns.ts';
import { viewsDoNotCount } from './views-do-not-count.ts';

/** The lines of `text` that break the rule. */
function lines(rule: Convention, text: string, path = 'cluster/tikv/planted.ts'): number[] {
  expect(rule.applies(path)).toBe(true);
  return rule.check(readSource(path, text)).map(({ line }) => line);
}

const body = (count: number): string => '  step();\n'.repeat(count);

describe('size', () => {
  test('a function of 70 lines passes, one of 71 does not, of any kind', () => {
    expect(lines(functionSize, `function f() {\n${body(68)}}\n`)).toEqual([]);
    expect(lines(functionSize, `function f() {\n${body(69)}}\n`)).toEqual([1]);
    expect(lines(functionSize, `class A {\n  f() {\n${body(69)}}\n}\n`)).toEqual([2]);
    expect(lines(functionSize, `const f = () => {\n${body(69)}};\n`)).toEqual([1]);
  });

  test('the callback of describe is a heading and may be long', () => {
    expect(lines(functionSize, `describe('a', () => {\n${body(90)}});\n`)).toEqual([]);
    expect(lines(functionSize, `test('a', () => {\n${body(90)}});\n`)).toEqual([1]);
  });

  test('a file has at most 800 lines, not counting its opening comment', () => {
    expect(lines(fileSize, body(800))).toEqual([]);
    expect(lines(fileSize, body(801))).toEqual([1]);
    expect(lines(fileSize, `/**\n * Why.\n */\n${body(800)}`)).toEqual([]);
    expect(fileSize.applies('cluster/a.test.ts')).toBe(false);
  });
});

test('a generator is a function of its module or a method of a class', () => {
  expect(lines(noNestedGenerator, 'function* f() { yield* g(); }\nclass A { *f() {} }')).toEqual(
    [],
  );
  expect(lines(noNestedGenerator, 'function f() {\nfunction* g() {} }')).toEqual([2]);
  expect(lines(noNestedGenerator, 'const f = () =>\n({ *g() {} });')).toEqual([2]);
});

describe('state that outlives a run', () => {
  test.each([
    'let next = 0;\nfunction id() { return next++; }',
    'const seen = new Set();\nfunction see(x) { seen.add(x); }',
    'const all = [];\nfunction keep(x) { all[0] = x; }',
    'let last = 0;\nclass A { f() { last = 1; } }',
    'class A {\nstatic count = 0; }',
  ])('%s is found', (code) => {
    expect(lines(lastingState, code)).toEqual([2]);
  });

  test.each([
    'const table = new Map();\ntable.set(1, 2);',
    'const ofRun = new WeakMap();\nfunction f(run) { ofRun.set(run, 1); }',
    'function f() { const own = []; own.push(1); }',
    'class A { static readonly LIMIT = 3; count = 0; f() { this.count++; } }',
  ])('%s is accepted', (code) => {
    expect(lines(lastingState, code)).toEqual([]);
  });
});

describe('bans in the core', () => {
  test('the core is cluster, nemesis, checker and cases, without the protocol and tests', () => {
    expect(
      ['cluster/a.ts', 'cases/ledger/ledger.ts', 'nemesis/a.ts', 'checker/a.ts'].every(isCore),
    ).toBe(true);
    expect(['cluster/wire/a.ts', 'runner/a.ts', 'cases/a.test.ts']).not.toSatisfy(
      (paths: string[]) => paths.some(isCore),
    );
  });

  test.each([
    ['const t = Date.now();', 'scheduler'],
    ['const t = new Date();', 'scheduler'],
    ['performance.now();', 'scheduler'],
    ['setTimeout(f, 1);', 'cluster/sim/task.ts'],
    ['Math.random();', 'cluster/sim/rng.ts'],
    ['crypto.getRandomValues(a);', 'cluster/sim/rng.ts'],
    ['a.localeCompare(b);', 'explicit comparator'],
    ['(1).toLocaleString();', 'explicit formatting'],
    ['new Intl.Collator();', 'explicit formatting'],
    ['process.env;', 'the runner'],
    ['Math.log(2);', 'integers'],
    ['console.log(1);', 'cluster/shared/log.ts'],
    ['use({ Date });', 'scheduler'],
    ['let t: Date | undefined;', 'scheduler'],
  ])('%s is found, and its replacement is named', (code, instead) => {
    const [offence] = platformBan.check(readSource('cluster/a.ts', `\n${code}\n`));
    expect(offence?.line).toBe(2);
    expect(offence?.message).toContain(instead);
  });

  test('a member, literal, comment or local name is not mistaken for a banned global', () => {
    const innocent = `
      // Date.now() is banned, and so is process.env
      import { process } from './process.ts';
      const { Date: day, now } = { Date: 'Date', now: process.now };
      type Kind = 'Date';
      interface Column { Date: number; performance(): void }
      column.Date; value.crypto; Math.floor(1); Math.max(1, 2); Math.imul(3, 4);`;
    expect(lines(platformBan, innocent)).toEqual([]);
  });

  test('for … in, inexact powers and sorting without a comparator are found', () => {
    const code = [
      'for (const k in o) f(k);',
      'a = b ** c;',
      'a **= 2;',
      'names.sort();',
      'f(2 ** n);',
    ];
    const fine = ['a = 10n ** b;', 'names.sort(byName);', 'sort();', 'for (const k of o) f(k);'];
    expect(lines(orderBan, [...code, ...fine].join('\n'))).toEqual([1, 2, 3, 4]);
  });

  test('promises are found inside a module, but allowed at the surface of the cluster', () => {
    expect(lines(promiseBan, 'async function f() {\n  await g();\n}\nPromise.all([]);')).toEqual([
      1, 2, 4,
    ]);
    expect(promiseBan.applies('cluster/client.ts')).toBe(false);
    expect(promiseBan.applies('cases/ledger/ledger.ts')).toBe(false);
    expect(promiseBan.applies('checker/ledger/ledger.ts')).toBe(true);
  });
});

describe('plain code', () => {
  test('markers of unfinished work are found in all kinds of comments, and only there', () => {
    const mark = 'TO' + 'DO';
    const code = [`// ${mark}: x`, `/** ${mark} */`, `f(); // ${mark}`, `f('${mark}');`];
    expect(lines(nothingUnfinished, `${code.join('\n')}\n{ /* ${mark} */ }`)).toEqual([1, 2, 3, 5]);
    expect(lines(nothingUnfinished, `f(); // last ${mark}`)).toEqual([1]);
  });

  test('a focused or skipped test is found', () => {
    const left = ['test.only', 'it.skip', 'describe.only', 'test.concurrent.skip', 'it.todo'];
    const code = left.map((call) => `${call}('a', f);`).join('\n');
    expect(lines(everyTestRuns, code, 'a.test.ts')).toEqual([1, 2, 3, 4, 5]);
    expect(lines(everyTestRuns, "test.each([1])('a', f); options.only;", 'a.test.ts')).toEqual([]);
    expect(lines(everyTestRuns, "test('a', ({ skip }) => skip());", 'a.test.ts')).toEqual([1]);
  });
});

describe('documentation', () => {
  test('a path that does not exist is found, relative to the root or to any folder', () => {
    const files = ['cli.ts', 'cluster/sim/rng.ts', 'cases/ledger/ledger.ts', 'README.md'];
    const text = [
      '`cli.ts`, `cluster/sim/`, sim/rng.ts, `rng.ts`: all there, as are cases/ and README.md.',
      '`cluster/raft/` is not, nor is `run.ts`,',
      'nor sim/task.ts. dist/cli.js, store/x/y.json, cases/*.ts and and/or are no claims,',
      'nor is https://example.org/cluster/none.ts.',
    ].join('\n');
    const found = missingPaths(readSource('README.md', text), files);
    expect(found.map(({ line, message }) => `${line} ${message}`)).toEqual([
      '2 cluster/raft does not exist',
      '2 run.ts does not exist',
      '3 sim/task.ts does not exist',
    ]);
  });
});

test("the repository's files are listed, without installed or built ones", () => {
  const files = repositoryFiles();
  expect(files).toContain('package.json');
  expect(files).toContain('cluster/sim/rng.ts');
  expect(files.filter((path) => /node_modules|dist\//.test(path))).toEqual([]);
});

test('a function that changes an existing file is found, unless the file must be new', () => {
  const planted = [
    "import fs, { openSync, readFileSync, rmSync as drop, createWriteStream } from 'node:fs';",
    "import { writeFile } from 'node:fs/promises';",
    "fs.renameSync(a, b); list.rename(a); openSync(a, 'r'); openSync(a, 'a+');",
    "openSync(a, 'w');",
    'createWriteStream(a);',
    "createWriteStream(a, { flags: 'wx' });",
  ];
  expect(lines(onlyOwnFilesChange, planted.join('\n'), 'commands/a.ts')).toEqual([1, 2, 3, 4, 5]);
  expect(onlyOwnFilesChange.applies('runner/store/claim/own-files.ts')).toBe(false);
});

test('a pattern that classifies or lexes SQL is found, and a similar one for other text is not', () => {
  const planted = [
    String.raw`const a = /^\s*select\b/i;`,
    String.raw`const b = /\b(?:INSERT|UPDATE)\b/;`,
    String.raw`const c = /'(?:[^'\\]|\\.)*'/;`,
    "const d = new RegExp('^(?:begin)');",
    'const e = /^settings|^user-/;',
    "const f = /'[^']*'/;",
  ];
  expect(lines(oneSqlReader, planted.join('\n'), 'checker/planted.ts')).toEqual([1, 2, 3, 4]);
  expect(oneSqlReader.applies('base/sql-text/lexer.ts')).toBe(false);
});

test('a view that counts is found, and one that states a figure is not', () => {
  const planted = [
    "import { totalOf } from '../../checker/counters.ts';",
    'const a = countersOf(summary).memory.breaches.total;',
    'const { money } = summary.counters;',
    'const b = report.summary.memory?.actions;',
    "const c = state('transfers', countersOf(summary));",
    'const { size } = countersOf(summary);',
    "import type { Counters } from '../../checker/counters.ts';",
  ];
  expect(lines(viewsDoNotCount, planted.join('\n'), 'reports/page/a.tsx')).toEqual([1, 2, 3, 4]);
});
