/** The commands that repeat the saved findings of a run. */
export { bisectFinding, shrinkFindings } from '../findings/index.ts';
export { replayWithBase as replayFindings } from '../regressions/index.ts';
