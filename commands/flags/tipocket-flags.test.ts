import { describe, expect, test } from 'vitest';
import { withDoubleDashes, withoutTipocketFlags } from './arguments.ts';

function understood(line: string) {
  return withoutTipocketFlags(withDoubleDashes(line.split(' ')));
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

  test('may have values and switches apart from their flags', () => {
    expect(understood('run -purge -request-count 10000 -cdc.log x -round 2 ledger').args).toEqual([
      'run',
      'ledger',
    ]);
  });

  test('may say the version by an image', () => {
    expect(understood('run -image-version=v6.5.0').args).toEqual(['run', '--tidb-version=v6.5.0']);
    expect(understood('run -tidb-image hub/pingcap/tidb:v8.5.0').args).toEqual([
      'run',
      '--tidb-version=v8.5.0',
    ]);
  });

  test('ends at --', () => {
    expect(understood('run -- -client=1').args).toEqual(['run', '--', '-client=1']);
  });
});
