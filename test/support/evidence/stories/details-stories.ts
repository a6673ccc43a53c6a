/** Holds one scenario of a time-stamp for each cause of the answers No, In doubt and Not shown, with the details that the answer must give. */

import { bytesOf } from '#base/bytes.js';
import { posixLabel } from '#base/calendar.js';
import { sha256 } from '#base/crypto.js';
import { parseCertificate } from '#base/x509.js';
import { DAY, DAY_S, MINUTE, NS_PER_S, taiNs } from '#base/time/types.js';
import { hasFeature } from '#evidence/features.js';
import { createUnit } from '#lab/rfc3161/unit.js';
import { SUPPORTED_VERSION } from '#state-machine/state.js';
import { TokenAuditedDevice, type TokenAuditOptions } from '../../state-machine/token-device.js';
import { AuditedDevice, LEASE } from '../audited-device.js';
import type { LongLog } from '../long-log.js';
import { makeToken, unitCertificate } from '../token-maker.js';
import { reportClockFault, thefts, unitKey } from './answer-stories.js';
import { release, stop } from './token-stories.js';

const SECOND = NS_PER_S;
const WRONG = 2n * SECOND;

export interface Scene {
  readonly answer: string;
  /** What the English details must say, whatever the kept screen has. */
  readonly says: RegExp;
  /** The state machine version, if it is not the newest. */
  readonly version?: number;
  /** No evidence is looked at, so none can name the TSA. */
  readonly namesNoTsa?: true;
  readonly records?: true;
  /** The TSA with an agent has no unit and no audits, and `tell` makes the TSA that signs. */
  readonly isOfOwnTsa?: true;
  /** What the reader has, if not an archive: a proof file that was saved at once, or the bracket of the TSA with an agent. */
  readonly source?: 'proof' | 'bracket';
  /** The files beside the bracket that the reader does not get. */
  readonly withheld?: RegExp;
  /** Begins after audits 1 and 2 have passed. */
  readonly tell: (log: LongLog, stamp: (claimed?: bigint) => Uint8Array) => void;
}

/** Stamps 20 s after the last event, and 20 s before the next. */
function stampApart(log: LongLog, stamp: () => Uint8Array): Uint8Array {
  log.wait(20n * SECOND);
  const token = stamp();
  log.wait(20n * SECOND);
  return token;
}

const posixSecondOf = (log: LongLog): number => Number(log.cluster.now / SECOND) - log.taiMinusUtc;

/** The stamp lies between passed audits, and the report comes afterwards. */
const reportedLater =
  (report: (log: LongLog, since: ReturnType<typeof taiNs>) => void): Scene['tell'] =>
  (log, stamp) => {
    const since = taiNs(log.cluster.now - 5n * MINUTE);
    stampApart(log, stamp);
    log.audits(1);
    report(log, since);
  };

const withWrongClock =
  (kind: 'plain' | 'confirmed'): Scene['tell'] =>
  (log, stamp) => {
    const from = log.cluster.now;
    log.recordTokens([stampApart(log, stamp)], kind);
    log.sendReport({
      report: 'tokenFault',
      at: log.cluster.now,
      from,
      until: log.cluster.now,
      offset: -WRONG,
    });
    log.audits(2);
  };

const ofOneHost: Readonly<Record<string, Scene>> = {
  'no/failed-audit': {
    answer: 'no',
    says: /^earlier audit +Audit 2 passed.*\naudit before +Audit 3 FAILED.* \+1\.998 s and \+2\.002 s.*\naudit after +Audit 4 passed/m,
    tell: (log, stamp) => {
      log.audits(1, WRONG);
      stamp();
      log.audits(2);
    },
  },
  'no/long-run-of-failures': {
    answer: 'no',
    says: /^what decides +The doubt below does not decide[^]*Audit 3 FAILED[^]*the 18 audits 4 to 21 [^]*Audit 22 FAILED[^]*Audit 23 passed/m,
    tell: (log, stamp) => {
      log.audits(10, WRONG);
      stamp();
      log.audits(10, WRONG);
      log.audits(1);
    },
  },
  'no/stop': {
    answer: 'no',
    says: /^why it differs +.*"No" because of the permission to issue[^]*^clock +Yes/m,
    tell: (log, stamp) => {
      stop(log, 'contract under review');
      stampApart(log, stamp);
      release(log);
      log.audits(2);
    },
  },
  'no/released-but-not-audited': {
    answer: 'no',
    says: /^why it differs +.*permission to issue: a stop had been lifted/m,
    tell: (log, stamp) => {
      stop(log);
      release(log);
      stampApart(log, stamp);
      log.audits(2);
    },
  },
  'no/lease-ended': {
    answer: 'no',
    says: /^why it differs +.*permission to issue: the lease of audit 2 had ended/m,
    tell: (log, stamp) => {
      log.wait(10n * MINUTE);
      stampApart(log, stamp);
      log.audits(2);
    },
  },
  'no/key-not-registered': {
    answer: 'no',
    says: /^why it differs +.*"No".*No registered signing key[^]*^signer +No/m,
    tell: (log, stamp) => {
      log.units([createUnit('Next TSA', { notBefore: 0, notAfter: 40_000 * DAY_S }).certificate]);
      log.audits(1);
      stampApart(log, stamp);
      log.audits(2);
    },
  },
  'no/key-suspended': {
    answer: 'no',
    says: /^issuing +No: .*suspended/m,
    tell: (log, stamp) => {
      const key = { device: log.device, spki: log.key.spki };
      log.order({ command: 'suspendCredential', ...key, reason: 'host under repair' });
      stampApart(log, stamp);
      log.order({ command: 'restoreCredential', ...key, reason: 'repaired' });
      log.audits(2);
    },
  },
  'no/certificate-expired': {
    answer: 'no',
    says: /^why it differs +.*"No" because of the signer[^]*^signer +No: .*was not valid/m,
    isOfOwnTsa: true,
    tell: (log, stamp) => {
      const expired = createUnit('Example TSA', { notBefore: 0, notAfter: 20_000 * DAY_S });
      Object.assign(log, { unit: expired }).registerUnit();
      log.audits(2);
      stampApart(log, stamp);
      log.audits(2);
    },
  },
  'in-doubt/signing-key': {
    answer: 'inDoubt',
    says: /^moment +The token claims [^]*^doubt +Record \d+: a signing key of the TSA was reported stolen/m,
    tell: reportedLater((log, since) => {
      const { spki } = parseCertificate(log.unit.certificate);
      const uses = { units: [log.device], node: null, retired: null };
      log.order({ command: 'compromiseKey', spki, since, uses, reason: 'stolen' });
    }),
  },
  'in-doubt/device-key': {
    answer: 'inDoubt',
    says: /^doubt +Record \d+: the key of the device was reported stolen/m,
    tell: reportedLater(thefts.deviceKey),
  },
  'in-doubt/node-key': {
    answer: 'inDoubt',
    says: /^doubt +Record \d+: the issuing key of node n1[^]*by node n1/m,
    tell: reportedLater(thefts.nodeKey),
  },
  'in-doubt/node-clock': {
    answer: 'inDoubt',
    says: /^doubt +Record \d+: .*node n1.*clock was faulty/m,
    tell: reportedLater((log) => reportClockFault(log, 'n1')),
  },
  'in-doubt/wrong-clock': {
    answer: 'inDoubt',
    says: /^doubt +Record \d+: the TSA's clock was found to be wrong/m,
    records: true,
    tell: withWrongClock('plain'),
  },
  'in-doubt/lost-records': {
    answer: 'inDoubt',
    says: /^doubt +Record \d+: the cluster was recovered[^]*^audit +.* makes the numbers of the audits jump/m,
    tell: (log, stamp) => {
      stamp(log.cluster.now + MINUTE);
      log.recover(10n * MINUTE);
      log.audits(2);
    },
  },
  'not-shown/next-audit-failed': {
    answer: 'notShown',
    says: /^doubts +None: (?!.*clock)[^]*^audit after +Audit 3 FAILED.*\nlater audit +Audit 4 passed/m,
    records: true,
    tell: (log, stamp) => {
      log.recordTokens([stampApart(log, stamp)]);
      log.audits(1, WRONG);
      log.audits(2);
    },
  },
  'not-shown/stop-within-the-moment': {
    answer: 'notShown',
    says: /^issuing +Not shown: the TSA was stopped at/m,
    tell: (log, stamp) => {
      stamp();
      log.wait(SECOND / 2n);
      stop(log);
      log.wait(MINUTE);
      release(log);
      log.audits(2);
    },
  },
  'not-shown/not-on-record': {
    answer: 'notShown',
    says: /^why it differs +.*"Not shown" because of the token's record/m,
    records: true,
    tell: (log, stamp) => {
      stampApart(log, stamp);
      log.audits(2);
    },
  },
  'not-shown/before-first-audit': {
    answer: 'notShown',
    says: /^audit after +Audit 1 passed/m,
    tell: (log, stamp) => {
      stamp(log.cluster.now - 100n * SECOND);
    },
  },
  'not-shown/lease-ended-within-the-moment': {
    answer: 'notShown',
    says: /^issuing +Not shown: .*lease of audit 2/m,
    tell: (log, stamp) => {
      log.wait(LEASE - 6n * SECOND);
      stamp();
      log.audits(2);
    },
  },
  'not-shown/key-removed-within-the-moment': {
    answer: 'notShown',
    says: /^signer +Not shown/m,
    tell: (log, stamp) => {
      stamp();
      log.wait(SECOND / 2n);
      log.units([createUnit('Next TSA', { notBefore: 0, notAfter: 40_000 * DAY_S }).certificate]);
      log.audits(2);
    },
  },
  'not-shown/recorded-before-its-time': {
    answer: 'notShown',
    says: /^record +Not shown: .*too long/m,
    records: true,
    tell: (log, stamp) => {
      log.recordTokens([stamp(log.cluster.now + 70n * SECOND)]);
      log.audits(3);
    },
  },
  'not-shown/stop-without-its-end': {
    answer: 'notShown',
    says: /^issuing +Not shown: .*stop/m,
    source: 'proof',
    tell: (log, stamp) => {
      stop(log, 'contract under review');
      stampApart(log, stamp);
    },
  },
  'not-shown/other-device': {
    answer: 'notShown',
    says: /^what decides +The No below is only about this device.*\nsigner +No: /m,
    source: 'bracket',
    tell: (log, stamp) => {
      Object.assign(log, { unit: createUnit('Another TSA', { notBefore: 0, notAfter: 40_000 * DAY_S }) });
      stampApart(log, stamp);
      log.audits(2);
    },
  },
  'not-shown/record-by-stolen-key': {
    answer: 'notShown',
    says: /^other doubt +Record \d+: the key of the device was reported stolen/m,
    records: true,
    tell: (log, stamp) => {
      const token = stampApart(log, stamp);
      log.audits(1);
      const since = taiNs(log.cluster.now);
      log.wait(MINUTE);
      log.recordTokens([token]);
      thefts.deviceKey(log, since);
    },
  },
  'not-shown/audit-not-yet-certified': {
    answer: 'notShown',
    says: /^issuing +Not shown: audit 1 was certified only after the moment/m,
    isOfOwnTsa: true,
    tell: (log, stamp) => {
      log.registerUnit();
      log.wait(MINUTE);
      stamp(log.audit(0n, 8n * SECOND) + 4n * SECOND);
      log.audits(2);
    },
  },
  'not-shown/no-units': {
    answer: 'notShown',
    says: /^signer +Not shown: .*no time-stamping unit/m,
    isOfOwnTsa: true,
    source: 'bracket',
    tell: (log, stamp) => {
      log.audits(2);
      stampApart(log, stamp);
      log.audits(2);
    },
  },
  'not-shown/certificate-expired-within-the-moment': {
    answer: 'notShown',
    says: /^signer +Not shown: .*valid/m,
    isOfOwnTsa: true,
    tell: (log, stamp) => {
      const notAfter = posixSecondOf(log) + 150;
      Object.assign(log, { unit: createUnit('Example TSA', { notBefore: 0, notAfter }) }).registerUnit();
      log.audits(2);
      log.wait(BigInt(notAfter + 1 - posixSecondOf(log)) * SECOND);
      log.profile = { accuracyMs: 2_000 };
      stamp();
      log.audits(2);
    },
  },
  'not-shown/algorithm-not-judged': {
    answer: 'notShown',
    says: /^reason +.*It rests on SHA-1, which is not judged(?![^]*proof file)/m,
    namesNoTsa: true,
    isOfOwnTsa: true,
    tell: (log, stamp) => {
      log.units([unitCertificate(unitKey)]);
      log.audits(2);
      const ask = (): Uint8Array => {
        const genTime = `${posixLabel(posixSecondOf(log)).replaceAll(/\D/g, '')}Z`;
        return makeToken(unitKey, { hash: 'sha1', genTime, digest: sha256(bytesOf('contract')) });
      };
      stampApart(Object.assign(log, { ask }), stamp);
      log.audits(2);
    },
  },
  'yes/doubt-set-aside': {
    answer: 'yes',
    says: /^other doubt +Record \d+: .* does not count here, because .* confirmed/m,
    records: true,
    tell: withWrongClock('confirmed'),
  },
};

/** A second host with the same unit passes an audit. `happens` comes before the stamp, and `ends` after it. */
const inPair =
  (happens: (partner: AuditedDevice, log: LongLog) => void, ends?: typeof happens): Scene['tell'] =>
  (log, stamp) => {
    const partner = new AuditedDevice(SUPPORTED_VERSION, LEASE, log.keyed, 'standby');
    partner.interlock = log.interlock;
    partner.units([log.unit.certificate]);
    partner.audit();
    log.audits(1);
    happens(partner, log);
    stampApart(log, stamp);
    ends?.(partner, log);
    partner.audit();
    log.audits(2);
  };

const ofPairs: Readonly<Record<string, Scene>> = {
  'no/pair-both-stopped': {
    answer: 'no',
    says: /^group +2 devices[^]*^issuing +No: a stop order stood/m,
    tell: inPair(
      (...hosts) => hosts.forEach((host) => stop(host)),
      (...hosts) => hosts.forEach(release),
    ),
  },
  'not-shown/pair-one-stopped': {
    answer: 'notShown',
    says: /^what decides +The No below holds only for d-.* "Not shown"[^]*^issuing +No: a stop order stood/m,
    tell: inPair((partner) => stop(partner), release),
  },
  'in-doubt/pair-one-failed': {
    answer: 'inDoubt',
    says: /^what decides +The No below holds only for d-.* "In doubt"[^]*Audit 2 FAILED.* \+1\.998 s and \+2\.002 s/m,
    tell: inPair((partner) => partner.audit(WRONG)),
  },
};

/** Audits the token's unit, unless the options name another one. */
type AuditByToken = (options?: TokenAuditOptions) => unknown;

/** Node n1 passes a TSA without an agent, which stamps 20 s later. `happens` 20 s after that, and then n2 and n1 pass the TSA. */
const byToken =
  (happens: (tsa: TokenAuditedDevice, log: LongLog, audit: AuditByToken) => unknown): Scene['tell'] =>
  (log, stamp) => {
    const tsa = new TokenAuditedDevice(log.keyed);
    const audit: AuditByToken = (options) => tsa.audit({ unit: log.unit, ...options });
    tsa.units([log.unit.certificate]);
    log.wait(2n * SECOND - (log.cluster.now % SECOND));
    audit();
    stampApart(log, stamp);
    happens(tsa, log, audit);
    for (const node of ['n2', 'n1']) {
      log.wait(20n * SECOND);
      audit({ node });
    }
  };

/** Node n3 can record its failed audit only after n2 has made the next one. The cluster refuses a pass that comes so late. */
const withLateFailure = byToken((tsa, log, audit) => {
  const facts = tsa.facts({ unit: log.unit, node: 'n3', offset: WRONG });
  log.wait(15n * SECOND);
  audit({ node: 'n2' });
  log.wait(15n * SECOND);
  log.cluster.measure('n3', facts);
});

const ofAuditsByToken: Readonly<Record<string, Scene>> = {
  'in-doubt/by-token-failed': {
    answer: 'inDoubt',
    says: /^sites +Two: audit 1 came from tokyo, and audit 3 from osaka[^]*^audit after +Audit 2 FAILED/m,
    isOfOwnTsa: true,
    tell: byToken((_tsa, _log, audit) => audit({ offset: WRONG })),
  },
  'in-doubt/by-token-failure-recorded-late': {
    answer: 'inDoubt',
    says: /Audit 1 passed.*\n.*Audit 3 FAILED, begun at .*\n.*Audit 2 passed/,
    isOfOwnTsa: true,
    tell: withLateFailure,
  },
  'not-shown/by-token-wrong-signer': {
    answer: 'notShown',
    says: /^audit +Audit 2 found an unregistered signing key/m,
    isOfOwnTsa: true,
    tell: byToken((tsa) => tsa.fail('TSA_WRONG_SIGNER')),
  },
  'not-shown/by-token-stop-between': {
    answer: 'notShown',
    says: /^clock +Not shown: .*stop/m,
    isOfOwnTsa: true,
    tell: byToken(({ device }, log) => {
      log.order({ command: 'stopClient', device, reason: 'drill' });
      log.order({ command: 'releaseClient', device, reason: 'over' });
    }),
  },
  'not-shown/by-token-too-far-apart': {
    answer: 'notShown',
    says: /^clock +Not shown: .*apart/m,
    isOfOwnTsa: true,
    tell: byToken((tsa, log) => {
      tsa.fail('TSA_UNREACHABLE');
      log.wait(10n * MINUTE);
    }),
  },
};

/** Audits 1 and 2 pass. The stamp comes `pause` later, before audit 3. */
const afterPause =
  (pause: bigint): Scene['tell'] =>
  (log, stamp) => {
    if (hasFeature(log.cluster.stateMachine.stateMachineVersion(), 'standing'))
      log.units([log.unit.certificate]);
    log.audits(2);
    log.wait(pause);
    stampApart(log, stamp);
    log.audits(2);
  };

const ofEarlierVersions: Readonly<Record<string, Scene>> = {
  'no/audit-certificate-ended': {
    answer: 'no',
    says: /^clock +Not shown: the certificate of audit 2 was valid only until/m,
    version: 7,
    isOfOwnTsa: true,
    tell: afterPause(DAY),
  },
  'not-shown/audits-before-version-6': {
    answer: 'notShown',
    says: /^clock +Not shown: audits 2 and 3 are from before state machine version 6/m,
    version: 5,
    isOfOwnTsa: true,
    source: 'bracket',
    tell: afterPause(10n * MINUTE),
  },
  'not-shown/by-token-unit-not-audited': {
    answer: 'notShown',
    says: /^clock +Not shown: audits 1 and 2 did not both measure/m,
    version: 7,
    isOfOwnTsa: true,
    tell: (log, stamp) => {
      const tsa = new TokenAuditedDevice(log.keyed);
      tsa.units([tsa.unit.certificate, log.unit.certificate]);
      log.wait(2n * SECOND - (log.cluster.now % SECOND));
      tsa.audit();
      stampApart(log, stamp);
      tsa.audit({ node: 'n2' });
    },
  },
};

const withMissingFiles: Readonly<Record<string, Scene>> = {
  'not-shown/without-partner': {
    answer: 'notShown',
    says: /^member +d-\w+: Its evidence is not given/m,
    source: 'bracket',
    withheld: /^other\.d-/,
    tell: inPair(() => undefined),
  },
  'not-shown/without-list': {
    answer: 'notShown',
    says: /^record +Not shown: the list .* is not given/m,
    records: true,
    source: 'bracket',
    withheld: /\.tokens$/,
    tell: (log, stamp) => {
      log.recordTokens([stampApart(log, stamp)]);
      log.audits(2);
    },
  },
  'not-shown/without-doubts-after-theft': {
    answer: 'notShown',
    says: /^doubts +Not shown: .*reported stolen/m,
    source: 'bracket',
    withheld: /\.doubts$/,
    tell: reportedLater((log) => thefts.deviceKey(log, taiNs(log.cluster.now))),
  },
  'not-shown/without-doubts-after-recovery': {
    answer: 'notShown',
    says: /^doubts +Not shown: .*recover/m,
    source: 'bracket',
    withheld: /\.doubts$/,
    tell: (log, stamp) => {
      stampApart(log, stamp);
      log.recover(10n * MINUTE);
      log.audits(2);
    },
  },
};

/** By the path of their screens, whose folder is the answer. */
export const detailsScenes = {
  ...ofOneHost,
  ...ofPairs,
  ...ofAuditsByToken,
  ...ofEarlierVersions,
  ...withMissingFiles,
};
