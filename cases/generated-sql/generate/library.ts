/**
 * Generates calls of the function library. The model does not know their values, so a query that
 * uses them is compared only with equivalent queries. A server may reject such a call.
 */
import type { ModelExpression } from '../model/expression.ts';
import type { ModelSelect } from '../model/select.ts';
import { type Kind, TRUE } from '../model/values.ts';
import { randomFrom } from './queries.ts';
import type { ColumnScope, StatementState } from './scope.ts';
import { withSafeLiterals } from './workarounds.ts';

/**
 * In a template, `#` and a letter stand for an operand: a number (n), string (s), date (d), time
 * (t), JSON document (j), or any of them (x). `{a|b}` stands for one of its alternatives.
 */
interface Operands {
  readonly columns: readonly Kind[];
  readonly literals: string;
  readonly calls: readonly string[];
}

const COUNT = '{0|1|2|3|-1}';
const UNIT = '{DAY|WEEK|MONTH|QUARTER|YEAR|HOUR|MINUTE|SECOND|MICROSECOND}';
const PATH = '\'{$|$.a|$.b|$.a.b|$[0]|$[1]|$.a[1]|$."c d"}\'';
const WILD_PATH = "'{$.*|$[*]|$**.b|$.a[*]|$[last]|$[0 to 1]}'";
const DATE_FORMAT =
  "'{%Y-%m-%d|%W %M %D %y|%a %b %e %c %j|%H:%i:%s.%f|%r %T %p|%U %u %V %v %X %x}'";

const OPERANDS: Readonly<Record<string, Operands>> = {
  n: {
    columns: ['int', 'decimal', 'double', 'bigint', 'unsigned'],
    literals: "{0|1|2|7|-3|1.5|0.125|2.5e0|1e20|'12'|'3x'|20240229|NULL}",
    calls: [
      '(#n {+|-|*|/|DIV|%} #n)',
      '(#n {+|-|*|/} #x)',
      '(#n {&|^|<<|>>} #n)',
      '({-|~} #n)',
      '{ABS|SIGN|CEIL|FLOOR|ROUND|BIT_COUNT|SQRT|DEGREES|RADIANS}(#n)',
      '{LN|LOG|LOG2|LOG10}(#n)',
      '{EXP(#n % 9)|POW(#n % 9, #n % 5)|LOG(2, #n)|MOD(#n, PI())}',
      `{ROUND|TRUNCATE}(#n, ${COUNT})`,
      '{GREATEST|LEAST|COALESCE}(#n, #n)',
      'CAST(#x AS {SIGNED|UNSIGNED|DOUBLE|DECIMAL(12,3)})',
      '{ASCII|ORD|LENGTH|CHAR_LENGTH|BIT_LENGTH|CRC32|ISNULL}(#s)',
      '{LOCATE|INSTR|STRCMP|FIND_IN_SET|FIELD}(#s, #s)',
      `LOCATE('a', #s, ${COUNT})`,
      "(#s {REGEXP|NOT REGEXP} '{^a|b$|[0-9]+|a.?b}')",
      "(#x LIKE '{1%|%-0_-%|a!%|%a%b%}' ESCAPE '!')",
      '{YEAR|QUARTER|MONTH|DAY|DAYOFWEEK|DAYOFYEAR|WEEKDAY|WEEKOFYEAR}(#d)',
      '{TO_DAYS|TO_SECONDS|UNIX_TIMESTAMP|YEARWEEK}(#d)',
      'WEEK(#d, {0|1|2|3|5|6})',
      '{HOUR|MINUTE|SECOND|MICROSECOND|TIME_TO_SEC}(#t)',
      `{DATEDIFF(|TIMESTAMPDIFF(${UNIT}, }#d, #d)`,
      `EXTRACT({${UNIT}|YEAR_MONTH|DAY_SECOND|HOUR_MINUTE} FROM {#d|#t})`,
      `JSON_LENGTH(#j{|, ${PATH}})`,
      `JSON_CONTAINS(#j, #j{|, ${PATH}})`,
      '(#j {=|<} #j)',
      'CASE #n WHEN #n THEN #n WHEN 1 THEN 2 ELSE #n END',
    ],
  },
  s: {
    columns: ['text', 'general', 'unicode', 'bytes'],
    literals: "{''|'a'|'Ab '|'a,b,1'|'é𝄞'|'4142'|'YQ=='|'-1.5e1'|'2024-02-29'|x'61'|NULL}",
    calls: [
      '{HEX|QUOTE|LTRIM|RTRIM|UPPER|LOWER|REVERSE|TO_BASE64|MD5|SHA1}(#s)',
      'HEX({UNHEX|FROM_BASE64}(#s))',
      '{BIN|OCT|HEX}(#n)',
      '{SHA2(#s, 256)|CONV(#n, 10, {2|16|-10})|FORMAT(#n, 2)}',
      `{LEFT|RIGHT|REPEAT|SUBSTRING}(#s, ${COUNT})`,
      `{LPAD|RPAD}(#s, {0|2|7}, 'xy')`,
      `SUBSTRING_INDEX(#s, '{,|a| }', ${COUNT})`,
      `INSERT(#s, ${COUNT}, ${COUNT}, 'x')`,
      "{REPLACE(#s, 'a', 'bc')|TRIM({LEADING|TRAILING|BOTH} 'a' FROM #s)}",
      "{CONCAT(#s, SPACE(2), #x)|CONCAT_WS('-', #s, #x)|ELT(#n, #s, 'b')}",
      'CAST(#x AS {CHAR|CHAR(3)})',
      'HEX(CAST(#s AS BINARY(4)))',
      '(CONVERT(#s USING utf8mb4) COLLATE {utf8mb4_bin|utf8mb4_general_ci})',
      '{IFNULL(#s, #x)|IF(#n, #s, #x)}',
      `DATE_FORMAT(#d, ${DATE_FORMAT})`,
      "TIME_FORMAT(#t, '%H %k %h %i %s %p')",
      '{DAYNAME|MONTHNAME}(#d)',
      '{JSON_UNQUOTE|JSON_TYPE}(#j)',
    ],
  },
  d: {
    columns: ['date', 'datetime'],
    literals:
      "{'2024-01-31'|'2024-02-29 23:59:59.5'|'24-3-1'|'20240301120000'|20231231|'2024-02-30'|" +
      "DATE '2000-01-01'|TIMESTAMP '2000-01-01 12:00:00'}",
    calls: [
      `(#d {+|-} INTERVAL {1|-2|30|#n % 50} ${UNIT})`,
      "DATE_ADD(#d, INTERVAL {'1-2' YEAR_MONTH|'1 2:3' DAY_MINUTE|1.5 SECOND|'2' DAY})",
      '{DATE|LAST_DAY|TIMESTAMP}(#d)',
      'CAST({#d|#s|#n} AS {DATE|DATETIME|DATETIME(3)})',
      '{ADDTIME|SUBTIME}(CAST(#d AS DATETIME), #t)',
      '{FROM_DAYS(730000 + #n % 999)|MAKEDATE(2024, #n % 999)|FROM_UNIXTIME(ABS(#n) % 999999)}',
      "CONVERT_TZ(#d, '+00:00', '{+05:30|-08:00}')",
      "STR_TO_DATE(DATE_FORMAT(#d, '%d %M %Y %T'), '%d %M %Y %T')",
      "STR_TO_DATE({#d|'2024-1-5 3:04 PM'}, '%Y-%m-%d{| %H:%i:%s| %h:%i %p}')",
      '{GREATEST|LEAST|COALESCE}(#d, #d)',
    ],
  },
  t: {
    columns: ['time', 'datetime'],
    literals: "{'01:02:03'|'-10:00:00.25'|'1 02:00'|'100:00:00'|123456|TIME '12:00:00'}",
    calls: [
      '{TIME(#t)|CAST({#t|#n} AS TIME)|SEC_TO_TIME(#n % 99999)|MAKETIME(#n % 30, 2, 3)}',
      '{TIMEDIFF|ADDTIME|SUBTIME}(#t, #t)',
    ],
  },
  j: {
    columns: [],
    literals:
      `{'[1, 2.5, "a", null]'|'[[1], true, -1e3]'|'"a\\\\n\\\\u00e9"'|'1'|` +
      `JSON_OBJECT('a', JSON_ARRAY(1, #n), 'b', #s)}`,
    calls: [
      "JSON_OBJECT('a', JSON_OBJECT('b', #x), 'c d', #x)",
      'JSON_ARRAY(#x, #x)',
      `JSON_EXTRACT(#j, {${PATH}|${WILD_PATH}|${PATH}, ${PATH}})`,
      `{JSON_SET|JSON_INSERT|JSON_REPLACE}(#j, ${PATH}, #x)`,
      "JSON_REMOVE(#j, '{$.a|$[0]|$.a.b|$.a[1]}')",
    ],
  },
};

/** Operands of one type are compared, and sometimes of two. */
const CONDITIONS = [
  '#n {=|<|>=|<>} {#n|#n|#s}',
  '#s {=|<|>=|<>} #s',
  '#d {=|<|>=} #d',
  '#t {=|<|>=} #t',
  '#n {IN (1, #n, 2.0)|BETWEEN #n AND #n|IS TRUE|IS FALSE}',
  '#x IS NULL',
];

function expand(scope: ColumnScope, template: string, depth: number): string {
  const { choices } = scope;
  const innermost = /\{([^{}]*)\}/;
  let text = template;
  while (innermost.test(text)) {
    text = text.replace(innermost, (_, alternatives: string) =>
      choices.pick(alternatives.split('|')),
    );
  }
  return withSafeLiterals(scope, text).replace(/#(\w)/g, (_, letter: string) => {
    const type = letter === 'x' ? choices.pick([...'nnnssddtj']) : letter;
    const { columns, literals, calls } = OPERANDS[type] as Operands;
    if (depth > 1 || (depth > 0 && choices.oneIn(2))) {
      return expand(scope, choices.pick(calls), depth - 1);
    }
    const column = choices.oneIn(4) ? undefined : scope.find(...columns);
    return column?.sql ?? expand(scope, literals, 0);
  });
}

/** The model counts it as true, which only serves to estimate the cost of a query. */
function unmodelled(sql: string): ModelExpression {
  return { kind: 'other', sql: `(${sql})`, value: () => TRUE };
}

export function libraryCondition(scope: ColumnScope): ModelExpression {
  const { choices } = scope;
  const sql = expand(scope, choices.pick(CONDITIONS), choices.between(1, 2));
  const isForTidb = scope.statement.dialect === 'tidb';
  // MariaDB's optimizer may evaluate a condition on an invalid date otherwise than its negation.
  return unmodelled(isForTidb ? sql : `NULLIF(COALESCE((${sql}), 2), 2)`);
}

export function libraryQuery(statement: StatementState): ModelSelect {
  const { choices } = statement;
  const scope = randomFrom(statement, choices.oneIn(4) ? 2 : 1, true);
  const items = choices.list(1, 4, () => unmodelled(expand(scope, '#x', 2)));
  const where = choices.oneIn(2) ? libraryCondition(scope) : undefined;
  return { items: [scope.columns[0] as ModelExpression, ...items], from: scope.sources, where };
}
