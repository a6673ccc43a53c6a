/** The hash by which a record names a body or a document. The salt keeps anybody from guessing the bytes from their hash. */

import { concat } from './bytes.js';
import { sha256 } from './crypto.js';

export const saltedHash = (salt: Uint8Array, bytes: Uint8Array): Uint8Array => sha256(concat([salt, bytes]));
