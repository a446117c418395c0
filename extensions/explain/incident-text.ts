import { count, counted } from '../../base/counted.ts';
import { formatCommand } from '../../base/format-command.ts';
import { groupBy } from '../../base/group-by.ts';
import { tidbFrames } from '../../checker/contract/go-stack.ts';
import { framed } from '../../reports/terminal/framed.ts';
import { oneLine, shortened } from '../../reports/terminal/terminal.ts';
import { bytes } from '../../reports/wording/wording.ts';
import type {
  Explanation,
  Incident,
  LogExtent,
  LoggedFinding,
  UnrecognizedLines,
} from './incident.ts';
import { mentionsMemory } from './memory-mention.ts';
import { TIDB } from './programs.ts';

/** Up to this many incidents are printed one by one. */
const FEW = 5;
/** With more, at most this many kinds of incidents and of unrecognized lines are printed. */
const MAX_KINDS = 20;
const STACK_FRAMES = 5;
/** Endings that are printed before the others, even without a signature. */
const SERIOUS: ReadonlySet<Incident['ending']> = new Set(['crashed', 'restarted', 'panicked']);
const SQL_CHARS = 40;
/** Enough of a digest to find it in INFORMATION_SCHEMA with LIKE. */
const DIGEST_CHARS = 16;

/** An incident as a paragraph: time, server and title, then its details. */
export function renderIncident({ time, node, title, story }: Incident): string {
  const width = Math.max(...story.map(([label]) => label.length));
  const lines = story.map(([label, text]) => `  ${label.padEnd(width)}  ${oneLine(text)}\n`);
  const head = [time, node === '' ? '' : `${node}:`, title].filter((part) => part !== '');
  return `${oneLine(head.join('  '))}\n${lines.join('')}`;
}

/** Findings come first. Many incidents are counted, and one of each kind is printed. */
export function renderExplanation(explanation: Explanation, columns?: number): string {
  const { findings, incidents, untold, statements, unrecognized, logs } = explanation;
  const unread = logs.filter((log) => log.unread > 0).map(renderUnread);
  const rest = [...renderUnrecognized(unrecognized), ...unread];
  if (incidents.length === 0) {
    return [`${nothingFound(explanation)}\n`, ...logs.map(renderExtent), ...rest].join('');
  }
  const worst = findings.length === 0 ? [] : [renderSignatures(findings)];
  if (incidents.length <= FEW)
    return [...worst, ...incidents.map(renderIncident), ...rest].join('\n');
  const examples = findings.slice(0, MAX_KINDS).map(renderFinding);
  const all = `${counted(incidents.length + untold, 'incident')}; --json has the details of each\n`;
  const tables = statements.length === 0 ? [] : [renderStatements(statements, columns)];
  const others = incidents
    .filter(({ signature }) => signature === undefined)
    .sort((a, b) => Number(SERIOUS.has(b.ending)) - Number(SERIOUS.has(a.ending)));
  return [...worst, ...examples, all, ...tables, ...renderKinds(others), ...rest].join('\n');
}

function renderSignatures(findings: readonly LoggedFinding[]): string {
  const width = findings.reduce((most, each) => Math.max(most, count(each.count).length), 0);
  const lines = findings.map(
    (each) => `  ${count(each.count).padStart(width)} × ${oneLine(each.signature)}\n`,
  );
  const order = findings.length > 1 ? ', the worst first' : '';
  return `${counted(findings.length, 'finding')}${order}:\n${lines.join('')}`;
}

function renderFinding({ signature, count: times, example, stack }: LoggedFinding): string {
  const frames = tidbFrames(stack)
    .slice(0, STACK_FRAMES)
    .map((frame, at) => [at === 0 ? 'stack' : '', frame] as const);
  const details = renderIncident({ ...example, story: [...example.story, ...frames] });
  return `${oneLine(signature)} (${counted(times, 'incident')})\n${details}`;
}

/** The all-clear requires a log of TiDB, and that everything was read and understood. */
function nothingFound({ unrecognized, unreadable, logs }: Explanation): string {
  if (unrecognized.length > 0) return 'no known kind of incident, but see the lines below';
  if (logs.every((log) => log.slowQueries !== undefined)) {
    return 'no statement held 1 GiB or spilled; quota errors are not in this log, but in tidb.log';
  }
  if (!logs.some(({ writer }) => writer === TIDB)) {
    const others = [...new Set(logs.flatMap(({ writer }) => writer || []))];
    const problem =
      others.length > 0
        ? `this is a log of ${others.join(' and ')}, which does not show what happened in TiDB`
        : 'no incident was found, but no entry shows that TiDB wrote this log';
    return `${oneLine(problem)}\nexplain TiDB's own log: ${formatCommand('explain', ['tidb.log'])}`;
  }
  if (unreadable.length > 0 || logs.some((log) => log.unread > 0)) {
    return 'no memory incident in the part that could be read';
  }
  return 'no statement exceeded its memory limit, and no alarm was raised';
}

function renderUnrecognized(kinds: readonly UnrecognizedLines[]): string[] {
  if (kinds.length === 0) return [];
  const total = kinds.reduce((sum, kind) => sum + kind.count, 0);
  const lines = kinds.slice(0, MAX_KINDS).map(({ time, node, text, count: times }) => {
    const parts = [time, node && `${node}:`, text, times > 1 && `(${count(times)} similar lines)`];
    return `  ${oneLine(parts.filter(Boolean).join('  '))}\n`;
  });
  const subject = kinds.every(({ text }) => mentionsMemory(text)) ? 'memory' : 'memory or a panic';
  const head = `${counted(total, 'line')} about ${subject} could not be interpreted:\n`;
  return [head + lines.join('') + moreKinds(kinds.length)];
}

function moreKinds(kinds: number): string {
  return kinds > MAX_KINDS ? `and ${counted(kinds - MAX_KINDS, 'more kind')}: see --json\n` : '';
}

/** The most detailed incident of each statement and ending, and of each event of a server. */
function renderKinds(incidents: readonly Incident[]): string[] {
  const kinds = groupBy(incidents, ({ digest, ending, title }) => {
    return `${digest} ${ending} ${title.replace(/[\d.]+(?: \w?i?B)?/g, '')}`;
  });
  const shown = [...kinds.values()].slice(0, MAX_KINDS).map((alike) => {
    const best = alike.reduce((a, b) => (b.story.length > a.story.length ? b : a));
    const last = alike.at(-1)?.time ? `, the last at ${alike.at(-1)?.time}` : '';
    const more = `  ${count(alike.length - 1)} more like it${last}\n`;
    return renderIncident(best) + (alike.length === 1 ? '' : more);
  });
  return [...shown, moreKinds(kinds.size)].filter((text) => text !== '');
}

function renderStatements(statements: Explanation['statements'], columns?: number): string {
  const rows = statements.slice(0, MAX_KINDS).map(({ digest, sql, count: n, most, endings }) => {
    const ends = Object.entries(endings).map(([ending, times]) => `${count(times)} ${ending}`);
    const line = oneLine(sql.replace(/\s+/g, ' ').trim());
    const statement = sql === '' ? 'not in the log' : shortened(line, SQL_CHARS);
    const memory = most === 0 ? '–' : bytes(most);
    return [digest.slice(0, DIGEST_CHARS) || '–', statement, count(n), memory, ends.join(', ')];
  });
  const table = framed(['digest', 'statement', 'times', 'peak memory', 'endings'], rows, {
    columns,
  });
  const others = statements.length - MAX_KINDS;
  return `${table}\n${others > 0 ? `and ${counted(others, 'statement')} more\n` : ''}`;
}

/** The period that a log covers: an older incident is in an older file. */
function renderExtent({ file, writer, from, to, slowQueries }: LogExtent): string {
  const other = writer === TIDB || writer === '' ? '' : `, of ${writer},`;
  const lines = [
    from && `${file}${other} covers ${from} to ${to}`,
    slowQueries && `${file}: ${slowQueries}`,
  ];
  return lines.map((line) => (line ? `${oneLine(line)}\n` : '')).join('');
}

function renderUnread({ file, unread, firstUnread }: LogExtent): string {
  const text = `${file}: ${counted(unread, 'line')} could not be read, first ${firstUnread}`;
  return `${oneLine(text)}\n`;
}
