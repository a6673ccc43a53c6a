/** The names of the files in the folder that `taactl coverage publish` writes, and the limits for downloading them from a web server. */

import { MAX_EVIDENCE_BYTES } from '../coverage/file.js';
import { isIdentityName } from '../identity.js';
import { MAX_TOKEN_LISTS_BYTES } from '../moment/list-file.js';

export const GENESIS_NAME = 'genesis';
export const INDEX_NAME = 'evidence.index';
/** The page for all TSAs of the folder. `index.html` and `verify.html` belong to `taactl service page`. */
export const FOLDER_PAGE_NAME = 'check.html';
export const EVIDENCE_ENDING = '.evidence';

const MAX_GENESIS_BYTES = 10_000_000;
/** 64 TSAs with a hundred certificates each. */
export const MAX_INDEX_BYTES = 1 << 24;

/** How many hourly lists a reader asks for at once. A list may have 13 MB, and a browser opens no more connections to one server. */
export const LISTS_AT_ONCE = 6;

const LIST_NAME = /^(.*)\.\d{4}-\d\d-\d\dT\d\d\.tokens$/;

export const isListName = (name: string): boolean => LIST_NAME.test(name);

export const evidenceFileName = (tsa: string): string => tsa + EVIDENCE_ENDING;

/**
 * The size above which a reader stops the download of a file.
 * @returns null if no published file has such a name. Any other name is safe as it stands, both in a URL and in a path
 */
export function maxBytesOfPublished(name: string): number | null {
  if (name === GENESIS_NAME) return MAX_GENESIS_BYTES;
  if (name === INDEX_NAME) return MAX_INDEX_BYTES;
  if (name.endsWith(EVIDENCE_ENDING))
    return isIdentityName(name.slice(0, -EVIDENCE_ENDING.length)) ? MAX_EVIDENCE_BYTES : null;
  return isIdentityName(LIST_NAME.exec(name)?.[1] ?? '') ? MAX_TOKEN_LISTS_BYTES : null;
}
