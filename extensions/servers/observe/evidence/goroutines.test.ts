import { expect, test } from 'vitest';
import { distinctStacks, statementGoroutines } from './goroutines.ts';

const TIDB = 'github.com/pingcap/tidb/pkg';

function parsed(...functions: string[]) {
  const frames = functions.map((name) => `${name}(0x1)\n\tfile.go:1`);
  return statementGoroutines(['goroutine 7 [select]:', ...frames].join('\n'));
}

test('a worker that waits for a row lock belongs to its statement, and is not blocked', () => {
  const goroutines = parsed(
    'github.com/tikv/client-go/v2/txnkv/transaction.(*KVTxn).lockKeys',
    `${TIDB}/session.(*LazyTxn).LockKeysFunc`,
    `${TIDB}/executor.(*SelectLockExec).Next`,
    `${TIDB}/executor/sortexec.(*SortExec).fetchChunksFromChild`,
  );
  expect(goroutines).toMatchObject([{ role: 'worker', isBlocked: false }]);
});

test('ANALYZE is blocked while it waits for its workers in an errgroup', () => {
  const goroutines = parsed(
    'sync.(*WaitGroup).Wait',
    'golang.org/x/sync/errgroup.(*Group).Wait',
    `${TIDB}/executor.(*AnalyzeExec).waitFinish`,
    `${TIDB}/server.(*clientConn).dispatch`,
  );
  expect(goroutines).toMatchObject([{ role: 'connection', isBlocked: true }]);
});

test("an operator that one of the server's own loops has called is internal", () => {
  const goroutines = parsed(
    `${TIDB}/executor.(*SelectLockExec).Next`,
    `${TIDB}/ttl/ttlworker.(*JobManager).jobLoop`,
  );
  expect(goroutines).toMatchObject([{ role: 'internal' }]);
});

test('the stack of a waiting operator is shown, however many workers come before it', () => {
  const workers = [...'abcdefg'].flatMap((name) => parsed(`${TIDB}/executor/aggregate.${name}`));
  const operator = parsed(
    `${TIDB}/executor.(*ShuffleExec).Next`,
    `${TIDB}/executor/internal/exec.Next`,
  );
  const stacks = distinctStacks([...workers, ...operator]);
  expect(stacks.at(-1)).toContain('ShuffleExec');
});

test("every worker of an operator is shown, but only the first few of the readers' workers", () => {
  const names = [...'abcdefg'];
  const workers = names.flatMap((name) => parsed(`${TIDB}/executor/aggregate.${name}`));
  const spilling = parsed(
    `${TIDB}/executor/aggregate.recoveryHashAgg`,
    `${TIDB}/executor/aggregate.(*HashAggExec).spill.func1`,
  );
  const readers = names.flatMap((name) =>
    parsed(`${TIDB}/store/copr.${name}`, `created by ${TIDB}/store/copr.(*copIterator).open`),
  );
  const stacks = distinctStacks([...readers, ...spilling, ...workers]);
  expect(stacks).toHaveLength(9);
  expect(stacks.at(-2)).toContain('spill.func1');
  expect(stacks.at(-1)).toContain('store/copr');
  expect(distinctStacks(readers)).toHaveLength(6);
});
