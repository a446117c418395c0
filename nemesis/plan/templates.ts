/** The faults of a plan file, which may repeat and leave their nodes to chance. */
import type { PlannedFault, Template, UncheckedFault } from '../faults/fault.ts';
import { FAULT_KINDS, isFaultName } from '../faults/fault-kinds.ts';
import { someOf } from '../faults/targets.ts';
import { type FaultSource, inOrder, MAX_FAULTS, type PlanRequest, PlanTooLarge } from './plan.ts';

type Chance = Pick<PlanRequest, 'topology' | 'stream'>;

const RANDOM = /^random(?:-(tidb|tikv|pd))?$/;
/** Parameters that are lists of nodes. */
const NODE_LISTS = ['from', 'side'];

export function isRandomNode(name: string): boolean {
  return RANDOM.test(name);
}

export function hasRandomNodes(template: UncheckedFault): boolean {
  return namesIn(template).some(isRandomNode);
}

/** How often a fault begins before `lengthUs`; at least once. */
export function timesOf({ atUs, everyUs }: Template<UncheckedFault>, lengthUs: number): number {
  return everyUs === undefined ? 1 : Math.max(1, Math.ceil((lengthUs - atUs) / everyUs));
}

/** One fault for each target and each time. */
export function expand<Fault extends UncheckedFault>(
  template: Template<Fault>,
  lengthUs: number,
  chance: Chance,
): Fault[] {
  const length = timesOf(template, lengthUs);
  return Array.from({ length }, (_, turn) => occurrence(template, turn, chance)).flat();
}

/** Repeats faults for as long as an open-ended run goes on. */
export class Repeater implements FaultSource {
  private readonly pending: { readonly template: Template; turn: number }[];
  private generated = 0;

  constructor(
    templates: readonly Template[],
    private readonly chance: Chance,
  ) {
    this.pending = templates.map((template) => ({ template, turn: 0 }));
  }

  until(untilUs: number): PlannedFault[] {
    const faults: PlannedFault[] = [];
    for (const next of this.pending) {
      const { template } = next;
      while (template.atUs < untilUs && next.turn < timesOf(template, untilUs)) {
        faults.push(...occurrence(template, next.turn++, this.chance));
        if (this.generated + faults.length > MAX_FAULTS) throw new PlanTooLarge();
      }
    }
    this.generated += faults.length;
    return faults.sort(inOrder);
  }
}

function occurrence<Fault extends UncheckedFault>(
  { everyUs = 0, ...first }: Template<Fault>,
  turn: number,
  chance: Chance,
): Fault[] {
  const laterUs = turn * everyUs;
  const moved = { ...first, atUs: first.atUs + laterUs, untilUs: first.untilUs + laterUs } as Fault;
  return forEachTarget(hasRandomNodes(moved) ? withChosenNodes(moved, chance) : moved);
}

export function forEachTarget<Fault extends UncheckedFault>(fault: Fault): Fault[] {
  const isGroup = isFaultName(fault.fault) && FAULT_KINDS[fault.fault].target.asOne === true;
  return isGroup ? [fault] : fault.target.split(',').map((target) => ({ ...fault, target }));
}

/** The nodes of one fault all differ. If none is left the name stays, for validation to refuse. */
function withChosenNodes<Fault extends UncheckedFault>(fault: Fault, chance: Chance): Fault {
  const { topology, stream } = chance;
  const random = stream(`plan/${fault.nemesis}/${fault.fault}/${fault.target}/${fault.atUs}`);
  const allowed = isFaultName(fault.fault) ? FAULT_KINDS[fault.fault].target.names(topology) : [];
  const taken = new Set(namesIn(fault));
  const choose = (written: string): string => {
    const [isRandom, wanted] = RANDOM.exec(written) ?? [];
    if (isRandom === undefined) return written;
    const free = topology.nodes.filter(
      ({ name, kind }) => (wanted ?? kind) === kind && allowed.includes(name) && !taken.has(name),
    );
    const chosen = someOf(random, free, 1)[0]?.name ?? written;
    taken.add(chosen);
    return chosen;
  };
  const inList = (list: number | string): string => String(list).split(',').map(choose).join(',');
  const target = inList(fault.target);
  const parameters = Object.entries(fault.parameters).map(([name, value]) => [
    name,
    NODE_LISTS.includes(name) ? inList(value) : value,
  ]);
  return { ...fault, target, parameters: Object.fromEntries(parameters) };
}

function namesIn({ target, parameters }: UncheckedFault): string[] {
  const lists = [target, ...NODE_LISTS.flatMap((name) => parameters[name] ?? [])];
  return lists.flatMap((list) => String(list).split(','));
}
