/**
 * The allowed imports of each folder, at run time and for types only, as dependency-cruiser rules.
 * Nodes of different kinds (`tikv`, `pd`, `tidb`) share types and communicate through messages.
 * `cruise-imports.ts` applies the rules.
 */

import type { IForbiddenRuleType } from 'dependency-cruiser';
import { EXTENSIONS } from '../../extensions.ts';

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
const MIGRATIONS = '^runner/store/upgrade/';
const COMMANDS = '^commands/';
const REPORTS = '^reports/';
const CLUSTER = '^cluster/';
const EXTENSION = '^extensions/';
/** The only file of the core that may import an extension. */
const TABLE = '^extensions\\.ts$';
const TEST_SUPPORT = '^(?:testing|extensions/[^/]+/testing)/';
export const TESTS = `\\.test\\.tsx?$|${TEST_SUPPORT}`;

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
      '^cluster/checks/memory/(memory-record|node-events)\\.ts$',
      '^cluster/shared/columns/',
      '^cluster/shared/(failed-request|session)\\.ts$',
      '^nemesis/faults/',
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
      '^nemesis/faults/fault-kinds\\.ts$',
      '^checker/contract/(?:finding|scenario-sql|signature|triggers)\\.ts$',
      // Each check puts its own counters into words.
      '^checker/(?:counters|errors/errors|quota/(?:breach-counts|pressure-counts|pressure-words)|recovery/(?:downtime-words|merged-downtime))\\.ts$',
      '^checker/quota/(?:mechanism-counts|memory-mechanisms)\\.ts$',
      '^checker/(?:rows|figures)/',
      // The statements of a transfer follow from its value in the history.
      '^cases/ledger/ledger-sql\\.ts$',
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
  'reports/terminal/',
  'reports/wording/',
  'reports/failures/',
  'reports/summary/',
  'reports/drawing/',
  'reports/(?:bug-report|comparison|store-index)/',
  'reports/text/',
  'reports/html/',
  'reports/(?:ci|page)/',
  'runner/(?:logs|mysql-client|signatures)/',
  'runner/settings/',
  'runner/store/',
  'runner/phases/',
  'runner/simulation/',
  'runner/report/',
  'runner/run/',
  'runner/worker/',
  'runner/scenarios/',
  'runner/request/',
  'runner/shrink/',
  'runner/compare/',
  'runner/soak/',
  'commands/flags/',
  'commands/shared/',
  'commands/(?!flags/|shared/)',
  'library/',
  'tools/',
];

/** The layers inside `extensions/servers/`. Its own files open the servers of a target. */
const SERVER_LAYERS: readonly string[] = [
  'connect/',
  'logs/',
  'process/',
  'fault/',
  'start/',
  'observe/',
  'audit/',
  '(?:real-target|open-world|nemesis-support)\\.ts$',
  'change/',
  'findings/',
  'regressions/',
  'run/',
  '(?:soak|preflight|export|bench)/',
];

/** The only sibling folders, at any depth, that may import each other at run time, and why. */
export const MUTUAL_FOLDERS: Readonly<Record<string, string>> = {
  'cluster/tidb/copr ↔ cluster/tidb/txn':
    'a transaction starts coprocessor scans, and their workers back off with its budget',
};

/** An extension imports only those that its entry in the table names, also in its tests. */
function extensionRules(): IForbiddenRuleType[] {
  return Object.entries(EXTENSIONS).map(([name, { uses = [] }]) => ({
    name: 'an-extension-imports-only-those-that-it-uses',
    severity: 'error',
    from: { path: `${EXTENSION}${name}/` },
    to: { path: EXTENSION, pathNot: [name, ...uses].map((each) => `${EXTENSION}${each}/`) },
  }));
}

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
  ...extensionRules(),
  {
    name: 'the-core-imports-no-extension',
    comment: 'this includes types, tools and tests, so that all of them work without extensions',
    severity: 'error',
    from: { pathNot: [EXTENSION, TABLE] },
    to: { path: EXTENSION },
  },
  {
    name: 'the-table-loads-extensions-on-demand',
    severity: 'error',
    from: { path: TABLE },
    to: { path: EXTENSION, dynamic: false },
  },
  {
    name: 'deterministic-code-imports-no-node-builtin',
    severity: 'error',
    from: { path: [BASE, RULES, CLUSTER, CHECKER, CASES, NEMESIS], pathNot: TESTS },
    to: { dependencyTypes: ['core'] },
  },
  {
    name: 'tidb-is-imported-only-through-its-index',
    severity: 'error',
    from: {
      path: [ASSEMBLY, RUNNER, EXTENSION, '^(?:cli|commands|library|tools)\\b'],
      pathNot: TESTS,
    },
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
    name: 'only-readers-import-migrations',
    comment: 'all other code sees the results of earlier releases in the model of today',
    severity: 'error',
    from: { pathNot: [MIGRATIONS, '^runner/(?:store|soak)/read/', TESTS] },
    to: { path: MIGRATIONS },
  },
  {
    name: 'no-cycle',
    comment: 'type-only imports load nothing, and the table of extensions loads them late',
    severity: 'error',
    from: {},
    to: { circular: true, viaOnly: { pathNot: TABLE, dependencyTypesNot: ['type-only'] } },
  },
  {
    name: 'nothing-imports-the-command-line',
    severity: 'error',
    from: { pathNot: ['^cli\\.ts$', COMMANDS, '^tools/', TESTS] },
    to: { path: ['^cli\\.ts$', '^commands/(?:command-line|program)\\.ts$'] },
  },
  {
    name: 'the-libraries-import-no-command',
    severity: 'error',
    from: { path: '^(?:library|extensions/applications)/', pathNot: TESTS },
    to: { path: COMMANDS },
  },
  {
    name: 'only-tests-import-testing',
    severity: 'error',
    from: { pathNot: [TESTS, '^tools/', '^vitest\\.config\\.ts$'] },
    to: { path: TEST_SUPPORT },
  },
  {
    name: 'every-import-resolves',
    severity: 'error',
    from: {},
    // The examples import the built package, which has this entry only with its extension.
    to: { couldNotResolve: true, pathNot: '^wavetank/app$' },
  },
];
