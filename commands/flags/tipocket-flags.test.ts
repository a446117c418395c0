import { describe, expect, test } from 'vitest';
import { parseSettings } from '../../runner/request/parse-flags.ts';
import { wavetankIn } from '../../testing/commands/command-line.ts';
import { readArguments } from './arguments.ts';

/** `tipocket-meaning.test.ts` has the commands that lack `-nemesis`. */
function understood(line: string) {
  const [command = '', ...rest] = line.split(' ');
  const faults = line.includes('-nemesis') ? [] : ['--nemesis=pause'];
  const { args, ignored } = readArguments([command, ...faults, ...rest]);
  return { args: args.filter((arg) => !faults.includes(arg)), ignored };
}

describe('a command line of tipocket', () => {
  test('from its nightly workflow keeps the flags with a meaning here, and names the rest', () => {
    const images = '-hub=docker.io -image-version=nightly -repository=pingcap -storage-class=local';
    const empty = '-pd-config= -pd-image= -prepare-sql= -tidb-config= -tidb-image= -tikv-config=';
    const line =
      `run ledger -client=1 -delNS=false -failpoint.tidb= ${images} -namespace=ledger ` +
      `-nemesis=random_kill,big_skews ${empty} -tikv-image= -purge=false -request-count=10000 ` +
      '-round=1 -run-time=100m -tikv-replicas=3';
    const { args, ignored } = understood(line);
    expect(args.join(' ')).toBe(
      'run ledger --nemesis=random_kill,big_skews --run-time=100m --tikv-replicas=3',
    );
    expect(ignored).toHaveLength(18);
    expect(ignored.slice(0, 4)).toEqual(['-client', '-delNS', '-failpoint.tidb', '-hub']);
  });

  test('may give a value as the next argument, and a switch takes only true or false', () => {
    expect(understood('run -purge -request-count 10000 -cdc.log x -round 2 ledger').args).toEqual([
      'run',
      'ledger',
    ]);
  });

  test('may select the version by an image', () => {
    expect(understood('run -image-version=v6.5.0').args).toEqual(['run', '--tidb-version=v6.5.0']);
    expect(understood('run -tidb-image hub/pingcap/tidb:v8.5.0').args).toEqual([
      'run',
      '--tidb-version=v8.5.0',
    ]);
  });

  test.each([
    ['bank -pessimistic', 'bank --txn-mode=pessimistic', ''],
    ['bank -pessimistic false', 'bank --txn-mode=optimistic', ''],
    ['ledger -purge true -delNS False', 'ledger', '-purge -delNS'],
    ['bank -pessimistic=false', 'bank --txn-mode=optimistic', ''],
    ['-long-txn bank2 -contention high -interval 2s', 'bank2', '-interval -long-txn -contention'],
    ['ledger -interval=2s', 'ledger --interval=2s', ''],
    [
      'rw-register -read-lock= -txn-mode=mixed',
      'rw-register --read-lock=none --txn-mode=mixed',
      '',
    ],
    ['rw-register --read-lock=', 'rw-register --read-lock=', ''],
    ['-partition bank -range=false -pk_type string', 'bank', '-partition -range -pk_type'],
    [
      'bank -read_committed -update_in_place',
      'bank --isolation=read-committed',
      '-update_in_place',
    ],
    ['--follower-read list-append', '--follower-read=on list-append', ''],
    ['bank --follower-read false', 'bank --follower-read false', ''],
    ['bank -tidb-replica-read follower', 'bank --follower-read=on', ''],
    ['ledger -replica-read=follower', 'ledger --verify-from=follower', ''],
    ['bank2 -tidb-replica-read=leader-and-follower', 'bank2 --follower-read=on', ''],
    ['ledger -replica-read=leader-and-follower', 'ledger --verify-from=leader-and-follower', ''],
    ['bank -tidb-replica-read=leader', 'bank --follower-read=off', ''],
    [
      'bank -replica-read=follower --follower-read=off',
      'bank --follower-read=off',
      '-replica-read',
    ],
    ['memory -replica-read=follower', 'memory', '-replica-read'],
    ['ledger -nemesis=', 'ledger --nemesis=none', ''],
    ['ledger -nemesis= -nemesis=loss', 'ledger --nemesis=loss', ''],
    ['ledger --nemesis=', 'ledger --nemesis=', ''],
    ['ledger -txn-mode= -seed=', 'ledger --txn-mode=pessimistic --seed=', ''],
    ['bank -nemesis=loss,delay_tikv', 'bank --nemesis=loss,slow_disk', ''],
    ['list-append -client 7', 'list-append --concurrency=7', ''],
    ['bank -client=7', 'bank', '-client'],
    ['bank2 -async-commit -one-pc=false', 'bank2 --async-commit=on --one-phase-commit=off', ''],
    ['-tidb-image=tidb:v6.5.0 -image-version=v8.5.0', '--tidb-version=v6.5.0', '-image-version'],
    ['-cdc.enable-kafka bank', 'bank', '-cdc.enable-kafka'],
  ])('follows or reports the flags of a case: %s', (line, args, ignored) => {
    const found = understood(`run ${line}`);
    expect([found.args.join(' '), found.ignored.join(' ')]).toEqual([`run ${args}`, ignored]);
  });

  test('may spell the read lock in SQL', async () => {
    expect(parseSettings({ readLock: 'FOR UPDATE' })).toEqual({ readLock: 'for-update' });
    const flags = ['-table-count=5', '-read-lock=FOR UPDATE', '-txn-mode=pessimistic'];
    const planned = await wavetankIn('.', 'plan', 'list-append', ...flags, '--no-config');
    expect(planned).toMatchObject({
      exitCode: 0,
      stderr: expect.stringMatching(/: -table-count$/m),
    });
  });

  test.each([
    ['case:ledger', 'ledger'],
    ['tipocket case:bank2', 'bank2'],
    ['--quiet case: ledger', '--quiet ledger'],
    ['./bin/bank', 'bank'],
    ['/bin/append', 'list-append'],
    ['/bin/register', 'rw-register'],
    ['register', 'register'],
    ['/bin/pbank -case=bank', 'pbank'],
    ['pbank -case long_fork', 'long-fork'],
    ['--out bin/results', '--out bin/results'],
    ['bin/mine.ts', 'bin/mine.ts'],
  ])('may name its case as %s', (given, own) => {
    expect(understood(`run ${given}`).args.join(' ')).toBe(`run ${own}`);
  });

  test('with an empty list of nemeses has a plan without faults', async () => {
    const flags = ['-nemesis', '', '-run-time=20m', '--json', '--no-config'];
    const { stdout } = await wavetankIn('.', 'plan', 'case:ledger', ...flags);
    expect(JSON.parse(stdout).faults).toEqual([]);
  });

  test.each([
    [
      'set @@tidb_enable_1pc = 0; set @@global.tidb_enable_1pc = 0;',
      '--one-phase-commit=off',
      /^$/,
    ],
    [
      "SET GLOBAL tidb_enable_async_commit=ON, GLOBAL tidb_txn_mode = 'optimistic'",
      '--async-commit=on --txn-mode=optimistic',
      /^$/,
    ],
    [
      'set global tidb_mem_quota_query=4096; analyze table t',
      '--mem-quota=4096',
      /only SET GLOBAL/,
    ],
    ['set @@tidb_enable_1pc = 1', '', /one session: use --one-phase-commit=on$/],
    [
      'set global tidb_enable_metadata_lock=0',
      '',
      /--tidb-switches=tidb_enable_metadata_lock=off$/,
    ],
    ['set global tidb_enable_1pc=maybe', '', /tidb_enable_1pc cannot be set to this value/],
  ])('may prepare the cluster with %s', (sql, flags, note) => {
    const { args, ignored, notes } = readArguments([
      'run',
      'bank',
      '-nemesis=loss',
      `-prepare-sql=${sql}`,
    ]);
    expect([args.slice(3).join(' '), ignored]).toEqual([flags, []]);
    expect(notes.join('\n')).toMatch(note);
  });

  test('sets no global variable on existing servers', () => {
    const target = '--target=processes:servers.yaml';
    const { args, notes } = readArguments([
      'run',
      target,
      '-prepare-sql=set global tidb_enable_1pc=0',
    ]);
    expect(args).toEqual(['run', target]);
    expect(notes).toEqual([expect.stringContaining('under set-up')]);
  });

  test('ends at --', () => {
    expect(understood('run -- -client=1').args).toEqual(['run', '--', '-client=1']);
  });
});
