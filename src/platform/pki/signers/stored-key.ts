/** The interface that keys in files and keys on PKCS#11 tokens share: signing, and facts about where the key is kept. */

import type { SynchronousSigner } from '../signer.js';

/** A token as it describes itself (CK_TOKEN_INFO). */
export interface TokenIdentity {
  readonly label: string;
  readonly manufacturer: string;
  readonly model: string;
  readonly serial: string;
}

export interface FileCustody {
  readonly kind: 'file';
  readonly path: string;
  readonly encrypted: boolean;
}

/** These are the token's own statements. They are not an attestation: a software token makes the same ones. */
export interface TokenCustody {
  readonly kind: 'token';
  /** RFC 7512 URI without library and PIN source, so it can be shown and recorded. */
  readonly uri: string;
  readonly token: TokenIdentity;
  /** The token would hand the key out, in the clear or wrapped, or once would have. */
  readonly extractable: boolean;
  /** The key was not generated on this token, so it has existed elsewhere. */
  readonly imported: boolean;
}

export type KeyCustody = FileCustody | TokenCustody;

export interface StoredKey<Custody extends KeyCustody = KeyCustody> extends SynchronousSigner {
  readonly custody: Custody;
}
