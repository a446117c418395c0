import { say } from '../../../rules/message.ts';
import type { RaftCommand } from '../../tikv/command.ts';
import type { RegionInfo } from '../../tikv/request.ts';
import type { Assertions } from '../assertions.ts';
import { epochOf } from '../message-parts.ts';
import { samePeers } from './region-rules.ts';

/** A region after its latest entry. */
interface Applied {
  region: RegionInfo;
  /** Index of the prepare-merge that froze it; 0 if it is not frozen. */
  frozenAt: number;
  isAbsorbed: boolean;
}

const CHANGES_RANGE: readonly RaftCommand['kind'][] = [
  'batch-split',
  'prepare-merge',
  'commit-merge',
  'rollback-merge',
];

/** The effect of each entry on its region's metadata. It sees each entry once, in order. */
export class LogRules {
  private readonly regions = new Map<number, Applied>();
  /** The region, or the region and the store of a peer, that each id was first used for. */
  private readonly owners = new Map<number, string>();

  constructor(private readonly rules: Assertions) {}

  applied(region: RegionInfo, index: number, command: RaftCommand | undefined): void {
    const known = this.regions.get(region.id);
    if (known === undefined) {
      this.regions.set(region.id, { region, frozenAt: 0, isAbsorbed: false });
      this.claimPeers(region);
      return;
    }
    const before = known.region;
    known.region = region;
    if (command === undefined || command.kind === 'compact-log') return;
    if (known.frozenAt > 0) this.rules.examined['region.merge']++;
    if (known.frozenAt > 0 && (known.isAbsorbed || command.kind !== 'rollback-merge')) {
      const state = known.isAbsorbed ? 'it had been absorbed' : 'it was frozen for a merge';
      this.rules.fail(
        'region.merge',
        say`region ${region.id} applied a ${command.kind}, although ${state}`,
        {
          expected: 'after prepare-merge, only a rollback that excludes the merge is applied',
          observed: `${command.kind} at index ${index}`,
        },
      );
    }
    if (command.kind === 'write' && before === region) return;
    this.checkEpochs(before, region, command);
    if (command.kind === 'prepare-merge') known.frozenAt = index;
    else if (command.kind === 'rollback-merge') known.frozenAt = 0;
    else if (command.kind === 'commit-merge') this.absorbed(region, command.source, command.commit);
    else if (command.kind === 'change-peer') this.claimPeers(region);
    else if (command.kind === 'batch-split') {
      for (const ids of command.ids)
        this.claim(ids.region, `split ${index} of region ${region.id}`);
    }
  }

  /** A command needs the epoch in which it was proposed, and raises the part that it changes. */
  private checkEpochs(before: RegionInfo, after: RegionInfo, { kind, epoch }: RaftCommand): void {
    const changesRange = CHANGES_RANGE.includes(kind);
    const changesPeers = kind === 'change-peer';
    this.rules.examined['region.stale-write']++;
    const isStale =
      (!changesPeers && epoch.version !== before.epoch.version) ||
      ((changesPeers || changesRange) && epoch.confVer !== before.epoch.confVer);
    const applied = `region ${after.id} applied a ${kind}`;
    if (isStale) {
      const proposed = `proposed at (${epochOf({ epoch })})`;
      this.rules.fail(
        'region.stale-write',
        say`${applied} at (${epochOf(before)}) that was ${proposed}`,
        {
          expected: 'EpochNotMatch',
          observed: `a command ${proposed} was applied`,
        },
      );
    }
    if (changesRange || !samePeers(before, after)) this.rules.examined['region.epoch']++;
    const isRaised =
      (!changesRange || after.epoch.version > before.epoch.version) &&
      (samePeers(before, after) || after.epoch.confVer > before.epoch.confVer);
    if (isRaised) return;
    this.rules.fail(
      'region.epoch',
      say`${applied} without raising its epoch, so stale requests match it`,
      {
        expected: `a higher ${changesPeers ? 'conf_ver' : 'version'} than in (${epochOf(before)})`,
        observed: epochOf(after),
      },
    );
  }

  private absorbed(target: RegionInfo, source: RegionInfo, commit: number): void {
    const known = this.regions.get(source.id);
    if (known === undefined) return;
    known.isAbsorbed = true;
    const both = `region ${target.id} absorbed region ${source.id}`;
    if (known.frozenAt !== commit) {
      this.rules.fail('region.merge', say`${both}, which had rolled the merge back`, {
        expected: `the source is frozen by its entry ${commit}`,
        observed: 'the source had resumed',
      });
    }
    if (target.epoch.version > source.epoch.version) return;
    this.rules.fail(
      'region.epoch',
      say`${both} without exceeding its version, so PD may prefer the source`,
      {
        expected: `a version above ${source.epoch.version}`,
        observed: epochOf(target),
      },
    );
  }

  private claimPeers({ id, peers }: RegionInfo): void {
    for (const peer of peers) this.claim(peer.id, `a peer of region ${id} on store ${peer.store}`);
  }

  private claim(id: number, owner: string): void {
    if (!this.owners.has(id)) this.rules.examined['pd.ids']++;
    const first = this.owners.get(id) ?? owner;
    this.owners.set(id, first);
    if (first === owner) return;
    this.rules.fail('pd.ids', say`PD allocated id ${id} for ${first}, and again for ${owner}`, {
      expected: 'every id is allocated once',
      observed: `id ${id} was used twice`,
      nodes: [],
    });
  }
}
