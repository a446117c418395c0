import type { ComponentChildren, JSX } from 'preact';
import type { Run } from '../open-run.ts';
import { useObserved } from '../parts/observable.ts';
import { CURRENT_TAB } from '../parts/tabs.ts';
import { AtCursor } from './at-cursor.tsx';

interface WorkspaceProps {
  readonly run: Run;
  /** Id of the tab that it fills. */
  readonly tab: string;
  /** A card above the state at the cursor. */
  readonly aside?: ComponentChildren;
  readonly children: ComponentChildren;
}

/** Views of time, and beside them the state at the cursor, which follows the open tab. */
export function Workspace({ run, tab, aside, children }: WorkspaceProps): JSX.Element {
  return (
    <div class="workspace">
      {aside}
      <div class="views">{children}</div>
      {useObserved(CURRENT_TAB) === tab && <AtCursor {...run} />}
    </div>
  );
}
