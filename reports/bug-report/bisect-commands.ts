/** The commands that find the commit which introduced a finding, or the one which fixed it. */
import { formatCommand, PROGRAM_NAME, quoted } from '../../base/format-command.ts';
import type { ContractFinding } from '../../checker/contract/finding.ts';
import { isRepeatable } from '../../checker/contract/scenario-sql.ts';
import type { ComparedBuilds, TestedBuild } from '../model/base-comparison.ts';
import type { FindingOrigin } from '../model/finding-origin.ts';

/** What `git bisect run` takes for a commit that cannot be tested. */
export const SKIP_COMMIT = 125;

/** The values of `replay --bisect`. */
export const BISECTIONS = ['regression', 'fix'] as const;

export type Bisection = (typeof BISECTIONS)[number];

/** Shell lines for the root of a TiDB checkout; none if the finding has no script. */
export function bisectCommands(finding: ContractFinding, origin: FindingOrigin): string[] {
  if (origin.isSimulated || !isRepeatable(finding)) return [];
  const { builds, quotedFolder } = origin;
  const isPinned = builds !== undefined && finding.label?.name === 'regression';
  const sought: Bisection = isPinned && isBaseNewer(builds) ? 'fix' : 'regression';
  const without = (isPinned ? revisionOf(builds.base) : undefined) ?? '<commit without it>';
  const own = revisionOf(builds?.build);
  // A build with uncommitted changes reports the commit of its base.
  const found = own === undefined || own === without ? '<commit with the finding>' : own;
  const start =
    sought === 'fix'
      ? `git bisect start --term-old=broken --term-new=fixed ${without} ${found}`
      : `git bisect start ${found} ${without}`;
  const folder = { placeholder: `${quotedFolder}/findings/${finding.name}` };
  const replay = formatCommand('replay', [folder], { bisect: sought, target: 'local' });
  const build = `make server || exit ${SKIP_COMMIT}; PATH="$PWD/bin:$PATH" "$@"`;
  // npx exits with 1 if it cannot find Wavetank, which git would take for an answer.
  // Without the hyphens, git would take a commit that it does not know for a path.
  const { fetchFrom } = builds?.build ?? {};
  const fetch = fetchFrom && found === own ? `git fetch ${quoted(fetchFrom)} ${own} && ` : '';
  return [
    `${PROGRAM_NAME} --version && ${fetch}${start} --`,
    `git bisect run sh -c '${build}' - ${replay}`,
  ];
}

function revisionOf(build: TestedBuild | undefined): string | undefined {
  return build?.commit ?? build?.version;
}

/** A build of a later commit reports its last release with a suffix, such as `v8.5.3-4-g1a2b`. */
function isBaseNewer({ build, base }: ComparedBuilds): boolean {
  if (build.version === undefined || base.version === undefined) return false;
  const [own = '', other = ''] = [build.version, base.version].map((one) => one.split('-')[0]);
  return other.localeCompare(own, 'en', { numeric: true }) > 0;
}
