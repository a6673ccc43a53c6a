/** Builds audit certificates with their receipts, each with the result that verifiers must give. Some are honest, and some are forged with stolen keys. */

import { encode } from '#base/cbor.js';
import { trustOfGenesis, type BundleRefusalCode } from '#evidence/certificate/bundle.js';
import type { CheckpointPolicy, PolicyNode } from '#evidence/log/checkpoint-policy.js';
import {
  checkpointText,
  cosignatureLine,
  cosignatureMessage,
  plainLine,
  plainMessage,
  type Checkpoint,
} from '#evidence/log/checkpoint.js';
import { leafHash } from '#evidence/log/merkle.js';
import { formatNote } from '#evidence/log/note.js';
import { encodeReceipt, type ReceiptBundle } from '#evidence/log/receipt.js';
import { assembleStatement, statementToBeSigned } from '#evidence/certificate/signed-statement.js';
import { encodeStatement, type TimeAuditStatement } from '#evidence/certificate/statement.js';
import { NaiveTree } from '../../audit/naive-tree.js';
import { born, genesisFixture, type GenesisFixture } from '../genesis-fixture.js';
import { text } from '../random.js';
import { confirmedStatement, statement as template, tokenStatement, unitKey } from '../statement-fixture.js';

export const cluster = genesisFixture();
export const trust = trustOfGenesis(cluster.genesis);
export const judgement = {
  verdict: template.verdict,
  reason: '',
  low: template.result.low,
  high: template.result.high,
  tsaLow: template.legs.tsaMinusTaa.low,
  tsaHigh: template.legs.tsaMinusTaa.high,
  delay: template.legs.tsaMinusTaa.delay,
};
export const policyVersion = template.policy.version;
export const subject = { device: template.audited.device, sequence: template.sequence, node: 'n1' };

/** What a test can falsify in a certificate and its receipt. */
export interface Story {
  readonly cluster?: GenesisFixture;
  readonly measured?: object;
  readonly issued?: object;
  readonly statement?: Partial<TimeAuditStatement>;
  readonly bundle?: Partial<ReceiptBundle>;
  readonly plain?: readonly string[];
  readonly stamped?: readonly string[];
  /** POSIX seconds of the time-stamps, by node. */
  readonly stamps?: Readonly<Record<string, number>>;
}

/** What is wrong with a certificate, how it came about, and with which codes it is refused; none if it is accepted. */
export type CertificateStory = readonly [why: string, story: Story, codes: readonly BundleRefusalCode[]];

export function make(story: Story = {}): {
  certificate: Uint8Array;
  bundle: ReceiptBundle;
  receipt: Uint8Array;
} {
  const { genesis, issuing } = story.cluster ?? cluster;
  const tree = new NaiveTree();
  for (let i = 0; i < 21; i += 1) tree.push(text(`record ${i}`));
  const measurement = encode({
    v: 1,
    type: 'measurement',
    ...subject,
    policyVersion,
    judgement,
    ...story.measured,
  });
  tree.push(measurement);
  for (let i = 0; i < 5; i += 1) tree.push(text(`other ${i}`));

  const content = encodeStatement({
    ...template,
    serial: 21,
    measurementLeafHash: leafHash(measurement),
    ...story.statement,
  });
  const member = genesis.members.find(({ id }) => id === (story.statement?.auditor?.node ?? 'n1'));
  const signer = member && issuing.get(member.id);
  if (!member || !signer) throw new Error('the fixture has no such member');
  const signature = signer.signNow(statementToBeSigned(content, member.issuingCertificate));
  const certificate = assembleStatement(content, member.issuingCertificate, signature);

  tree.push(
    encode({
      v: 1,
      type: 'certificate',
      ...subject,
      measurement: 21,
      der: certificate,
      ...story.issued,
    }),
  );
  for (let i = 0; i < 8; i += 1) tree.push(text(`later ${i}`));

  const size = 33;
  const proven = (index: number) => ({
    leaf: tree.leaves[index] ?? new Uint8Array(0),
    index,
    path: tree.path(index, 0, size),
  });
  const policy = trustOfGenesis(genesis).policy;
  const bundle: ReceiptBundle = {
    measurement: proven(21),
    issuance: proven(27),
    checkpoint: note(story, policy, { origin: policy.origin, size, root: tree.root(size) }),
    certificate,
    chain: [member.issuingCertificate],
    policyVersion: template.policy.version,
    ...story.bundle,
  };
  return { certificate, bundle, receipt: encodeReceipt(bundle) };
}

export function note(story: Story, policy: CheckpointPolicy, checkpoint: Checkpoint): Uint8Array {
  const { log } = story.cluster ?? cluster;
  const sign = (node: PolicyNode, message: Uint8Array): Uint8Array => {
    const signer = log.get(node.name);
    if (!signer) throw new Error(`no log key of ${node.name}`);
    return signer.signNow(message);
  };
  const named = (names: readonly string[]) => policy.nodes.filter(({ name }) => names.includes(name));
  const secondsOf = (node: string): number => story.stamps?.[node] ?? born + 60;
  return formatNote({
    text: checkpointText(checkpoint),
    signatures: [
      ...named(story.plain ?? ['n1', 'n2']).map((node) =>
        plainLine(policy, node, sign(node, plainMessage(checkpoint))),
      ),
      ...named(story.stamped ?? Object.keys(story.stamps ?? { n2: 0 })).map((node) => {
        const seconds = secondsOf(node.name);
        return cosignatureLine(node, seconds, sign(node, cosignatureMessage(checkpoint, seconds)));
      }),
    ],
  });
}

export const honest = make();

/** What the other nodes and the monitors said of the clock, as record and certificate state it. */
export const witnessed = (
  peers: string,
  anomaly: string,
  claimed: TimeAuditStatement['confirmation'],
): Story => ({
  measured: { peers, anomaly },
  statement: { confirmation: claimed },
});
export const { confirmation } = confirmedStatement;

const { lease, tokenAudit } = tokenStatement;
export const byToken = {
  measured: { tokenAudit: { unitKey } },
  statement: { lease, tokenAudit },
} satisfies Story;

export const stories: readonly CertificateStory[] = [
  ['an audit by token that is certified with a lease', { measured: byToken.measured }, ['OTHER_MEASUREMENT']],
  ['tokens that are not on record', { statement: byToken.statement }, ['OTHER_MEASUREMENT']],
  [
    'tokens of another unit',
    { ...byToken, measured: { tokenAudit: { unitKey: text('another') } } },
    ['OTHER_MEASUREMENT'],
  ],
  [
    'agreement of the nodes that is not on record',
    witnessed('unknown', 'suspected', confirmation),
    ['OTHER_MEASUREMENT'],
  ],
  ['a suspicion played down', witnessed('agree', 'confirmed', confirmation), ['OTHER_MEASUREMENT']],
  ['a serial number that is not the position', { statement: { serial: 20 } }, ['OTHER_MEASUREMENT']],
  [
    'the leaf hash of another record',
    { statement: { measurementLeafHash: leafHash(text('another')) } },
    ['OTHER_MEASUREMENT'],
  ],
  ['a measurement of another device', { measured: { device: 'd-other' } }, ['OTHER_MEASUREMENT']],
  ['a measurement of another audit', { measured: { sequence: 18 } }, ['OTHER_MEASUREMENT']],
  ['a measurement by another node', { measured: { node: 'n2' } }, ['OTHER_MEASUREMENT']],
  [
    'numbers that were not measured',
    { measured: { judgement: { ...judgement, high: 5_399_999 } } },
    ['OTHER_MEASUREMENT'],
  ],
  [
    'a verdict that was not given',
    { measured: { judgement: { ...judgement, verdict: 'fail' } } },
    ['OTHER_MEASUREMENT'],
  ],
  ['a measurement under another policy', { measured: { policyVersion: 2 } }, ['OTHER_POLICY']],
  ['a measurement record of a later version', { measured: { v: 2 } }, ['OTHER_MEASUREMENT']],
  ['a measurement record whose time is no number', { measured: { time: 'noon' } }, ['OTHER_MEASUREMENT']],
  ['a record that is no measurement', { measured: { type: 'voided' } }, ['OTHER_MEASUREMENT']],
  ['an issuance of another certificate', { issued: { der: text('other') } }, ['OTHER_ISSUANCE']],
  ['an issuance for another measurement', { issued: { measurement: 20 } }, ['OTHER_ISSUANCE']],
  ['an issuance for another device', { issued: { device: 'd-other' } }, ['OTHER_ISSUANCE']],
  ['a record that is no issuance', { issued: { type: 'voided' } }, ['OTHER_ISSUANCE']],
  ['another policy version', { bundle: { policyVersion: 4 } }, ['OTHER_POLICY']],
  [
    'a chain of another node',
    { bundle: { chain: [cluster.genesis.members[1]?.issuingCertificate ?? new Uint8Array(0)] } },
    ['RECEIPT_OF_ANOTHER_CERTIFICATE'],
  ],
  ['a record altered after it was logged', { bundle: { issuance: altered() } }, ['NOT_IN_LOG']],
];
const DAY = 86_400;
/** POSIX seconds of the measurement. */
const measuredIn = born + 50;
const clusterTimeAt = (posix: number): object => ({ time: BigInt(posix + 37) * 1_000_000_000n });
const later = measuredIn + 300 * DAY;

/** With the keys of a node and of a TSA a certificate could have any date, if the clocks of other nodes did not bound it. */
export const datedStories: readonly CertificateStory[] = [
  ['dated 300 days ahead', { stamps: { n2: measuredIn - 300 * DAY } }, ['DATE_CONTRADICTED']],
  [
    'dated 300 days ahead, which its own node confirms',
    { stamps: { n1: measuredIn, n2: measuredIn - 300 * DAY } },
    ['DATE_CONTRADICTED'],
  ],
  [
    'of which the clock of one other node is late',
    { stamps: { n2: measuredIn - 300 * DAY, n3: measuredIn } },
    [],
  ],
  ['dated ten minutes ahead, less a second', { stamps: { n2: measuredIn - 599 } }, []],
  ['dated more than ten minutes ahead', { stamps: { n2: measuredIn - 601 } }, ['DATE_CONTRADICTED']],
  ['dated 300 days back', { stamps: { n2: later }, measured: clusterTimeAt(later) }, ['DATE_CONTRADICTED']],
  ['whose receipt is of 300 days later', { stamps: { n2: later }, measured: clusterTimeAt(measuredIn) }, []],
  ['whose record does not say when it was made', { stamps: { n2: later } }, []],
  [
    'made after a false reference had taken cluster time ahead',
    { stamps: { n2: measuredIn + 1 }, measured: clusterTimeAt(later) },
    [],
  ],
  [
    'dated an hour back, by a cluster time that is half a minute ahead of the other nodes',
    { stamps: { n2: measuredIn + 3600 }, measured: clusterTimeAt(measuredIn + 3630) },
    ['DATE_CONTRADICTED'],
  ],
];

function altered(): ReceiptBundle['issuance'] {
  const { issuance } = honest.bundle;
  return { ...issuance, leaf: Uint8Array.from([...issuance.leaf.slice(0, -1), 0]) };
}
