/**
 * The index page of a store. It opens with the verdicts of its nights, the failures of the last
 * one, and the figures that changed. The other tabs have all failures, trends, soaks and runs.
 */

import type { JSX } from 'preact';
import { counted } from '../../base/counted.ts';
import type { StorePageData } from '../drawing/page-data.ts';
import type { IndexedRun } from '../model/store-index.ts';
import { latestOf } from '../store-index/latest.ts';
import { nightGrid } from '../store-index/night-grid.ts';
import { openHarmOf } from '../store-index/open-harm.ts';
import { mount } from './parts/mount.tsx';
import { Shell } from './parts/shell.tsx';
import { contextOf, EarlierHarm, headlineOf, LatestFailures } from './store/last-night.tsx';
import { Nights } from './store/night-grid.tsx';
import { Causes, Comparisons, Runs } from './store/saved-runs.tsx';
import { Soaks } from './store/soaks.tsx';
import { ChangedFigures, Trends } from './store/trends.tsx';

function Page(data: StorePageData): JSX.Element {
  const { runs, runsOmitted, soaks, trends = [] } = data;
  const total = soaks.reduce((sum, soak) => sum + soak.unsavedSeeds, runs.length + runsOmitted);
  const latest = latestOf(data);
  const grid = nightGrid(data);
  const earlier = latest && openHarmOf(data, grid, latest);
  const lastNight = (latest?.results ?? []).flatMap((one) => ('seeds' in one ? one.name : []));
  const hasFailures =
    runs.some(({ verdict }) => verdict !== 'valid') ||
    soaks.some(({ failures }) => failures.length > 0);
  return (
    <Shell
      trail={[`${counted(total, 'run')}, ${counted(soaks.length, 'soak')}`]}
      verdict={latest?.verdict}
      headline={latest ? headlineOf(latest) : 'no night has a result yet'}
      context={
        latest && [<p>{contextOf(latest, grid)}</p>, earlier && <EarlierHarm {...earlier} />]
      }
      tabs={[
        latest !== undefined && {
          id: 'latest',
          label: 'Nights',
          draw: () => [
            <Nights {...grid} />,
            <LatestFailures {...latest} />,
            <ChangedFigures trends={trends} soaks={soaks} lastNight={lastNight} />,
          ],
        },
        hasFailures && { id: 'causes', label: 'Failures', draw: () => <Causes {...data} /> },
        trends.length > 0 && {
          id: 'trends',
          label: 'Trend',
          draw: () => <Trends trends={trends} soaks={soaks} />,
        },
        soaks.length > 0 && { id: 'soaks', label: 'Soaks', draw: () => <Soaks soaks={soaks} /> },
        { id: 'saved', label: 'Runs', draw: () => [<Runs {...data} />, <Comparisons {...data} />] },
      ]}
    />
  );
}

mount<StorePageData>('index', (data) => {
  // Runs that finished after the page was written are appended to it as script elements.
  const scripts = [...document.querySelectorAll('script.run')];
  const added = scripts.map(({ textContent }) => JSON.parse(textContent ?? '') as IndexedRun);
  const runs = [...new Map([...data.runs, ...added].map((run) => [run.folder, run])).values()];
  runs.sort((a, b) => Date.parse(b.startedAt) - Date.parse(a.startedAt));
  return <Page {...data} runs={runs} />;
});
