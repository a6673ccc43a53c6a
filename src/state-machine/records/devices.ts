/** The records of audited devices: their registration, keys, sessions and stops. */

import { signerProblems } from '#evidence/device-reports.js';
import {
  access,
  acknowledgement,
  delayFields,
  detachableStatement,
  device,
  evidence,
  optionalOrderFields,
  ordered,
  orderFields,
  reason,
  remoteAddress,
  session,
  spki,
  subscriber,
  freeText,
  reasonCode,
} from './declaration.js';
import { array, bool, bytes, int64, map, nullable, oneOf, optional, text, uint } from './fields.js';
import { auditOverrideFields } from '../policy.js';

const policy = map(
  'The values in which the device’s audit policy differs from that of the cluster.',
  auditOverrideFields,
);
const maxTokens = optional(uint('The device’s own budget of tokens for one audit.'), 7);
const restriction = optional(uint('The number of this restriction or release of the device, from 1.'), 6);
const service = optional(
  uint('The leaf of the order that interrupted the service, if that is the cause.'),
  6,
);
const recovery = optional(uint('The leaf of the `recovery`, if the stop is a hold after it.'), 7);
const signedReport = { ...acknowledgement, statement: bytes('The report, exactly as the device signed it.') };

export const deviceRecords = {
  registration: evidence(5, 'A device was registered; names and contacts are in the detached body.', {
    device,
    subscriber,
    spki: optional(
      bytes('The device’s public key, as a DER SubjectPublicKeyInfo; absent only with `method`.'),
    ),
    method: optional(oneOf(['token'], 'Present if the device is audited by token.'), 7),
    policy,
    maxTokens,
    details: optional(bytes('The salted hash of the detached body with names and contacts.')),
    ...orderFields,
    ...detachableStatement,
  }),
  deregistration: ordered(5, 'The registration of a device that was never measured was taken back.', {
    device,
    reason,
  }),
  devicePolicy: ordered(5, 'The overrides of a device’s audit policy were replaced.', {
    device,
    policy,
    maxTokens,
  }),
  tokenUrl: ordered(
    7,
    'The URL at which a device is audited by token was replaced; it is the detached body.',
    {
      device,
      details: bytes('The salted hash of the URL.'),
    },
  ),
  credential: evidence(5, 'A key of a device was added, suspended, restored, or reported as compromised.', {
    device,
    spki,
    change: oneOf(
      ['added', 'suspended', 'restored', 'compromised'],
      'What happened to the key; `compromised` exists from version 6 on.',
    ),
    reason: optional(reason),
    since: optional(nullable(int64('Since when a compromised key may be in other hands, in TAI ns.')), 6),
    extends: optional(uint('The leaf of the order that reported the same key for another device.'), 6),
    restriction,
    ...optionalOrderFields,
  }),
  units: ordered(
    6,
    'The certificates of a device’s time-stamping units were replaced; they are the detached body.',
    {
      device,
      replaces: optional(bytes('The previous `details`, if there were units.')),
      details: optional(bytes('The salted hash of the certificates; absent if no unit remains.')),
      recording: optional(array(bytes('The SHA-256 of each key that this order makes a recording one.')), 9),
    },
  ),
  stopOrder: evidence(5, 'A device was ordered to stop issuing.', {
    device,
    reason: text('Why the device must stop.'),
    extends: optional(uint('The leaf of the stop in force, which this record dates back.'), 6),
    service,
    recovery,
    restriction,
    ...delayFields,
    ...optionalOrderFields,
  }),
  stopRelease: evidence(5, 'A stop order was lifted.', {
    device,
    reason: text('Why the stop was lifted.'),
    order: uint('The leaf of the `stopOrder` that ends.'),
    because: optional(uint('The leaf of the order that ended a hold.'), 7),
    service,
    recovery,
    restriction,
    ...optionalOrderFields,
  }),
  holdRelease: ordered(7, 'People confirmed the staff and ended the hold on devices after a recovery.', {
    recoveredAt: int64('The `at` of the newest recovery.'),
    devices: array(text('The devices whose hold ends.')),
    staff: array(text('The sorted names of all staff who are not suspended.')),
    reason,
  }),
  stopAcknowledgement: evidence(5, 'A device acknowledged a stop order; its signed statement.', {
    device,
    order: uint('The leaf of the `stopOrder`.'),
    ...acknowledgement,
  }),
  tokenFault: evidence(8, 'A device reported that its TSA wrote wrong times into tokens.', {
    device,
    from: int64('The earliest time that a token concerned can claim, in TAI ns.'),
    until: int64('The latest such time, in TAI ns.'),
    offset: int64('The least error that the device found, in ns; positive if the TSA was ahead.'),
    unchecked: optional(
      map(
        'Present if the clock was still wrong at the report, and further wrong tokens could leave unnoticed.',
        {
          since: int64('From when the clock may have been wrong, in TAI ns.'),
          at: int64('When the device found it wrong, in TAI ns.'),
        },
      ),
      10,
    ),
    ...signedReport,
  }),
  unitReport: evidence(8, 'A device reported which of its time-stamping units are not registered.', {
    device,
    details: optional(bytes('The salted hash of the certificates that it announces, a detached body.')),
    signerProblem: optional(oneOf(signerProblems, 'Present while its TSA signs with such a certificate.')),
    ...signedReport,
  }),
  wrongTokens: evidence(9, 'A device withheld tokens with wrong times, while its TSA answered no probe.', {
    device,
    from: int64('When the first of them was withheld, in TAI ns.'),
    until: int64('When the last of them was withheld, in TAI ns.'),
    offset: int64('The largest error that the device proved, in ns; positive if the TSA was ahead.'),
    count: uint('How many tokens it withheld.'),
    unchecked: optional(
      map('Present if tokens of that clock could leave unnoticed, because a unit does not record.', {
        since: int64('From when the clock may have been wrong, in TAI ns.'),
        at: int64('When the device made the report, in TAI ns.'),
        low: int64('The lower bound of the error of the clock, in ns.'),
        high: int64('The upper bound of that error, in ns.'),
      }),
      10,
    ),
    ...signedReport,
  }),
  tokenList: evidence(9, 'A device listed tokens that it let out; their hashes are in `statement`.', {
    device,
    since: int64('The earliest `genTime` for which a hash in the list counts, in TAI ns.'),
    until: int64('The latest such time, in TAI ns.'),
    count: uint(
      'How many tokens the list has. From version 11 on, the mark of a confirmed list does not count.',
    ),
    key: bytes('The SHA-256 of the device’s key that signed the list.'),
    ...signedReport,
  }),
  tokenQuota: ordered(9, 'The number of tokens that a device may record was set.', {
    device,
    rate: uint('Tokens a second, on average.'),
    burst: uint('Tokens at once.'),
  }),
  listPublication: ordered(
    9,
    'A subscriber agreed that a device’s token lists are published, or withdrew that.',
    {
      device,
      choice: oneOf(['public', 'private'], 'Whether the lists may be published.'),
      reason,
    },
  ),
  sessionOpened: access(5, 'A device opened a session with a node.', {
    device,
    session,
    software: freeText('software', 'The name and version that the device’s software stated.'),
    address: remoteAddress,
    resumed: bool('True if the cluster knew the session already.'),
  }),
  sessionClosed: access(5, 'A session ended.', {
    device,
    session,
    reason: reasonCode('Why the session ended.'),
  }),
};
