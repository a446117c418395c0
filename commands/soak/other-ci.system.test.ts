/** The jobs for GitLab and Jenkins in the guide, with the variables that those systems set. */

import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { expect, test } from 'vitest';
import { parse } from 'yaml';
import { packageRoot } from '../../package-root.ts';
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
