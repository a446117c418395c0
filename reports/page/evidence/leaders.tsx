import type { JSX } from 'preact';
import { useMemo } from 'preact/hooks';
import { drawScene } from '../../drawing/timeline-lanes.ts';
import type { Scene, SceneStep } from '../../model/run-report.ts';
import { Timeline } from '../charts/timeline.tsx';
import type { Run } from '../open-run.ts';
import { Card } from '../parts/card.tsx';
import { type Columns, Table } from '../parts/table.tsx';
import { TimeLink } from '../time/time-link.tsx';
import { View } from '../time/view.ts';

/** The leaders before the first violation. Their events are listed if no diagram shows them. */
export function Leaders(run: Run & { scene: Scene; atUs: number }): JSX.Element | null {
  const { report, scene, atUs } = run;
  const sentence = report.headline?.sentence ?? '';

  const { lanes, ...whole } = drawScene(scene, report, atUs);
  const view = useMemo(() => new View(whole, run.view.cursor), [scene]);
  const steps = run.rows.length > 0 ? [] : [...scene.steps, { atUs, node: '', text: sentence }];
  if (steps.length + scene.reigns.length === 0) return null;
  const columns: Columns<SceneStep> = [
    ['', 'tight', (step) => <TimeLink view={run.view} atUs={step.atUs} />],
    ['', 'tight', ({ node }) => <b>{node}</b>],
    ['', 'wide', ({ text }) => text],
  ];
  const rowProps = (step: SceneStep) => ({ class: step === steps.at(-1) ? 'wrong' : '' });
  return (
    <Card title={scene.title}>
      {scene.reigns.length > 0 && (
        <Timeline view={view} lanes={lanes} label={scene.title} violationUs={atUs} />
      )}
      {steps.length > 0 && (
        <Table class="stack" columns={columns} rows={steps} rowProps={rowProps} />
      )}
    </Card>
  );
}
