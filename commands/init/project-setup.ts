import { spawnSync } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import { isAbsolute, normalize } from 'node:path';
import { ifPossible } from '../../base/if-possible.ts';
import { decodeText } from '../../runner/settings/decode-text.ts';
import { DEFAULTS } from '../../runner/settings/defaults.ts';

const INSTALL = 'npm install --save-dev ./wavetank-*.tgz';

/** Steps that the project in the current folder needs before the workflow can run. */
export function stepsBeforeCi(out: string): string[] {
  const isBelowRoot = !existsSync('.git') && ['../.git', '../../.git'].some(existsSync);
  return [
    installationStep(),
    isBelowRoot && 'move .github to the root of the repository: GitHub looks nowhere else',
    ...stepsForStore(out),
  ].filter((step) => typeof step === 'string');
}

/** @param prefix `/` to ignore the folder only at the root */
export function stepsForStore(out: string, prefix = ''): string[] {
  const lines = textOf('.gitignore').split('\n');
  const isIgnored = lines.some((line) => line.trim().replace(/^\/|\/$/g, '') === out);
  return isIgnored ? [] : [`add ${prefix}${out}/ to .gitignore: runs are saved there`];
}

/** Some projects, such as TiDB up to v7.1, have source code in a folder of the default name. */
export function resultsFolder(): string {
  return git('ls-files', '--', DEFAULTS.out) === '' ? DEFAULTS.out : 'wavetank-results';
}

export function stepsForSchedule(): string[] {
  const branch = git('branch', '--show-current');
  const usual = git('symbolic-ref', '--short', 'refs/remotes/origin/HEAD').replace('origin/', '');
  const isDefault = usual === '' ? ['', 'main', 'master'].includes(branch) : usual === branch;
  const step = `GitHub runs a schedule only on the default branch: merge the workflow there, or make ${branch} the default`;
  return isDefault || branch === '' ? [] : [step];
}

/** The output of a command of Git; empty if it fails. */
export function git(...args: readonly string[]): string {
  const { status, stdout } = spawnSync('git', args, { encoding: 'utf8' });
  return status === 0 ? stdout.trim() : '';
}

/** The workflow installs Wavetank with `npm ci`, from a checkout that has nothing beside it. */
function installationStep(): string | undefined {
  const source = sourceOfWavetank();
  if (source === undefined) {
    return `the workflow needs Wavetank in package.json: copy its tarball here, then: ${INSTALL}`;
  }
  const file = /^(?:file|link):(.*)/.exec(source)?.[1];
  if (file !== undefined && (isAbsolute(file) || normalize(file).startsWith('..'))) {
    return `CI cannot install Wavetank from outside the project: copy its tarball here, then: ${INSTALL}`;
  }
  if (!['package-lock.json', 'npm-shrinkwrap.json'].some(existsSync)) {
    return 'the workflow runs npm ci: run npm install for a lock file, or change that step';
  }
  return file === undefined ? undefined : "commit Wavetank's tarball: CI installs it from there";
}

function sourceOfWavetank(): string | undefined {
  const { dependencies, devDependencies } =
    ifPossible(() => JSON.parse(textOf('package.json'))) ?? {};
  const source: unknown = devDependencies?.wavetank ?? dependencies?.wavetank;
  return typeof source === 'string' ? source : undefined;
}

/** Without a byte order mark; empty if the file cannot be read. */
export function textOf(path: string): string {
  return ifPossible(() => decodeText(readFileSync(path))) ?? '';
}
