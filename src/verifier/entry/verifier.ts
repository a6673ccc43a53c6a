/**
 * `Verifier`, the main class of `taa/verify`. It holds one or several trusted TAAs and the caller's evidence, and answers for documents,
 * audit certificates and times. It has no rule of its own: `taactl` and the verification page reach their answers through the same
 * examination.
 */

import { nodeVerifier } from '#base/crypto.js';
import { taiNs, type TaiNs } from '#base/time/types.js';
import type { EvidenceFileRefusal } from '#evidence/coverage/file.js';
import { looksLikeCborMap, type EvidenceKind } from '#evidence/file-kinds.js';
import { TaaPools } from '#evidence/proof/taa-pools.js';
import { explainRefusal } from '#evidence/messages/render.js';
import { joinData, NO_DATA, type ValidationData } from '#evidence/validity/validation-data.js';
import { trustedTaa, type TrustedTaa } from '../documents/record.js';
import type { CertificateOptions } from '../documents/validity/certificate-gatherer.js';
import { examineIfValidationData } from '../examination/validation-files.js';
import { unarmoured } from '../examination/kinds.js';
import {
  parseDate,
  parseFilesOptions,
  requireBytes,
  requireDocument,
  requireFiles,
  requireObject,
  requireSettings,
  requireTaas,
  requireTimeQuestion,
} from './arguments.js';
import { answerCertificate, type CertificateAnswer, type SentCertificate } from './certificate.js';
import {
  answerDocument,
  makeProof,
  type DocumentAnswer,
  type DocumentContext,
  type SentDocument,
} from './document.js';
import { RunningCheck, type FilesCheck, type FilesOptions } from './files.js';
import type { FileToCheck } from './given-files.js';
import {
  DEFAULT_BYTES,
  taasOf,
  type PublishedTaa,
  type RootsOnlyOptions,
  type SeveralTaasOptions,
  type TaaOptions,
  type VerifierOptions,
  type VerifierSettings,
} from './options.js';
import { FileCache } from './published/cache.js';
import { PublishedFolder } from './published/folder.js';
import { FolderVisit } from './published/visit.js';
import { answerTime, type TimeAnswer, type TimeQuestion } from './time.js';
import { requireNamedGenesis, withGenesis } from './trust.js';
import { readCertificateOptions } from './certificates.js';

/** What `Verifier.addEvidence` found in a file, or why it does not use the file. */
export type AddedFile =
  | { readonly ok: true; readonly kind: EvidenceKind | 'validationData' }
  | {
      readonly ok: false;
      readonly code: EvidenceFileRefusal['code'] | 'TOO_MANY_LISTS';
      readonly message: string;
    };

/**
 * Answers whether you may rely on time-stamped documents, on an audit certificate, or on a TSA's clock at a time.
 * No file of a sender makes a method throw. An argument of a wrong type does: the method throws a `TypeError` before it judges.
 * A verifier may serve many checks, also at the same time. Of a sender's files it keeps only the verified doubts.
 * It opens no connection itself. It calls `read` for what a document needs, and again once the index or an evidence file is an hour old.
 */
export class Verifier {
  /** True if any of the TAAs is a laboratory, whose answers prove no traceability to UTC(NICT). */
  readonly isLaboratory: boolean;
  /** The genesis file of each TAA, by its fingerprint. Store these files with your proofs, which cannot be verified without them. */
  readonly geneses: ReadonlyMap<string, Uint8Array>;
  readonly #taas: readonly TrustedTaa[];
  readonly #confirmed: boolean;
  readonly #demandsOutsideDate: boolean;
  readonly #maxListBytes: number;
  #certificates: CertificateOptions;
  /** Joined to `#certificates` at the next check, so that adding a thousand files copies them once. */
  readonly #addedData: ValidationData[] = [];
  /** Never asked itself. Each check asks a fork, which has the present time of that check. */
  readonly #pools: TaaPools;
  /** Of the TAAs that have `read`, by their fingerprints. */
  readonly #folders = new Map<string, PublishedFolder>();

  /** @throws TrustError */
  constructor(options: VerifierOptions | SeveralTaasOptions | RootsOnlyOptions) {
    requireTaas(options);
    requireSettings(options);
    this.#certificates = readCertificateOptions(options);
    const { confirmed = false, outsideDateRoots } = options;
    const taas = taasOf<TaaOptions>(options);
    for (const { genesis } of taas) requireBytes({ genesis });
    const named = taas.map(requireNamedGenesis);
    this.geneses = new Map(named.map(({ fingerprint, bytes }) => [fingerprint, new Uint8Array(bytes)]));
    if (this.geneses.size < named.length) throw new TypeError('taas must name each TAA once');
    this.isLaboratory = named.some(({ genesis }) => genesis.lab);
    this.#taas = named.map((one) => trustedTaa(one, true));
    this.#confirmed = confirmed;
    this.#demandsOutsideDate = outsideDateRoots !== undefined;
    this.#maxListBytes = options.maxListBytes ?? DEFAULT_BYTES;
    this.#pools = new TaaPools(named, nodeVerifier, taiNs(0n), { outsideDateRoots });
    const cache = new FileCache(options.cacheBytes ?? DEFAULT_BYTES);
    for (const [i, pool] of this.#pools.all.entries()) {
      const read = taas[i]?.read;
      if (read !== undefined) this.#folders.set(pool.taa.hash, new PublishedFolder(pool, read, cache));
    }
  }

  /**
   * As the constructor, for a caller who has only the fingerprint and `read` of a TAA. It reads each missing genesis.
   * @throws TrustError
   */
  static async open(
    options: (PublishedTaa & VerifierSettings) | SeveralTaasOptions<PublishedTaa>,
  ): Promise<Verifier> {
    requireTaas(options);
    const taas = await Promise.all(taasOf<PublishedTaa>(options).map(withGenesis));
    return new Verifier(
      'taas' in options ? { ...options, taas } : { ...options, ...(taas[0] as TaaOptions) },
    );
  }

  /**
   * Adds an evidence file, an hourly list, a proof file, a doubts file, a bracket, a CRL or an X.509 certificate for all later checks.
   * A file may be added again.
   * The verifier forgets no added file, and refuses hourly lists beyond `maxListBytes`. So give `read` to a verifier that runs for long,
   * or make a new verifier for each day's download.
   */
  addEvidence(file: Uint8Array): AddedFile {
    requireBytes({ file });
    const examined = looksLikeCborMap(file) ? null : examineIfValidationData(file, true);
    if (examined !== null && examined.fault?.code !== 'NO_VALIDATION_DATA') {
      const { data, fault: reason } = examined;
      if (reason !== null)
        return { ok: false, code: 'EVIDENCE_UNREADABLE', message: explainRefusal({ reason }).en };
      this.#addedData.push(data);
      return { ok: true, kind: 'validationData' };
    }
    const bytes = unarmoured(new Uint8Array(file), true);
    if (!this.#pools.hasRoomFor(bytes, this.#maxListBytes)) {
      const message = `the added hourly lists would exceed ${this.#maxListBytes} bytes; give the verifier read, so that it asks for the lists that it needs, or raise maxListBytes`;
      return { ok: false, code: 'TOO_MANY_LISTS', message };
    }
    const { taken, refusal } = this.#pools.add(bytes);
    if (refusal !== null) return { ok: false, code: refusal.code, message: explainRefusal(refusal).en };
    return { ok: true, kind: taken[0]?.added.kind ?? 'proof' };
  }

  /**
   * Gives one result, whatever the name and the bytes of the document. To check a token without its document, give the token as `bytes`,
   * under a name such as `a.tsr`. The answer is then `contentMissing`, and `clock` has the answer about the clock.
   * @param now the present time, against which evidence ages
   */
  async checkDocument(document: SentDocument, now: Date): Promise<DocumentAnswer> {
    requireDocument(document);
    return answerDocument(document, this.#contextAt(now));
  }

  /**
   * Checks many files, as `taactl check` checks a folder. It reads all evidence among the files and pairs each token with its document
   * before the first answer, so a doubt in any file counts for every document. It keeps the answers, and no document's bytes.
   * @param now the present time, against which evidence ages
   */
  checkFiles(files: Iterable<FileToCheck>, now: Date, options: FilesOptions = {}): FilesCheck {
    return new RunningCheck(requireFiles(files), {
      ...this.#contextAt(now),
      ...parseFilesOptions(options),
      geneses: this.#taas,
      demandsOutsideDate: this.#demandsOutsideDate,
    });
  }

  /**
   * Makes the proof file to store with a document, from the sender's proof and the added or published evidence.
   * @returns null if the document is altered or has no stamp, if there is no evidence about its stamps, or for a ZIP file with
   *   more than 1,000 stamps
   */
  async makeProof(document: SentDocument, now: Date): Promise<Uint8Array | null> {
    requireDocument(document);
    return makeProof(document, this.#contextAt(now));
  }

  /**
   * Says whether an audit certificate is genuine, and whether it can still be relied on. It does not call `read`.
   * @param now the present time, against which the doubts age
   */
  checkCertificate(sent: SentCertificate, now: Date): CertificateAnswer {
    requireObject({ sent });
    const { receipt, certificate, doubts } = sent;
    requireBytes({ receipt }, { certificate, doubts });
    return answerCertificate(sent, this.#poolsForAudits(parsePresent(now)));
  }

  /**
   * Says whether a TSA's clock was right at a time, and whether the TSA was allowed to issue then, as `taactl cert verify --at` does.
   * Of the added evidence only the doubts count, and the two demands for stamps do not apply. It does not call `read`.
   * @param now the present time, against which evidence ages
   */
  checkTime(question: TimeQuestion, now: Date): TimeAnswer {
    requireTimeQuestion(question);
    const present = parsePresent(now);
    return answerTime(question, this.#poolsForAudits(present), present);
  }

  #poolsForAudits(present: TaiNs): TaaPools {
    if (this.#taas.length === 0) throw new TypeError('audits need a TAA, and this Verifier has only roots');
    return this.#pools.forkAt(present);
  }

  #contextAt(now: Date): DocumentContext {
    const present = parsePresent(now);
    const visit = new FolderVisit(this.#folders, present);
    if (this.#addedData.length > 0) {
      const validationData = joinData(
        this.#certificates.validationData ?? NO_DATA,
        ...this.#addedData.splice(0),
      );
      this.#certificates = { ...this.#certificates, validationData };
    }
    return {
      pools: this.#pools.forkAt(present),
      visit,
      now: present,
      confirmed: this.#confirmed,
      certificateOptions: this.#certificates,
    };
  }
}

/** @throws TypeError */
const parsePresent = (now: Date): TaiNs => parseDate(now, 'now must be the present time, as in new Date()');
