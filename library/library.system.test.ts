import {
  cpSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { execa } from 'execa';
import { afterAll, beforeAll, describe, expect, inject, test } from 'vitest';
import { packageRoot } from '../package-root.ts';
import type { ShrinkReport } from '../reports/model/shrink-report.ts';
import { wavetankIn } from '../testing/commands/command-line.ts';

const ROOT = packageRoot();

/** A user's project with the packed tarball installed. */
let home = '';
beforeAll(async () => {
  home = mkdtempSync(join(tmpdir(), 'wavetank-library-'));
  const installed = join(home, 'node_modules', 'wavetank');
  mkdirSync(installed, { recursive: true });
  await execa('tar', ['xzf', inject('tarball'), '-C', installed, '--strip-components=1']);
  writeFileSync(join(home, 'package.json'), '{ "type": "module" }');
  cpSync(join(ROOT, 'examples', 'tickets.mjs'), join(home, 'tickets.mjs'));
});
afterAll(() => rmSync(home, { recursive: true, force: true }));

async function wavetank(...args: string[]) {
  const program = join(home, 'node_modules', 'wavetank', 'dist', 'bundle', 'cli.js');
  return execa(process.execPath, [program, ...args], { cwd: home, reject: false });
}

describe("a case in a user's project", () => {
  const flags = ['--run-time=2s', '--seed=7', '--concurrency=5', '--json', '--quiet'];

  test('runs from its file, and can be replayed', async () => {
    const { stdout, stderr } = await wavetank('run', './tickets.mjs', ...flags);
    expect(stderr).toBe('');
    const summary = JSON.parse(stdout) as { runDir: string; checks: { name: string }[] };
    expect(summary).toMatchObject({ verdict: 'valid', case: 'tickets', seed: '7' });
    expect(summary.checks.map(({ name }) => name)).toContain('tickets.drawn-once');
    expect(existsSync(join(home, summary.runDir, 'report.html'))).toBe(true);
    const again = await wavetank('replay', 'last', '--json', '--quiet');
    expect(JSON.parse(again.stdout)).toMatchObject({ same: true });
  });

  test('is invalid when its rule is violated, with the cause that the rule returned', async () => {
    const careless = readFileSync(join(home, 'tickets.mjs'), 'utf8').replace(' FOR UPDATE', '');
    writeFileSync(join(home, 'careless.mjs'), careless);
    const { stdout, exitCode } = await wavetankIn(home, 'run', './careless.mjs', ...flags);
    expect(exitCode).toBe(1);
    const cause = expect.stringMatching(/^number \d+ was drawn twice/);
    expect(JSON.parse(stdout)).toMatchObject({ verdict: 'invalid', cause });
  });

  test('that fails is shrunk to the few clients that the failure needs', async () => {
    const failing = readFileSync(join(home, 'tickets.mjs'), 'utf8').replace(' FOR UPDATE', '');
    writeFileSync(join(home, 'crowded.mjs'), failing);
    await wavetankIn(home, 'run', './crowded.mjs', '--run-time=1s', '--seed=7', '--quiet');
    const { stdout } = await wavetank('shrink', 'last', '--budget=1m', '--json', '--quiet');
    const { before, after } = JSON.parse(stdout) as ShrinkReport;
    expect(before.clients).toBe(20);
    expect(after.clients).toBeLessThan(10);
  });

  test('is rejected with its file name and the reason', async () => {
    writeFileSync(join(home, 'empty.mjs'), 'export default { name: "Empty" };');
    const { stderr, exitCode } = await wavetankIn(home, 'run', './empty.mjs');
    expect(stderr).toMatch(/empty\.mjs: wrong default export: "name" must be lower case/);
    expect(exitCode).toBe(2);
    const missing = await wavetankIn(home, 'run', './none.mjs');
    expect(missing.stderr).toBe('wavetank: no file ./none.mjs');
  });

  test('that throws is reported with the source location', async () => {
    const mistaken = readFileSync(join(home, 'tickets.mjs'), 'utf8').replace(
      'rows[0][0]',
      'row[0]',
    );
    writeFileSync(join(home, 'mistaken.mjs'), mistaken);
    const { stdout, exitCode } = await wavetankIn(home, 'run', './mistaken.mjs', ...flags);
    expect(exitCode).toBe(5);
    expect(stdout).toMatch(/row is not defined, at mistaken\.mjs:\d+:\d+/);
  });

  /** Arguments that run the example with extra code in `perform`, or at the top of the file. */
  const changed = (name: string, perform: string, before = '') => {
    const example = readFileSync(join(home, 'tickets.mjs'), 'utf8');
    const code = example.replace('async perform(session) {', `$&${perform}`);
    writeFileSync(join(home, name), `${before}${code}`);
    return ['run', `./${name}`, ...flags];
  };

  test.each([
    ['timer', 'await new Promise((go) => setTimeout(go, 5));', /"draw" waited for something other/],
    ['never', 'await new Promise(() => {});', /"draw" waited for something other .* SLEEP/],
    [
      'left',
      'session.execute("SELECT 1"); return 1;',
      /"draw" returned before its statement finished/,
    ],
  ])(
    'that awaits anything but its statements gets an error: %s',
    async (name, perform, message) => {
      const { stdout, exitCode } = await wavetankIn(home, ...changed(`${name}.mjs`, perform));
      expect(JSON.parse(stdout)).toMatchObject({ cause: expect.stringMatching(message) });
      expect(exitCode).toBe(5);
    },
  );

  test('with an unhandled rejection is reported with the source location', async () => {
    const stray =
      '(async () => { await session.execute("SELECT 1"); throw new Error("oops"); })();';
    const { stdout, exitCode } = await wavetank(...changed('stray.mjs', stray));
    expect(stdout).toMatch(/a promise was rejected but not awaited: oops, at stray\.mjs:\d+:\d+/);
    expect(exitCode).toBe(5);
  });

  test('with a syntax error is rejected with the line, also before a soak', async () => {
    const { stderr, exitCode } = await wavetank(...changed('typo.mjs', ') ('));
    expect(stderr).toMatch(/typo\.mjs: Unexpected token '\)', at typo\.mjs:\d+$/);
    expect(exitCode).toBe(2);
    const soak = await wavetank('soak', './typo.mjs', '--out=none');
    expect([soak.stderr, soak.exitCode]).toEqual([stderr, 2]);
    expect(existsSync(join(home, 'none'))).toBe(false);
  });

  test('may print, and have module state, which is reset for each seed', async () => {
    const odd = 'if (++draws % 7 === 3) await session.execute("SELECT 1"); console.log(draws);';
    const { stdout } = await wavetank(...changed('variable.mjs', odd, 'let draws = 0;'));
    expect(JSON.parse(stdout)).toMatchObject({ verdict: 'valid' });
    const short = [
      '--run-time=1s',
      '--nemesis=none',
      '--concurrency=5',
      '--jobs=1',
      '--check-determinism',
      '--json',
    ];
    const soak = await wavetank('soak', './variable.mjs', '--seeds=1..2', ...short);
    expect(JSON.parse(soak.stdout)).toMatchObject({ determinism: { compared: 2, mismatches: 0 } });
  });

  test('that is not deterministic gets a list of the usual causes', async () => {
    const random = 'if (Math.random() < 0.5) await session.execute("SELECT 1");';
    await wavetankIn(home, ...changed('random.mjs', random));
    const { stdout } = await wavetankIn(home, 'replay', 'last', '--quiet');
    expect(stdout).toMatch(/the case may use Date\.now\(\), Math\.random\(\) or a file instead/);
  });

  test('in TypeScript runs if Node supports that, and otherwise says what to do', async () => {
    writeFileSync(join(home, 'typed.ts'), readFileSync(join(home, 'tickets.mjs'), 'utf8'));
    const { stdout, stderr } = await wavetank('run', './typed.ts', ...flags);
    if ('typescript' in process.features && process.features.typescript !== false)
      expect(JSON.parse(stdout)).toMatchObject({ case: 'typed' });
    else
      expect(stderr).toMatch(/does not run TypeScript: use Node 22\.18 or newer, or give a \.js/);
  });
});

describe("a nemesis in a user's project", () => {
  const planned = (name: string, code: string) => {
    const generate = `generate({ startUs, topology }) { ${code} }`;
    writeFileSync(join(home, name), `export default { name: 'mine', summary: '', ${generate} };`);
    const flags = [`--nemesis=./${name}`, '--run-time=1s', '--json'];
    return wavetankIn(home, 'plan', './tickets.mjs', ...flags);
  };
  const untilUs = 'const untilUs = startUs + 1_000_000;';

  test('needs parameters only for faults that have some', async () => {
    const faults = `[{ atUs: startUs, untilUs, fault: 'kill', target: topology.nodes[0].name }]`;
    const { stdout } = await planned(
      'kill.mjs',
      `${untilUs} return { faults: ${faults}, untilUs }`,
    );
    expect(JSON.parse(stdout)).toMatchObject({ faults: [{ target: 'tidb-0', parameters: {} }] });
  });

  test.each([
    [
      'an unknown fault',
      `${untilUs} return { faults: [{ atUs: startUs, untilUs, fault: 'kil', target: 'pd-0' }], untilUs }`,
      /^wavetank: no plan: nemesis mine, kil of pd-0: unknown fault "kil", expected one of kill, /,
    ],
    [
      'an unknown node',
      `${untilUs} return { faults: [{ atUs: startUs, untilUs, fault: 'kill', target: 'pd-7' }], untilUs }`,
      /^wavetank: nemesis mine, kill of pd-7: no node "pd-7", expected one of tidb-0, /,
    ],
    [
      'no end',
      'return { faults: [] }',
      /^wavetank: no plan: nemesis mine takes no time: "untilUs"/,
    ],
    [
      'a mistake',
      'return { fault }',
      /^wavetank: no plan: fault is not defined, at a-mistake\.mjs:1:\d+/,
    ],
  ])('that has %s is rejected before the run', async (wrong, code, message) => {
    const { stderr, exitCode } = await planned(`${wrong.replaceAll(' ', '-')}.mjs`, code);
    expect(stderr).toMatch(message);
    expect(exitCode).toBe(2);
  });
});

test('the examples in the manual type-check against the package', async () => {
  const page = readFileSync(join(ROOT, 'docs', '3-reference', 'library.md'), 'utf8');
  const printed = [...page.matchAll(/^```ts\n(.*?)^```$/gms)].map(([, code = '']) => code);
  const linked = readFileSync(join(ROOT, 'examples', 'tickets.mjs'), 'utf8');
  const files = [linked, ...printed].map((code, i) => {
    writeFileSync(join(home, `example-${i}.ts`), code);
    return `example-${i}.ts`;
  });
  expect(files).toHaveLength(3);
  const compilerOptions = {
    noEmit: true,
    strict: true,
    module: 'nodenext',
    target: 'es2023',
    lib: ['es2023'],
    types: [],
  };
  // The package's types must need neither Node's nor the DOM's.
  writeFileSync(join(home, 'console.d.ts'), 'declare const console: { log(text: string): void };');
  files.push('console.d.ts');
  writeFileSync(join(home, 'tsconfig.json'), JSON.stringify({ compilerOptions, files }));
  const compiler = join(ROOT, 'node_modules', 'typescript', 'bin', 'tsc');
  const { stdout } = await execa(process.execPath, [compiler], { cwd: home, reject: false });
  expect(stdout).toBe('');
});

test('a program simulates a user-defined case under a user-defined nemesis', async () => {
  writeFileSync(
    join(home, 'program.mjs'),
    `import { defineNemesis, simulate } from 'wavetank';
     import tickets from './tickets.mjs';
     const nemesis = defineNemesis({
       name: 'nap',
       summary: 'one store pauses for 1 s',
       generate: ({ startUs }) => {
         const untilUs = startUs + 1_000_000;
         const nap = { atUs: startUs, untilUs, fault: 'pause', target: 'tikv-0', parameters: {} };
         return { faults: [nap], untilUs };
       },
     });
     const { verdict, plan, history } = await simulate({ case: tickets, nemesis: [nemesis], seed: 7, runTime: '2s' });
     console.log(JSON.stringify([verdict, plan.map(({ nemesis }) => nemesis), history.length > 10]));`,
  );
  const { stdout } = await execa(process.execPath, ['program.mjs'], { cwd: home });
  expect(JSON.parse(stdout)).toEqual(['valid', ['nap', 'nap'], true]);
});
