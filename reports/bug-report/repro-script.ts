import type { ContractFinding } from '../../checker/contract/finding.ts';
import { endLineComment, stepsOf } from './repro-steps.ts';

/** `repro.sql`: the statements of a finding, with what they need and show as comments. */
export function reproScript(finding: ContractFinding, comments: readonly string[]): string {
  return `${[...comments.map((text) => `-- ${text}`), ...statementsOf(finding)].join('\n')}\n`;
}

/** Each statement with its semicolon. */
export function statementsOf(finding: ContractFinding): string[] {
  const { scenario } = finding;
  if (scenario === undefined) return [];
  return stepsOf({ ...finding, scenario }).map(({ sql }) => `${endLineComment(sql)};`);
}
