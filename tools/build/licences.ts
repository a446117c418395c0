import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';

const PACKAGE = /^(.*node_modules\/(?:@[^/]+\/)?[^/]+)\//;
const LICENCE = /^((un)?licen[cs]e|copying|(third.?party.?)?notice)/i;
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
  const notices = [...folders].sort().map((folder) => noticeOf(root, join(root, folder)));
  if (inputs.some((file) => file.startsWith(COLLATIONS))) {
    notices.push(readFileSync(join(root, COLLATIONS, 'unicode-licence.txt'), 'utf8'));
  }
  return notices.map((text) => `${'='.repeat(80)}\n${text}`).join('\n');
}

function noticeOf(root: string, folder: string): string {
  type Manifest = Readonly<{ name: string; version: string; license?: string }>;
  const manifest: Manifest = JSON.parse(readFileSync(join(folder, 'package.json'), 'utf8'));
  const { name, version, license = 'see below' } = manifest;
  const own = readdirSync(folder).filter((file) => LICENCE.test(file));
  const paths = own.length > 0 ? own.map((file) => join(folder, file)) : [suppliedText(root, name)];
  const texts = paths.map((path) => readFileSync(path, 'utf8').trim());
  return `${name} ${version}, licence: ${license}\n\n${texts.join('\n\n')}\n`;
}

/** The path of our copy of a licence that its package was published without. */
function suppliedText(root: string, name: string): string {
  const path = join(root, 'tools', 'build', 'licence-texts', `${name}.txt`);
  if (!existsSync(path)) throw new Error(`${name} has no licence text: add it as ${path}`);
  return path;
}
