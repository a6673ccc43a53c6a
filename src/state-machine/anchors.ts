/**
 * Anchors: time-stamps of outside RFC 3161 services on published checkpoints. Apply judges each response and records the token or the
 * reason for refusing it. It knows no roots: which services deserve trust is the choice of whoever verifies (src/operations/auditor/anchors.ts).
 */

import { equalBytes, hexOf } from '#base/bytes.js';
import { CborError } from '#base/cbor.js';
import type { CborReader } from '#base/cbor-reader.js';
import { tokenDigest, type SignatureVerifier, type TokenHash } from '#base/crypto.js';
import { MINUTE, NS_PER_S } from '#base/time/types.js';
import { hasFeature } from '#evidence/features.js';
import { readUnitCertificate } from '#evidence/time-stamp-token.js';
import { tsaFailures, type TsaFailure } from '#evidence/token/audit.js';
import type { TimeStampRequest } from '#evidence/token/request.js';
import {
  acceptedHash,
  answersRequest,
  failureBitsOf,
  isStampSignedBy,
  readStamp,
  readTimeStampResponse,
} from '#evidence/token/response.js';
import { type AnchorFailure } from './anchor-failures.js';
import type { ApplyContext } from './apply-context.js';
import { policyAt } from './members/members.js';
import { accept, refuse, type CommandOutcome } from './refusals.js';
import type { State } from './state.js';
import { publishedSize } from './token-audits/evidence.js';
import { MAX_URL_LENGTH } from './token-audits/policy.js';
import { MAX_ANCHOR_SERVICES } from './policy-keys.js';

/** Together with the URL, a note and a token of these sizes fit into one leaf. */
export const MAX_ANCHOR_RESPONSE = 32_768;
const MAX_ANCHORED_NOTE = 24_576;
/** Each certificate may cost a signature check. Real tokens carry up to about ten. */
const MAX_CERTIFICATES = 32;

const HOUR = 60n * MINUTE;
/** An attempt this soon after a recorded one comes from a second node that thought it was its turn. */
const REPEATED_WITHIN = HOUR / 2n;

/** What one node got from one service: its response, or the reason why there is none. */
export interface AnchorAttempt {
  readonly service: string;
  /** The signed note. Its hash is the imprint. */
  readonly checkpoint: Uint8Array;
  readonly response?: Uint8Array | undefined;
  /** `AUDITED_HERE`: the node found the signer among the units of a device, which apply cannot read. */
  readonly failure?: TsaFailure | 'AUDITED_HERE' | undefined;
}

/** Times are cluster times. */
export interface AnchorService {
  readonly url: string;
  /** The last token; without one, the first attempt. */
  readonly since: bigint;
  readonly attempted: bigint;
  /** Whether the last attempt got no valid token. */
  readonly isFailing: boolean;
}

/**
 * Such a token proves nothing until its date has come. There is no lower limit, because a false reference may once have moved cluster time
 * years ahead. The hour of tolerance also covers TAI − UTC.
 * @param recorded cluster time, which is 0 until a leader knows the time
 */
export const isAnchorDatedAhead = (genTimeNs: bigint, recorded: bigint): boolean =>
  recorded > 0n && genTimeNs > recorded + HOUR;

/** A repeated token for the same note would be as good as a new one, so the nonce need not be random. */
export function anchorRequest(note: Uint8Array, hash: TokenHash = 'sha256'): TimeStampRequest {
  const digest = tokenDigest(hash, note);
  return { hash, digest, nonce: BigInt(`0x1${hexOf(digest.subarray(0, 7))}`), wantsCertificate: true };
}

export function applyAnchor(context: ApplyContext, attempt: AnchorAttempt): CommandOutcome {
  const { state, time, deps, nextLeaf } = context;
  const { service, checkpoint } = attempt;
  if (state.policy.anchors?.includes(service) !== true)
    return refuse('POLICY_CHANGED', 'the policy does not name this service');
  const size = publishedSize(checkpoint, (at) => policyAt(state.members, at), deps.verifier);
  if (size === null || size > nextLeaf || size < state.minuteSizes[0]) return refuse('CHECKPOINT_NOT_RECENT');
  const judged = judgeResponse(context, attempt, deps.verifier);
  const isFailing = typeof judged === 'string';
  const known = state.anchors.find(({ url }) => url === service);
  const isRepeated = known !== undefined && time < known.attempted + REPEATED_WITHIN;
  if (isRepeated && (isFailing || !known.isFailing)) return accept(null);
  const since = isFailing ? (known?.since ?? time) : time;
  const others = state.anchors.filter(
    (other) => other !== known && state.policy.anchors?.includes(other.url),
  );
  state.anchors = [...others, { url: service, since, attempted: time, isFailing }];
  return accept(
    isFailing
      ? context.record('anchorFailed', {
          service,
          failure: judged,
          since,
          detail: rejectionDetail(state, attempt),
        })
      : context.record('anchor', { service, size, checkpoint, token: judged }),
  );
}

function rejectionDetail({ version }: State, { response }: AnchorAttempt): string | undefined {
  const read =
    !hasFeature(version, 'tokenRules') || response === undefined ? null : readTimeStampResponse(response);
  return read?.status === 'rejected' ? failureBitsOf(read.reasons) : undefined;
}

/** @returns the token, or why there is no valid one */
function judgeResponse(
  { state, time }: ApplyContext,
  { service, checkpoint, response, failure }: AnchorAttempt,
  verifier: SignatureVerifier,
): Uint8Array | AnchorFailure {
  if (response === undefined) return failure ?? 'TSA_BAD_RESPONSE';
  const read = readTimeStampResponse(response);
  if (read?.status === 'rejected') return 'TSA_REJECTED';
  const stamp = read === null ? null : readStamp(read.token, state.version);
  if (read === null || stamp === null) return 'TSA_BAD_RESPONSE';
  const hash = acceptedHash(stamp, state.version);
  if (hash === null) return 'TSA_BAD_RESPONSE';
  if (!answersRequest(stamp, anchorRequest(checkpoint, hash))) return 'WRONG_IMPRINT';
  const signers = stamp.signer.certificates
    .slice(0, MAX_CERTIFICATES)
    .flatMap((der) => readUnitCertificate(der) ?? [])
    .filter(({ spki }) => isStampSignedBy(stamp, spki, verifier));
  const [signer] = signers;
  if (signer === undefined) return 'WRONG_SIGNATURE';
  const seconds = Number(stamp.posixNs / NS_PER_S);
  if (!signers.some(({ notBefore, notAfter }) => notBefore <= seconds && seconds <= notAfter))
    return 'CERTIFICATE_NOT_VALID';
  if (hasFeature(state.version, 'anchorDates') && isAnchorDatedAhead(stamp.posixNs, time))
    return 'DATED_AHEAD';
  return isAuditedHere(state, service, signer.spki) ? 'AUDITED_HERE' : read.token;
}

/** The state has URLs and unit keys only of devices that are audited by token. */
const isAuditedHere = ({ devices }: State, url: string, spki: Uint8Array): boolean =>
  [...devices.values()].some(
    ({ device: { tokenAudit } }) =>
      tokenAudit !== undefined &&
      (tokenAudit.url === url || tokenAudit.keys.some((key) => equalBytes(key, spki))),
  );

/** @throws CborError */
export function readAnchorAttempt(reader: CborReader): AnchorAttempt {
  if (reader.has('response') === reader.has('failure'))
    throw new CborError('outOfRange', 'response', 'either a response or a failure is expected');
  return {
    service: reader.text('service', { max: MAX_URL_LENGTH }),
    checkpoint: reader.bytes('checkpoint', { max: MAX_ANCHORED_NOTE }),
    response: reader.optionalBytes('response', { max: MAX_ANCHOR_RESPONSE }),
    failure: reader.optionalOneOf('failure', [...tsaFailures, 'AUDITED_HERE']),
  };
}

/** Reads the field `anchors` of a snapshot. @throws CborError */
export const readAnchorServices = (snapshot: CborReader): readonly AnchorService[] =>
  snapshot.has('anchors') ? snapshot.maps('anchors', readAnchorService, MAX_ANCHOR_SERVICES) : [];

const readAnchorService = (reader: CborReader): AnchorService => ({
  url: reader.text('url'),
  since: reader.int64('since'),
  attempted: reader.int64('attempted'),
  isFailing: reader.bool('isFailing'),
});
