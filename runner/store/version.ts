import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Versions } from '../../reports/model/run-report.ts';
import { packageRoot } from '../../reports/template.ts';

export function wavetankVersion(): string {
  const manifest: unknown = JSON.parse(readFileSync(join(packageRoot(), 'package.json'), 'utf8'));
  const { version } = manifest as { readonly version: string };
  return version;
}

/**
 * Counts the changes after which the same options give another run, and with it another hash. Runs
 * that were kept before it was written down have the first.
 */
export const TRACE_VERSION = 4;

/** Versions of this process: others may behave differently on the same seed. */
export function versions(): Versions {
  const { GITHUB_SHA: onGithub, CI_COMMIT_SHA: commit = onGithub } = process.env;
  return {
    wavetank: wavetankVersion(),
    node: process.version,
    trace: TRACE_VERSION,
    ...(commit === undefined ? {} : { commit }),
  };
}
