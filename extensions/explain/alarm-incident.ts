import type { LoggedAlarm } from '../../checker/contract/execution.ts';
import { racingAccesses } from '../../checker/contract/go-stack.ts';
import { shortened } from '../../reports/terminal/terminal.ts';
import type { LogEntry } from '../../runner/logs/log-entry.ts';
import type { Incident } from './incident.ts';

const TEXT_CHARS = 400;

export function alarmIncident({ name, race }: LoggedAlarm, entry: LogEntry): Incident {
  return {
    time: entry.time,
    node: entry.node,
    digest: '',
    ending: 'failed',
    title: `the server reported ${race ? 'a data race' : `inconsistent data: ${name}`}`,
    story: race ? raceStory(race) : inconsistencyStory(entry),
  };
}

function raceStory(report: string): Incident['story'] {
  return racingAccesses(report).flatMap(({ heading, frames }) => {
    const access = heading.replace(/ at .*/, '').toLowerCase();
    return frames.map((frame, at) => [at === 0 ? access : '', frame] as const);
  });
}

function inconsistencyStory(entry: LogEntry): Incident['story'] {
  const lines = {
    statement: entry.text('sql'),
    table: entry.text('table_name'),
    index: entry.text('index_name'),
    error: entry.text('err', 'error') ?? entry.excerpt,
    check: 'ADMIN CHECK TABLE, and the versions of the key before GC removes them',
  };
  return Object.entries(lines).flatMap(([label, text]) =>
    text === undefined ? [] : [[label, shortened(text, TEXT_CHARS)] as const],
  );
}
