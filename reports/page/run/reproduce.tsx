import type { JSX } from 'preact';
import type { Run } from '../open-run.ts';
import { Card } from '../parts/card.tsx';
import { CopyableCommand } from '../parts/copyable-command.tsx';
import { type Term, Terms } from '../parts/terms.tsx';
import { Rerun } from './rerun.tsx';
import { Smallest } from './smallest.tsx';

/** The ways to run it again: in a shell, shrunk, and in this page. */
export function Reproduce(run: Run): JSX.Element {
  const commands = run.report.commands.map(
    (each): Term => [each.purpose, <CopyableCommand {...each} />],
  );
  return (
    <div id="reproduce">
      <Card title="Commands">
        <Terms class="commands" terms={commands} />
      </Card>
      {run.shrunk && <Smallest {...run.shrunk} />}
      <Rerun {...run} />
    </div>
  );
}
