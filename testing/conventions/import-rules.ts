/**
 * The allowed imports of each folder, at run time and for types only, as dependency-cruiser rules.
 * Nodes of different kinds (`tikv`, `pd`, `tidb`) share types and communicate through messages.
 */
import { cruise, type IForbiddenRuleType, type IViolation } from 'dependency-cruiser';

interface Direction {
  /** Pattern of the importing paths. */
  readonly from: string;
  /** Patterns of paths that these may import. */
  readonly may: readonly string[];
  /** Patterns of paths that these may import with `import type`. */
  readonly mayKnow: readonly string[];
}

/** Files that assemble the cluster or expose it; none of its modules may import them. */
const ASSEMBLY = '^cluster/(?:admin/|checks/|inspect/|[\\w-]+\\.ts$)';
/** Definitions that all modules share: keys, columns, datums, errors, seeded defects, costs, … */
const SHARED = '^cluster/shared/';
/** Time units, plurals and `UsageError`, and the rules: every folder may import them. */
const BASE = '^base/';
const RULES = '^rules/';
const SIM = '^cluster/sim/';
const RAFT = '^cluster/raft/';
const MVCC = '^cluster/mvcc/';
const TIKV = '^cluster/tikv/';
const PD = '^cluster/pd/';
const TIDB = '^cluster/tidb/';
const WIRE = '^cluster/wire/';
/** TiDB's formatting of values, which the wire protocol also uses. */
const LANGUAGE = '^cluster/tidb/language\\.ts$';
const CHECKER = '^checker/';
const CASES = '^cases/';
const NEMESIS = '^nemesis/';
const RUNNER = '^runner/';
const COMMANDS = '^commands/';
const REPORTS = '^reports/';
const CLUSTER = '^cluster/';
const TESTS = '(\\.test\\.tsx?$|^testing/)';

const DIRECTIONS: Readonly<Record<string, Direction>> = {
  base: { from: BASE, may: [], mayKnow: [] },
  rules: { from: RULES, may: [], mayKnow: [] },
  sim: { from: SIM, may: [], mayKnow: [] },
  raft: { from: RAFT, may: [], mayKnow: [SIM] },
  // The list of seeded defects includes those that the Raft module declares.
  shared: { from: SHARED, may: [RAFT, SIM], mayKnow: [MVCC, TIKV, PD] },
  mvcc: { from: MVCC, may: [SHARED], mayKnow: [SIM] },
  tikv: { from: TIKV, may: [SHARED, SIM, MVCC, RAFT], mayKnow: [PD] },
  pd: { from: PD, may: [SHARED, SIM, RAFT], mayKnow: [TIKV] },
  tidb: {
    from: TIDB,
    may: [SHARED, SIM, 'node_modules/(?:@noble/hashes|re2js)/'],
    mayKnow: [MVCC, TIKV, PD],
  },
  wire: { from: WIRE, may: [SHARED, LANGUAGE], mayKnow: [] },
  assembly: { from: ASSEMBLY, may: [CLUSTER], mayKnow: [] },
  checker: {
    from: CHECKER,
    may: [],
    mayKnow: [
      '^cluster/tidb/index\\.ts$',
      '^cluster/inspect/',
      '^cluster/shared/columns/',
      '^cluster/shared/(failed-request|session)\\.ts$',
      '^nemesis/(fault|fault-kinds|targets)\\.ts$',
    ],
  },
  cases: {
    from: CASES,
    may: [CHECKER, '^cluster/shared/(session|errors|failed-request|datum)\\.ts$'],
    mayKnow: [],
  },
  nemesis: {
    from: NEMESIS,
    may: ['^cluster/shared/(fault-points|rare-paths)\\.ts$'],
    mayKnow: [CLUSTER],
  },
  reports: {
    from: REPORTS,
    may: [
      '^(?!\\w+/)',
      'node_modules/',
      '^nemesis/fault-kinds\\.ts$',
      '^checker/contract/(?:finding|scenario-sql|signature|triggers)\\.ts$',
      // Each check puts its own counters into words.
      '^checker/(?:catalogue|counters|row-subject)\\.ts$',
      '^checker/(?:quota/breach-counts|recovery/downtime-words)\\.ts$',
      '^checker/rows/',
    ],
    mayKnow: [CHECKER, NEMESIS, CLUSTER],
  },
};

function directionRules(name: string, direction: Direction): IForbiddenRuleType[] {
  const { from, may, mayKnow } = direction;
  const known = [from, BASE, ...(from === BASE ? [] : [RULES]), ...may, ...mayKnow];
  const rules: IForbiddenRuleType[] = [
    {
      name: `${name}-imports-only-what-it-may`,
      severity: 'error',
      from: { path: from, pathNot: TESTS },
      to: { pathNot: known },
    },
  ];
  if (mayKnow.length > 0) {
    rules.push({
      name: `${name}-knows-types-only`,
      severity: 'error',
      from: { path: from, pathNot: TESTS },
      to: { path: [...mayKnow], pathNot: [from, ...may], dependencyTypesNot: ['type-only'] },
    });
  }
  return rules;
}

/** Folders in layers, lowest first. A folder imports only lower ones, and that includes types. */
const LAYERS: readonly string[] = [
  'reports/model/',
  'reports(?!/model)/',
  'runner/signatures/',
  // Settings depend on the value of each target, which must not load the code that runs it.
  'runner/(?:settings/|(?:simulation|servers)/target\\.ts$)',
  'runner/store(?!/signatures)/',
  'runner/phases/',
  'runner/simulation/(?!target\\.ts$)',
  'extensions/servers/(?!target\\.ts$)',
  'runner/report/',
  'runner/run/',
  'runner/worker/',
  'runner/request/',
  'runner/shrink/',
  'runner/compare/',
  'runner/soak/',
  'commands/flags/',
  'commands/shared/',
  'commands(?!/flags|/shared)/',
  'library/',
  'app/',
  'tools/',
];

/** The layers inside `extensions/servers/`. Its own files assemble a run. */
const SERVER_LAYERS: readonly string[] = [
  'connect/',
  'logs/',
  'process/',
  'fault/',
  'start/',
  'observe/',
  'audit/',
  '(?!target\\.ts$)[^/]+$',
  'repeat/',
];

function layerRules(patterns: readonly string[]): IForbiddenRuleType[] {
  return patterns.slice(0, -1).map((path, at) => ({
    name: 'a-layer-imports-only-lower-layers',
    severity: 'error',
    from: { path, pathNot: TESTS },
    to: { path: patterns.slice(at + 1) },
  }));
}

/** All rules: those from the table, and those that apply everywhere. */
export const IMPORT_RULES: readonly IForbiddenRuleType[] = [
  ...Object.entries(DIRECTIONS).flatMap(([name, direction]) => directionRules(name, direction)),
  ...layerRules(LAYERS.map((layer) => `^${layer}`)),
  ...layerRules(SERVER_LAYERS.map((layer) => `^extensions/servers/${layer}`)),
  {
    name: 'the-core-imports-no-node-builtin',
    severity: 'error',
    from: { path: [BASE, RULES, CLUSTER, CHECKER, CASES, NEMESIS], pathNot: TESTS },
    to: { dependencyTypes: ['core'] },
  },
  {
    name: 'tidb-is-imported-only-through-its-index',
    severity: 'error',
    from: { path: [ASSEMBLY, RUNNER, '^(?:cli|commands|library|app|tools)\\b'], pathNot: TESTS },
    to: { path: TIDB, pathNot: ['^cluster/tidb/index\\.ts$', LANGUAGE] },
  },
  {
    name: 'checks-import-no-predicate-of-a-node',
    comment: 'a mistake in a predicate that a node and its check share would hide itself',
    severity: 'error',
    from: { path: '^cluster/checks/', pathNot: TESTS },
    to: {
      path: '^cluster/(?:mvcc|tikv|pd)/',
      pathNot: [
        // The encodings of records and keys.
        '^cluster/(?:mvcc/(?:records|engine)|tikv/columns/bound|tikv/region/snapshot)\\.ts$',
        // The kinds of operator, and timeouts that a check waits for.
        '^cluster/pd/(?:operators/(?:operator|steps)|tso)\\.ts$',
      ],
      dependencyTypesNot: ['type-only'],
    },
  },
  {
    name: 'no-cycle',
    comment: 'type-only imports load nothing, so they cannot form a cycle',
    severity: 'error',
    from: {},
    to: { circular: true, viaOnly: { dependencyTypesNot: ['type-only'] } },
  },
  {
    name: 'nothing-imports-the-command-line',
    severity: 'error',
    from: {
      pathNot: [
        '^cli\\.ts$',
        COMMANDS,

        '^tools/',
        '^testing/(?:program|command-line|advice/accepted-advice)\\.ts$',
      ],
    },
    to: { path: ['^cli\\.ts$', '^commands/[\\w-]+\\.ts$', '^commands/(?:flags|shared)/'] },
  },
  {
    name: 'the-libraries-import-no-command',
    severity: 'error',
    from: { path: '^(?:library|app)/', pathNot: TESTS },
    to: { path: COMMANDS },
  },
  {
    name: 'only-tests-import-testing',
    severity: 'error',
    from: { pathNot: [TESTS, '^tools/', '^vitest\\.config\\.ts$'] },
    to: { path: '^testing/' },
  },
  {
    name: 'every-import-resolves',
    severity: 'error',
    from: {},
    to: { couldNotResolve: true },
  },
];

/** Result of checking the imports. */
export interface Cruise {
  /** Number of files whose imports were read. */
  readonly modules: number;
  /** One line for each import that violates a rule. */
  readonly violations: readonly string[];
  /** The largest import cycle, including type-only imports. */
  readonly largestCycle: readonly string[];
}

/** Applications with dependencies of their own, which are not installed by default. */
export const OWN_PACKAGE = 'extensions/applications/compatibility/apps/';

/** Checks the imports of all files in these folders against the rules. */
export async function cruiseImports(baseDir: string, folders: string[]): Promise<Cruise> {
  const { output } = await cruise(folders, {
    baseDir,
    tsPreCompilationDeps: true,
    doNotFollow: { path: 'node_modules' },
    // A test may import from anywhere, and the compiler resolves its imports.
    exclude: { path: [OWN_PACKAGE, '\\.test\\.ts$'] },
    enhancedResolveOptions: {
      exportsFields: ['exports'],
      conditionNames: ['import', 'node', 'default', 'types'],
      // Otherwise each manifest is read again every few seconds.
      cachedInputFileSystem: { cacheDuration: 1_800_000 },
    },
    skipAnalysisNotInRules: true,
    ruleSet: { forbidden: [...IMPORT_RULES] },
    validate: true,
  });
  if (typeof output === 'string') throw new Error('dependency-cruiser returned text');
  const { violations } = output.summary;
  return {
    modules: output.modules.filter(({ source }) => !source.includes('node_modules')).length,
    violations: violations.map(describeViolation),
    largestCycle: largestCycle(
      new Map(
        output.modules.map(({ source, dependencies }) => [
          source,
          dependencies.map(({ resolved }) => resolved),
        ]),
      ),
    ),
  };
}

/** The largest strongly connected component of the import graph (Tarjan's algorithm). */
function largestCycle(imports: ReadonlyMap<string, readonly string[]>): readonly string[] {
  const lowest = new Map<string, number>();
  const open: string[] = [];
  let largest: readonly string[] = [];
  const visit = (file: string): number => {
    const number = lowest.size;
    lowest.set(file, number);
    open.push(file);
    let low = number;
    for (const other of imports.get(file) ?? []) {
      low = Math.min(low, lowest.get(other) ?? visit(other));
    }
    lowest.set(file, low);
    if (low < number) return low;
    const component = open.splice(open.indexOf(file));
    for (const one of component) lowest.set(one, Number.POSITIVE_INFINITY);
    if (component.length > largest.length) largest = component;
    return Number.POSITIVE_INFINITY;
  };
  for (const file of imports.keys()) if (!lowest.has(file)) visit(file);
  return largest;
}

function describeViolation({ rule, from, to, cycle }: IViolation): string {
  const way = cycle === undefined ? to : cycle.map(({ name }) => name).join(' → ');
  return `${rule.name}: ${from} → ${way}`;
}
