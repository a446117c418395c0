import { appendFileSync } from 'node:fs';
import type { GithubNote } from '../../reports/ci/github.ts';

/**
 * In a workflow of GitHub: puts the result on the page of the job, and marks the job with each
 * failure. Annotations go to standard error, because standard output may be one JSON object.
 */
export function tellGithub({ summary, annotations }: GithubNote): void {
  const { GITHUB_ACTIONS: inWorkflow, GITHUB_STEP_SUMMARY: page } = process.env;
  if (inWorkflow !== 'true') return;
  process.stderr.write(annotations);
  if (page === undefined || page === '') return;
  try {
    appendFileSync(page, summary);
  } catch (error) {
    process.stderr.write(`wavetank: ${page} was not written: ${String(error)}\n`);
  }
}
