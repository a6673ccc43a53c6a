/** The records of the operation of nodes, and of access to them. */

import { sourceRole } from './clocks.js';
import {
  access,
  delayFields,
  detail,
  device,
  evidence,
  laboratory,
  operation,
  remoteAddress,
  run,
  freeText,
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
  checked,
  type RecordField,
} from './fields.js';
import { anchorFailures } from '../anchor-failures.js';

/** Some NTP clients take no larger key id. */
export const MAX_NTP_KEY_ID = 65_535;

const count = (meaning: string): RecordField<number> =>
  checked(uint(meaning, 0xffff_ffff), (events) => events > 0, 'at least 1 is expected');
const identity = freeText('identity', 'The identity in the caller’s certificate.');
const name = text('The name.');
const address = text('The network address.');
const version = freeText('version', 'The version of the software.');
const changed = optional(
  map('The last change of `digest`; absent if it never changed.', {
    after: uint('The leaf of the last report with the previous digest.'),
    at: uint('When the change was noticed, in POSIX seconds.'),
  }),
);
const comparedClock = map('Another clock, compared with the node’s clock.', {
  name,
  difference: optional(
    map('The result; absent if there was nothing to compare.', {
      offset: int64('That clock − TAA, in ns.'),
      uncertainty: int64('The true difference lies within `offset` ± this value, in ns.'),
    }),
  ),
});

export const nodeRecords = {
  nodeStarted: operation(5, 'A node’s process started.', {
    run,
    version,
    supports: uint('The highest state machine version that the program can apply.', 1_000_000),
    ended: optional(freeText('detail', 'How the previous process ended, if that is known.')),
  }),
  nodeStopping: operation(5, 'A node’s process stops as ordered.', { run }),
  nodeReport: operation(
    6,
    'A node’s daily report: its files, versions, listeners, sources, keys, algorithms, and the clocks of other servers.',
    {
      program: map('The running program.', {
        version,
        node: text('The version of Node.js.'),
        openssl: text('The version of OpenSSL.'),
      }),
      files: map('The installed files of the program.', {
        count: uint('How many files there are.'),
        digest: bytes('The SHA-256 hash of their list in the format of `sha256sum`.'),
        changed,
      }),
      host: map('The machine.', {
        system: text('The operating system.'),
        kernel: text('The version of the kernel.'),
        packages: array(map('The system packages that matter to the service.', { name, version })),
        updated: optional(uint('When a package was last installed or removed, in POSIX seconds.')),
        privileged: bool('True if the process runs as root.'),
        confined: bool('True if the process can gain no privileges and its system calls are filtered.'),
        otherPorts: array(uint('The TCP ports of other programs that can be reached from outside.')),
      }),
      listeners: array(map('The listeners of the node.', { function: text('What it serves.'), address })),
      sources: array(
        map('The configured time sources.', {
          name,
          address,
          role: sourceRole,
          authentication: oneOf(['none', 'aes-cmac', 'nts'], 'How its answers are authenticated.'),
          operator: optional(text('Who runs it, if that is configured; from version 9 on.')),
        }),
      ),
      keys: array(
        map('The private keys of the node.', {
          name,
          algorithm: text('The algorithm of the key.'),
          encrypted: bool('True if the key is stored encrypted.'),
          from: optional(uint('When its certificate became valid, in POSIX seconds.')),
          until: optional(uint('When its certificate expires, in POSIX seconds.')),
        }),
      ),
      algorithms: map('The cryptographic algorithms in use.', {
        list: text('The edition of the allow-list.'),
        tls: array(text('The TLS cipher suites.')),
        exceptions: array(text('What is in use although the allow-list lacks it.')),
      }),
      hostClock: comparedClock,
      hostFindings: array(text('The codes of what is wrong with the clock of the host.')),
      otherClocks: array(comparedClock),
      practice: optional(
        map('The check of the TAA policy; absent while the register has none.', {
          step: uint('The leaf of the last step of its entry in the register.'),
          version: uint('The version of the document; 0 if the entry holds no complete one.'),
          outdated: array(text('The values that it states and that are not in force.')),
          page: oneOf(['registered', 'other', 'unreachable'], 'Which document its web address served.'),
        }),
      ),
      backups: optional(
        array(
          map('The backups that the node has tried to make, from version 8 on.', {
            kind: oneOf(['local', 'offsite'], 'A directory, or its copy in a restic repository.'),
            until: optional(uint('The time of the last record in the last good one, in POSIX seconds.')),
            failed: bool('True if the last run failed.'),
          }),
        ),
      ),
      holdover: optional(
        int64(
          'For how long the clock would serve without a further sample of the reference, in ns; absent if it serves no time.',
        ),
        10,
      ),
      safeguards: optional(
        map('How the configuration protects secrets.', {
          passphrase: optional(
            map('The passphrase of the keys; absent if they are not encrypted.', {
              besideKeys: bool('True if its file is on the same volume as the keys.'),
              weak: bool('True if it is plainly easy to guess.'),
            }),
          ),
          tlsKey: map('The TLS key.', { digest: bytes('The SHA-256 hash of the public key.'), changed }),
          mail: oneOf(
            ['unconfigured', 'tls', 'local', 'clear', 'credentialsInClear'],
            'How the mail server is reached.',
          ),
          policyUrl: optional(text('Where the TAA policy is published.')),
          keys: optional(
            array(
              map('The node’s own keys, and the roots of its genesis.', {
                name: oneOf(['root', 'tls', 'issuing', 'log'], 'What the key is for.'),
                digest: bytes('The SHA-256 hash of the public key.'),
                place: optional(oneOf(['file', 'token'], 'Where the private key is; absent for a root.')),
                imported: optional(
                  bool('True if the token did not generate the key; absent unless a token answered.'),
                ),
                extractable: optional(bool('True if the token hands the key out, or once would have.')),
              }),
            ),
          ),
          dataVolume: optional(
            oneOf(
              ['encrypted', 'notEncrypted', 'unknown'],
              'Whether the data directory lies on a dm-crypt volume.',
            ),
          ),
        }),
        7,
      ),
    },
  ),
  backupMade: operation(
    6,
    'A backup of a node was made, and each of its files was verified within 30 days: how far it goes.',
    {
      size: uint('The size of the tree with which the backup ends.'),
      root: bytes('The root hash of that tree.'),
      until: int64('The cluster time at which the backup ends, in TAI ns.'),
      documents: uint('How many documents the backup holds.'),
      head: bytes('The SHA-256 hash of the backup’s file `head`.'),
      keys: bool(
        'True if the backup holds the node’s keys, encrypted, or is the first after they were copied for the safe.',
      ),
      keysCopied: bool('True if this backup or an earlier one of the node had `keys`.'),
      sharesVolume: optional(bool('True if the backup is on the volume of the node’s data.'), 7),
    },
  ),
  ntpKeyIssued: evidence(7, 'A node gave a person the NTP key that it shares with a device.', {
    device,
    keyId: uint('The id of the key in NTP packets. The key itself is in no record.', MAX_NTP_KEY_ID),
    identity,
    fresh: bool('True if the key is new, and replaces any earlier one; false if it was shown again.'),
  }),
  ntpServed: evidence(7, 'A device took time from a node by NTP: the summary of one UTC day.', {
    device,
    first: int64('When the first response with time was sent, in TAI ns.'),
    last: int64('When the last one was sent, in TAI ns.'),
    responses: uint('How many requests with the device’s key were answered with time.'),
    bound: int64('The largest error bound that a response stated, in ns.'),
  }),
  anchor: evidence(7, 'An outside RFC 3161 service time-stamped a published checkpoint.', {
    service: text('The URL of the service.'),
    size: uint('The number of leaves that the checkpoint covers.'),
    checkpoint: bytes('The signed note. Its hash is the imprint of the token.'),
    token: bytes('The TimeStampToken, with the certificates that the service sent.'),
  }),
  anchorFailed: operation(7, 'An outside service gave no valid time-stamp for a checkpoint.', {
    service: text('The URL of the service.'),
    failure: oneOf(anchorFailures, 'Why there is no token, or why it was refused.'),
    detail: optional(text('The failure bits of a rejection, such as `badAlg`.'), 8),
    since: int64('The time of its last token, or else of the first attempt, in TAI ns.'),
  }),
  diverged: operation(5, 'A node found that its own tree differs from the published one.', {
    detail,
    ...delayFields,
  }),
  storageDamage: operation(
    8,
    'A node found damage in its own ledger or documents, or has repaired all of it.',
    {
      phase: oneOf(['found', 'repaired'], 'Which of the two happened.'),
      detail,
    },
  ),
  findingDismissed: evidence(
    10,
    'A person dismissed findings of a node, such as that about a suspect member.',
    {
      code: freeText('code', 'The code of the findings.'),
      identity,
      detail: freeText('detail', 'The person’s reason.'),
    },
  ),
  stateDigest: operation(
    5,
    'The digest of the replicated state before this entry: what a snapshot is proven by.',
    {
      size: uint('The number of leaves before this entry.'),
      state: bytes('The SHA-256 hash of the encoded state.'),
      stateMachineVersion: uint('The state machine version in force.'),
      term: uint('The consensus term of the entry.'),
    },
  ),
  forkEvidence: evidence(5, 'Two checkpoints were seen that no one log can have.', {
    detail,
    evidence: bytes('The salted hash of the conflicting signed checkpoint, which is a detached body.'),
    ...delayFields,
  }),
  accessDenied: access(
    5,
    'Someone was turned away: the first time in a minute, or how often in a past one.',
    {
      identity,
      reason: reasonCode('The error reason of the denial.'),
      count: count('How many denials the record stands for.'),
      address: remoteAddress,
      summary: bool('True if the record counts the denials of a past minute that have no record.'),
      since: optional(int64('The beginning of that minute, in TAI ns.')),
      ...delayFields,
    },
  ),
  logRead: access(
    6,
    'A person read what the log holds of others: the first time in an hour, or how often in a past one.',
    {
      identity,
      registered: bool('False for a certificate of a person whom no order has registered.'),
      count: count('How many calls the record stands for.'),
      address: remoteAddress,
    },
  ),
  refused: access(5, 'A command was refused, and why.', {
    command: text('The name of the order or node command, as far as it could be read.'),
    reason: text('The code of the rule that refused it.'),
  }),
  labItem: laboratory(5, 'Opaque bytes, appended to measure the log itself.', {
    data: bytes('The bytes that were appended.'),
  }),
};
