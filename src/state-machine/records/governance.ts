/** The records of the cluster's genesis, policy and staff, and of orders that wait for approval. */

import { drills, type DrillName } from '../../register/drills.js';
import { auditPolicy, policyTerms } from './audits.js';
import { detachableStatement, evidence, ordered, reason, signatureFields } from './declaration.js';
import { array, bool, bytes, int64, map, oneOf, optional, text, uint } from './fields.js';
import { memberKind, site } from './members.js';

const waiting = bytes('The SHA-256 hash of the statement of the waiting order.');
const days = optional(uint('After how many days this drill is due again.'));
const drillDays = Object.fromEntries(drills.map((drill) => [drill, days])) as Record<DrillName, typeof days>;
const approval = map('The approval that this class of orders needs.', {
  signatures: uint('How many different people must sign.'),
  roles: array(text('The roles that may approve.')),
});

const policy = map('The whole policy of the cluster.', {
  version: uint('The version of the policy, which grows by one with each change.'),
  audit: map('The audit policy of devices without overrides.', auditPolicy),
  taaAlarm: int64('The error of a node’s clock above which it raises an alarm, in ns.'),
  taaStop: int64('The error of a node’s clock above which it certifies nothing, in ns.'),
  confirmBy: oneOf(['peers', 'reference'], 'What may confirm a clock after a measurement.'),
  ...policyTerms,
  approvals: optional(
    map('How many people must sign orders; one where this is absent.', {
      permits: optional(approval),
      routine: optional(approval),
    }),
    6,
  ),
  reportDay: optional(uint('The day of the month for monthly reports; 20 if absent.'), 6),
  suspensionNotice: optional(int64('The notice period of an interruption, in ns; 7 days if absent.'), 6),
  terminationNotice: optional(int64('The notice period of a termination, in ns; 91 days if absent.'), 6),
  drillDays: optional(map('The intervals of drills.', drillDays), 6),
  tokenAudit: optional(
    map('The policy of audits by token.', {
      maxTokens: optional(uint('The most tokens that one audit requests; 10 if absent.')),
      maxDelay: optional(
        int64('The longest round trip with which such an audit passes, in ns; 400 ms if absent.'),
      ),
    }),
    7,
  ),
  anchors: optional(array(text('The URL of an outside service that time-stamps checkpoints.')), 7),
  keyLife: optional(int64('The lifetime of TLS and NTP keys, in ns; 1,826 days if absent.'), 9),
});

export const governanceRecords = {
  genesis: evidence(5, 'A cluster was born from this genesis document, with these members and this policy.', {
    cluster: text('The id of the cluster.'),
    genesis: bytes('The SHA-256 hash that identifies the genesis document.'),
    lab: bool('True for a laboratory, whose certificates are no evidence.'),
    members: array(map('The first members.', { id: text('The name of the node.'), site, kind: memberKind })),
    policy,
    stateMachineVersion: uint('The state machine version with which the cluster began.'),
  }),
  clusterPolicy: ordered(5, 'The cluster’s policy was changed; the whole policy now in force.', { policy }),
  versionRaised: ordered(5, 'The state machine version was raised.', {
    version: uint('The version that is now in force.'),
  }),
  person: ordered(5, 'A person was appointed, suspended or restored, or got a new key; the signed order.', {
    act: oneOf(['registered', 'suspended', 'restored', 'rotated'], 'What happened to the person.'),
    name: text('The name of the person.'),
    role: optional(text('The role of a person who is registered.')),
    subscriber: optional(text('The subscriber to whom a person with the role `subscriber` belongs.'), 6),
    spki: optional(bytes('The first or the new public key, as a DER SubjectPublicKeyInfo.')),
    reason: optional(reason),
    unconfirmed: optional(bool('True for a suspension that others still have to confirm.'), 6),
  }),
  personTlsKey: ordered(7, 'A person who signs with a card got a key for TLS; the signed order.', {
    name: text('The name of the person.'),
    signingKey: bytes(
      'The SHA-256 hash of the signing key. The TLS key counts only while that is the registered one.',
    ),
    spki: bytes('The public key for TLS, as a DER SubjectPublicKeyInfo.'),
    reason,
  }),
  orderProposed: evidence(6, 'An order was signed that needs more signatures, and waits for them.', {
    command: text('The name of the order.'),
    waiting,
    signatures: uint('How many signatures the order needs.'),
    until: int64('When the order stops waiting, in TAI ns.'),
    ...signatureFields,
    ...detachableStatement,
  }),
  orderVote: ordered(6, 'Somebody approved or rejected a waiting order, or withdrew their own.', {
    vote: oneOf(['approved', 'rejected', 'withdrawn'], 'The vote.'),
    waiting,
    reason: optional(reason),
    missing: optional(uint('How many signatures are still missing; absent if none is.')),
  }),
  orderLapsed: evidence(
    6,
    'A waiting order ended without effect: its time had passed, or another order ended it.',
    {
      proposal: uint('The leaf of `orderProposed`.'),
      reason: oneOf(
        ['EXPIRED', 'SIGNER_SUSPENDED', 'SIGNER_KEY_REPLACED', 'OVERTAKEN', 'RECOVERY'],
        'Why the order ended.',
      ),
    },
  ),
};
