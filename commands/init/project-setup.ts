import { existsSync, readFileSync } from 'node:fs';
import { isAbsolute, normalize } from 'node:path';
import { ifPossible } from '../../base/if-possible.ts';
import { decodeText } from '../../runner/settings/decode-text.ts';

const INSTALL = 'npm install --save-dev ./wavetank-*.tgz';

/** Steps that the project in the current folder needs before the workflow can run. */
export function stepsBeforeCi(): string[] {
  const isBelowRoot = !existsSync('.git') && ['../.git', '../../.git'].some(existsSync);
  return [
    installationStep(),
    isBelowRoot && 'move .github to the root of the repository: GitHub looks nowhere else',
    ...stepsForStore(),
  ].filter((step) => typeof step === 'string');
}

export function stepsForStore(pattern = 'store/'): string[] {
  const isIgnored = /^\/?store\/?\s*$/m.test(textOf('.gitignore'));
  return isIgnored ? [] : [`add ${pattern} to .gitignore: runs are saved there`];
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
