import { existsSync, readdirSync } from 'node:fs';
import { homedir } from 'node:os';
import { join } from 'node:path';
import { missingProgram, systemProgram } from '../../../testing/programs/system-package.ts';

/** The flags of `java` for a source file that uses the driver in Maven's local repository. */
export function connectorJFlags(): string[] {
  // Running a source file takes a JDK, not only a runtime.
  systemProgram('javac', 'default-jdk-headless');
  const folder = join(homedir(), '.m2/repository/com/mysql/mysql-connector-j');
  const versions = existsSync(folder) ? readdirSync(folder).sort() : [];
  const driver = versions
    .map((version) => join(folder, version, `mysql-connector-j-${version}.jar`))
    .findLast((jar) => existsSync(jar));
  if (driver === undefined) {
    const artifact = 'com.mysql:mysql-connector-j:9.1.0';
    throw missingProgram('Connector/J', `mvn dependency:get -Dartifact=${artifact}`);
  }
  // The programs are too short for the optimising compiler to pay off.
  return ['-XX:TieredStopAtLevel=1', '-XX:+UseSerialGC', '-cp', driver];
}
