import type { ContractViolation } from '../../checker/contract/finding.ts';
import { crashViolation } from '../../checker/contract/panics.ts';
import { bytes } from '../../reports/wording/wording.ts';
import { systemTimeIn } from '../../runner/logs/log-time.ts';
import type { Incident } from './incident.ts';
import { isTidbProcess } from './programs.ts';

/** The lines of one kill, in the order in which they are logged. Each may be missing. */
const STAGES = [
  ['invoked', /invoked oom-killer/],
  ['selected', /\boom-kill:.*task=(?<name>[^,]+),pid=(?<pid>\d+)/],
  ['selected', /memory[^:]*: Kill process (?<pid>\d+) \((?<name>[^)]+)\)/i],
  ['killed', /\bKilled process (?<pid>\d+),? (?:UID \d+,? )?\((?<name>[^)]+)\)/i],
  ['reaped', /oom_reaper: reaped process (?<pid>\d+) \((?<name>[^)]+)\)/],
  ['reported', /(?<name>[\w@.-]+): (?:A process .*OOM killer|Failed with result 'oom-kill')/],
  ['reported', /System OOM encountered, victim process: (?<name>[^,]+), pid: (?<pid>\d+)/],
  ['reported', /OOMKilled(?!"?: ?false)/],
] as const;

const OTHER_CONTAINER = /tikv|tiflash|\bpd-|lightning|dumpling|tiproxy|cdc|\bdm-/i;

/** Lines of one kill are at most this far apart. */
const SAME_KILL_MS = 10_000;
/** A cheap filter for the patterns above. */
const MAY_BE_KILL = /oom|kill(?:ed)? process/i;

/** A line in which the kernel, systemd or Kubernetes reports an out-of-memory kill. */
interface KillLine {
  readonly stage: (typeof STAGES)[number][0];
  readonly name: string | undefined;
  readonly pid: string | undefined;
  readonly text: string;
  readonly time: string;
  readonly ms: number;
}

export function parseKillLine(line: string): KillLine | undefined {
  if (!MAY_BE_KILL.test(line)) return undefined;
  const text = line.trim().slice(0, 1000);
  for (const [stage, pattern] of STAGES) {
    const match = pattern.exec(text);
    if (match === null) continue;
    const { name, pid } = match.groups ?? {};
    return { stage, name, pid, text, ...systemTimeIn(text) };
  }
  return undefined;
}

/** Whether a line reports the end of a TiDB server, rather than of another process. */
export function killsTidb({ stage, name, text }: KillLine): boolean {
  if (stage === 'invoked') return false;
  return name === undefined ? !OTHER_CONTAINER.test(text) : isTidbProcess(name);
}

/** Groups the lines of each kill on one host into one incident. */
export class OomKills {
  private lines: KillLine[] = [];
  private atMs = 0;

  constructor(
    private readonly node: string,
    private readonly report: (
      ms: number,
      incident: () => Incident,
      violations: ContractViolation[],
    ) => void,
  ) {}

  /** @param ms the position of the line among the entries of the server */
  take(line: KillLine, ms: number): void {
    if (!this.continues(line)) this.flush();
    if (this.lines.length === 0) this.atMs = ms;
    // Repeated lines add nothing.
    if (this.lines.length < STAGES.length) this.lines.push(line);
  }

  flush(): void {
    const { lines, node } = this;
    const isOfTidb = lines.some((line) => line.name !== undefined && killsTidb(line));
    const violations = isOfTidb
      ? [crashViolation({ message: 'OOM kill', value: '', stack: '' })]
      : [];
    if (lines.length > 0) this.report(this.atMs, () => killIncident(lines, node), violations);
    this.lines = [];
  }

  private continues(line: KillLine): boolean {
    const last = this.lines.at(-1);
    if (last === undefined || Math.abs(line.ms - last.ms) > SAME_KILL_MS) return false;
    const victim = this.lines.findLast(({ pid }) => pid !== undefined);
    if (line.pid === undefined) {
      if (line.stage === 'invoked') return victim !== undefined && line.ms === last.ms;
      return last.stage !== 'reported' || (line.name !== undefined && line.name === last.name);
    }
    // "Kill process … or sacrifice child" may end with the kill of the child.
    const isChild = victim?.text.includes('sacrifice child') === true && line.stage === 'killed';
    return victim === undefined || victim.pid === line.pid || isChild;
  }
}

function killIncident(lines: readonly KillLine[], node: string): Incident {
  const best =
    lines.find(({ stage }) => stage === 'killed') ??
    lines.find(({ name }) => name !== undefined) ??
    (lines.at(-1) as KillLine);
  const { stage, name = 'a container', pid, text, time } = best;
  const victim = pid === undefined ? name : `${name} (pid ${pid})`;
  const title =
    stage === 'invoked'
      ? 'the OOM killer ran, and its victim is not in the log'
      : `the OOM killer killed ${victim}`;
  const kilobytes = stage === 'killed' ? /anon-rss:(\d+)kB/.exec(text)?.[1] : undefined;
  const story: [string, string][] = [];
  if (kilobytes !== undefined) story.push(['memory', `it held ${bytes(Number(kilobytes) * 1024)}`]);
  if (lines.some((line) => /memory cgroup|CONSTRAINT_MEMCG/i.test(line.text))) {
    story.push(['limit', 'that of its cgroup or container, not the memory of the host']);
  }
  story.push(['log line', text]);
  return { time, node, digest: '', ending: 'crashed', title, story };
}
