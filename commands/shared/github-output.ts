import { appendFileSync } from 'node:fs';
import type { GithubNote } from '../../reports/ci/github.ts';

/**
 * In GitHub Actions, writes the job summary and one annotation per failure. Annotations go to
 * standard error, because standard output may be JSON.
 */
export function writeGithubNote({ summary, annotations }: GithubNote): void {
  const { GITHUB_ACTIONS: inWorkflow, GITHUB_STEP_SUMMARY: page } = process.env;
  if (inWorkflow !== 'true') return;
  process.stderr.write(annotations);
  if (page === undefined || page === '') return;
  try {
    appendFileSync(page, summary);
  } catch (error) {
    process.stderr.write(`wavetank: cannot write ${page}: ${String(error)}\n`);
  }
}
