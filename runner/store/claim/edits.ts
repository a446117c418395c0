/** Which of Wavetank's files a person may edit, and how an edit is recognised. */
import { createHash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { ifPossible } from '../../../base/if-possible.ts';

/** Bug reports with their scripts and programs. */
const BUG_REPORT = /\.(?:md|sql|java)$/;
/** Plans, configurations and summaries. Only programs read the checkpoints. */
const OTHER_TEXT = /(?:\.yaml|(?<!checkpoints)\.txt)$/;

export function isEditable(name: string): boolean {
  return !name.startsWith('server-data/') && (BUG_REPORT.test(name) || OTHER_TEXT.test(name));
}

/** Carriage returns do not count, because git and archivers convert line endings. */
export function checksumOf(content: string | Uint8Array): string {
  const text = Buffer.from(content).toString('latin1').replaceAll('\r', '');
  return createHash('sha256').update(text, 'latin1').digest('hex');
}

/** @param checksums those of everything that Wavetank has written to this path */
export function hasEdits(path: string, checksums: ReadonlySet<string>): boolean {
  // Up to 0.11.0 no checksum was recorded. A bug report is there to be edited, so it may have been.
  if (checksums.size === 0) return BUG_REPORT.test(path);
  return !checksums.has(ifPossible(() => checksumOf(readFileSync(path))) ?? '');
}

/** Where the new version of an edited file goes: `issue.new.md` for `issue.md`. */
export function newVersionOf(path: string): string {
  return path.replace(/\.\w+$/, '.new$&');
}
