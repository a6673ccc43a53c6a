/**
 * Prints an audit certificate as a PDF that carries its evidence as attachments, for `taactl cert verify`, the console and the export for an
 * examiner. The same evidence and names give the same file for as long as the verifier's answer stays the same. Import this module on demand,
 * because it loads the PDF library.
 */

import { hexOf } from '#base/bytes.js';
import { nodeVerifier } from '#base/crypto.js';
import type { Language } from '#base/language.js';
import { posixNsFromTai, taiFromDate } from '#base/time/leap-table.js';
import type { TaiNs } from '#base/time/types.js';
import { JUST_FETCHED } from '#evidence/age/present.js';
import { askAboutCertificate } from '#evidence/proof/questions.js';
import { TaaPools, type TaaPool } from '#evidence/proof/taa-pools.js';
import {
  trustOfGenesis,
  verifyCertificateBundle,
  type VerifiedBundle,
} from '#evidence/certificate/bundle.js';
import type { Doubt } from '#evidence/doubts/doubt.js';
import { verifyGenesis, type Genesis } from '#evidence/genesis.js';
import { followMembership, membershipTrust } from '#evidence/members/membership-chain.js';
import {
  certificatePage,
  type CertificateFacts,
  type CertificateNames,
} from '#reporting/certificates/page.js';
import { fontWarning } from '#reporting/reports/rendering/font.js';
import { textOf } from '#reporting/reports/rendering/page.js';
import { pdfOf, type Attachment } from '#reporting/reports/rendering/pdf.js';
import { causeOfRefusal } from '#evidence/proof/sources.js';
import { ProofError } from './evidence/leaf-proof.js';
import { currentDoubts, type EvidenceSource } from './evidence/source.js';

/** The files from which a certificate is printed. */
export interface CertificateEvidence {
  readonly genesis: Uint8Array;
  readonly receipt: Uint8Array;
  readonly doubts: readonly Uint8Array[];
  /** Doubts that the log shows and no file proves. */
  readonly inLog?: readonly Doubt[];
  /** The doubts age against this time, as in the terminal. */
  readonly present: TaiNs | typeof JUST_FETCHED;
}

export interface CertificatePdf {
  readonly pdf: Uint8Array;
  /** A warning about characters that the font lacks; null if there are none. */
  readonly warning: string | null;
}

/**
 * Verifies exactly the bytes that it attaches, so that no caller can print a sheet that its attachments do not prove.
 * @throws ProofError if the evidence does not verify
 */
export async function printCertificate(
  evidence: CertificateEvidence,
  names: CertificateNames,
  language: Language,
): Promise<CertificatePdf> {
  const { genesis, hash } = verifyGenesis(evidence.genesis, nodeVerifier);
  const trust = trustOfGenesis(genesis);
  const audit = verifyCertificateBundle(null, evidence.receipt, trust, nodeVerifier);
  if (!audit.ok) throw notPrinted(audit);
  const pools = TaaPools.ofTrust(trust, nodeVerifier, evidence.present);
  const doubts = evidence.doubts.map((bytes) => ({ bytes, namedAs: 'doubts' as const }));
  const subject = { audit, by: pools.all[0] as TaaPool };
  const { judged, unreplaced } = askAboutCertificate(pools, doubts, subject, evidence.inLog);
  if (unreplaced !== null) throw notPrinted(causeOfRefusal(unreplaced.refusal));

  const attachments = attach(evidence, judged.audit);
  const facts: CertificateFacts = {
    judged,
    names,
    fingerprint: hexOf(hash),
    isLaboratory: genesis.lab,
    signers: signersOf(judged.audit, genesis),
  };
  const page = certificatePage(facts, language);
  const madeMs = Number(posixNsFromTai(judged.knownAt, judged.leapTable) / 1_000_000n);
  return { pdf: await pdfOf(page, madeMs, attachments), warning: fontWarning(textOf(page)) };
}

/**
 * The verifiers find the attachments by these names. Every name has the certificate's number, because pdfdetach overwrites files: an
 * attachment named `genesis` would replace the genesis that the reader trusts.
 */
function attach(
  { genesis, receipt, doubts }: CertificateEvidence,
  audit: VerifiedBundle,
): readonly Attachment[] {
  const stem = `cert-${audit.statement.serial}`;
  const doubtsFiles = doubts.map((bytes, i) => ({
    name: i === 0 ? `${stem}.doubts` : `${stem}.${i + 1}.doubts`,
    bytes,
  }));
  return [
    { name: `${stem}.p7m`, bytes: audit.receipt.certificate },
    { name: `${stem}.receipt`, bytes: receipt },
    ...doubtsFiles,
    { name: `${stem}.genesis`, bytes: genesis },
  ];
}

/** A checkpoint names only nodes. Their sites come from the genesis, and from the changes of the members that the receipt proves. */
function signersOf({ receipt, lines }: VerifiedBundle, genesis: Genesis): CertificateFacts['signers'] {
  const followed = followMembership(receipt.members ?? [], membershipTrust(genesis), nodeVerifier);
  if (!followed.ok) throw new ProofError(followed.detail);
  const { members, former } = followed.membership;
  return [...members, ...former]
    .filter(({ id }) => lines.plain.includes(id))
    .map(({ id, site }) => ({ node: id, site }));
}

/** The names of the two companies, as the TAA has registered them; null where a name is unknown. */
export type Companies = Pick<CertificateNames, 'taa' | 'subscriber'>;

export interface PrintedCertificate extends CertificatePdf {
  readonly fileName: string;
}

export interface PrintOptions {
  readonly companies: Companies;
  readonly language: Language;
  /** The genesis file that the user trusts. The default is that of the source. */
  readonly genesis?: Uint8Array | null;
}

/**
 * Fetches the certificate of one audit with the current doubts, from a cluster or a copy of its log, and prints it.
 * @throws RpcError NOT_FOUND if the audit has no certificate; ProofError if the evidence does not verify
 */
export async function fetchPrintedCertificate(
  source: EvidenceSource,
  sequence: number,
  { companies, language, genesis: trusted }: PrintOptions,
): Promise<PrintedCertificate> {
  const genesis = trusted ?? (await source.genesisFile());
  const receipt = await source.receipt(sequence);
  // Fetched after the receipt, so that the doubts file is not older than the certificate.
  const { fetched, inLog } = await currentDoubts(source, verifyGenesis(genesis, nodeVerifier).genesis);
  const present = source.isCopy ? taiFromDate(Date.now()) : JUST_FETCHED;
  const evidence: CertificateEvidence = {
    genesis,
    receipt,
    doubts: fetched.ok ? [fetched.file] : [],
    inLog,
    present,
  };
  const names: CertificateNames = { ...companies, tsa: source.name, origin: 'register' };
  const printed = await printCertificate(evidence, names, language);
  return { ...printed, fileName: `certificate-${source.name.replace(/[^\w.-]/g, '_')}-${sequence}.pdf` };
}

const notPrinted = ({ message }: { readonly message: string }): ProofError =>
  new ProofError(`the certificate is not printed: ${message}`);
