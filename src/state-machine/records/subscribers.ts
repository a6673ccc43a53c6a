/** The records of what subscribers are told: contacts, notices, interruptions of the service and monthly reports. */

import { noticeKinds } from '../subscribers/notice-kinds.js';
import { acknowledgement, device, evidence, ordered, reason, subscriber } from './declaration.js';
import { array, bool, bytes, int64, map, nullable, oneOf, optional, text, uint } from './fields.js';
import { auditOverrideFields } from '../policy.js';

const scope = map('The part of the service that is affected.', {
  of: text('The kind of scope: `all`, `site`, `subscriber` or `device`.'),
  name: text('The site, subscriber or device; empty for `all`.'),
});
const service = uint('The leaf of the order that interrupts or ends the service.');
const month = text('The month in UTC, as `YYYY-MM`.');
const day = uint('The day of TAI, counted from 1970.');
const report = {
  subscriber,
  month,
  number: uint('The number of the report: 1, and one more for each correction.'),
  hash: bytes('The SHA-256 hash of the file that this node derived.'),
};
const secondDerivation = { ...report, report: uint('The leaf of the `report`.') };

const facts = map('The values for the text of the notice. Its kind decides which are present.', {
  device: optional(device),
  node: optional(text('The node whose clock or key is affected.')),
  site: optional(text('The site that is affected.')),
  was: optional(map('The changed values of the audit policy, before the change.', auditOverrideFields)),
  now: optional(map('The same values after the change.', auditOverrideFields)),
  since: optional(int64('When the condition began, in TAI ns.')),
  from: optional(int64('When the announced change takes effect, in TAI ns.')),
  until: optional(int64('When the condition ended or is to end, in TAI ns.')),
  expected: optional(int64('When the incident is expected to end, in TAI ns.')),
  failures: optional(uint('How many audits have failed.')),
  emergency: optional(bool('True if the service was interrupted without notice.')),
  incident: optional(text('The number of the incident in the register, in decimal digits.')),
  month: optional(month),
  number: optional(report.number),
  correction: optional(uint('The number of the correction, if the report is one.')),
  key: optional(oneOf(['unitKey'], 'Present if the compromised key is that of a time-stamping unit.'), 7),
  root: optional(text('The hash of the distrusted root’s key, in hexadecimal.'), 7),
  doubt: optional(uint('The id of the doubt.'), 7),
  cause: optional(text('The cause of the doubt.'), 7),
  released: optional(uint('How many of the subscriber’s devices were released.'), 7),
  interlock: optional(
    oneOf(['none'], 'Present if the device is audited by token, so that nothing stops it.'),
    7,
  ),
  outcome: optional(text('Why the audit by token got no usable token.'), 7),
  gap: optional(text('Why the tokens that the TSA issues would get no Yes.'), 8),
  count: optional(uint('How many tokens with a wrong time the gate has withheld.'), 9),
});

export const subscriberRecords = {
  subscriber: ordered(
    6,
    'Name, language and contacts of a subscriber were replaced; they are in the detached body.',
    {
      subscriber,
      replaces: optional(bytes('The previous `details`, if there were any.')),
      details: optional(bytes('The salted hash of name, language and contacts; absent if there are none.')),
      again: optional(uint('The number of the notice from which on the contacts get notices again.')),
    },
  ),
  subscriberErased: ordered(
    6,
    'Earlier names and contacts of a subscriber were erased at every node; the signed order.',
    {
      subscriber,
      reason,
      bodies: array(bytes('The salted hashes of the detached bodies that were erased.')),
    },
  ),
  serviceSuspended: ordered(6, 'Somebody ordered an interruption of the service; the signed order.', {
    scope,
    from: optional(int64('The beginning, in TAI ns; absent for an emergency, which begins at once.')),
    until: optional(int64('The end, in TAI ns; absent if it lasts until it is resumed.')),
    reason,
  }),
  serviceTerminated: ordered(6, 'Somebody ordered that the service ends for good; the signed order.', {
    scope,
    from: int64('When the service ends, in TAI ns.'),
    reason,
  }),
  serviceClosed: ordered(
    11,
    'Somebody closed the cluster for good; the signed order. A final `doubtRoot` follows.',
    {
      successor: optional(
        bytes('The fingerprint of the genesis of the TAA that the signers name as the successor.'),
      ),
      reason,
    },
  ),
  serviceResumed: ordered(6, 'An interruption of the service was ended or called off.', { service, reason }),
  interruption: evidence(6, 'An interruption of the service began or ended.', {
    service,
    change: oneOf(['began', 'ended'], 'What happened to the interruption.'),
  }),
  noticeOrder: ordered(6, 'A person has subscribers told something; the words are in the detached body.', {
    about: oneOf(['interruption', 'recovery', 'disclosure'], 'What is announced.'),
    subscriber: optional(text('The subscriber who is notified; all if absent.')),
    site: optional(text('The site that is affected; all if absent.')),
    from: optional(int64('The beginning of what is announced, in TAI ns.')),
    until: optional(int64('The end of what is announced, in TAI ns.')),
    details: optional(bytes('The salted hash of the message, which is UTF-8 text.')),
  }),
  noticeText: ordered(6, 'The text of one kind of notice was replaced; it is the detached body.', {
    kind: text('The kind of notice.'),
    language: text('The language of the text: `ja` or `en`.'),
    details: optional(bytes('The salted hash of the text; absent if the built-in text applies again.')),
  }),
  notice: evidence(6, 'Subscribers have to be told something: whom, what, and which record it is about.', {
    kind: oneOf(noticeKinds, 'The kind of notice.'),
    about: uint('The leaf of the record that caused the notice.'),
    subscribers: optional(array(text('The subscribers who are notified; all if absent.'))),
    facts,
  }),
  noticesSent: evidence(6, 'Notices arrived at contacts of subscribers, or were refused there.', {
    results: array(
      map('What became of each notice at each contact.', {
        subscriber,
        details: nullable(bytes('The `details` of the `subscriber` record that names the contact.')),
        contact: uint('The position of the contact in those details, from 0.'),
        notice: uint('The leaf of the notice.'),
        outcome: text('The result: `delivered`, `refused`, `deferred` (still owed) or `lapsed` (expired).'),
        reply: text('The status codes of the server’s answer, without its text.'),
      }),
    ),
  }),
  noticeAcknowledgement: evidence(
    6,
    'A device acknowledged a notice, and all before it; its signed statement.',
    {
      device,
      notice: uint('The leaf of the notice.'),
      number: optional(uint('The number that the device signed, if it is not the leaf.'), 7),
      ...acknowledgement,
    },
  ),
  report: evidence(
    6,
    'A node derived the report of a subscriber on one month; its number, and the hash of the file.',
    {
      ...report,
      says: bytes('The SHA-256 hash of the `content` of the report.'),
      size: uint('The number of leaves from which the report was derived.'),
      document: bytes('The salted hash under which nodes keep the file.'),
      unregistered: optional(
        bool('True if there was no room for its file, so that nodes do not keep it.'),
        8,
      ),
      replaces: optional(uint('The leaf of the report that this one corrects.')),
    },
  ),
  reportConfirmed: evidence(6, 'A node of another site derived the same report.', secondDerivation),
  reportDisputed: evidence(6, 'A node derived another file for a report.', secondDerivation),
  coverageChoice: ordered(8, 'A device opted in to public coverage statements, or out of them.', {
    device,
    choice: text('The choice: `public` or `private`.'),
    reason,
  }),
  coverageDerived: evidence(
    8,
    'A node derived the coverage statements of a day, which await a second node.',
    {
      day,
      hash: bytes('The SHA-256 hash of the CBOR array of the statements.'),
    },
  ),
  coverageRoot: evidence(8, 'A second node derived the same coverage statements; the root of their tree.', {
    day,
    root: bytes('The root of the tree of salted statements.'),
    size: uint('The number of statements.'),
    lists: bytes('The salted hash of the statements and their seed, which are a detached body.'),
    derived: uint('The leaf of the first node’s `coverageDerived`.'),
  }),
  reportNote: ordered(6, 'A special note for the reports on one month; its text is the detached body.', {
    subscriber: text('The subscriber whose report gets the note; empty for all.'),
    month,
    details: bytes('The salted hash of the note, which is UTF-8 text.'),
  }),
};
