/** Compares the signers of the tokens at the gate with the registered units, by the rule that a verifier will apply to those tokens. */

import { equalBytes } from '#base/bytes.js';
import type { SignatureVerifier } from '#base/crypto.js';
import { NS_PER_S, type TaiNs } from '#base/time/types.js';
import { signerProblems, type SignerProblem } from '#evidence/device-reports.js';
import { matchUnit } from '#evidence/moment/unit-match.js';
import { includesUnit, MAX_CERTIFICATE_BYTES, MAX_UNITS, type Units } from '#evidence/moment/units.js';
import { checkSignature, isNamed, readToken, readUnitCertificate } from '#evidence/time-stamp-token.js';
import type { TimeStampToken, UnitCertificate } from '#evidence/time-stamp-token.js';
import type { Token } from './tokens.js';

/** `unverifiable`: the signature is wrong, or its algorithm is not judged. `unknown`: no node has said which units are registered. */
export type SignerVerdict = 'registered' | SignerProblem | 'unverifiable' | 'unknown';

/** A signer is forgotten when only others have signed for so long. A TSA may use several units in turn. */
const REMEMBERED_FOR = 600n * NS_PER_S;
const MAX_SIGHTINGS = 8;
/** As many as one order can remove. */
const MAX_WITHDRAWN = MAX_UNITS;

/** A signer that needs the attention of people. */
export interface SignerSighting {
  /** `registered`: the key is, but its certificate was renewed. */
  readonly verdict: SignerVerdict;
  /** The certificate to announce, in DER; null if the token did not carry it, or registering it would not help. */
  readonly certificate: Uint8Array | null;
}

interface Sighting extends SignerSighting {
  readonly token: TimeStampToken | null;
  readonly seenAt: TaiNs;
  /** The signer, if it is a withdrawn unit. */
  readonly withdrawn?: WithdrawnUnit;
}

/** What a token shows about its signer. */
type Signer = Omit<Sighting, 'token' | 'seenAt'>;

/**
 * A unit that was registered and no longer is, or whose key was stolen. It is not announced, because people have decided about it. Its
 * sighting ends with the next good token, which shows that the TSA has moved to its next unit.
 */
interface WithdrawnUnit {
  readonly certificate: UnitCertificate;
  /**
   * A good token has ended a sighting of it. If the unit signs again, the TSA uses its units in turn. The unit is then remembered like any
   * other signer, or the alarm would begin and end every second.
   */
  wasReplaced: boolean;
}

export class SignerCheck {
  readonly #verifier: SignatureVerifier;
  #units: readonly UnitCertificate[] | null = null;
  /** Oldest first. */
  #withdrawn: readonly WithdrawnUnit[] = [];
  #sightings: readonly Sighting[] = [];
  /** Verifying a signature costs more than all the rest of a request, so it is done once for each signer and second of `genTime`. */
  #recent: readonly {
    readonly signerId: Uint8Array;
    readonly second: bigint;
    readonly verdict: SignerVerdict;
  }[] = [];
  #revision = 0;

  constructor(verifier: SignatureVerifier) {
    this.#verifier = verifier;
  }

  get sightings(): readonly SignerSighting[] {
    return this.#sightings.map(({ verdict, certificate }) => ({ verdict, certificate }));
  }

  /** Rises whenever a sighting is added or removed. */
  get revision(): number {
    return this.#revision;
  }

  /**
   * @param stolen the announced units that a node knows to be stolen. After a restart, only this tells of an earlier theft
   * @returns whether they have changed
   */
  setUnits(registered: Units, stolen: Units = []): boolean {
    const known = this.#units?.map(({ der }) => der);
    const withdrawn = this.#withdrawn.map(({ certificate }) => certificate.der);
    const lost = [...(known ?? []), ...stolen].filter(
      (der) => !includesUnit([...registered, ...withdrawn], der),
    );
    const hasNewUnit = known === undefined || registered.some((der) => !includesUnit(known, der));
    if (lost.length === 0 && !hasNewUnit) return false;
    const earlier = this.#sightings;
    this.#units = readCertificates(registered);
    this.#withdrawn = [
      ...this.#withdrawn.filter(({ certificate }) => !includesUnit(registered, certificate.der)),
      ...readCertificates(lost).map((certificate) => ({ certificate, wasReplaced: false })),
    ].slice(-MAX_WITHDRAWN);
    this.#recent = [];
    this.#sightings = [];
    this.#revision += 1;
    for (const { token, seenAt } of earlier) this.#noteSigner(token, seenAt);
    return true;
  }

  /** @param response the bytes that the token was read from */
  judge({ signerId, from }: Token, response: Uint8Array, now: TaiNs): SignerVerdict {
    if (this.#units === null) return 'unknown';
    const second = from / NS_PER_S;
    const known =
      signerId && this.#recent.find((one) => one.second === second && equalBytes(one.signerId, signerId));
    if (known) return known.verdict;
    const token = readToken(response);
    const verdict = this.#noteSigner('fault' in token ? null : token, now);
    // One damaged token says nothing about the next.
    if (signerId !== null && verdict !== 'unverifiable')
      this.#recent = [{ signerId, second, verdict }, ...this.#recent.slice(0, MAX_SIGHTINGS)];
    return verdict;
  }

  #noteSigner(token: TimeStampToken | null, now: TaiNs): SignerVerdict {
    const found = token === null ? UNVERIFIABLE : this.#signerOf(token);
    const isGood = found.verdict === 'registered';
    const isRoutine = isGood && found.certificate === null;
    const isNew = !isRoutine && !this.#sightings.some((one) => isSame(one, found));
    const replaced = isGood
      ? this.#sightings.filter(({ withdrawn }) => withdrawn?.wasReplaced === false)
      : [];
    for (const { withdrawn } of replaced) if (withdrawn !== undefined) withdrawn.wasReplaced = true;
    const others = this.#sightings.filter(
      (one) => !isSame(one, found) && !replaced.includes(one) && now - one.seenAt < REMEMBERED_FOR,
    );
    const sightings = isRoutine
      ? others
      : [...others, { ...found, token, seenAt: now }].slice(-MAX_SIGHTINGS);
    if (isNew || sightings.length !== this.#sightings.length) this.#revision += 1;
    this.#sightings = sightings;
    return found.verdict;
  }

  #signerOf(token: TimeStampToken): Signer {
    const found = sightingOf(token, this.#units ?? [], this.#verifier);
    if (found.verdict !== 'unregistered') return found;
    const withdrawn = this.#withdrawn.find(({ certificate }) => isNamed(token.signer, certificate));
    return withdrawn === undefined ? found : { verdict: 'unregistered', certificate: null, withdrawn };
  }
}

const readCertificates = (units: Units): readonly UnitCertificate[] =>
  units.flatMap((der) => readUnitCertificate(der) ?? []);

const UNVERIFIABLE: Signer = { verdict: 'unverifiable', certificate: null };

const isSame = (a: Signer, b: Signer): boolean =>
  a.verdict === b.verdict &&
  a.withdrawn === b.withdrawn &&
  (a.certificate && b.certificate
    ? equalBytes(a.certificate, b.certificate)
    : a.certificate === b.certificate);

function sightingOf(
  token: TimeStampToken,
  units: readonly UnitCertificate[],
  verifier: SignatureVerifier,
): SignerSighting {
  const { signer, seconds } = token;
  const match = matchUnit(signer, seconds, units, verifier);
  const verdict = match === null ? 'unregistered' : match.isValid ? 'registered' : 'expired';
  if (match?.isNamed === true) return { verdict, certificate: null };
  const carried = readCertificates(signer.certificates).filter(
    (unit) => unit.der.length <= MAX_CERTIFICATE_BYTES && isNamed(signer, unit),
  );
  const own = matchUnit(signer, seconds, carried, verifier);
  if (match === null && own === null) {
    const signature = checkSignature(token, units);
    if (signature !== 'sound' && signature !== 'noCertificate') return UNVERIFIABLE;
  }
  // A copy, so that the whole response does not travel with it to another thread.
  return { verdict, certificate: own?.isValid === true ? new Uint8Array(own.unit.der) : null };
}

/** What to tell the TAA about these sightings. */
export const signerProblemOf = (sightings: readonly SignerSighting[]): SignerProblem | null =>
  signerProblems.find((problem) => sightings.some(({ verdict }) => verdict === problem)) ?? null;
