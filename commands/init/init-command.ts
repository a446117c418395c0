import { readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { packageRoot } from '../../package-root.ts';
import { DEFAULT_CONFIG } from '../../runner/request/resolve.ts';
import { createFile } from '../../runner/store/create-file.ts';
import { EXIT } from '../../runner/store/exit-code.ts';
import { makeFolder } from '../../runner/store/make-folder.ts';
import { StoreError } from '../../runner/store/store-error.ts';
import { pasteable } from '../flags/pasteable.ts';
import { stepsBeforeCi } from './project-setup.ts';

/** The files to write, by their path in the project and in Wavetank's package. */
const FILES = [
  { path: DEFAULT_CONFIG, template: DEFAULT_CONFIG, content: 'the default settings' },
  {
    path: '.github/workflows/wavetank-nightly.yml',
    template: 'examples/nightly.yml',
    content:
      'a nightly soak, about 1,050 of the 2,000 free minutes a month of private repositories',
  },
] as const;

/** `wavetank init`: adds a configuration file and a nightly workflow to the current folder. */
export async function initCommand(): Promise<number> {
  for (const { path, template, content } of FILES) {
    StoreError.guard(path, () => makeFolder(dirname(path)));
    const line = createFile(path, readFileSync(join(packageRoot(), template), 'utf8'))
      ? `wrote ${path}: ${content}`
      : `kept ${path}: it already exists (compare it with ${join(packageRoot(), template)})`;
    process.stdout.write(`${line}\n`);
  }
  const steps = stepsBeforeCi().map((step) => `to do: ${step}\n`);
  process.stdout.write(`${steps.join('')}${pasteable('try it: npx wavetank soak --for 1m')}\n`);
  return EXIT.valid;
}
