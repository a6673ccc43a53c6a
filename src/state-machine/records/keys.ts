/** The records of replaced and compromised keys, and of the doubts that they cast on certificates. */

import { device, evidence, ordered, reason, spki, subscriber } from './declaration.js';
import { array, bool, bytes, int64, map, oneOf, optional, text, uint } from './fields.js';

const doubt = uint('The id of the doubt, which is the leaf of the record that caused it.');
const period = {
  since: optional(int64('The beginning of the period, in TAI ns; absent if it has none.')),
  until: int64('The end of the period, in TAI ns. Both ends belong to it.'),
};

const measuredError = map('The error of the clock, as far as it has been measured.', {
  low: int64('The lower bound of the time that it wrote minus the true time, in ns.'),
  high: int64('The upper bound, in ns.'),
  firstFailure: int64('When it was first seen wrong, in TAI ns.'),
  lastFailure: int64('When it was last seen wrong, in TAI ns.'),
});
const measured = optional(measuredError, 10);

export const keyRecords = {
  issuerRenewed: ordered(6, 'A node got a new issuing certificate, for the same key or a new one.', {
    renewed: text('The node that got the certificate.'),
    certificate: bytes('The new issuing certificate, in DER.'),
    replaces: optional(bytes('The SHA-256 hash of the previous public key, if the key is new.')),
  }),
  tlsCertificate: evidence(8, 'A TLS certificate for a registered key was uploaded, or first used.', {
    holder: text('The id of the device, or the role and name of the person or node.'),
    details: bytes('The salted hash of the certificate in DER, which is a detached body.'),
    presented: bool('True if its holder has connected with it.'),
  }),
  keyCeremony: ordered(
    7,
    'Keys were generated, imported or destroyed before several people, who all signed the minutes.',
    {
      minutes: bytes('The minutes with their signatures.'),
    },
  ),
  keyCompromised: ordered(6, 'Somebody else may have this key: it never comes back, in any role.', {
    spki,
    since: optional(int64('Since when the key may be in other hands, in TAI ns; absent if unknown.')),
    reason,
    holder: optional(text('The current member whose issuing key or TLS key it is.')),
    issuing: optional(bool('True if it is the issuing key of `holder`.')),
    uses: optional(
      map('The uses of the key that the signer found in the log.', {
        units: array(text('The devices that had a time-stamping unit with the key.')),
        node: optional(text('The node that signed certificates with the key.')),
        retired: optional(int64('When the last use ended, in TAI ns; absent if the key is in use.')),
        partial: optional(bool('True if the signer could not read the whole log.')),
      }),
      7,
    ),
    unattributed: optional(bool('True if the key may have had uses that are not known.'), 7),
  }),
  rootDistrusted: ordered(
    7,
    'No new connection, member or certificate may rest on this root; the signed order.',
    {
      key: bytes('The SHA-256 hash of the public key of the root.'),
      reason,
    },
  ),
  keyDestroyed: evidence(6, 'A node destroyed its copy of a key that was replaced or compromised.', {
    key: bytes('The SHA-256 hash of the public key.', { length: 32 }),
    why: oneOf(['compromised', 'replaced'], 'Why the key was retired.'),
  }),
  keyLost: ordered(
    8,
    'A key that was replaced or compromised is lost, and nobody saw it destroyed; the signed order.',
    {
      key: bytes('The SHA-256 hash of the public key.'),
      reason,
    },
  ),
  heldKeys: evidence(10, 'The keys of the time-stamping units that a device has from now on.', {
    device,
    subscriber,
    keys: array(bytes('Their SHA-256 hashes, without those of issuing authorities.')),
    units: optional(bytes('The salted hash of the certificates from which they were read.')),
  }),
  failingUnits: evidence(9, 'Which of the units whose clock was seen wrong are registered now.', {
    device,
    keys: array(
      bytes('The SHA-256 hashes of their keys. From version 10 on, a key counts that any device has.'),
    ),
    units: optional(bytes('At version 9, the salted hash of the certificates that are registered.')),
    session: optional(bytes('When the version is raised: the `session` of the failed audits.')),
  }),
  wrongReference: evidence(
    9,
    'The time of a node may have been wrong: a common view, or a fault during an outage of its reference, has shown it.',
    {
      faulty: text('The node.'),
      view: uint(
        'The leaf of the `commonView` record; from version 10 also of a `clockTransition`, `clockAnomaly` or `clockOutage`.',
      ),
      since: int64('From when it may have been wrong, in TAI ns.'),
      until: int64('Until when, in TAI ns.'),
      offset: int64(
        'The largest proven error, in ns; positive if the reference was ahead. After an outage, the reference − the carried time, or 0 if that was not measured.',
      ),
    },
  ),
  wrongTime: evidence(8, 'The times that a TSA’s clock may have written while it was known to be wrong.', {
    device,
    doubt: uint(
      'The id of the doubt, which is usually the leaf of the failed audit or the report that began the run.',
    ),
    since: int64('The earliest time that the clock may have written, in TAI ns.'),
    until: int64('The latest time that the clock may have written, in TAI ns.'),
    failingSince: int64('From when the clock may have been wrong, in TAI ns.'),
    failingUntil: int64('Until when the clock may have been wrong, in TAI ns.'),
    ongoing: bool(
      'True while the run lasts. Both ends then lie ahead, and a later record replaces this one. From version 9 on they are 2^62.',
    ),
    unit: optional(
      bytes('For audits by token, the SHA-256 hash of the key of the unit; zeros for a wrong signer.'),
      9,
    ),
    unconfirmed: optional(
      bool(
        'True if it rests on the word of one site, or on tokens that a gate withheld, and so only proposes the doubt.',
      ),
      9,
    ),
    measured,
  }),
  doubtAdded: ordered(8, 'People added a doubt about a clock; the signed order.', {
    device: optional(text('The device whose clock wrote wrong times.')),
    faulty: optional(text('The node whose clock was faulty.')),
    ...period,
    reason,
  }),
  doubtCorrected: ordered(7, 'The period of a doubt was corrected; the signed order.', {
    doubt,
    ...period,
    reason,
    clearsMeasured: optional(
      bool('True if the period counts as stated, even if that clears measured times.'),
      10,
    ),
    measured,
    claimed: optional(
      map('The period in force, if the measured error has widened the stated one.', period),
      10,
    ),
    stopped: optional(bool('True if the order gives a measured wrong clock a new end.'), 10),
  }),
  doubtWithdrawn: ordered(7, 'A doubt was withdrawn; the signed order.', { doubt, reason, measured }),
  doubtsEntered: ordered(7, 'Doubts with earlier causes in the log were entered; the signed order.', {
    doubts: array(
      map('The doubts that are added.', {
        id: doubt,
        cause: text('The cause: `deviceKey`, `unitKey`, `nodeKey`, `clockFault` or `recovery`.'),
        devices: optional(array(text('The devices that are affected; all if absent.'))),
        node: optional(text('The node whose certificates are affected.')),
        key: optional(bytes('The SHA-256 hash of the compromised public key.')),
        ...period,
        reported: int64('When the cause was recorded, in TAI ns.'),
        amendment: optional(
          map('The last correction or withdrawal of the doubt.', {
            kind: oneOf(['corrected', 'withdrawn'], 'What the order did.'),
            time: int64('When the order was recorded, in TAI ns.'),
            leaf: uint('The leaf of the order.'),
            original: map('The period that the doubt had at first.', period),
          }),
        ),
      }),
    ),
    history: optional(
      map('What the records before version 10 show about keys and wrong clocks.', {
        holders: array(
          map('The keys that devices had earlier.', {
            device,
            keys: array(bytes('Their SHA-256 hashes.')),
          }),
        ),
        clocks: array(
          map('What earlier doubts about wrong clocks lack.', {
            doubt,
            unit: optional(bytes('The SHA-256 hash of the key whose token proved the error.')),
            measured: measuredError,
            cut: optional(
              map('Present if the removal of the unit ended the doubt.', {
                at: int64('That end, in TAI ns.'),
                until: int64('The end that replaces it, in TAI ns.'),
              }),
            ),
          }),
        ),
      }),
      10,
    ),
    logSize: optional(uint('The signers state that this many first leaves cause no other doubt.')),
  }),
  doubtRoot: evidence(7, 'The root over all lists of doubts at this time; they are the detached body.', {
    root: bytes('The root hash of the Merkle tree of the lists.'),
    size: uint('The number of lists in that tree.'),
    complete: bool('False while the log may show doubts that the lists lack.'),
    awaitsReview: optional(
      bool('True from a recovery until its review is confirmed; `complete` is then false.'),
      8,
    ),
    lists: bytes('The salted hash of the detached body from which the tree follows.'),
    closed: optional(
      map(
        'Present after the closing of the cluster. The root is then final, and only a new doubt brings another.',
        {
          at: int64('The time of the `serviceClosed` record, in TAI ns.'),
          successor: optional(bytes('As in that record.')),
        },
      ),
      11,
    ),
  }),
};
