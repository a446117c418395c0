/** The jobs for GitLab and Jenkins in the guide, with the variables that those systems set. */

import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { expect, test } from 'vitest';
import { parse } from 'yaml';
import { packageRoot } from '../../package-root.ts';
import { SoakFolder } from '../../runner/soak/folder/soak-folder.ts';
import { PROGRAM } from '../../testing/commands/program.ts';
import { temporaryFolder } from '../../testing/commands/temporary-folder.ts';

const GUIDE = readFileSync(join(packageRoot(), 'docs/1-guides/soak-in-ci.md'), 'utf8');

function blockOf(start: string): string {
  return GUIDE.slice(GUIDE.indexOf(start)).split('\n```')[0] ?? '';
}

const { script, artifacts } = parse(blockOf('wavetank:\n  image:')).wavetank;
const jenkins = blockOf('pipeline {');

const JOBS = [
  ['CI_PIPELINE_IID', script.at(-1), artifacts.reports.junit],
  ['BUILD_NUMBER', /sh '(npx.*)'/.exec(jenkins)?.[1], /junit "(.*)"/.exec(jenkins)?.[1]],
];

test.each(JOBS)(
  'a job that has %s gets new seeds, and can be retried',
  async (name, line, junit) => {
    const cwd = temporaryFolder();
    const config = 'scenarios:\n  one: { case: register, run-time: 10ms, nemesis: none }\n';
    writeFileSync(join(cwd, 'harness.config.yaml'), config);
    const command = line.replace('npx wavetank', `'${process.execPath}' '${PROGRAM}'`);
    for (const build of ['7', '7', '8']) {
      await execa('sh', ['-c', command], { cwd, env: { GITHUB_RUN_NUMBER: '', [name]: build } });
      const report = join(cwd, junit.replace(/\$\{?[\w.]+\}?/, build));
      expect(readFileSync(report, 'utf8')).toContain(`seed ${build}000000`);
    }
    expect(existsSync(join(cwd, 'store/soak/night-7-attempt-1/junit.xml'))).toBe(true);
  },
);

/** Runs a soak into one folder under each of these variables, and under no others. */
async function soakTwice(...environments: Record<string, string>[]) {
  const cwd = temporaryFolder();
  const line = 'soak register --for=1s --run-time=1s --nemesis=none --jobs=1 --folder=night';
  let stderr = '';
  for (const env of environments) {
    const options = { cwd, env, extendEnv: false };
    ({ stderr } = await execa(process.execPath, [PROGRAM, ...line.split(' ')], options));
  }
  const recordOf = (name: string) => SoakFolder.open(join(cwd, name)).record;
  return { first: recordOf('night-attempt-1'), second: recordOf('night'), stderr };
}

test('outside CI, a finished soak in --folder runs again with its seeds', async () => {
  const { first, second } = await soakTwice({}, {});
  expect(second.seeds).toBe(first.seeds);
});

test('a restarted Jenkins build says that it has other seeds, and records its commit', async () => {
  const builds = ['7', '8'].map((number) => ({
    BUILD_NUMBER: number,
    BUILD_TAG: `jenkins-night-${number}`,
    GIT_COMMIT: 'c0ffee',
  }));
  const { first, second, stderr } = await soakTwice(...builds);
  expect([first.seeds, second.seeds]).toEqual(['7000000..', '8000000..']);
  expect(second.versions).toMatchObject({ commit: 'c0ffee', ciRun: 'jenkins-night-8' });
  expect(stderr).toMatch(/restarted Jenkins build.*other seeds/);
});
