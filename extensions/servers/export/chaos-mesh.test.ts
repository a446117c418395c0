import { expect, test } from 'vitest';
import { parse } from 'yaml';
import type { PlannedFault } from '../../../nemesis/faults/fault.ts';
import { ofVersion1 } from '../start/kubernetes/operators.ts';
import { toChaosMesh } from './chaos-mesh.ts';
import { reasonsFor } from './omitted-faults.ts';

const WHERE = ofVersion1('chaos', 'basic');

function planned(fault: PlannedFault['fault'], target: string, parameters = {}): PlannedFault {
  return { atUs: 5e6, untilUs: 65e6, nemesis: 'by-hand', fault, target, parameters };
}

/** The template that injects the fault in the Workflow of one fault. */
function templateOf(fault: PlannedFault): unknown {
  const { yaml } = toChaosMesh({ faults: [fault] }, WHERE);
  return (parse(yaml) as { spec: { templates: unknown[] } }).spec.templates.at(-1);
}

function pods(operator: string, ...values: string[]) {
  return {
    namespaces: ['chaos'],
    labelSelectors: { 'app.kubernetes.io/instance': 'basic' },
    expressionSelectors: [
      { key: 'app.kubernetes.io/component', operator: 'In', values: ['tidb', 'tikv', 'pd'] },
      { key: 'statefulset.kubernetes.io/pod-name', operator, values },
    ],
  };
}

test('a kill waits for its start, sends SIGKILL, and keeps the pod down', () => {
  const { yaml } = toChaosMesh({ faults: [planned('kill', 'tikv-1')] }, WHERE);
  const { kind, spec } = parse(yaml) as { kind: string; spec: { templates: object[] } };
  expect(kind).toBe('Workflow');
  expect(spec.templates.slice(1)).toMatchObject([
    { templateType: 'Serial', children: ['fault-1-wait', 'fault-1-kill', 'fault-1-stay-down'] },
    { templateType: 'Suspend', deadline: '5000ms' },
    {
      templateType: 'PodChaos',
      deadline: '2000ms',
      podChaos: { action: 'container-kill', containerNames: ['tikv'] },
    },
    {
      templateType: 'PodChaos',
      deadline: '58000ms',
      podChaos: { action: 'pod-failure', mode: 'all', selector: pods('In', 'basic-tikv-1') },
    },
  ]);
});

test('network, clock and disk faults become the matching experiments', () => {
  expect(templateOf(planned('partition', 'pd-0', { direction: 'in' }))).toMatchObject({
    networkChaos: {
      action: 'partition',
      direction: 'from',
      selector: pods('In', 'basic-pd-0'),
      target: { mode: 'all', selector: pods('NotIn', 'basic-pd-0') },
    },
  });
  const late = { latencyUs: 90_000, jitterUs: 500, correlation: 25 };
  expect(templateOf(planned('delay', 'tidb-0', late))).toMatchObject({
    networkChaos: { delay: { latency: '90ms', jitter: '0.5ms', correlation: '25' } },
  });
  expect(templateOf(planned('skew', 'tikv-0', { offsetUs: -2e6 }))).toMatchObject({
    timeChaos: { timeOffset: '-2000ms' },
  });
  expect(templateOf(planned('stall_disk', 'tikv-0'))).toMatchObject({
    ioChaos: { action: 'latency', volumePath: '/var/lib/tikv', delay: '60000ms', percent: 100 },
  });
});

test('a fault that Chaos Mesh cannot inject is named once, with the reason', () => {
  const faults = [planned('pause', 'pd-0'), planned('pause', 'pd-0'), planned('kill', 'pd-leader')];
  expect(reasonsFor(toChaosMesh({ faults }, WHERE).unsupported)).toEqual([
    'Chaos Mesh does not support pause pd-0: it cannot suspend a process: use kill',
    'Chaos Mesh does not support kill pd-leader: it cannot find the pd-leader: name a member, such as pd-0',
  ]);
});

test('adjacent kills of one pod are merged, and another plan has another name', () => {
  const again = { ...planned('kill', 'tikv-1'), atUs: 65e6, untilUs: 80e6 };
  const later = { ...again, atUs: 120e6, untilUs: 130e6 };
  const read = (faults: PlannedFault[]) =>
    parse(toChaosMesh({ faults }, WHERE).yaml) as {
      metadata: { name: string };
      spec: { templates: { name: string; deadline: string }[] };
    };
  const first = planned('kill', 'tikv-1');
  const { spec, metadata } = read([first, planned('kill', 'tikv-0'), again, later]);
  const kills = spec.templates.filter(({ name }) => name.endsWith('stay-down'));
  expect(kills.map(({ deadline }) => deadline)).toEqual(['73000ms', '58000ms', '8000ms']);
  expect(metadata.name).toMatch(/^wavetank-plan-[\da-f]{8}$/);
  expect(read([first]).metadata.name).not.toBe(metadata.name);
});

test('a kill that waits for an event is not merged with one that can be exported', () => {
  const kill = planned('kill', 'tikv-1');
  const faults = [{ ...kill, after: { event: 'split', nth: 1 } }, kill];
  expect(toChaosMesh({ faults }, WHERE).yaml).toBe(toChaosMesh({ faults: [kill] }, WHERE).yaml);
});

test('under Operator v2, which reverts a pod-failure, a kill is only a container-kill', () => {
  const { yaml } = toChaosMesh(
    { faults: [planned('kill', 'tikv-1')] },
    { ...WHERE, operator: 'v2' },
  );
  expect(yaml.match(/action: .*/g)).toEqual(['action: container-kill']);
  expect(yaml).toContain('key: pingcap.com/instance');
});

test('the container of the server is named', () => {
  expect(templateOf(planned('skew', 'tidb-0', { offsetUs: 1e6 }))).toMatchObject({
    timeChaos: { containerNames: ['tidb'] },
  });
});
