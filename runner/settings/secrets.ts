/** Finds passwords in what users type, so that no message repeats one. */
import { UsageError } from '../../base/usage-error.ts';

const SCHEME = /^\W*(?:jdbc:)?(?:[\w+:]+:\/\/|kubernetes:)?/i;
/** A password may contain any character, also `/` and `@`. */
const IN_LOGIN = /^[^:]*:[^@].*@|^[^:]*:@.*@/s;
const IN_PARAMETER =
  /(?:^|[?&;,(\s])(?:password\d?|passwd|pass|pwd)\s*=[^&;]|\s(?:-p|--password=)\S/i;
/** The one parameter whose value may have an `@`. */
const CERTIFICATE = /[?&](?:ssl[_-])?ca=[^&]*/;

/** Whether an address of any common form has a password. */
export function hasPassword(address: string): boolean {
  const login = address.replace(SCHEME, '').replace(CERTIFICATE, '');
  return IN_LOGIN.test(login) || IN_PARAMETER.test(address);
}

/** @param place the flag, or the kind of argument; never its value */
export function passwordRefusal(place: string): UsageError {
  return new UsageError(
    `${place}: other users can see a password here: set WAVETANK_PASSWORD or use --password-file`,
  );
}
