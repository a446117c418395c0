import type { PlannedFault } from '../../../../nemesis/faults/fault.ts';
import { isRole, type Role } from '../../../../nemesis/faults/targets.ts';
import type { NotNow } from '../../../../nemesis/inject/index.ts';
import type { ListedMember, PdApi } from '../../connect/pd-api.ts';

/** The injector asks again after a second. */
const FRESH_MS = 2000;

/** Resolves `pd-leader` and `pd-follower` by asking PD when a fault begins. */
export class PdRoles {
  private leader: { readonly node: string | undefined; readonly atMs: number } | undefined;

  /** @param members the names of PD's nodes */
  constructor(
    private readonly pd: PdApi | undefined,
    private readonly members: readonly string[],
    private readonly nodeOf: (member: ListedMember) => string | undefined,
  ) {}

  resolve(planned: PlannedFault): PlannedFault | NotNow {
    const { pick = 0 } = planned.parameters;
    const resolved = withRoles(planned, (role) => {
      const leader = this.freshLeader();
      if (leader === undefined || role === 'pd-leader') return leader;
      const followers = this.members.filter((name) => name !== leader);
      return followers[Number(pick) % followers.length];
    });
    return resolved ?? 'PD has not reported its leader yet';
  }

  private freshLeader(): string | undefined {
    if (this.leader && performance.now() < this.leader.atMs + FRESH_MS) return this.leader.node;
    const remember = (member: ListedMember): void => {
      this.leader = { node: this.nodeOf(member), atMs: performance.now() };
    };
    this.pd?.leader().then(remember, () => undefined);
    return undefined;
  }
}

/** The fault with a node in place of each role; undefined if a role has none. */
export function withRoles(
  planned: PlannedFault,
  holderOf: (role: Role) => string | undefined,
): PlannedFault | undefined {
  let isComplete = true;
  const inList = (list: string): string => {
    const nodes = list.split(',').map((name) => (isRole(name) ? holderOf(name) : name));
    if (nodes.includes(undefined)) isComplete = false;
    return nodes.join();
  };
  const target = inList(planned.target);
  const parameters = Object.entries(planned.parameters).map(([name, value]) => [
    name,
    typeof value === 'string' ? inList(value) : value,
  ]);
  return isComplete
    ? { ...planned, target, parameters: Object.fromEntries(parameters) }
    : undefined;
}

/** `host:port` of a member's API. */
export function addressOfMember({ client_urls: [url = ''] = [] }: ListedMember): string {
  return url.replace(/^\w+:\/\//, '');
}
