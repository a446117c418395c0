import ts from 'typescript';
import { type Convention, isCode, isTest, nodes, offenceAt } from './rule.ts';

const VIEWS =
  /^(?:reports\/(?:page|text|ci|html)\/|commands\/soak\/soak-(?:text|page|github|junit)\.ts)/;

/** These modules add up records and counters. */
const COUNTING = /checker\/(?:counters|quota\/(?:breach|pressure|mechanism)-counts)\.ts'$/;

/** The counts of the JSON that no figure of the catalogue stands for. */
const RAW_COUNTS = /\.memory\??\.actions$|\.coverage\??\.totals$|\.searched$/;

export const viewsDoNotCount: Convention = {
  title: 'a view only formats the figures of the catalogue',
  applies: (path) => isCode(path) && !isTest(path) && VIEWS.test(path),
  check: (source) =>
    nodes(source)
      .filter((node) => importsCounting(node) || opensCounters(node) || readsRawCounts(node))
      .map((node) => offenceAt(source, node, 'a view counts; instead: checker/figures/state.ts')),
};

function importsCounting(node: ts.Node): boolean {
  if (!ts.isImportDeclaration(node) || node.importClause?.phaseModifier !== undefined) return false;
  return COUNTING.test(node.moduleSpecifier.getText());
}

/** A view may pass the counters on whole. The sizes go to their own sentence, and to its chart. */
function opensCounters(node: ts.Node): boolean {
  const isCall = ts.isCallExpression(node) && node.expression.getText() === 'countersOf';
  const isField = ts.isPropertyAccessExpression(node) && node.name.text === 'counters';
  if (!isCall && !isField) return false;
  const { parent } = node;
  if (ts.isVariableDeclaration(parent)) return parent.name.getText() !== '{ size }';
  return !ts.isCallExpression(parent);
}

function readsRawCounts(node: ts.Node): boolean {
  if (!ts.isPropertyAccessExpression(node)) return false;
  return (
    /summary|report\.(?:coverage|searched)/.test(node.getText()) && RAW_COUNTS.test(node.getText())
  );
}
