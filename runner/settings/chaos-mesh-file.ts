import { formatCommand } from '../../base/format-command.ts';
import { UsageError } from '../../base/usage-error.ts';
import type { FaultName } from '../../nemesis/faults/fault-kinds.ts';

const API_VERSION = /\bapiVersion"?\s*:\s*["']?chaos-mesh\.org\//;
const KIND_OR_ACTION = /\b(?:action|kind|type|templateType)"?\s*:\s*["']?([\w-]+)/g;

/** The closest fault, by Chaos Mesh's action, or by its kind if that has no actions. */
const COUNTERPARTS: ReadonlyMap<string, FaultName> = new Map([
  ['pod-failure', 'kill'],
  ['pod-kill', 'kill'],
  ['container-kill', 'kill'],
  ['partition', 'partition'],
  ['delay', 'delay'],
  ['netem', 'delay'],
  ['loss', 'loss'],
  ['duplicate', 'duplicate'],
  ['corrupt', 'corrupt'],
  ['latency', 'slow_disk'],
  ['TimeChaos', 'skew'],
]);

/** Throws a `UsageError` that says what to write instead, if a file has Chaos Mesh objects. */
export function refuseChaosMesh(file: string, whole: string): void {
  const text = whole.replace(/#.*/g, '');
  if (!API_VERSION.test(text)) return;
  const found = [...text.matchAll(KIND_OR_ACTION)].flatMap(
    ([, word = '']) => COUNTERPARTS.get(word) ?? [],
  );
  const example = (fault: FaultName): string =>
    `{ at: 10s, until: 1m, fault: ${fault}, target: random-tikv }`;
  const list = formatCommand('list', ['faults']);
  const remedy =
    found.length === 0
      ? `its fault has no counterpart, so write a --plan with one of: ${list}`
      : `write a --plan such as "faults: [${[...new Set(found)].map(example).join(', ')}]", with any parameters from: ${list}`;
  throw new UsageError(`${file} is a Chaos Mesh file, which Wavetank does not read: ${remedy}`);
}
