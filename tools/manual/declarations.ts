import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import ts from 'typescript';
import { packageRoot } from '../../package-root.ts';

/** One member of a constant, with its comment as one line. */
export interface DeclaredMember {
  readonly name: string;
  /** Its value, without quotes. */
  readonly text: string;
  readonly comment: string;
}

/** The members of a constant that a source file declares, read from its text. */
export function membersOf(file: string, name: string): DeclaredMember[] {
  const tree = treeOf(file);
  for (const statement of tree.statements) {
    if (!ts.isVariableStatement(statement)) continue;
    const found = statement.declarationList.declarations.find(
      (declaration) => declaration.name.getText() === name,
    );
    if (found?.initializer !== undefined) return valuesOf(found.initializer);
  }
  throw new Error(`${file} declares no ${name}`);
}

function treeOf(file: string): ts.SourceFile {
  const text = readFileSync(join(packageRoot(), file), 'utf8');
  return ts.createSourceFile(file, text, ts.ScriptTarget.ES2023, true);
}

function valuesOf(initializer: ts.Expression): DeclaredMember[] {
  const value = ts.isAsExpression(initializer) ? initializer.expression : initializer;
  if (!ts.isObjectLiteralExpression(value)) throw new Error('expected an object literal');
  return value.properties.filter(ts.isPropertyAssignment).map((property) => ({
    name: property.name.getText().replace(/^'(.*)'$/, '$1'),
    text: property.initializer.getText().replace(/^'(.*)'$/, '$1'),
    comment: commentOf(property),
  }));
}

function commentOf(node: ts.Node): string {
  const [doc] = ts.getJSDocCommentsAndTags(node).filter(ts.isJSDoc);
  const text = ts.getTextOfJSDocComment(doc?.comment) ?? '';
  return text
    .replaceAll(/,? see \{@link[^}]*\}/g, '')
    .replaceAll(/\{@link\s+([^}]+)\}/g, '`$1`')
    .replaceAll(/\s+/g, ' ')
    .trim();
}
