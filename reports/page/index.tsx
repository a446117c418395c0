/**
 * The browser side of a run's report. The first tab has the verdict, and one chart or the evidence
 * of the failure. The views of time in all tabs follow one cursor (`time/view.ts`).
 *
 * The page is one file with its data, script and styles. The layout of its views is computed in
 * `../drawing/`, which is tested without a browser.
 */

import type { JSX } from 'preact';
import { useLayoutEffect, useMemo } from 'preact/hooks';
import { busiest, type PageData, timesOf } from '../drawing/page-data.ts';
import { goToFailure, openRun, withAllEvents } from './open-run.ts';
import { mount } from './parts/mount.tsx';
import { useObserved } from './parts/observable.ts';
import { RunningNote } from './parts/running-note.tsx';
import { Shell } from './parts/shell.tsx';
import { mastheadOf } from './run/run-masthead.tsx';
import { shortcutsOf } from './run/run-shortcuts.ts';
import { tabsOf } from './run/run-tabs.tsx';
import { followAddress, linkTo } from './time/address.ts';
import { TimeBar } from './time/time-bar.tsx';

function Page(data: PageData): JSX.Element {
  const opened = useMemo(() => openRun(data), []);
  const showsAll = useObserved(opened.showsAllEvents);
  const run = useMemo(() => (showsAll ? withAllEvents(opened) : opened), [showsAll]);
  // The rows have changed, so the cursor returns to the failure among them.
  const first = useMemo(() => run, []);
  useLayoutEffect(() => (run === first ? undefined : goToFailure(run)), [run]);
  const { report, view, operations } = run;
  useLayoutEffect(() => followAddress(view), []);
  const series = operations[busiest(operations, report.phases)];
  const load = { atUs: series ? timesOf(series, 0) : [], rates: series?.ok ?? [] };
  const timeBar = (
    <TimeBar view={view} report={report} load={load}>
      {run.failure !== undefined && (
        <button type="button" class="to-failure" onClick={() => goToFailure(run)}>
          Go to failure
        </button>
      )}
    </TimeBar>
  );
  return (
    <Shell
      {...mastheadOf(run)}
      tabs={tabsOf(run)}
      shortcuts={shortcutsOf(run)}
      addressOf={(tab) => linkTo(view, tab)}
      toolbar={timeBar}
      notice={report.running && <RunningNote what="run" {...report.running} />}
    />
  );
}

mount<PageData>('report', (data) => <Page {...data} />);
