/** A GitHub Actions workflow as data, and its YAML. */
import { Document, isScalar, Scalar, visit } from 'yaml';

type Values = Readonly<Record<string, string | number | boolean>>;

export interface WorkflowStep {
  /** Printed above the step. */
  readonly comment?: string;
  readonly name?: string;
  readonly id?: string;
  readonly uses?: string;
  readonly if?: string;
  readonly 'continue-on-error'?: string;
  readonly 'timeout-minutes'?: number | string;
  readonly with?: Values;
  readonly env?: Values;
  /** One command. It gets its values through `env`, because an expression would become code. */
  readonly run?: string;
}

export interface WorkflowJob {
  readonly comment?: string;
  readonly needs?: string;
  readonly if?: string;
  readonly 'runs-on': string;
  readonly 'timeout-minutes': number | string;
  readonly outputs?: Values;
  readonly permissions?: Values;
  readonly env?: Values;
  readonly steps: readonly WorkflowStep[];
}

export interface Workflow {
  readonly comment: string;
  readonly name: string;
  readonly on: object;
  readonly concurrency: Values;
  readonly jobs: Readonly<Record<string, WorkflowJob>>;
}

export const RUNNER = 'ubuntu-latest';

export function expression(text: string): string {
  return `\${{ ${text} }}`;
}

/** A command of this length gets its own lines. */
const LONG_COMMAND = 40;

export function workflowYaml({ comment, name, on, concurrency, jobs }: Workflow): string {
  const permissions = { contents: 'read' };
  // With an explicit shell, a pipeline fails if any of its commands does.
  const defaults = { run: { shell: 'bash' } };
  const document = new Document(
    { comment, name, on, permissions, concurrency, defaults, jobs },
    { aliasDuplicateObjects: false },
  );
  visit(document, {
    Map(_, map) {
      const text = map.get('comment');
      if (typeof text === 'string') map.commentBefore = text.replace(/^/gm, ' ');
      map.delete('comment');
      const run = map.get('run', true);
      if (isScalar(run) && String(run.value).length > LONG_COMMAND) run.type = Scalar.BLOCK_FOLDED;
    },
    Scalar(_, scalar) {
      if (String(scalar.value).includes('\n')) scalar.type = Scalar.BLOCK_LITERAL;
    },
  });
  return document.toString({ lineWidth: 100, singleQuote: true });
}
