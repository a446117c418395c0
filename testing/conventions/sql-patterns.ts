import ts from 'typescript';
import { type Convention, isCode, isTest, nodes, offenceAt } from './rule.ts';

const VERB =
  '(?:select|with|insert|replace|update|delete|batch|begin|start|commit|rollback|create|alter|drop|set|use|explain|show|prepare)';

/** A pattern that begins with the first keyword of a statement, or that lists two of them. */
const CLASSIFIES = new RegExp(
  String.raw`(?<!\[)\^(?:\\[sW][*+]|\((?:\?[:!])?)*${VERB}(?![a-z_(-])|(?<![a-z-])(?!start)${VERB}\|${VERB}(?![a-z])`,
  'i',
);

/** A pattern for a string with escapes, or for a block comment. */
const LEXES = /'\(\?:.*\\\\\.|'\[\^'\\\\\]|\\\/\\\*\.\*/;

/** The simulator and its checks read SQL by themselves, so that neither can hide a fault of the other. */
const OWN_READERS = /^(?:base\/sql-text|cluster\/(?:tidb|checks)|tools)\/|(?:^|\/)testing\//;

/** Their patterns match only the SQL that Wavetank generates, or no SQL text at all. */
const EXCEPTIONS = [
  'cases/memory/operator-turns.ts',
  'cases/shared/schema-changes/definition.ts',
  'cases/shared/schema-changes/index.ts',
  'cases/shared/statements/prepared.ts',
  'cases/shared/styles/styled-transaction.ts',
  'checker/contract/tidb-defects.ts',
  'checker/generated-sql/records.ts',
  'checker/generated-sql/token-writers.ts',
  // This is a line that the slow log adds by itself.
  'extensions/explain/slow-log.ts',
  // These patterns match the tokens of the lexer, joined by spaces.
  'extensions/quota/script/directives.ts',
];

export const oneSqlReader: Convention = {
  title: 'only base/sql-text/ has patterns that split or classify SQL',
  applies: (path) =>
    isCode(path) && !isTest(path) && !OWN_READERS.test(path) && !EXCEPTIONS.includes(path),
  check: (source) =>
    nodes(source)
      .filter((node) => ts.isRegularExpressionLiteral(node) || isRawPattern(node))
      .filter((node) => CLASSIFIES.test(node.getText()) || LEXES.test(node.getText()))
      .map((node) =>
        offenceAt(source, node, 'a pattern for SQL; instead: a function of base/sql-text/'),
      ),
};

/** The text of a pattern that is built at run time. */
function isRawPattern(node: ts.Node): boolean {
  if (ts.isTaggedTemplateExpression(node)) return node.tag.getText() === 'String.raw';
  return ts.isStringLiteralLike(node) && /^new RegExp\(/.test(node.parent.getText());
}
