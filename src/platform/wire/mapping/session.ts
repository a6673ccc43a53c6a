/**
 * Converts the messages of taa.v1.TimeService. Each of our messages has exactly one protobuf form. A protobuf message gives one of ours, or
 * a MalformedMessage that names the invalid field. The ranges are those of time.proto. In client messages, texts and lengths are checked
 * too; in node messages, the numbers on which leases and stops depend.
 */

import * as field from '../codec.js';
import { auditPolicy, boundedInstant, clockStates, leapStates, timescales, verdicts } from './common.js';
import type { GetTimeRequest__Output } from '../gen/taa/v1/GetTimeRequest.js';
import type { GetTimeResponse } from '../gen/taa/v1/GetTimeResponse.js';
import type {
  NodeAddress,
  ReachReport,
  SessionRequest,
  SessionResponse,
  StopOrderMessage,
  StopReport,
  TimeMessage,
  TokenLogTerms,
} from '../messages.js';
import { taiNs } from '#base/time/types.js';

const nonce = field.bytes(8, 32);
const probeNonce = field.bytes(16);
/** A request number: 1, 2, 3 … */
const number = field.count(1);
const signed = { statement: field.bytes(1, 65_536), signature: field.bytes(1, 1_024) };
const nodes = field.repeated(field.text(64));
const stop = { order: field.count(), reason: field.anyText };
const optionalStop = field.optional(field.message<StopOrderMessage>(stop));

const time = {
  nonce,
  received: boundedInstant,
  transmitted: boundedInstant,
  clockState: field.named(clockStates),
  leap: field.named(leapStates),
  uncertified: field.flag,
};

export const { toProto: requestToProto, fromProto: requestFromProto } = field.oneOf<SessionRequest>(
  {
    hello: {
      session: field.bytes(16),
      software: field.text(64),
      notices: field.optionalFlag,
      patience: field.optionalSpan,
      stopReport: field.later(field.message<StopReport>({ stop: optionalStop })),
      follows: field.optionalFlag,
      deviceState: field.optionalFlag,
    },
    timeQuery: {
      nonce,
      reach: field.later(field.message<ReachReport>({ reached: nodes, failed: nodes })),
      shutsDown: field.laterScalar(field.flag, false),
      closure: field.laterScalar(field.text(40), ''),
    },
    auditRequest: { request: number },
    probeReply: {
      nonce: probeNonce,
      received: field.instant,
      transmitted: field.instant,
      timescale: field.named(timescales),
    },
    signedReadings: { request: number, ...signed },
    stopAcknowledgement: { order: field.count(), ...signed },
    deviceReport: { ...signed, salt: field.bytes(0, 16), body: field.bytes(0, 65_536) },
    fetchOutcome: { request: number },
    noticeAcknowledgement: { notice: field.count(), ...signed },
  },
  'it holds none of the messages that a client may send',
);

export const { toProto: responseToProto, fromProto: responseFromProto } = field.oneOf<SessionResponse>(
  {
    welcome: {
      device: field.anyText,
      node: field.anyText,
      site: field.anyText,
      policy: auditPolicy,
      stop: optionalStop,
      lastSequence: field.count(),
      released: field.later(field.message<{ readonly order: number }>({ order: field.count() })),
    },
    time,
    policyChanged: { policy: auditPolicy },
    members: {
      history: field.anyBytes,
      addresses: field.repeated(field.message<NodeAddress>({ node: field.anyText, address: field.anyText })),
    },
    deviceState: {
      registered: field.repeated(field.anyBytes),
      announced: field.repeated(field.anyBytes),
      stolen: field.laterRepeated(field.anyBytes),
      signerProblem: field.anyText,
      lastFault: field.instant,
      takesReports: field.flag,
      takesWrongTokens: field.laterScalar(field.flag, false),
      takesWrongClock: field.laterScalar(field.flag, false),
      lastWrongTokens: field.laterScalar(field.instant, taiNs(0n)),
      serviceEnd: field.laterScalar(field.instant, taiNs(0n)),
      serviceEnded: field.laterScalar(field.flag, false),
      tokenLog: field.later(
        field.message<TokenLogTerms>({
          units: field.repeated(field.anyBytes),
          rate: field.count(1),
          burst: field.count(1),
          takesConfirmed: field.laterScalar(field.flag, false),
        }),
      ),
    },
    tokenListOutcome: { at: field.instant, proof: field.anyBytes, reason: field.anyText },
    rootDistrusted: { proof: field.anyBytes },
    probe: { request: number, nonce: probeNonce },
    readingsRequest: {
      request: number,
      takesInterlock: field.laterScalar(field.flag, false),
      takesProbedOffset: field.laterScalar(field.flag, false),
      takesHostReport: field.laterScalar(field.flag, false),
    },
    outcome: {
      request: number,
      sequence: field.count(),
      verdict: field.named(verdicts),
      reason: field.anyText,
      low: field.length,
      high: field.length,
      receipt: field.anyBytes,
      lease: field.span,
      voided: field.flag,
      detail: field.laterScalar(field.anyText, ''),
    },
    stopOrder: stop,
    stopRelease: { order: field.count() },
    goingAway: { reason: field.anyText },
    inLine: { expected: field.span },
    otherProgram: { node: field.anyText },
    notice: {
      notice: field.count(),
      topic: field.anyText,
      subject: field.anyText,
      text: field.anyText,
      values: field.texts,
    },
  },
  'it holds none of the messages that this version knows',
);

export const timeRequestToProto = (nonce: Uint8Array) => ({ nonce });

/** @throws MalformedMessage */
export const timeRequestFromProto = (proto: GetTimeRequest__Output): Uint8Array =>
  nonce.fromProto('nonce', proto.nonce);

export const timeAnswer = field.message<Omit<TimeMessage, 'kind'>, GetTimeResponse>(time);

export const timeToProto = (ours: TimeMessage): GetTimeResponse => timeAnswer.toProto(ours);
