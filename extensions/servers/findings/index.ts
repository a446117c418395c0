/**
 * A real server has no trace to replay, so each of its findings is saved as a SQL script. This
 * folder runs such a script again, measures how often its finding recurs, and reduces it.
 * `replay-findings.ts` and `shrink-findings.ts` are the commands, and `repeater.ts` runs a script.
 */

export { replayFindings } from './replay-findings.ts';
export { shrinkFindings } from './shrink-findings.ts';
