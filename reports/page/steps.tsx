/**
 * The transactions of the failure, statement by statement, with their store requests. Selecting a
 * step shows the rows as they were after it.
 */

import type { ComponentChildren, JSX } from 'preact';
import { useState } from 'preact/hooks';
import type { Retraced, RetracedRow, RetracedStep } from '../model/run-report.ts';
import type { PageData } from '../page-data.ts';
import { clockMs, span } from '../virtual-time.ts';
import { short } from '../wording.ts';
import { type Columns, Table } from './parts.tsx';

interface StepsProps {
  readonly retraced: Retraced;
  readonly faults: PageData['report']['faults'];
}

export function Steps({ retraced, faults }: StepsProps): JSX.Element {
  const { steps } = retraced;
  const [selected, select] = useState(steps.at(-1));
  const start = (step: RetracedStep) => (
    <button type="button" aria-pressed={step === selected} onClick={() => select(step)}>
      {clockMs(step.atUs)}
    </button>
  );
  const sql = (step: RetracedStep) => <code title={step.sql}>{short(step.sql)}</code>;
  const columns: Columns<RetracedStep> = [
    ['at', 'tight', start],
    ['client', 'tight', ({ who, node }) => `${who}, ${node}`],
    ['statement and result', 'wide', (step) => [sql(step), eventsOf(step, faults)]],
    ['took', 'num tight', ({ atUs, untilUs }) => span(untilUs - atUs)],
  ];
  const rowProps = (step: RetracedStep) => ({
    class: step === selected ? 'selected' : '',
    onClick: () => select(step),
  });
  return (
    <div class="scene" id="steps">
      <h2>Step by step</h2>
      <Table class="stack" columns={columns} rows={steps} rowProps={rowProps} />
      {selected && retraced.rows.length > 0 && <RowStates {...retraced} step={selected} />}
    </div>
  );
}

/** Maximum number of replica responses shown with a statement. */
const REPLICAS = 3;

/** The result of a statement and the events that explain it, in order of time. */
function eventsOf(step: RetracedStep, faults: StepsProps['faults']): ComponentChildren {
  const { atUs, untilUs, answer, failed, requests } = step;
  const overlapping = faults.filter((fault) => {
    return failed && fault.tookEffect && fault.atUs <= untilUs && fault.untilUs >= atUs;
  });
  const served = [
    ...requests.filter(({ sign }) => sign === 'odd' || (failed && sign === 'commit')),
    ...requests.filter(({ sign }) => sign === 'replica').slice(0, REPLICAS),
  ];
  const look = failed ? 'invalid' : '';
  if (overlapping.length + served.length === 0) return <span class={look}> → {short(answer)}</span>;
  const line = (us: number, text: string, style: string) =>
    [us, <div class={style}>{`${clockMs(us)} ${short(text)}`}</div>] as const;
  const lines = [
    ...overlapping.map((one) => line(one.atUs, `fault: ${one.fault} ${one.hit}`, 'unknown')),
    ...served.map((one) =>
      line(one.atUs, `${one.store} ${one.text}`, one.sign === 'odd' ? 'invalid' : ''),
    ),
    line(untilUs, answer, look),
  ];
  return lines.sort(([a], [b]) => a - b).map(([, element]) => element);
}

/** The rows after a step; those that it changed are marked. */
function RowStates({ step, steps, rows: names }: Retraced & { step: RetracedStep }): JSX.Element {
  const before = steps[steps.indexOf(step) - 1] ?? step;
  const rows = step.data.map((row, i) => ({
    ...row,
    name: names[i] ?? '',
    look: before.data[i]?.row === row.row ? '' : 'wrong',
  }));
  const value = ({ row, differs }: RetracedRow) => (
    <div title={row}>
      {row === '' ? <span class="soft">no row</span> : short(row)}
      {differs !== undefined && <div class="invalid">{differs.join(', ')}: different value</div>}
    </div>
  );
  const columns: Columns<(typeof rows)[number]> = [
    ['', 'tight', ({ name }) => <span title={name}>{short(name)}</span>],
    ['', 'wide', value],
    ['', 'tight', ({ lockedBy }) => lockedBy && `locked by ${lockedBy}`],
  ];
  const requests = step.requests.map(({ atUs, store, text }, i) => (
    <li key={i}>{`${clockMs(atUs)} ${store} ${short(text)}`}</li>
  ));
  return (
    <div class="moment">
      <h3>Data at {clockMs(step.untilUs)}</h3>
      <Table
        class="stack"
        columns={columns}
        rows={rows}
        rowProps={({ look }) => ({ class: look })}
      />
      <ul class="soft">{requests}</ul>
    </div>
  );
}
