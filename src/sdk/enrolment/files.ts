/** The directory in which a TSA keeps its identity: private key, certificate request and enrolment file. */

import { chmodSync, statSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { messageOf } from '#base/thrown.js';
import { NamedFileError, fileKinds, readNamedText } from '#platform/files/named-file.js';
import { makeDirectorySync, writeNewFile, writeFileAtomicallySync } from '#platform/files/new-file.js';
import { SdkError, type SdkErrorCode } from '../errors.js';

export const filesIn = (directory: string) => ({
  key: join(directory, 'tsa.key'),
  request: join(directory, 'tsa.csr'),
  enrolment: join(directory, 'enrolment.json'),
});

/** An enrolment file is mostly the genesis in Base64. */
const LARGEST_FILE = { name: 'a key or an enrolment file', most: 2 * fileKinds.genesis.most };

/** @throws SdkError with the given code */
export function readText(file: string, code: SdkErrorCode): string {
  try {
    return readNamedText(file, LARGEST_FILE);
  } catch (cause) {
    if (!(cause instanceof NamedFileError)) throw cause;
    throw new SdkError(code, `${file} ${cause.problem}`, { cause });
  }
}

/** Creates a file that only its owner can read, and never replaces one. @throws SdkError STORE_UNUSABLE */
export const createSecret = (file: string, text: string): void =>
  writing(file, () => writeNewFile(file, text, 0o600));

/** After a crash, the file has either its old or its new content. It keeps its mode. @throws SdkError STORE_UNUSABLE */
export const replaceFile = (file: string, text: string): void =>
  writing(file, () => {
    const mode = statSync(file, { throwIfNoEntry: false })?.mode;
    writeFileAtomicallySync(file, text, mode ?? 0o644);
    // The umask may have taken bits away.
    if (mode !== undefined) chmodSync(file, mode);
  });

function writing(file: string, write: () => void): void {
  try {
    makeDirectorySync(dirname(file));
    write();
  } catch (cause) {
    const why = messageOf(cause);
    throw new SdkError('STORE_UNUSABLE', `${file} cannot be written: ${why}`, { cause });
  }
}
