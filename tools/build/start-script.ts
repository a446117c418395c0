import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { packageRoot } from '../../package-root.ts';

/** The arguments that `npm start` gives to `wavetank`. */
export function startArguments(): string {
  const { scripts } = JSON.parse(readFileSync(join(packageRoot(), 'package.json'), 'utf8'));
  return String(scripts.start).replace(/^.*?wavetank /, '');
}
