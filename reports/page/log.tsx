import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import type { LogLine } from '../model/run-report.ts';
import type { PageData } from '../page-data.ts';
import { clock, clockMs } from '../virtual-time.ts';
import { hasWords } from '../wording.ts';
import { Section, searchField } from './parts.tsx';

/** Lines shown before and after the first violation; the others are collapsed. */
const BEFORE = 8;
const AFTER = 4;

/**
 * Log lines around the first violation, with its time marked: first those of the nodes involved,
 * then all lines or those that match the search.
 */
export function Log({ report }: PageData): JSX.Element | null {
  const [words, setWords] = useState('');
  const violation = report.firstViolation;
  if (violation === undefined || violation.logs.length === 0) return null;
  const { logs, logsOmitted: omitted, atUs, fromUs, untilUs } = violation;
  const nodes = nodesConcerned(report);
  const near = logs.filter(({ node }) => nodes.has(node));
  const found = logs.filter(({ node, line }) => hasWords(`${node} ${line}`, words));
  const isPhone = matchMedia('(max-width: 700px)').matches;
  const here = `${clockMs(atUs)} ${report.headline?.sentence ?? violation.check}`;
  const marked = (lines: readonly LogLine[], before = lines.length, after = lines.length) => {
    const at = lines.filter((line) => line.atUs <= atUs).length;
    return (
      <div class="log mono">
        {lines.slice(Math.max(0, at - before), at).map(logLine)}
        <div class="here">{here}</div>
        {lines.slice(at, at + after).map(logLine)}
      </div>
    );
  };
  const search = searchField('log lines', 'node, connection or text', setWords);
  return (
    <Section title="Log around the first violation" tools={search}>
      {words === '' && (
        <details open={!isPhone}>
          <summary>{near.length === 0 ? 'All nodes' : [...nodes].join(', ')}</summary>
          {marked(near.length === 0 ? logs : near, BEFORE, AFTER)}
        </details>
      )}
      <details open={words !== ''}>
        <summary>
          {words === '' ? 'All' : found.length} of {logs.length} lines from {clock(fromUs)} to{' '}
          {clock(untilUs)}
          {omitted > 0 && `, ${omitted} more are in the run folder`}
        </summary>
        {marked(found)}
      </details>
    </Section>
  );
}

/** The nodes that the headline names, and those that took part in its transactions. */
function nodesConcerned({ headline, retraced, memory }: PageData['report']): Set<string> {
  const steps = retraced?.steps ?? [];
  const { worst } = memory ?? {};
  return new Set([
    ...(headline?.sentence.match(/\b(?:tidb|tikv|pd)-\d+\b/g) ?? []),
    ...steps.flatMap(({ node, requests }) => [node, ...requests.map(({ store }) => store)]),
    ...(worst?.isCulprit === true ? [worst.node] : []),
  ]);
}

export function logLine(log: LogLine, i: number): JSX.Element {
  return (
    <div key={i}>
      <span class="soft">{clockMs(log.atUs)}</span>
      <span class="soft">{log.node}</span>
      <span>{log.line}</span>
    </div>
  );
}
