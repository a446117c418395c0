import { expect, test } from 'vitest';
import { parseDiff, parseProfile, summaryOf, withMarks } from './marked-diff.ts';

const PROFILE = `mode: set
m/a.go:1.14,4.11 3 1
m/a.go:4.11,6.3 1 0
m/a.go:7.2,8.2 1 1
m/a.go:10.14,12.2 1 0`;

function linesOf(hunks: string): { ran: readonly number[]; missed: readonly number[] } {
  const [file] = parseDiff(`diff --git a/a.go b/a.go\n--- a/a.go\n+++ b/a.go\n${hunks}`);
  const marked = withMarks(file ?? expect.unreachable(), parseProfile(PROFILE).get('m/a.go') ?? []);
  const { ran, missed } = summaryOf(marked, true);
  return { ran, missed };
}

test('an added condition has run although its branch has not, and a comment is no code', () => {
  const hunk = `@@ -1,4 +1,8 @@
 func spill() {
+\t// Why.
-\told()
+\tconsume()
+\tif isFull {
+\t\trelease()
+\t}
 \tdone()
 }`;
  expect(linesOf(hunk)).toEqual({ ran: [3, 4], missed: [5] });
});

test('a deletion counts by the place where its lines were', () => {
  const hunks = `@@ -1,3 +1,2 @@
 func spill() {
-\tconsume()
 \tstart()
@@ -11,4 +10,3 @@
 func close() {
 \tstop()
-\trelease()
 }`;
  expect(linesOf(hunks)).toEqual({ ran: [2], missed: [12] });
});

test('a deleted comment and a new declaration are no changed code', () => {
  expect(linesOf('@@ -2,1 +2,0 @@\n-\t// Gone.\n@@ -9,0 +9,1 @@\n+var limit = 1')).toEqual({
    ran: [],
    missed: [],
  });
});
