import { mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterAll, beforeAll, expect, test } from 'vitest';
import type { PlannedFault } from '../../../nemesis/faults/fault.ts';
import type { Target } from '../../../nemesis/faults/targets.ts';
import { nemesisOf } from '../../../nemesis/index.ts';
import { processProblem } from '../fault/processes/process-problem.ts';
import { readClusterFile, topologyOf } from './cluster-file.ts';

const EXAMPLES = fileURLToPath(new URL('../../../examples/', import.meta.url));

let folder = '';
beforeAll(() => {
  folder = mkdtempSync(join(tmpdir(), 'wavetank-cluster-file-'));
});
afterAll(() => rmSync(folder, { recursive: true }));

function read(text: string) {
  const path = join(folder, 'cluster.yaml');
  writeFileSync(path, text);
  return readClusterFile(path);
}

const THREE = 'servers:\n  galera: { count: 3, ports: [sql], command: "mariadbd --port={sql}" }\n';

function faultOf(fault: PlannedFault['fault'], parameters = {}): PlannedFault {
  const { name: nemesis } = nemesisOf('random_kill');
  return { atUs: 1, untilUs: 2, nemesis, fault, target: 'galera-1', parameters };
}

test('a file names kinds of servers, which are targets by their number', () => {
  const file = read(THREE);
  expect(Object.values(file.servers)[0]?.command).toEqual(['mariadbd', '--port={sql}']);
  expect(topologyOf(file).map(({ name }) => name)).toEqual(['galera-0', 'galera-1', 'galera-2']);
});

test('a variable may be a number', () => {
  const file = read(THREE.replace('ports', 'environment: { GOGC: 100 }, ports'));
  expect(Object.values(file.servers)[0]?.environment).toEqual({ GOGC: '100' });
});

const FILES = readdirSync(EXAMPLES).filter((name) => name.endsWith('.yaml'));

test.each(FILES)('%s in examples/ can be read, and its servers killed', (name) => {
  const file = readClusterFile(join(EXAMPLES, name));
  const [{ name: target }] = topologyOf(file) as [Target, ...Target[]];
  const kill = { ...faultOf('kill'), target } as PlannedFault;
  expect(processProblem(kill, file)).toBeUndefined();
});

test('PD’s schedulers need its address', () => {
  const scheduler = faultOf('scheduler', { scheduler: 'shuffle-leader-scheduler' });
  const refusal = /the file has no pd-api/;
  expect(processProblem(scheduler, read(THREE))).toMatch(refusal);
  const cluster = readClusterFile(join(EXAMPLES, 'tidb-cluster.yaml'));
  expect(processProblem(scheduler, cluster)).toBeUndefined();
});

test('mistakes in the file are reported with their position', () => {
  expect(() => read('servers:\n  db: { ports: [sql], comand: x }\n')).toThrow(
    /cluster\.yaml:2:.*unknown key "comand"/,
  );
  const wrong = 'servers:\n  DB: {}\n  db: { ports: [1], count: 12, log: [a] }\n';
  for (const message of [
    '2:3 servers.DB: expected a name of lowercase letters, digits and dashes, such as sql',
    '3:3 servers.db.command: expected a command, or a list of its arguments',
    '3:17 servers.db.ports[0]: expected a string, got 1',
    '3:21 servers.db.count: expected a whole number from 1 to 9, got 12',
    '3:32 servers.db.log: expected a string, got a list',
  ]) {
    expect(() => read(wrong)).toThrow(message);
  }
  expect(() => readClusterFile(join(folder, 'none.yaml'))).toThrow(/--target: no file/);
});

test('a fault that cannot be injected into processes is refused with the reason', () => {
  const file = read(THREE);
  expect(processProblem(faultOf('kill'), read(`keep-up: 3\n${THREE}`))).toMatch('use at most 2');
  expect(processProblem(faultOf('kill'), file)).toBeUndefined();
  expect(processProblem(faultOf('skew', { offsetUs: 1 }), file)).toMatch(
    'the processes of one machine share its clock',
  );
  expect(processProblem(faultOf('partition', { direction: 'both' }), file)).toMatch(
    /its kind has no cut-off and rejoin/,
  );
});

test('an unknown key of a kind is answered with the known ones', () => {
  const text = 'servers: { db: { ports: [sql], command: db, keepup: 1 } }';
  expect(() => readClusterFile('servers.yaml', text)).toThrow(
    'expected one of count, ports, keep-up',
  );
});
