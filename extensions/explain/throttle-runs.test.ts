import { expect, test } from 'vitest';
import { incidentsIn } from './incidents.ts';

test('throttle entries of one second are all counted, and their peak is kept', () => {
  const lines = [70, 90, 80, 75].map(
    (held, at) =>
      `[2026/05/01 10:00:00.${at}00 +00:00] [INFO] [coprocessor.go:1] ["memory exceeds quota, ` +
      `destroy one token now."] [consumed=${held * 2 ** 20}] [quota=67108864] ` +
      `["total token count"=15] ["remaining token count"=${15 - at}]`,
  );
  const failed =
    '[2026/05/01 10:00:01.000 +00:00] [INFO] [conn.go:1] ["command dispatched failed"] [conn=7] ' +
    '[err="Out Of Memory Quota![conn_id=7]"]';
  const [incident] = incidentsIn([...lines, failed]);
  const story = Object.fromEntries(incident?.story ?? []);
  expect(story['+0.0 s']).toBe(
    'throttled: 4 readers stopped, 11 of 15 left; from 70 MiB to 75 MiB held',
  );
  expect(incident?.story.join()).toContain('the 90 MiB that it held');
});
