import type { Moment } from '../../html/moment-link.ts';
import { goToFailure, momentOf, type Run, rowAt } from '../open-run.ts';
import type { Shortcut } from '../parts/shortcuts.tsx';
import { goTo } from '../parts/tabs.ts';

/** The keys of a run's page. */
export function shortcutsOf(run: Run): Shortcut[] {
  const { view, failure, log } = run;
  const toFailure: Shortcut = ['f', 'Move the cursor to the failure', () => goToFailure(run)];
  const search: Shortcut = ['/', 'Search the logs', () => goTo('logs', 'input')];
  return [
    ['j', 'Next event', () => step(run, 1)],
    ['k', 'Previous event', () => step(run, -1)],
    ...(failure === undefined ? [] : [toFailure]),
    ['+', 'Zoom in on the cursor', () => view.zoom(2)],
    ['-', 'Zoom out', () => view.zoom(0.5)],
    ['0', 'Show the whole run', () => view.show(view.whole)],
    ...(log.logs.length === 0 ? [] : [search]),
  ];
}

/** Moves the cursor to an adjacent event. */
export function step(run: Run, by: 1 | -1): void {
  const next = run.rows.length > 0 ? adjacentRow(run, by) : adjacentTime(run, by);
  if (next !== undefined) run.view.moveTo(next.atUs, next.event);
}

function adjacentRow({ rows, view }: Run, by: 1 | -1): Moment | undefined {
  return momentOf(rows, rowAt(rows, view.cursor.value) + by);
}

/** Without a sequence diagram, the events are statements, faults and quota actions. */
function adjacentTime({ report, view }: Run, by: 1 | -1): Moment | undefined {
  const nowUs = view.cursor.value?.atUs ?? -1;
  const events = [...report.faults, ...(report.memory?.actions ?? [])].map(({ atUs }) => atUs);
  const ends = (report.retraced?.steps ?? []).map(({ untilUs }) => untilUs);
  const ahead = [...events, ...ends].filter((us) => (us - nowUs) * by > 0);
  const [atUs] = ahead.sort((a, b) => (a - b) * by);
  return atUs === undefined ? undefined : { atUs };
}
