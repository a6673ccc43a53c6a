/**
 * The entry of `taa/verify`. It holds the trust in one or several TAAs and the caller's evidence, and answers for a document or an audit certificate.
 * It has no rule of its own: `taactl` and the verification page reach their answers through the same examination.
 */

import { nodeVerifier } from '#base/crypto.js';
import { CodedError } from '#base/errors.js';
import { taiFromDate } from '#base/time/leap-table.js';
import { taiNs, type TaiNs } from '#base/time/types.js';
import type { EvidenceFileRefusal } from '#evidence/coverage/file.js';
import type { EvidenceKind } from '#evidence/file-kinds.js';
import { parseFingerprint, verifyNamedGenesis } from '#evidence/fingerprint.js';
import type { GenesisErrorCode, VerifiedGenesis } from '#evidence/genesis.js';
import { distinctGeneses, TaaPools } from '#evidence/proof/taa-pools.js';
import { unarmoured } from '../examination/kinds.js';
import { requireBytes, requireDocument, requireObject, requireOptions } from './arguments.js';
import { answerCertificate, type CertificateAnswer, type SentCertificate } from './certificate.js';
import { answerDocument, makeProof, type DocumentAnswer, type SentDocument } from './document.js';
import { taasOf, type SeveralTaasOptions, type TaaOptions, type VerifierOptions } from './options.js';

/** What `Verifier.addEvidence` found in a file, or why it does not use the file. */
export type AddedFile =
  | { readonly ok: true; readonly kind: EvidenceKind }
  | Omit<EvidenceFileRefusal, 'cause'>;

/** Thrown by `new Verifier` if the genesis is not the one that the fingerprint names, or if either is malformed. */
export class TrustError extends CodedError<'FINGERPRINT_INVALID' | 'OTHER_GENESIS' | GenesisErrorCode> {
  override readonly name = 'TrustError';
}

/**
 * Answers whether you may rely on a time-stamped document or on an audit certificate. No file of a sender makes a method throw.
 * An argument of a wrong type does: the method throws a `TypeError` before it judges.
 * A verifier may serve many checks, also at the same time. Of a sender's files it keeps only the verified doubts.
 */
export class Verifier {
  /** True if any of the TAAs is a laboratory, whose answers prove no traceability to UTC(NICT). */
  readonly isLaboratory: boolean;
  readonly #confirmed: boolean;
  /** Never asked itself. Each check asks a fork, which has the present time of that check. */
  readonly #pools: TaaPools;

  /** @throws TrustError */
  constructor(options: VerifierOptions | SeveralTaasOptions) {
    requireOptions(options);
    const { confirmed = false, outsideDateRoots } = options;
    const named = taasOf<TaaOptions>(options).map(requireNamedGenesis);
    if (distinctGeneses(named).length < named.length) throw new TypeError('taas must name each TAA once');
    this.isLaboratory = named.some(({ genesis }) => genesis.lab);
    this.#confirmed = confirmed;
    this.#pools = new TaaPools(named, nodeVerifier, taiNs(0n), { outsideDateRoots });
  }

  /**
   * Adds an evidence file, an hourly list, a proof file, a doubts file or a bracket for all later checks. A file may be added again.
   * A newer evidence file adds to the older one, so make a new verifier for each day's download.
   */
  addEvidence(file: Uint8Array): AddedFile {
    requireBytes({ file });
    const { taken, refusal } = this.#pools.add(unarmoured(new Uint8Array(file), true));
    if (refusal !== null) return { ok: false, code: refusal.code, message: refusal.message };
    return { ok: true, kind: taken[0]?.added.kind ?? 'proof' };
  }

  /**
   * Gives one result, whatever the name and the bytes of the document.
   * @param now the present time, against which evidence ages
   */
  async checkDocument(document: SentDocument, now: Date): Promise<DocumentAnswer> {
    return answerDocument(document, this.#contextFor(document, now));
  }

  /**
   * Makes the proof file to store with a document, from the sender's proof and the added evidence.
   * @returns null if the document is altered or has no stamp, if there is no evidence about its stamps, or for a ZIP file with
   *   more than 1,000 stamps
   */
  async makeProof(document: SentDocument, now: Date): Promise<Uint8Array | null> {
    return makeProof(document, this.#contextFor(document, now));
  }

  /**
   * Says whether an audit certificate is genuine, and whether it can still be relied on.
   * @param now the present time, against which the doubts age
   */
  checkCertificate(sent: SentCertificate, now: Date): CertificateAnswer {
    requireObject({ sent });
    const { receipt, certificate, doubts } = sent;
    requireBytes({ receipt }, { certificate, doubts });
    return answerCertificate(sent, this.#pools.forkAt(parsePresent(now)));
  }

  #contextFor(document: SentDocument, now: Date) {
    requireDocument(document);
    const present = parsePresent(now);
    return { pools: this.#pools.forkAt(present), now: present, confirmed: this.#confirmed };
  }
}

function requireNamedGenesis({ genesis, fingerprint: typed }: TaaOptions): VerifiedGenesis {
  // Callers in JavaScript may give anything, such as an environment variable that is not set.
  const fingerprint = typeof typed === 'string' ? parseFingerprint(typed) : null;
  if (fingerprint === null)
    throw new TrustError(
      'FINGERPRINT_INVALID',
      'anybody can make a genesis, so give as fingerprint the 64 hexadecimal digits that the TAA publishes',
    );
  const named = verifyNamedGenesis(new Uint8Array(genesis), [fingerprint], nodeVerifier);
  if (named.ok) return named;
  throw new TrustError(
    named.code,
    `this is not the genesis of the TAA ${fingerprint}: ${named.message}; get the genesis from that TAA`,
  );
}

/** @throws TypeError */
function parsePresent(now: Date | undefined): TaiNs {
  // A test runner may have a `Date` of its own, so `instanceof` would refuse too much.
  const posixMs = typeof now?.getTime === 'function' ? now.getTime() : NaN;
  if (Number.isNaN(posixMs)) throw new TypeError('now must be the present time, as in new Date()');
  return taiFromDate(posixMs);
}
