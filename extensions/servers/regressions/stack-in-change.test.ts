import { expect, test } from 'vitest';
import { ContractChecker } from '../../../checker/contract/contract-checker.ts';
import type { ContractFinding } from '../../../checker/contract/finding.ts';
import { parseDiff } from '../change/marked-diff.ts';
import { labelOfScript } from './evidence.ts';
import { withStackEvidence } from './stack-in-change.ts';

const DIFF = parseDiff(`diff --git a/pkg/executor/sort.go b/pkg/executor/sort.go
--- a/pkg/executor/sort.go
+++ b/pkg/executor/sort.go
@@ -40,2 +40,3 @@
 	e.wait()
+	close(e.done)
 	return nil
diff --git a/pkg/util/memory/tracker.go b/pkg/util/memory/tracker.go
--- a/pkg/util/memory/tracker.go
+++ b/pkg/util/memory/tracker.go
@@ -7,0 +8,1 @@
+	t.act()
`);

function frame(name: string, line: number): string {
  return `github.com/pingcap/tidb/pkg/${name}\n\t/build/tidb/pkg/executor/sort.go:${line} +0x1c`;
}

function panicWith(stack: string, value = 'close of closed channel'): ContractFinding {
  const checker = new ContractChecker();
  const panics = [{ message: 'connection running loop panic', value, stack }];
  checker.add({ sql: 'SELECT 1', quotaBytes: 1, ending: 'disconnected', panics }, 0);
  return checker.findings()[0] as ContractFinding;
}

function labelOf(finding: ContractFinding, failedOnBase = 0) {
  const rates = { build: { failed: 0, of: 30 }, base: { failed: failedOnBase, of: 30 } };
  return withStackEvidence(labelOfScript(rates, 1), finding, () => DIFF);
}

test('a panic that did not repeat fails the run if its stack has a changed line', () => {
  expect(labelOf(panicWith(frame('executor.stop', 41)))).toMatchObject({
    name: 'unconfirmed',
    fails: true,
    reason: expect.stringContaining('pkg/executor/sort.go:41'),
  });
});

test('it does not if the line is unchanged, or only another goroutine is in it', () => {
  const unchanged = frame('executor.stop', 40);
  const beside = `${unchanged}\n\ngoroutine 7 [select]:\n${frame('executor.stop', 41)}`;
  expect([unchanged, beside].map((stack) => labelOf(panicWith(stack)).fails)).toEqual([
    false,
    false,
  ]);
});

test('a dead server fails the run if its stack has a changed function, but not another', () => {
  const crashAt = (line: number): ContractFinding => {
    const checker = new ContractChecker();
    const crash = {
      message: 'exit status 2',
      value: 'killed',
      stack: frame('executor.stop', line),
    };
    checker.add({ sql: 'SELECT 1', quotaBytes: 1, ending: 'disconnected', crash }, 0);
    return checker.findings()[0] as ContractFinding;
  };
  expect(labelOf(crashAt(42))).toMatchObject({
    fails: true,
    changedLine: 'pkg/executor/sort.go:41',
  });
  expect(labelOf(crashAt(60)).fails).toBe(false);
});

test('a changed line of the trackers is named only if the stack has no other', () => {
  const tracker = frame('util/memory.consume', 8).replace('executor/sort', 'util/memory/tracker');
  const lineAt = (line: number): string | undefined =>
    labelOf(panicWith(`${tracker}\n${frame('executor.stop', line)}`)).changedLine;
  expect([41, 60].map(lineAt)).toEqual(['pkg/executor/sort.go:41', 'pkg/util/memory/tracker.go:8']);
});

test('it does not if the base has shown it, or if it is a known defect of TiDB', () => {
  expect(labelOf(panicWith(frame('executor.stop', 41)), 1).fails).toBe(false);
  expect(labelOf(panicWith(frame('session.appendNewJob', 41), '[executor:8175]')).fails).toBe(
    false,
  );
});
