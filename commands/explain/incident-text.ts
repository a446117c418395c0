import { groupBy } from '../../reports/group-by.ts';
import { framed } from '../../reports/text/framed.ts';
import { printable } from '../../reports/text/printable.ts';
import { shortened } from '../../reports/text/terminal.ts';
import { bytes, count, counted } from '../../reports/wording.ts';
import type { Explanation, Incident, LogExtent } from './incident.ts';

/** Up to so many incidents are told one by one. */
const FEW = 5;
/** Kinds of incidents that are told where there are more. */
const MOST_KINDS = 20;
const SQL_CHARS = 40;
/** Enough of a digest to find it in INFORMATION_SCHEMA with LIKE. */
const DIGEST_CHARS = 16;

/** An incident as a paragraph: time, server and title, then its story. */
export function renderIncident({ time, node, title, story }: Incident): string {
  const width = Math.max(...story.map(([label]) => label.length));
  const told = story.map(([label, text]) => `  ${label.padEnd(width)}  ${printable(text)}\n`);
  const head = [time, node === '' ? '' : `${node}:`, title].filter((part) => part !== '');
  return `${printable(head.join('  '))}\n${told.join('')}`;
}

/** Everything that was found in logs. Many incidents are counted, and one of each kind is told. */
export function renderExplanation({ incidents, untold, statements, logs }: Explanation): string {
  const unread = logs.filter((log) => log.unread > 0).map(renderUnread);
  if (incidents.length === 0) {
    const clear = 'no statement exceeded its memory limit, and no alarm was raised';
    const where = unread.length === 0 ? '' : ', by the lines that could be read';
    return [`${clear}${where}\n`, ...logs.map(renderExtent), ...unread].join('');
  }
  if (incidents.length <= FEW) return [...incidents.map(renderIncident), ...unread].join('\n');
  const all = `${counted(incidents.length + untold, 'incident')}; --json has the story of each\n`;
  const tables = statements.length === 0 ? [] : [renderStatements(statements)];
  return [all, ...tables, ...renderKinds(incidents), ...unread].join('\n');
}

/** The incident of which the log tells most, for each statement and each event of a server. */
function renderKinds(incidents: readonly Incident[]): string[] {
  const kinds = groupBy(incidents, ({ digest, title }) => digest || title.replace(/[\d.]+/g, ''));
  return [...kinds.values()].slice(0, MOST_KINDS).map((alike) => {
    const best = alike.reduce((a, b) => (b.story.length > a.story.length ? b : a));
    const more = `  ${count(alike.length - 1)} more like it, the last at ${alike.at(-1)?.time}\n`;
    return renderIncident(best) + (alike.length === 1 ? '' : more);
  });
}

function renderStatements(statements: Explanation['statements']): string {
  const rows = statements.slice(0, MOST_KINDS).map(({ digest, sql, count: n, most, endings }) => {
    const ends = Object.entries(endings).map(([ending, times]) => `${count(times)} ${ending}`);
    const line = printable(sql.replace(/\s+/g, ' ').trim());
    const statement = sql === '' ? 'not in the log' : shortened(line, SQL_CHARS);
    const memory = most === 0 ? '–' : bytes(most);
    return [digest.slice(0, DIGEST_CHARS) || '–', statement, count(n), memory, ends.join(', ')];
  });
  const table = framed(['digest', 'statement', 'times', 'most memory', 'endings'], rows);
  const others = statements.length - MOST_KINDS;
  return `${table}\n${others > 0 ? `and ${counted(others, 'statement')} more\n` : ''}`;
}

/** The period that a log covers: an older incident is in an older file. */
function renderExtent({ file, from, to }: LogExtent): string {
  return from === '' ? '' : `${file} covers ${from} to ${to}\n`;
}

function renderUnread({ file, unread, firstUnread }: LogExtent): string {
  return `${file}: ${counted(unread, 'line')} could not be read, first ${printable(firstUnread)}\n`;
}
