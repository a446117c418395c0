import { once } from 'node:events';
import { UsageError } from '../../base/usage-error.ts';
import { clockMs } from '../../base/virtual-time.ts';
import type { SimulatedCluster } from '../../cluster/surface.ts';
import { AUTH_PLUGINS } from '../../cluster/wire/auth.ts';
import { print } from '../../commands/shared/output.ts';
import { simulatedSite } from '../../nemesis/inject/index.ts';
import { mainRuleOf } from '../../rules/catalogue/index.ts';
import { render } from '../../rules/render.ts';
import { camelCased, parseFlag, parseSettings } from '../../runner/request/parse-flags.ts';
import { outOf, resolve } from '../../runner/request/resolve.ts';
import { progressOn } from '../../runner/run/progress.ts';
import { warn } from '../../runner/run/warn.ts';
import { decidePlan } from '../../runner/settings/decide-plan.ts';
import type { RunOptions } from '../../runner/settings/options.ts';
import { durationOf, oneOf, wholeNumber } from '../../runner/settings/scalar.ts';
import { parseDefect } from '../../runner/settings/seeded-defects.ts';
import { SETTINGS } from '../../runner/settings/settings.ts';
import { EXIT } from '../../runner/store/exit-code.ts';
import type { RunFolder } from '../../runner/store/run-folder.ts';
import { readStoredRun, type StoredRun } from '../../runner/store/stored-run.ts';
import { DataFolder } from './data-folder.ts';
import { HURRY_US } from './hurry.ts';
import { readMoment } from './moment.ts';
import { type PdServer, servePd } from './pd-server.ts';
import type { ServedWorld } from './serve.ts';
import { RUN_FLAGS, SERVE_DEFAULTS, type ServeFlags } from './serve-options.ts';
import { readTidbToml } from './tidb-toml.ts';

const PORT = wholeNumber(0, 65_535);

/** The cluster to open a port on. */
interface Subject {
  readonly options: RunOptions;
  /** Appended to the description of the cluster in the first line of output. */
  readonly when: string;
  /** @param dataFolder folder for the nodes' files; undefined if they are not saved */
  world(dataFolder: string | undefined): Promise<ServedWorld>;
  /** Called once the port is open; returns more lines to print. */
  opened(cluster: SimulatedCluster): readonly string[];
}

/** `wavetank serve`: serves a cluster on a port until it is interrupted. */
export async function serveCommand(flags: ServeFlags): Promise<number> {
  const { host, user, password } = flags;
  const plugin = parseFlag('auth', oneOf(AUTH_PLUGINS), flags.auth) ?? SERVE_DEFAULTS.plugin;
  const port = parseFlag('port', PORT, flags.port) ?? SERVE_DEFAULTS.port;
  const pdPort = parseFlag('pd-port', PORT, flags.pdPort);
  const hurryUs = parseFlag('hurry', durationOf(1), flags.hurry) ?? HURRY_US;
  const subject = flags.at === undefined ? await live(flags) : await past(flags, flags.at);
  const { serve } = await import('./serve.ts');
  const data = new DataFolder(warn);
  const serving = await serve({
    port,
    host,
    account: { user, password, plugin },
    hurryUs,
    async world() {
      data.open(await outOf(flags), subject.options.seed);
      return subject.world(data.path);
    },
    log(node, line) {
      data.log(node, line);
      if (flags.log === true) process.stderr.write(`${node} ${line}\n`);
    },
    record: (...file) => data.record(...file),
    say: (message) => print(`${message}\n`),
  });
  let pd: PdServer | undefined;
  try {
    const during = serving.during.bind(serving);
    if (pdPort !== undefined) pd = await servePd(serving.cluster, { host, port: pdPort }, during);

    const { profile, tidb, tikv, pd: members, seed } = subject.options;
    const cluster = `${profile} with ${tidb} TiDB, ${tikv} TiKV, ${members} PD, seed ${seed}${subject.when}`;
    const command = `mysql -h ${host} -P ${serving.port} -u ${user}${password && ' -p'} test`;
    const welcome = `serving ${cluster} on ${host}:${serving.port} (Ctrl-C stops it): ${command}`;
    const lines = [welcome, ...subject.opened(serving.cluster)];
    if (pd !== undefined) lines.push(`PD listens on http://${flags.host}:${pd.port}/pd/api/v1`);
    if (data.path !== undefined) lines.push(`the nodes write tidb.log below ${data.path}/`);
    print(`${lines.join('\n')}\n`);

    await Promise.race([once(process, 'SIGINT'), once(process, 'SIGTERM'), serving.ended]);
  } finally {
    pd?.stop();
    await serving.stop();
  }
  return EXIT.valid;
}

/** A new cluster, with faults if any were requested. */
async function live(flags: ServeFlags): Promise<Subject> {
  const misplaced = RUN_FLAGS.find((flag) => flags[camelCased(flag)] !== undefined);
  if (misplaced !== undefined) throw new UsageError(`--${misplaced} works only with --at`);
  const settings = { tidbReplicas: String(SERVE_DEFAULTS.tidb), scale: '1', nemesis: 'none' };
  const { options } = await resolve(undefined, { ...settings, ...flags, config: false });
  const { seed, tidb, tikv, pd, profile, scaleDenominator, bugs } = options;
  const { tidbConfig: file } = flags;
  const { configuration = {}, ignored = [] } = file === undefined ? {} : readTidbToml(file);
  const remark = `${file}: ignored, because they are not simulated: ${ignored.join(', ')}\n`;
  if (ignored.length > 0) print(remark, process.stderr);
  // Imported late, so that usage errors appear at once.
  const { liveWorld } = await import('./serve.ts');
  const { Injector } = await import('../../nemesis/inject/inject.ts');
  const { loadDefinitions } = await import('../../runner/run/load-definitions.ts');
  const loaded = await loadDefinitions(options);
  const onBroken = ({ stack }: Error): void => warn(`internal error; please report it\n${stack}`);
  // In wall time, to match the log of the user's application.
  const printFault = (event: string) =>
    print(`${new Date().toTimeString().slice(0, 8)} ${event}\n`);
  return {
    options,
    when: '',
    world(dataFolder) {
      const nodes = { tidb, tikv, pd, profile, scaleDenominator, bugs: bugs.map(parseDefect) };
      return liveWorld({ seed, ...nodes, configuration, dataFolder, onBroken });
    },
    opened(cluster) {
      const plan = decidePlan(loaded.options);
      new Injector(simulatedSite(cluster), plan, cluster.nowUs(), printFault);
      return [];
    },
  };
}

async function past(flags: ServeFlags, at: string): Promise<Subject> {
  if (flags.tidbConfig !== undefined)
    throw new UsageError('--tidb-config and --at exclude each other: leave one out');
  const moment = readMoment(await outOf(flags), at);
  const { folder } = moment;
  const run = folder === undefined ? await describedRun(flags) : await savedRun(folder, flags);
  const { options } = run;
  const { pastOf, timeInRun } = await import('./past.ts');
  const progress = progressOn(process.stderr);
  const atUs = await timeInRun(run, moment, progress);
  let violation = '';
  return {
    options,
    when: `, as at ${clockMs(atUs)}`,
    async world() {
      const found = await pastOf(options, atUs, progress);
      if (found.violation !== undefined) {
        const { rule, message, evidence } = found.violation;
        violation = `${mainRuleOf(rule)} was violated here: ${render(message, evidence)}`;
      }
      return found;
    },
    opened(cluster) {
      const down = cluster.nodes().filter(({ alive }) => !alive);
      const names = down.map(({ name }) => name).join(', ');
      return [violation, names === '' ? '' : `down: ${names}`].filter((line) => line !== '');
    },
  };
}

/** The run that the flags describe. */
async function describedRun(flags: ServeFlags): Promise<{ readonly options: RunOptions }> {
  if (parseSettings(flags).seed !== undefined)
    return resolve(undefined, { ...flags, config: false });
  throw new UsageError('--at: name the run, as in last@1h, or give its --seed');
}

/** A saved run; flags cannot change its settings. */
function savedRun(folder: RunFolder, flags: ServeFlags): Promise<StoredRun> {
  const { out: _out, ...given } = parseSettings(flags);
  const [name] = Object.keys(given) as (keyof typeof given)[];
  const flag = name === undefined ? flags.plan && 'plan' : SETTINGS[name].flag;
  if (flag === undefined) return readStoredRun(folder);
  throw new UsageError(`--${flag}: ${folder.path} has its own value: leave the flag out`);
}
