// The reference pages for taad.yaml and exit codes. Each page takes its list of keys from the program, and fails to
// generate if a key has no description or a description has no key.
import { readFileSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { code, compiled, made, root, table } from './markdown.js';

function requireSame(what, known, described) {
  const missing = known.filter((key) => !described.includes(key));
  const extra = described.filter((key) => !known.includes(key));
  if (missing.length + extra.length > 0)
    throw new Error(`${what} in scripts/reference/settings.js: describe [${missing}], remove [${extra}]`);
}

/** Meaning, and default or range, by section and key. `[]` stands for each item of a list. */
const configKeys = {
  'Top level': {
    node: [
      "The node's name in the genesis, or in the order that adds it: 1 to 63 characters of a–z, 0–9 and `-`.",
      'required',
    ],
    join: ["`true` for a node that is not in the genesis and joins by an administrator's order.", '`false`'],
    dataDirectory: [
      'The directory for everything that the node stores. Give it a local disk of its own.',
      'required',
    ],
    genesis: ['The signed genesis file.', 'required'],
    timing: [
      'The election timers, which must be the same on all nodes: `lan`, or `wan` between sites.',
      '`lan`',
    ],
    lab: ['`true` only if the genesis is that of a laboratory.', '`false`'],
  },
  Keys: {
    'keys.directory': ['The directory with `tls.key`, `issuing.key` and `log.key`.', 'required'],
    'keys.passphraseFile': [
      'The file with the passphrase of these keys, or `credential:NAME` for a [systemd credential](../guides/ceremony.md#without-an-hsm).',
      'required, except in a laboratory',
    ],
    'keys.ntpFile': [
      'The file in which the node keeps the NTP keys of devices. Its directory must be writable.',
      '`ntp-keys` in `keys.directory`',
    ],
    'keys.tlsCertificate': [
      'The certificate of `tls.key`. A new file is loaded without a restart.',
      'required',
    ],
    'keys.issuing': ['The [PKCS#11 URI](../guides/hsm.md#naming-a-key) of the issuing key.', '`issuing.key`'],
    'keys.log': ['The PKCS#11 URI of the log key.', '`log.key`'],
    'keys.pinFile': [
      'The file with the PIN of the token, or `credential:NAME`.',
      'the `pin-source` of each URI',
    ],
  },
  Network: {
    'listen.peers': ['The TCP address for the other nodes.', 'required'],
    'listen.clients': ['The address for TSAs and subscribers.', 'required'],
    'listen.administration': ['The address for `taactl`. Bind it to an internal network.', 'required'],
    'listen.metrics': [
      'The plain HTTP address of `/metrics`, `/readyz` and `/livez`. Bind it to an internal network.',
      'no listener',
    ],
    'listen.peerClock': ['The UDP address for comparing clocks with the other nodes.', '`listen.peers`'],
    'listen.ntp': ['The UDP address at which devices [take time by NTP](../guides/ntp.md).', 'no listener'],
    'advertise.clients': [
      'The address that [TSAs learn](../guides/members.md#tsas-follow-the-members) for this node. Set it if they reach the node through NAT, or on another network than its peers do.',
      '`listen.clients`; for `0.0.0.0` or `[::]`, the host at which the peers reach this node',
    ],
    'advertise.peers': [
      'The address that this node announces to its peers, which dial it when the address that they know fails. Set it behind NAT, or if `listen.peers` is `0.0.0.0` or `[::]`.',
      '`listen.peers`; none for `0.0.0.0` or `[::]`, and in a laboratory',
    ],
    'peers[].node': [
      "The name of a member. The node's own entry is ignored, and a member that was added by an order needs none.",
      'required',
    ],
    'peers[].address': ["Where that member's `listen.peers` is reached.", 'required'],
    'peers[].clock': ["Where that member's `listen.peerClock` is reached.", 'its `address`'],
  },
  Clock: {
    'clock.profile': [
      '[How often sources are queried](../internals/clock.md#sources): `public-nict`, `leased`, or in a laboratory `lab`.',
      'required',
    ],
    'clock.sources[].name': ['The name of the source in records and output.', 'required'],
    'clock.sources[].role': [
      '`reference` steers the clock, and `monitor` only detects anomalies. `standard` is a [frequency standard](../guides/time-hardware.md#a-frequency-standard), which needs `key` and `ratePpb`.',
      'required, except with `chronyd`',
    ],
    'clock.sources[].operator': [
      'Who runs the server. Several monitors of one operator have one vote.',
      'none',
    ],
    'clock.sources[].address': [
      'The NTP server. A source has exactly one of `address`, `addresses`, `nts` and `chronyd`.',
      'none',
    ],
    'clock.sources[].addresses': ['Several NTP servers that are queried in turn.', 'none'],
    'clock.sources[].refid': [
      'The reference id that the server must report, such as `NICT` or `127.127.1.0`.',
      'none',
    ],
    'clock.sources[].stratum': [
      'The stratum that a frequency standard must report. [Declare it](../guides/time-hardware.md#declare-the-standard) together with `refid`.',
      'none',
    ],
    'clock.sources[].ratePpb': [
      'The largest rate error of a frequency standard, 1 to 10,000 parts per billion.',
      'required for a `standard`',
    ],
    'clock.sources[].leastErrorUs': [
      'The error that is assumed of a reference whenever it states a smaller one, 1 to 10,000 µs. See [your own time server](../guides/time-hardware.md#your-own-time-server).',
      'required with `timeStamps: kernel` or `pollSeconds`',
    ],
    'clock.sources[].timeStamps': [
      'Who reads the clock when a packet to a reference leaves and arrives: `kernel` or `program`. The kernel needs Linux with glibc on x86-64 or ARM64.',
      '`program`',
    ],
    'clock.sources[].pollSeconds': [
      "How often a site's own reference is asked, 2 to 16 seconds. Only with `profile: leased`.",
      'that of the profile',
    ],
    'clock.sources[].key.id': ['The id of the AES-CMAC key, 1 to 65,535.', 'required with `key`'],
    'clock.sources[].key.file': [
      'A private file with that key as 32 or 64 hexadecimal digits.',
      'required with `key`',
    ],
    'clock.sources[].nts.server': ['The NTS server. Only monitors may use NTS.', 'required with `nts`'],
    'clock.sources[].nts.port': ['Its key exchange port.', '`4460`'],
    'clock.sources[].nts.ca': ['The certificate of its CA, if that is a private one.', 'none'],
    'clock.sources[].chronyd.address': [
      "The command port of the host's chronyd, used as a source.",
      '`127.0.0.1:323`',
    ],
    'clock.sources[].chronyd.references': [
      'chronyd is a reference while it follows only these sources, and otherwise a monitor.',
      'none',
    ],
    'clock.rhoFloorPpb': [
      'The smallest rate error assumed of the oscillator, 2,000 to 1,000,000 parts per billion. It must cover `maxslewrate` of chronyd.',
      '`15000`',
    ],
    'clock.leapSeconds': [
      'The `leap-seconds.list` for a first start, until the node has the approved one from the log.',
      'the built-in list',
    ],
    'clock.hostClock.chronyd': [
      "The command port of the chronyd that disciplines the host's clock.",
      '`127.0.0.1:323`',
    ],
    'clock.hostClock.configuration': [
      'Its configuration file, which `taad` must be able to read.',
      '`/etc/chrony/chrony.conf`, or else `/etc/chrony.conf`',
    ],
    'clock.otherServers[].name': [
      'The name of another server whose clock the daily report compares with the TAA clock.',
      'required in each item',
    ],
    'clock.otherServers[].address': ['Its NTP address.', 'required in each item'],
  },
  Storage: {
    'store.engine': [
      'The database of the ledger: `rocksdb` or `leveldb`.',
      'that of the data directory; else RocksDB if it loads; else LevelDB',
    ],
    'store.syncSeconds': ['How often the ledger is synced to disk, 1 to 3,600 seconds.', '`10`'],
    'store.keepEntries': [
      'How many entries the consensus log keeps, 16 to 100,000,000, up to 256 MiB of them.',
      '`10240`',
    ],
    'store.trimMiB': [
      'The consensus log is trimmed when this many MiB can be freed, 1 to 1,048,576.',
      '`64`',
    ],
    'store.trimSeconds': ['It is also trimmed after this many seconds, 1 to 31,536,000.', '`3600`'],
    'store.scrubSeconds': [
      'The time in which the node reads its ledger and documents once to find damage, at most 30 days.',
      '`2592000`',
    ],
    'store.pullMiBPerSecond': ['How fast a node that has fallen behind fetches data, 1 to 4,096.', '`32`'],
  },
  Notices: {
    'notices.contact': [
      'How subscribers reach you. Give all nodes the same `notices`, because the leader sends them.',
      'none',
    ],
    'notices.issuer': ['Your name on monthly reports.', 'the id of the cluster'],
    'notices.smtp.server': [
      'The [mail server](../guides/notices.md#the-mail-server).',
      'required with `smtp`',
    ],
    'notices.smtp.sender': ['The From address.', 'required with `smtp`'],
    'notices.smtp.tls': ['`starttls`, `implicit` or `none`.', '`starttls`'],
    'notices.smtp.ca': [
      'The certificate of a private CA, in PEM or DER, trusted in addition to the public ones.',
      'none',
    ],
    'notices.smtp.greeting': [
      'The name sent with `EHLO`.',
      "the host's name, or the sender's domain if that name has no dot",
    ],
    'notices.smtp.accountFile': [
      'A file with two lines, user name and password. It cannot be combined with `oauth2`.',
      'none',
    ],
    'notices.smtp.oauth2.tokenUrl': [
      'The token endpoint for XOAUTH2 with client credentials.',
      'required with `oauth2`',
    ],
    'notices.smtp.oauth2.clientId': ['The OAuth client id.', 'required with `oauth2`'],
    'notices.smtp.oauth2.clientSecretFile': ['The file with the client secret.', 'required with `oauth2`'],
    'notices.smtp.oauth2.scope': ['The scope to request.', 'required with `oauth2`'],
    'notices.smtp.oauth2.user': ['The mailbox to log in to.', "the sender's address"],
    'notices.webhook.ca': [
      "The certificate of a private CA of a subscriber's server, or of a proxy that inspects TLS.",
      'none',
    ],
    'notices.staff[].name': [
      'The person responsible for entries of the register, who is reminded when one is due. `staff` needs `smtp`.',
      'everybody not named',
    ],
    'notices.staff[].email': [
      'Where these reminders are sent. Every address also gets all [alarms](notices.md#alarms-for-the-staff).',
      'required in each item',
    ],
  },
  'Revocation of time-stamping units': {
    'revocation.check': [
      'Whether the node [reads the CRLs](validity.md#what-a-node-checks) of the registered units. With `false`, it makes no such connection.',
      '`true`',
    ],
    'revocation.issuers': [
      "A file with the certificates of CAs that are neither registered with their units nor published at the address in a unit's certificate.",
      'none',
    ],
    'revocation.privateAddresses': [
      "Whether a CRL or a CA's certificate may come from a loopback, link-local or private address. Subscribers choose these addresses.",
      '`false`',
    ],
  },
  'Access to TSAs': {
    'tsaAccess[].url': [
      'The URL of a TSA that is audited by token, as `taactl client show` prints it, or of a service for anchors. The files of this item are used for exactly this URL. The node reads them every five seconds.',
      'required in each item',
    ],
    'tsaAccess[].accountFile': [
      'A file with two lines, name and password, for HTTP Basic authentication.',
      'none',
    ],
    'tsaAccess[].headerFile': [
      'A file with HTTP headers, one on each line, such as `X-API-Key: SECRET`.',
      'none',
    ],
    'tsaAccess[].hash': [
      'The hash function of the imprint: `sha256`, `sha384` or `sha512`. Below state machine version 8, nodes always use SHA-256.',
      '`sha256`',
    ],
    'tsaAccess[].policy': ['The OID of the policy that requests name.', 'none: the TSA chooses'],
    'tsaAccess[].spacingSeconds': [
      'The least time between two requests, from 0 to 30. Set the same value on all nodes.',
      '0',
    ],
    'tsaAccess[].anchorHours': [
      'The hours between two [anchors](../guides/anchoring.md#naming-the-services) of this service: 6, 12 or 24. Set the same value on all nodes.',
      '6',
    ],
    'tsaAccess[].ca': ['A file with roots that are trusted for this TSA, beside the public ones.', 'none'],
    'tsaAccess[].clientCertificate': [
      'The TLS client certificate with its chain. Without `clientKey`, a PKCS#12 file or a PEM file that also holds the key.',
      'none',
    ],
    'tsaAccess[].clientKey': ['The private key of that certificate, in PEM or DER.', 'none'],
    'tsaAccess[].passphraseFile': ['A file with the passphrase of the key or of the PKCS#12 file.', 'none'],
  },
};

/** The parser names the keys of each section in a call of `allow`, and refuses all others. */
function allowedKeys() {
  const folder = join(root, 'src', 'node', 'runtime', 'config');
  return readdirSync(folder)
    .flatMap((name) => [...readFileSync(join(folder, name), 'utf8').matchAll(/\.allow\(\[([^\]]*)\]/g)])
    .flatMap(([, list]) => [...list.matchAll(/'(\w+)'/g)].map(([, key]) => key));
}

export function configuration() {
  const paths = Object.values(configKeys).flatMap((keys) => Object.keys(keys));
  requireSame(
    'keys of taad.yaml',
    allowedKeys(),
    paths.flatMap((path) => path.match(/\w+/g)),
  );
  const sections = Object.entries(configKeys).map(([title, keys]) => {
    const rows = Object.entries(keys).map(([key, cells]) => [code(key), ...cells]);
    return `## ${title}\n\n${table(['Key', 'Meaning', 'Default'], rows)}\n`;
  });
  return `# The configuration file taad.yaml

${made('scripts/reference/settings.js')}

This file configures one node; [deploy/taad.yaml](../../deploy/taad.yaml) is a complete example. Settings of the whole cluster are in the
[policy](policy.md). \`taad --check-config FILE\` checks the file, and an unknown key is an error. Restart the node after a change.

Relative paths start at the directory of the file. Addresses are written \`host:port\`, with an IPv6 host in brackets. \`[]\` stands for each
item of a list.

${sections.join('\n')}`;
}

const exitMeanings = {
  ok: 'The command succeeded. A provisional answer also exits with 0, unless it is [overdue](answers.md#old-evidence) or you give `--final`.',
  failed:
    'The command was understood and failed, `compliance status` has a red row, or `doctor` found a problem. The message says why.',
  usage: 'The command line, a file that it names, or the configuration is wrong.',
  notReachable: 'No node could be reached, or too few nodes to commit.',
  verificationFailed: 'The evidence does not verify: it is altered, damaged or from another cluster.',
  denied: 'Your certificate or role does not permit this.',
  notFullyChecked:
    'Nothing is altered, but the result is not a full yes: data is missing, part of the work was left out, a document shows [signs of an edit](check.md#warnings), or [the answer](answers.md#the-answer) is no, in doubt, not shown, or provisional and overdue.',
  waiting:
    'The order is recorded, and takes effect when [enough people have approved it](../guides/people.md#approving-an-order).',
};

export async function exitCodes() {
  const codes = (await compiled('operations/cluster-client/errors.js')).exitCodes;
  requireSame('exit codes', Object.keys(codes), Object.keys(exitMeanings));
  const rows = Object.entries(codes).map(([name, value]) => [value, exitMeanings[name]]);
  return `# Exit codes

${made('src/operations/cluster-client/errors.ts` and `scripts/reference/settings.js')}

Scripts can rely on these codes: their meanings never change.

## taactl

${table(['Code', 'Meaning'], rows)}

## taad

${table(
  ['Code', 'Meaning'],
  [
    [0, 'The node stopped cleanly, or the command succeeded. For `taad ready`, the node is ready.'],
    [
      1,
      'The node could not start or stop cleanly, or the command failed. For `taad ready`, the node is not ready.',
    ],
    [2, 'The command line is wrong.'],
    [
      70,
      'The running node met a [fatal error](../guides/troubleshooting.md#disk-and-process), such as damaged storage.',
    ],
  ],
)}
`;
}
