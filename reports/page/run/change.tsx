import type { JSX } from 'preact';
import type { DiffLine } from '../../model/change-coverage.ts';
import type { Run } from '../open-run.ts';
import { Card } from '../parts/card.tsx';

const MARKS = { ran: 'ran', missed: 'did not run' } as const;

/** The diff against the base, with the changed lines that ran and those that did not. */
export function Change({ report: { change = [] } }: Run): JSX.Element {
  return (
    <Card id="diff" title="The changed lines">
      {change.map(({ path, lines }) => (
        <details
          key={path}
          open={change.length === 1 || lines.some(({ mark }) => mark === 'missed')}
        >
          <summary>{path}</summary>
          <div class="diff">{lines.map(Line)}</div>
        </details>
      ))}
    </Card>
  );
}

function Line({ text, number, mark }: DiffLine): JSX.Element {
  return (
    <div class={mark}>
      <span class="soft">{/^[ +]/.test(text) && number}</span>
      <span>{mark && MARKS[mark]}</span>
      <code>{text}</code>
    </div>
  );
}
