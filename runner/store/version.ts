import { readFileSync } from 'node:fs';
import { availableParallelism, cpus, totalmem } from 'node:os';
import { join } from 'node:path';
import { counted } from '../../base/counted.ts';
import { packageRoot } from '../../package-root.ts';
import type { Versions } from '../../reports/model/run-report.ts';

export function wavetankVersion(): string {
  const manifest: unknown = JSON.parse(readFileSync(join(packageRoot(), 'package.json'), 'utf8'));
  const { version } = manifest as { readonly version: string };
  return version;
}

/**
 * Incremented by each release in which the same options give a different trace. Runs saved
 * without a trace version have version 1.
 */
export const TRACE_VERSION = 13;

/** The versions of this process, which are saved with each run. */
export function versions(): Versions {
  // These are the variables of GitLab, GitHub Actions and Jenkins.
  const commit = firstSet('CI_COMMIT_SHA', 'GITHUB_SHA', 'GIT_COMMIT');
  const ciRun = firstSet('CI_PIPELINE_ID', 'GITHUB_RUN_ID', 'BUILD_TAG');
  return {
    wavetank: wavetankVersion(),
    node: process.version,
    trace: TRACE_VERSION,
    ...(commit === undefined ? {} : { commit }),
    ...(ciRun === undefined ? {} : { ciRun }),
    machine: describeMachine(),
  };
}

function firstSet(...variables: string[]): string | undefined {
  return variables.map((name) => process.env[name]).find(Boolean);
}

const GIB = 2 ** 30;

/** Equal machines report slightly different amounts of memory, so that is rounded. */
function describeMachine(): string {
  const processor = cpus()[0]?.model.trim() || process.arch;
  const memory = `${Math.round(totalmem() / GIB)} GiB`;
  return `${counted(availableParallelism(), 'core')} of ${processor}, ${memory}, ${process.platform}`;
}
