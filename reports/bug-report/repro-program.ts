/**
 * The steps of a finding as a Java program. Of the common drivers, only Connector/J has all that
 * they may need: the binary protocol, cursors, streamed results and an abrupt disconnect.
 */
import type { ContractFinding } from '../../checker/contract/finding.ts';
import type { Scenario } from '../../checker/contract/scenario.ts';
import { preparedForm, usesCursor } from '../../checker/contract/scenario-sql.ts';
import type { FindingOrigin } from '../model/finding-origin.ts';
import { extraStepOf, missingPartOf, serverNeedOf, whereToLook } from './finding-words.ts';
import { PROGRAM_COMMAND } from './repro-commands.ts';
import { headingOf } from './repro-heading.ts';
import { type ReproStep, stepsOf } from './repro-steps.ts';

/** Without its own record of the session's state, the driver sends queries between the steps. */
const TEXT_OPTIONS = 'user=root&useLocalSessionState=true';

/** By default the driver hides a failed COM_STMT_PREPARE, and sends the statement as text. */
const BINARY_OPTIONS = 'useServerPrepStmts=true&emulateUnsupportedPstmts=false';

const RUN = `
  static void run(Connection db, String sql) {
    try (Statement s = db.createStatement()) {
      if (!s.execute(sql)) return;
      ResultSet r = s.getResultSet();
      if (r.next()) System.out.println(r.getMetaData().getColumnLabel(1) + ": " + r.getString(1));
    } catch (SQLException e) {
      System.out.println("ERROR " + e.getErrorCode() + ": " + e.getMessage());
    }
  }`;

/** `Repro.java`; undefined if the SQL script shows the defect, or no program can. */
export function reproProgram(finding: ContractFinding, origin: FindingOrigin): string | undefined {
  const code = programCodeOf(finding);
  if (code === undefined) return undefined;
  const run = `Run it on an empty database: ${PROGRAM_COMMAND}`;
  const howToRun = [serverNeedOf(finding), missingPartOf(finding), run];
  // Java decodes Unicode escapes even in a comment, where one could begin a line of code.
  const comments = headingOf(finding, origin, howToRun, whereToLook(finding)).map(
    (text) => `// ${inAscii(text.replaceAll('\\', '\\\\'))}`,
  );
  return `${[...comments, code].join('\n')}\n`;
}

/** The program without its comments. */
export function programCodeOf(finding: ContractFinding): string | undefined {
  const { scenario } = finding;
  if (scenario === undefined || extraStepOf(finding) === undefined) return undefined;
  const options = [
    TEXT_OPTIONS,
    ...(isBinary(scenario) ? [BINARY_OPTIONS] : []),
    ...(usesCursor(scenario.protocol) ? ['useCursorFetch=true'] : []),
  ];
  const body = [
    `String url = "jdbc:mysql://" + args[0] + "?${options.join('&')}";`,
    'Connection db = DriverManager.getConnection(url);',
    ...stepsOf({ ...finding, scenario }).flatMap((step) => linesOfStep(step, scenario)),
  ];
  return [
    'import java.sql.*;',
    ...(hasTimer(scenario) ? ['import java.util.concurrent.*;'] : []),
    '',
    'public class Repro {',
    '  public static void main(String[] args) throws Exception {',
    ...body.map((line) => `    ${line}`),
    '  }',
    testMethod(scenario),
    RUN,
    '}',
  ].join('\n');
}

function linesOfStep({ sql, role }: ReproStep, scenario: Scenario): string[] {
  if (role !== 'reference' && role !== 'pressure') return [`run(db, ${literal(sql)});`];
  const text = literal(isBinary(scenario) ? preparedForm(sql).text : sql);
  const test = `test(db, ${text});`;
  if (role === 'reference') return [test];
  if (scenario.event === 'server limit') return atServerLimit(text, scenario);
  if (!hasTimer(scenario)) return [test];
  const lines = withTimer(test, scenario);
  // Each execution declares the same variables.
  return scenario.executions === undefined ? lines : ['{', ...lines.map((one) => `  ${one}`), '}'];
}

function withTimer(test: string, scenario: Scenario): string[] {
  const isKill = scenario.event === 'KILL';
  const action = isKill
    ? 'run(other, "KILL TIDB QUERY " + id)'
    : '{ db.abort(Runnable::run); return null; }';
  return [
    ...(isKill ? KILL_PREPARATION : []),
    'ScheduledExecutorService timer = Executors.newScheduledThreadPool(1);',
    `timer.schedule(() -> ${action}, ${scenario.eventAt}, TimeUnit.MILLISECONDS);`,
    test,
    'timer.shutdownNow();',
  ];
}

const KILL_PREPARATION: readonly string[] = [
  'Connection other = DriverManager.getConnection(url);',
  'ResultSet own = db.createStatement().executeQuery("SELECT CONNECTION_ID()");',
  'String id = own.next() ? own.getString(1) : null;',
];

/** An idle session fills the heap with variables, which no tracker counts and no kill frees. */
function atServerLimit(text: string, { settings, mustCancel }: Scenario): string[] {
  const work = mustCancel ? '{ for (int n = 0; n < 2; n++) test(busy, sql); }' : 'test(busy, sql)';
  return [
    `String sql = ${text};`,
    'Connection idle = DriverManager.getConnection(url);',
    'for (int i = 0; i < 16; i++) run(idle, "SET @ballast" + i + " = REPEAT(SPACE(1024), 32768)");',
    'run(idle, "SET GLOBAL tidb_server_memory_limit_sess_min_size = 128");',
    `run(idle, "SET GLOBAL tidb_server_memory_limit = '512MB'");`,
    'for (int i = 0; i < 2; i++) {',
    '  Connection busy = DriverManager.getConnection(url);',
    ...settings.map((setting) => `  run(busy, ${literal(setting)});`),
    `  new Thread(() -> ${work}).start();`,
    '}',
    ...(mustCancel ? ['Thread.sleep(500);'] : []),
    'test(db, sql);',
    'run(idle, "SET GLOBAL tidb_server_memory_limit = DEFAULT");',
    'run(idle, "SET GLOBAL tidb_server_memory_limit_sess_min_size = DEFAULT");',
  ];
}

/** Sends the statement in the way of the scenario, and prints its row count and a checksum. */
function testMethod(scenario: Scenario): string {
  const { protocol, event, eventAt, isOrdered } = scenario;
  const isSlow = event === 'slow reader';
  const streamed = isSlow ? 'Integer.MIN_VALUE' : undefined;
  const fetchSize = usesCursor(protocol) ? '1000' : streamed;
  const bindings = isBinary(scenario) ? bindingsOf(scenario) : [];
  const lines = [
    isBinary(scenario)
      ? 'PreparedStatement s = db.prepareStatement(sql);'
      : 'Statement s = db.createStatement();',
    ...bindings,
    fetchSize !== undefined && `s.setFetchSize(${fetchSize});`,
    ...(protocol === 'reopened cursor' ? ['s.executeQuery().next();', ...bindings] : []),
    `ResultSet r = s.execute(${isBinary(scenario) ? '' : 'sql'}) ? s.getResultSet() : null;`,
    'long rows = r == null ? s.getUpdateCount() : 0, checksum = 0;',
    'for (; r != null && r.next(); rows++) {',
    isSlow && `  if (rows == 0) Thread.sleep(${eventAt});`,
    '  String row = "";',
    '  for (int i = 1; i <= r.getMetaData().getColumnCount(); i++) row += r.getString(i) + ",";',
    `  checksum = ${isOrdered ? '31 * ' : ''}checksum + row.hashCode();`,
    '}',
    'System.out.println(rows + " rows, checksum " + checksum);',
  ];
  return `
  static void test(Connection db, String sql) {
    try {
${lines.flatMap((line) => (line === false ? [] : `      ${line}`)).join('\n')}
    } catch (Exception e) {
      System.out.println("ERROR: " + e.getMessage());
    }
  }`;
}

/** The driver sends a stream as long data. */
function bindingsOf({ sql }: Scenario): string[] {
  return preparedForm(sql).parameters.map(({ value }, at) => {
    if (typeof value === 'number') return `s.setLong(${at + 1}, ${value}L);`;
    const reader = `new java.io.StringReader(${literal(value.text)}.repeat(${value.count}))`;
    return `s.setCharacterStream(${at + 1}, ${reader});`;
  });
}

function isBinary({ protocol = 'text' }: Scenario): boolean {
  return protocol !== 'text';
}

function hasTimer({ event }: Scenario): boolean {
  return event === 'KILL' || event === 'disconnect';
}

function literal(text: string): string {
  return inAscii(JSON.stringify(text));
}

/** Before version 18, Java reads its source in the encoding of the locale. */
function inAscii(text: string): string {
  const escaped = (unit: string): string =>
    `\\u${unit.charCodeAt(0).toString(16).padStart(4, '0')}`;
  return text.replaceAll(/[^ -~]/g, escaped);
}
