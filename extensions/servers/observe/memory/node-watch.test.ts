import { expect, test } from 'vitest';
import type { NodeEvent } from '../../../../cluster/checks/memory/node-events.ts';
import { Collector } from '../../../../rules/collector.ts';
import { ServerLog } from '../../logs/server-log.ts';
import { NodeWatch } from './node-watch.ts';

test.each([
  ['v8.5', 'tidb_server_memory_limit'],
  ['master', 'tidb-server_memory_limit'],
])('the alarm of %s states its limit as %s', (_, field) => {
  const events: NodeEvent[] = [];
  const watch = new NodeWatch({
    log: new ServerLog('tidb-0'),
    connect: undefined,
    nowUs: () => 0,
    listener: (event) => events.push(event),
    collector: new Collector(),
    isNearLimit: true,
  });
  watch.read(
    '[2026/05/01 10:00:00.000 +00:00] [WARN] [memoryusagealarm.go:270] ' +
      '["tidb-server has the risk of OOM because of memory usage grows too fast."] ' +
      `["is ${field} set"=true] [${field}=500] ["tidb-server memory usage"=400] ` +
      '[memory-usage-alarm-ratio=0.7]',
  );
  expect(events).toMatchObject([{ kind: 'alarm', heap: 400, capacity: 500, ratio: 0.7 }]);
});
