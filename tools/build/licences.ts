import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';

const PACKAGE = /^(.*node_modules\/(?:@[^/]+\/)?[^/]+)\//;
const LICENCE = /^(licen[cs]e|copying|notice)/i;
/** The collation tables are derived from Unicode's data files. */
const COLLATIONS = 'cluster/shared/collations/';

/**
 * The licence notices of all third-party code and data in a bundle, as one text. The licences
 * require them in every copy.
 *
 * @param inputs source files of the bundle, relative to `root` and with `/`
 */
export function licenceNotices(root: string, inputs: readonly string[]): string {
  const folders = new Set(inputs.flatMap((file) => PACKAGE.exec(file)?.[1] ?? []));
  const notices = [...folders].sort().map((folder) => noticeOf(join(root, folder)));
  if (inputs.some((file) => file.startsWith(COLLATIONS))) {
    notices.push(readFileSync(join(root, COLLATIONS, 'unicode-licence.txt'), 'utf8'));
  }
  return notices.map((text) => `${'='.repeat(80)}\n${text}`).join('\n');
}

function noticeOf(folder: string): string {
  type Manifest = Readonly<{ name: string; version: string; license?: string }>;
  const manifest: Manifest = JSON.parse(readFileSync(join(folder, 'package.json'), 'utf8'));
  const { name, version, license = 'see below' } = manifest;
  const texts = readdirSync(folder)
    .filter((file) => LICENCE.test(file))
    .map((file) => readFileSync(join(folder, file), 'utf8').trim());
  return `${name} ${version}, licence: ${license}\n\n${texts.join('\n\n')}\n`;
}
