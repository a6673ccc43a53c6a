/**
 * Lists every cryptographic algorithm that the programs may use, and what each may be used for. The programs
 * consult the list at start-up and when they handle keys, certificates and orders, and `tlsProfile` limits
 * every TLS handshake. The list follows CRYPTREC LS-0001-2022R2, the ciphers that Japan recommends for
 * e-Government.
 *
 * The criteria for Time Assessment Authorities name an older CRYPTREC list, that of 1 March 2013. Every
 * algorithm in `allowList` except EdDSA is on that edition too. EdDSA is the algorithm of a node's log key,
 * so that public transparency tools can verify the checkpoints. The same key signs the node's commands and
 * recovery files.
 */

/** What an algorithm may be used for. */
export type CryptoUse =
  | 'tls'
  | 'certificate'
  | 'statement'
  | 'command'
  | 'checkpoint'
  | 'hash'
  | 'mac'
  | 'key-protection'
  | 'key-agreement';

export interface AllowedAlgorithm {
  readonly name: string;
  /** The name of the algorithm's entry in the CRYPTREC list. */
  readonly listed: string;
  readonly uses: readonly CryptoUse[];
  /** Also recommended by the edition of 1 March 2013. */
  readonly in2013: boolean;
  /** Security strength in bits as the CRYPTREC key-length standard (LS-0003) counts it. */
  readonly strength: number;
}

/** The cryptographic algorithms that may be used, with the edition of the CRYPTREC list that they come from. */
export const allowList = {
  edition: 'CRYPTREC LS-0001-2022R2',
  issued: '2023-03-30',
  updated: '2026-03-30',
  keyLengths: 'CRYPTREC LS-0003-2022R1',
  algorithms: [
    signature('ecdsa-p256-sha256', 'ECDSA', 128, true, ['tls', 'certificate', 'statement', 'command']),
    signature('ecdsa-p384-sha384', 'ECDSA', 192, true, ['tls', 'certificate', 'command']),
    signature('rsa-pkcs1-sha256', 'RSASSA-PKCS1-v1_5', 128, true, ['certificate', 'command']),
    signature('rsa-pss-sha256', 'RSA-PSS', 128, true, ['tls']),
    signature('ed25519', 'EdDSA', 128, false, ['checkpoint']),
    entry('ecdh-p256', 'ECDH', 128, ['tls', 'key-agreement']),
    entry('ecdh-p384', 'ECDH', 192, ['tls']),
    entry('aes-128-gcm', 'AES with GCM', 128, ['tls']),
    entry('aes-256-gcm', 'AES with GCM', 256, ['tls']),
    entry('aes-256-cbc', 'AES with CBC', 256, ['key-protection']),
    entry('sha-256', 'SHA-256', 128, ['hash', 'tls', 'certificate', 'statement', 'checkpoint']),
    entry('sha-384', 'SHA-384', 192, ['hash', 'tls', 'certificate']),
    entry('hmac-sha-256', 'HMAC', 128, ['mac', 'key-protection', 'key-agreement', 'tls']),
    entry('hmac-sha-384', 'HMAC', 192, ['mac', 'tls']),
    entry('aes-128-cmac', 'CMAC', 128, ['mac']),
    entry('aes-256-cmac', 'CMAC', 256, ['mac']),
  ] as readonly AllowedAlgorithm[],
} as const;

/** Exceptions to the allow-list, each with its only permitted use and the reason. Their use is recorded. */
export const allowListExceptions = [
  {
    name: 'nts-monitor',
    algorithm: 'AEAD_AES_SIV_CMAC_256 (RFC 5297)',
    use: 'authentication of time monitors by Network Time Security (RFC 8915)',
    reason:
      'no other algorithm is mandatory in NTS, and AES-SIV is on no CRYPTREC list; a monitor never steers the clock, ' +
      'enters no certificate and can at most stop the service',
  },
  {
    name: 'time-stamp-token',
    algorithm:
      'RSASSA-PKCS1-v1_5 and RSASSA-PSS from 2,048 bits, and ECDSA, with SHA-256, SHA-384 or SHA-512',
    use: 'verification of the time-stamp tokens that audited TSAs issue',
    reason:
      'the TSA chose it under its own accreditation; nothing is signed with it here, and it decides only whose token it is',
  },
  {
    name: 'protected-pdf',
    algorithm: 'RC4, MD5, and AES in CBC mode, as the standard security handler of PDF uses them',
    use: 'reading PDFs that open without a password, to compare their revisions',
    reason:
      'the author of the PDF chose it; nothing is protected or authenticated with it here, and no node uses it',
  },
  {
    name: 'ml-dsa',
    algorithm: 'ML-DSA-44, ML-DSA-65 and ML-DSA-87 (FIPS 204), also over a SHAKE256 digest',
    use: 'verification of foreign time-stamp tokens, their certificates, and the signatures that they stamp',
    reason:
      'evidence must outlive ECDSA and RSA, and the CRYPTREC list has no post-quantum signature; nothing is signed with it here',
  },
] as const;

/** What both ends of every TLS connection are configured with; names as OpenSSL spells them. */
export const tlsProfile = {
  version: 'TLSv1.3',
  cipherSuites: ['TLS_AES_256_GCM_SHA384', 'TLS_AES_128_GCM_SHA256'],
  groups: ['P-256', 'P-384'],
  signatureAlgorithms: [
    'ecdsa_secp256r1_sha256',
    'ecdsa_secp384r1_sha384',
    'rsa_pss_rsae_sha256',
    'rsa_pkcs1_sha256',
  ],
} as const;

/** Thrown when an algorithm is not in `allowList` for the intended use. */
export class AlgorithmNotAllowedError extends Error {
  readonly code = 'ALGORITHM_NOT_ALLOWED';
  override readonly name = 'AlgorithmNotAllowedError';

  constructor(algorithm: string, use: CryptoUse, remedy: string) {
    super(
      `${algorithm} may not be used for ${use}: ${allowList.edition} as applied here does not allow it; ${remedy}`,
    );
  }
}

/**
 * Looks an algorithm up in `allowList`, and returns its entry.
 * @throws AlgorithmNotAllowedError when the list does not hold `name` for `use`
 */
export function requireAllowed(name: string, use: CryptoUse): AllowedAlgorithm {
  const found = allowList.algorithms.find(
    (algorithm) => algorithm.name === name && algorithm.uses.includes(use),
  );
  if (found) return found;
  const choice = allowList.algorithms.filter((algorithm) => algorithm.uses.includes(use)).map((a) => a.name);
  throw new AlgorithmNotAllowedError(name, use, `use one of ${choice.join(', ')}`);
}

export const isAllowed = (name: string, use: CryptoUse): boolean =>
  allowList.algorithms.some((algorithm) => algorithm.name === name && algorithm.uses.includes(use));

function entry(name: string, listed: string, strength: number, uses: readonly CryptoUse[]): AllowedAlgorithm {
  return { name, listed, uses, in2013: true, strength };
}

function signature(
  name: string,
  listed: string,
  strength: number,
  in2013: boolean,
  uses: readonly CryptoUse[],
): AllowedAlgorithm {
  return { name, listed, uses, in2013, strength };
}
