import { notSimulated } from '../../../shared/errors.ts';
import type { Expression, PartitionClause, RangeDefinition } from '../ast/ast.ts';
import { ParseError } from './parse-error.ts';
import type { QueryParser } from './parser-query.ts';

/** Parses PARTITION BY after a table's options, if it is there. Throws 1235 for other forms. */
export function partitionClause(parser: QueryParser): PartitionClause | undefined {
  if (!parser.words('PARTITION', 'BY')) return undefined;
  try {
    const clause = parser.accept('HASH') ? byHash(parser) : byRange(parser);
    return parser.peek() === undefined || parser.is(';') ? clause : parser.fail();
  } catch (error) {
    if (!(error instanceof ParseError)) throw error;
    throw notSimulated('partitions other than by HASH, RANGE or RANGE COLUMNS of plain columns');
  }
}

/** After HASH: `(column) [PARTITIONS n]`. */
function byHash(parser: QueryParser): PartitionClause {
  const columns = [parser.enclosed(() => parser.identifier())];
  return { method: 'HASH', columns, count: parser.accept('PARTITIONS') ? parser.integer() : 1 };
}

/** `RANGE (column) (…)` or `RANGE COLUMNS (columns) (…)`. */
function byRange(parser: QueryParser): PartitionClause {
  parser.expect('RANGE');
  const method = parser.accept('COLUMNS') ? 'RANGE COLUMNS' : 'RANGE';
  const columns =
    method === 'RANGE' ? [parser.enclosed(() => parser.identifier())] : parser.identifierList();
  return { method, columns, ranges: parser.enclosed(() => parser.list(() => range(parser))) };
}

/** `PARTITION name VALUES LESS THAN (values) [ENGINE = InnoDB]`; mysqldump writes the engine. */
function range(parser: QueryParser): RangeDefinition {
  parser.expect('PARTITION');
  const name = parser.identifier();
  parser.expect('VALUES', 'LESS', 'THAN');
  const bound = (): Expression | undefined =>
    parser.accept('MAXVALUE') ? undefined : parser.pinned(() => parser.expression());
  const lessThan = parser.accept('MAXVALUE')
    ? [undefined]
    : parser.enclosed(() => parser.list(bound));
  if (parser.accept('ENGINE')) {
    parser.accept('=');
    parser.nameOrString();
  }
  return { name, lessThan };
}
