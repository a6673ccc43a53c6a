/** The records of an audit: measurement, confirmation, and then certificate or voiding. */

import { referenceAnomalies, type DurNs } from '#base/time/types.js';
import { clockConditions, clockFields, clockState, peerRounds, standardPpb } from './clocks.js';
import {
  device,
  evidence,
  run,
  session,
  delayFields,
  DEVICE_SIGNATURE,
  DEVICE_STATEMENT,
  reasonCode,
} from './declaration.js';
import {
  array,
  bool,
  bytes,
  int64,
  map,
  oneOf,
  optional,
  text,
  uint,
  duration,
  instant,
  type RecordField,
} from './fields.js';
import { tsaFailures } from '#evidence/token/audit.js';
import { interlockChecks } from '#evidence/interlock-report.js';
import { auditPolicyFields } from '../policy.js';
import { MAX_FAILURE_DETAIL, MAX_TOKEN_BYTES, MAX_TOKENS } from '../token-audits/policy.js';

export const MAX_SAMPLES = 64;

export const policyTerms = {
  policyOid: text('The dotted object identifier of the policy that certificates name.'),
  sourceOid: text('The dotted object identifier of the time source; it may be empty.'),
  sourceName: text('The name of the time source.'),
};

const sequence = uint('The number of the device’s audit, from 1. Only a recovery leaves a gap.');
const audit = { device, sequence, measurement: uint('The leaf of the `measurement`.') };

const lastFailure = uint('The `sequence` of the device’s last failed audit, if there is one.');
const units = bytes('The `details` of the device’s last `units` record, if it has units.');
const changes = uint('How often the device’s units or group have changed since version 8.');
const group = array(
  text('The other devices with which it shares units, directly or through a third one; sorted.'),
);
const probedBounds = {
  low: int64('The least that the clock can have been ahead, in ns.'),
  high: int64('The most that it can have been ahead, in ns.'),
};

const recording = array(
  bytes('The SHA-256 of the key of each of its units whose tokens need a `tokenList`.'),
);
const lapse = map('Present if the device has an interlock, and held no lease when this was recorded.', {
  since: int64('No lease lasted beyond this time, in TAI ns; 0 if it never had one.'),
  certificates: uint('The `number` of its last certificate, or 0.'),
});

/** What the measuring node reports. A field that is added here is part of the command, the record and the snapshot. */
const facts = {
  session,
  request: uint(
    'The number of the request within the session. In an audit by token, the `sequence` of the last audit that the node knew when it began.',
  ),
  samples: array(
    array(
      instant(
        'For each probe `[t1, t2, t3, t4]` in TAI ns: sent by the node, received and answered by the device, received by the node.',
      ),
    ),
    MAX_SAMPLES,
  ),
  timescale: oneOf(['tai', 'utc'], 'The timescale in which the device says that it answered.'),
  taaLow: duration('The lower bound of TAA − UTC(NICT) during the measurement, in ns.'),
  taaHigh: duration('The upper bound of TAA − UTC(NICT) during the measurement, in ns.'),
  clockState,
  clockEpoch: clockFields.epoch,
  clockSamples: clockFields.samples,
  ...clockConditions,
  anomaly: optional(oneOf(referenceAnomalies, 'Whether monitor sources contradicted the reference.')),
  outage: optional(
    map('Present if the clock had no recent sample of its reference.', {
      age: duration('The age of the last sample, in ns.'),
      standardPpb,
    }),
    10,
  ),
  peerRounds,
  run,
  seed: optional(bytes('16 bytes from which the nonces of the probes derive.', { length: 16 })),
  clientStatement: bytes('The readings, exactly as the device signed them.', DEVICE_STATEMENT),
  clientSignature: bytes('The device’s signature of `clientStatement`.', DEVICE_SIGNATURE),
};
const measured = { ...facts, policy: map('The audit policy in force for the device.', auditPolicyFields) };

/** A wrong clock can be further off than a `duration` allows. */
const difference = (meaning: string): RecordField<DurNs> => int64(meaning) as RecordField<DurNs>;

export const judgementFields = {
  verdict: oneOf(['pass', 'fail', 'inconclusive'], 'The verdict.'),
  reason: text('Why the verdict is inconclusive; empty otherwise.'),
  tsaLow: difference('The lower bound of TSA − TAA, in ns.'),
  tsaHigh: difference('The upper bound of TSA − TAA, in ns.'),
  delay: difference('The round trip of the sample, in ns.'),
  low: difference('The lower bound of TSA − UTC(NICT), in ns.'),
  high: difference('The upper bound of TSA − UTC(NICT), in ns.'),
};
const judgement = map('The result, from the sample with the shortest round trip.', judgementFields);

export const tokenFactFields = {
  checkpoint: bytes('The signed note of the checkpoint that the imprints bind.', { max: 16_384 }),
  requests: uint('How many requests the node sent.', MAX_TOKENS),
  tokens: array(
    bytes(
      'One token for each sample, without certificates. Its `genTime` is t3, and t2 is one last digit later.',
      { max: MAX_TOKEN_BYTES },
    ),
    MAX_TOKENS,
  ),
  unitKey: optional(bytes('The key that signed the tokens, as a DER SubjectPublicKeyInfo.', { max: 4_096 })),
  failure: optional(oneOf(tsaFailures, 'Why there are no tokens.')),
  detail: optional(text('A few words on the failure.', { max: MAX_FAILURE_DETAIL })),
  rejected: optional(
    bytes('The token that was replayed or had a wrong signer; nobody checks it.', { max: MAX_TOKEN_BYTES }),
  ),
};
const tokenAudit = map(
  'Present if the TSA was audited by its tokens. It then has no interlock, and signs no readings.',
  tokenFactFields,
);

export const factFields = { device, ...facts, tokenAudit: optional(tokenAudit, 7) };

export const auditRecords = {
  measurement: evidence(5, 'A clock was measured: the facts, the policy in force, and the judgement.', {
    device,
    sequence,
    ...measured,
    policyVersion: uint('The version of the cluster’s policy.'),
    terms: map('The terms that the certificate states.', policyTerms),
    judgement,
    restrictions: optional(uint('The device’s last `restriction` before the audit, or 0.'), 6),
    lastFailure: optional(lastFailure, 6),
    units: optional(units, 6),
    changes: optional(changes, 8),
    group: optional(group, 8),
    lapse: optional(lapse, 8),
    recording: optional(recording, 9),
    interlock: optional(
      map('What the device stated in `clientStatement` about its checks.', {
        checks: oneOf(
          interlockChecks,
          'What is checked before a token leaves: the token, the TSA’s clock, or neither.',
        ),
        probed: bool('True if the device samples its TSA by token.'),
        records: bool('True if the device records each token.'),
        probedOffset: optional(
          map(
            'The error of the TSA’s clock, if the device’s last probes proved one within the limit.',
            probedBounds,
          ),
          10,
        ),
        wrongProbe: optional(
          map(
            'The error of the TSA’s clock beyond the limit, until probes have confirmed the clock again.',
            probedBounds,
          ),
          10,
        ),
      }),
      9,
    ),
    newUnit: optional(
      bool('True if no audit of `tokenAudit.unitKey` has failed or was certified since it was registered.'),
      8,
    ),
    unchecked: optional(
      map(
        'Present if the audit failed or states a wrong probe, and a token with a wrong time could leave unnoticed.',
        {
          since: int64(
            'When its last certified audit was measured, in TAI ns. From version 11 on, its registration or its host’s boot if that is later.',
          ),
          until: int64('The end of its lease, in TAI ns; 0 if it never had one.'),
          site: text('The site of the node that measured.'),
          admitted: optional(bool('True if the device has signed the same error with its readings.'), 11),
        },
      ),
      9,
    ),
    tokenAudit: factFields.tokenAudit,
    lastWrongSigner: optional(
      uint('The `sequence` of the device’s last audit that ended with `TSA_WRONG_SIGNER`.'),
      7,
    ),
    restriction: optional(
      uint(
        'Its number among the device’s restrictions, if it is a failed audit by token or a wrong signer that other audits have overtaken.',
      ),
      7,
    ),
  }),
  delayedFailure: evidence(
    9,
    'An audit by token found a wrong clock or signer, and reached the log too late to count as an audit.',
    { device, ...measured, judgement, tokenAudit: optional(tokenAudit), ...delayFields },
  ),
  confirmation: evidence(
    5,
    'A later clock sample, or rounds among the peers, confirmed the clock that measured.',
    {
      ...audit,
      run,
      epoch: clockFields.epoch,
      samples: clockFields.samples,
      peerRounds,
      by: oneOf(['peers', 'reference'], 'What confirmed the clock.'),
    },
  ),
  certificate: evidence(5, 'The certificate over a measurement was issued.', {
    ...audit,
    der: bytes('The certificate, as CMS SignedData in DER.', { min: 1, max: 16_384 }),
    number: optional(uint('Counts the device’s certificates since version 8, from 1.'), 8),
    lapse: optional(lapse, 8),
  }),
  standing: evidence(
    8,
    'The state of a device without an audit: its units or its group changed, or it is not being audited.',
    {
      device,
      changed: optional(bool('True if this record is change number `changes`.')),
      restrictions: uint('The device’s last `restriction`, or 0.'),
      lastFailure: optional(lastFailure),
      units: optional(units),
      changes,
      group: optional(group),
      lapse: optional(lapse),
      recording: optional(recording, 9),
    },
  ),
  voided: evidence(5, 'A measurement was given up before it was certified, and why.', {
    ...audit,
    measuredBy: text('The node that measured.'),
    stage: text('How far the audit had come: `measured` or `confirmed`.'),
    reason: reasonCode('The error reason for which the audit was given up.'),
  }),
};
