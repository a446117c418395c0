import { describe, expect, test } from 'vitest';
import { installPackage, type Machine, MissingProgram } from './system-package.ts';

/** The commands that installing `sl` runs on a machine. */
function commandsOn(machine: Omit<Machine, 'run'>): string[] {
  const commands: string[] = [];
  installPackage('sl', { ...machine, run: (...command) => commands.push(command.join(' ')) });
  return commands;
}

describe('a missing package', () => {
  test('is installed by root without sudo, under a lock and without prompts', () => {
    const apt = 'DEBIAN_FRONTEND=noninteractive apt-get -qq';
    expect(commandsOn({ isRoot: true, isCi: false })).toEqual([
      expect.stringMatching(`^flock .*lock sh -c ${apt} update && ${apt} install -y .* sl$`),
    ]);
  });

  test('is installed through sudo in CI', () => {
    expect(commandsOn({ isRoot: false, isCi: true })).toEqual([
      expect.stringMatching(/^sudo -n flock /),
    ]);
  });

  test('is never installed for an ordinary user, who gets the command instead', () => {
    const machine = { isRoot: false, isCi: false, run: () => expect.unreachable() };
    expect(() => installPackage('sl', machine)).toThrow(
      new MissingProgram('sudo apt-get install sl'),
    );
  });

  test('fails the test if the installation fails', () => {
    const run = (): never => {
      throw new Error('apt-get: not found');
    };
    expect(() => installPackage('sl', { isRoot: true, isCi: false, run })).toThrow(
      'could not be installed; run: sudo apt-get install sl',
    );
  });
});
