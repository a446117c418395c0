/**
 * A run on real servers cannot be replayed from its seed, so each defect that it finds (a
 * *finding*) is saved as a SQL script. This folder runs such a script again, measures how often the
 * finding recurs, and shrinks the script. `replay-findings.ts` and `shrink-findings.ts` are the
 * commands, and `repeater.ts` runs a script. `repeat-kept.ts` runs the finding of a kept scenario.
 */

export { bisectFinding } from './bisect-finding.ts';
export { replayFindings } from './replay-findings.ts';
export { shrinkFindings } from './shrink-findings.ts';
