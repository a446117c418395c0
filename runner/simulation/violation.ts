export { violationIn } from '../../cluster/checks/index.ts';
export type { Violation } from '../../rules/violation.ts';
