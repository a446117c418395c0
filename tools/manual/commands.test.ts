import { existsSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { delimiter, join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test, vi } from 'vitest';
import { readArguments } from '../../commands/flags/arguments.ts';
import { packageRoot } from '../../package-root.ts';
import { parseFlag, parseSettings } from '../../runner/request/parse-flags.ts';
import { resolve } from '../../runner/request/resolve.ts';
import { parseConfig } from '../../runner/scenarios/config.ts';
import { topologyFor } from '../../runner/settings/options.ts';
import { readPlan } from '../../runner/settings/plan-file.ts';
import { RUN_TIME_RANGE } from '../../runner/soak/swarm-run-time.ts';
import { wavetankVersion } from '../../runner/store/version.ts';
import { FLAG_PARSERS } from '../../testing/advice/flag-parsers.ts';
import { wholeProgram } from '../../testing/commands/whole-program.ts';
import { repositoryText } from '../../testing/conventions/repository.ts';
import { membersOf } from './declarations.ts';
import { pages } from './pages.ts';
import { shellLines } from './shell-lines.ts';

const HELP = /^npx wavetank .*--help/;
/** Programs of others, with which a reader copies a file, reaches a server or starts one. */
const OTHERS = ['cp', 'mysql', 'redis-server', 'kubectl', 'tiup'];

const LINES = pages().flatMap(({ name, text }) =>
  shellLines(text).map((line) => ({ page: name, ...line })),
);

const folder = mkdtempSync(join(tmpdir(), 'wavetank-manual-'));
// The options of a local cluster depend on which binaries exist. None is started.
beforeAll(() => {
  for (const name of ['pd-server', 'tikv-server', 'tidb-server']) {
    writeFileSync(join(folder, name), '', { mode: 0o755 });
  }
  const { PATH } = process.env;
  vi.stubEnv('PATH', [folder, PATH].join(delimiter));
});
afterAll(() => {
  vi.unstubAllEnvs();
  rmSync(folder, { recursive: true });
});

describe('commands in the manual', () => {
  const own = LINES.filter(({ text }) => text.startsWith('npx wavetank ') && !HELP.test(text));

  test.each(own)('$page: $text is understood', async ({ text, words }) => {
    const end = words.indexOf('>');
    const { args } = readArguments(words.slice(2, end < 0 ? undefined : end).map(inClone));
    const called: (readonly unknown[])[] = [];
    wholeProgram((...call) => called.push(call)).parse(args, { from: 'user' });
    // A command gets its name, its arguments, its flags and the program.
    const [command, subject] = called[0] ?? [];
    const flags = called[0]?.at(-2);
    // A plan is a file that another command of the page writes.
    const { plan: _, runTime, ...rest } = flags as Record<string, string>;
    // A soak takes a range, and throws if it is given none.
    if (command === 'soak') parseFlag('run-time', RUN_TIME_RANGE, runTime);
    const settings = command === 'soak' || runTime === undefined ? rest : { ...rest, runTime };
    // The targets of a sweep are a list, and no setting of a run.
    const parseOwn = FLAG_PARSERS[String(command)];
    if (parseOwn !== undefined) expect(() => parseOwn(flags)).not.toThrow();
    else expect(parseSettings(settings)).toBeDefined();
    // Files of these names are written by the reader.
    if (text.includes('./my-')) return;
    // Wavetank starts no servers on Windows.
    if (process.platform === 'win32' && text.includes('--target local')) return;
    if (command === 'run')
      expect((await resolve(String(subject), settings)).options.seed).not.toBe('');
  });

  test('name examples where an installed copy has them', () => {
    const { files } = JSON.parse(repositoryText('package.json')) as { files: string[] };
    const paths = own.flatMap(({ text }) => text.match(/[\w/]*examples\/\S+/g) ?? []);
    expect(paths).not.toHaveLength(0);
    expect(files).toEqual(expect.arrayContaining(['docs', 'examples']));
    for (const path of paths) {
      expect(path).toMatch(/^node_modules\/wavetank\//);
      expect(existsSync(join(packageRoot(), inClone(path))), path).toBe(true);
    }
  });

  test('install the current version', () => {
    const tarballs = LINES.flatMap(({ text }) => text.match(/wavetank-\d\S*/g) ?? []);
    expect(new Set(tarballs)).toEqual(new Set([`wavetank-${wavetankVersion()}.tgz`]));
  });

  test('of other programs exist, with the files and scripts that they name', () => {
    const { scripts } = JSON.parse(repositoryText('package.json')) as {
      scripts: Record<string, string>;
    };
    const scenarios = membersOf('tools/bench/scenarios.ts', 'SCENARIOS').map(({ name }) => name);
    const problems = LINES.filter(({ words: [program = '', ...words] }) => {
      const [first = '', second = ''] = words;
      if (OTHERS.includes(program)) return false;
      if (program === 'npx' && first === 'wavetank') return false;
      if (program === 'npx' && first === 'vitest')
        return !existsSync(join(packageRoot(), words[2] ?? ''));
      if (program === 'npm' && ['ci', 'pack', 'install'].includes(first)) return false;
      if (program === 'npm') return scripts[first === 'run' ? second : first] === undefined;
      if (program === 'node') return words.slice(1).some((name) => !scenarios.includes(name));
      return true;
    });
    expect(problems.map(({ page, text }) => `${page}: ${text}`)).toEqual([]);
  });
});

describe('configuration in the manual', () => {
  // A list holds the steps of a job for GitHub, and the key `wavetank` a job for GitLab.
  const blocks = pages().flatMap(({ name, text }) =>
    [...text.matchAll(/^```yaml\n(?!- |wavetank:)(.*?)^```$/gms)].map(([, yaml = '']) => ({
      name,
      yaml,
    })),
  );

  test.each(blocks)('of $name is accepted', async ({ yaml }) => {
    const { options } = await resolve('ledger', { config: false });
    const read = yaml.startsWith('faults:')
      ? readPlan('plan.yaml', yaml, topologyFor(options), options.runTimeUs, options.seed)
      : parseConfig('harness.config.yaml', yaml);
    expect(Object.keys(read)).not.toEqual([]);
  });
});

function inClone(word: string): string {
  return word.replace('node_modules/wavetank/', '');
}
