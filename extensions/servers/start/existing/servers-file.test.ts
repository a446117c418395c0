import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import type { PlannedFault } from '../../../../nemesis/faults/fault.ts';
import { isFaultName } from '../../../../nemesis/faults/fault-kinds.ts';
import { repositoryFiles, repositoryText } from '../../../../testing/conventions/repository.ts';
import { pages } from '../../../../tools/manual/pages.ts';
import { commandFor, commandProblem, existingServers, readServersFile } from './servers-file.ts';

const folder = mkdtempSync(join(tmpdir(), 'wavetank-running-file-'));
afterAll(() => rmSync(folder, { recursive: true }));

function read(kind: string) {
  const path = join(folder, 'servers.yaml');
  writeFileSync(path, `address: mysql://root@127.0.0.1:4000\nservers:\n  tidb:\n${kind}`);
  const file = readServersFile(path);
  if (file === undefined) throw new Error('the file starts its servers');
  return file;
}

const RUNNING = '    running: { tidb-a: 127.0.0.1:4000 }\n';
const DELAY = `${RUNNING}    faults:
      delay:
        do: tc qdisc add dev eth0 root netem delay {latency} {jitter} {correlation}%
        undo: tc qdisc del dev eth0 root`;

function planned(fault: PlannedFault['fault'], target: string, parameters = {}): PlannedFault {
  return { atUs: 0, untilUs: 1, nemesis: 'by_hand', fault, target, parameters };
}

const LATE = { latencyUs: 100_000, jitterUs: 10_000, correlation: 25 };

test('a command gets the parameters of its fault', () => {
  const file = read(DELAY);
  const [server] = existingServers(file);
  if (server === undefined) throw new Error('no server');
  const delay = planned('delay', 'tidb-a', LATE);
  expect(commandProblem(delay, file)).toBeUndefined();
  const { words } = commandFor(server, Object.values(server.faults)[0]?.do ?? [], 0, LATE);
  expect(words.slice(-3)).toEqual(['100ms', '10ms', '25%']);
});

test.each([
  [planned('kill', 'tidb-a'), /its kind has no command for that: add one/],
  [planned('delay', 'tidb-b', LATE), /expected one of tidb-a/],
  [
    planned('partition', 'tidb-a', { direction: 'in' }),
    /its command ignores the parameter direction/,
  ],
  [planned('scheduler', 'pd', { scheduler: 'x' }), /has no pd-api/],
])('a fault that the commands cannot inject is refused: $fault', (fault, refusal) => {
  const file = read(`${DELAY}\n      partition: { do: iptables -j DROP }`);
  expect(commandProblem(fault, file)).toMatch(refusal);
});

test.each([
  [`${RUNNING}    faults: { kill: { do: "sh -c 'kill 1'" } }`, /expected a command without quotes/],
  [`${RUNNING}    faults: { murder: { do: kill } }`, /expected one of kill, power_cut/],
  [
    '    running: { tidb-a: "h:99999" }',
    /running.tidb-a: expected a host and its port, such as 10/,
  ],
  ['    running: { tidb-a: "h:0" }', /running.tidb-a: expected a host and its port, such as 10/],
  ['    running: { tidb-a: h }', /running.tidb-a: expected a host and its port, such as 10/],
  ['    running: { tidb-a: }', /running.tidb-a: expected its host and port, or a command under/],
  [`${DELAY}\nkeep-up: 1`, /keep-up: 1 of 1 servers must stay up, .*: use at most 0/],
  [
    '    running: { --help: 127.0.0.1:4000 }',
    /expected a name without slashes, commas or a leading dash/,
  ],
])('a mistake in the file is reported with its position: %s', (text, message) => {
  expect(() => read(text)).toThrow(message);
});

test('the recipes and the files in the manual can be read, and allow their faults', () => {
  const printed = pages().flatMap(
    ({ text }) => text.match(/(?<=^```yml\n)address:.*?(?=^```$)/gms) ?? [],
  );
  const recipes = repositoryFiles().filter((path) => path.startsWith('examples/recipes/'));
  expect(printed).not.toHaveLength(0);
  expect(recipes).not.toHaveLength(0);
  for (const text of [...printed, ...recipes.map(repositoryText)]) {
    const path = join(folder, 'manual.yaml');
    writeFileSync(path, text);
    const file = readServersFile(path);
    if (file === undefined) throw new Error('the file starts its servers');
    const faults = existingServers(file).flatMap((server) =>
      Object.keys(server.faults)
        .filter(isFaultName)
        .map((fault) => planned(fault, server.name)),
    );
    expect(faults).not.toEqual([]);
    expect(faults.flatMap((fault) => commandProblem(fault, file) ?? [])).toEqual([]);
  }
});
