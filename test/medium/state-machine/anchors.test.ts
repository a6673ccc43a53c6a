/** Tests anchors (outside time-stamps on checkpoints): which ones the state machine records or refuses, and what an auditor concludes from them. */

import test from 'ava';
import { SUPPORTED_VERSION } from '#state-machine/state.js';
import { readAnchorRecord, surveyAnchors } from '#operations/auditor/anchors.js';
import { anchorRequest } from '#state-machine/anchors.js';
import { bytesOf, concat } from '#base/bytes.js';
import { sha256 } from '#base/crypto.js';
import { answerTimeStampRequest } from '#lab/rfc3161/responder.js';
import { createUnit } from '#lab/rfc3161/unit.js';
import { DAY, MINUTE, NS_PER_S } from '#base/time/types.js';
import { recordOf } from '#evidence/log/audit-records.js';
import { leafHash } from '#evidence/log/merkle.js';
import { encodeTimeStampRequest } from '#evidence/token/request.js';
import { keyedCluster } from '../../support/state-machine/keyed-cluster.js';
import { TokenAuditedDevice } from '../../support/state-machine/token-device.js';
import { Story } from '../../support/reporting/compliance/story.js';
import { memoryLog } from '../../support/operations/memory-log.js';

const service = 'https://outside.example/';
const outside = createUnit('Outside', { notBefore: 1_700_000_000, notAfter: 2_100_000_000 });

type Leaves = readonly Uint8Array[];
const splitOf = (leaves: Leaves): number => 2 ** Math.ceil(Math.log2(leaves.length) - 1);

function rootOf(leaves: Leaves): Uint8Array {
  if (leaves.length === 1) return leafHash(leaves[0] as Uint8Array);
  const at = splitOf(leaves);
  return sha256(concat([Uint8Array.of(1), rootOf(leaves.slice(0, at)), rootOf(leaves.slice(at))]));
}

function pathOf(index: number, leaves: Leaves): Leaves {
  if (leaves.length === 1) return [];
  const left = leaves.slice(0, splitOf(leaves));
  const right = leaves.slice(splitOf(leaves));
  return index < left.length
    ? [...pathOf(index, left), rootOf(right)]
    : [...pathOf(index - left.length, right), rootOf(left)];
}

function survey(leaves: Leaves, roots = [outside.root]) {
  const log = memoryLog(leaves, {
    inclusionProof: (index, size) =>
      Promise.resolve({ leaf: leaves[index] as Uint8Array, path: pathOf(index, leaves.slice(0, size)) }),
  });
  const anchors = leaves.flatMap((leaf, index) => readAnchorRecord(index, leaf)?.leaf ?? []);
  return surveyAnchors(log, { size: leaves.length, root: rootOf(leaves) }, anchors, roots);
}

function anchoredCluster(version = SUPPORTED_VERSION) {
  const { keyed, cluster, unit: audited } = new TokenAuditedDevice(keyedCluster(version));
  keyed.order({ command: 'setClusterPolicy', basedOn: 1, change: { audit: {}, anchors: [service] } });
  const respond = (note: Uint8Array, unit = outside, ahead = 0n) =>
    answerTimeStampRequest(
      encodeTimeStampRequest(anchorRequest(note)),
      unit,
      cluster.now + ahead - 37n * NS_PER_S,
    );
  /** Lets time pass, and proposes what `answer` makes of the newest checkpoint. */
  const attempt = (after: bigint, answer: (note: Uint8Array) => Uint8Array = respond, url = service) => {
    cluster.now += after;
    const size = cluster.leaves.length;
    const signers = keyed.genesis.members.map(({ id }) => id);
    const policy = cluster.stateMachine.checkpointPolicy(size);
    const checkpoint = keyed.fixture.note(policy, size, rootOf(cluster.leaves), signers);
    const step = cluster.propose('n1', {
      kind: 'anchor',
      service: url,
      checkpoint,
      response: answer(checkpoint),
    });
    const record = cluster.leaves.length > size ? recordOf(cluster.leaves.at(-1) as Uint8Array) : null;
    return step.accepted ? (record?.get('failure') ?? record?.get('type') ?? null) : step.reason;
  };
  return { cluster, audited, respond, attempt };
}

test('a valid token is recorded once, and only for a service of the policy', (t) => {
  const { attempt, respond } = anchoredCluster();
  t.is(attempt(0n, respond, 'https://other.example/'), 'POLICY_CHANGED');
  t.is(attempt(0n), 'anchor');
  t.is(attempt(MINUTE), null);
  t.is(attempt(DAY), 'anchor');
});

test('another imprint, an expired certificate, a broken signature, garbage and an audited TSA are refused on record', (t) => {
  const { attempt, respond, audited } = anchoredCluster();
  const expired = createUnit('Expired', { notBefore: 1_500_000_000, notAfter: 1_600_000_000 });
  const broken = (note: Uint8Array) =>
    respond(note).map((byte, at, all) => (at === all.length - 1 ? byte ^ 1 : byte));
  t.is(
    attempt(DAY, () => respond(bytesOf('other'))),
    'WRONG_IMPRINT',
  );
  t.is(
    attempt(DAY, (note) => respond(note, expired)),
    'CERTIFICATE_NOT_VALID',
  );
  t.is(attempt(DAY, broken), 'WRONG_SIGNATURE');
  t.is(
    attempt(DAY, () => bytesOf('<html>')),
    'TSA_BAD_RESPONSE',
  );
  t.is(
    attempt(DAY, (note) => respond(note, audited)),
    'AUDITED_HERE',
  );
});

test('an anchor that is dated in the future is refused from version 8 on, and never turns row T4 green', async (t) => {
  const outcomes = [
    [7, 'anchor', /amber: .* in the future/],
    [8, 'DATED_AHEAD', /amber: .* no checkpoint within two days/],
  ] as const;
  for (const [version, outcome, finding] of outcomes) {
    const { attempt, respond, cluster } = anchoredCluster(version);
    const story = Object.assign(new Story(version, false), { cluster });
    t.is(
      attempt(0n, (note) => respond(note, outside, 400n * DAY)),
      outcome,
    );
    t.regex(await story.faults('T4'), finding);
    t.is(
      attempt(DAY, (note) => respond(note, outside, 59n * MINUTE)),
      'anchor',
    );
    t.notRegex(await story.faults('T4'), /outside\.example/);
  }
});

test('the state keeps the time of the last token through failed attempts', (t) => {
  const { attempt, cluster } = anchoredCluster();
  const lastOf = () =>
    cluster.stateMachine
      .anchorServices()
      .map(({ since, attempted, isFailing }) => [attempted - since >= DAY, isFailing]);
  attempt(0n);
  attempt(DAY + MINUTE, () => bytesOf('down'));
  t.deepEqual(lastOf(), [[true, true]]);
  t.is(attempt(MINUTE), 'anchor');
  t.deepEqual(lastOf(), [[false, false]]);
});

test('the auditor names the earliest anchor of each leaf, and flags one that is more than two days late', async (t) => {
  const { attempt, cluster } = anchoredCluster();
  const start = cluster.leaves.length;
  for (const days of [0n, 1n, 3n, 1n, 1n, 1n, 1n, 1n]) attempt(days * DAY);
  const { coverage, unverified, contradicted } = await survey(cluster.leaves);
  t.deepEqual([unverified, contradicted], [[], []]);
  t.deepEqual(
    coverage.map(({ isLate }) => isLate),
    [false, false, true, false, false, false, false, false],
  );
  t.like(coverage[0], { first: 0, anchor: { leaf: start, signer: 'Outside' } });
  t.is(coverage[1]?.first, start);
});

test('anchors count only under the given roots, and contradict a log that was rewritten', async (t) => {
  const { attempt, cluster, audited } = anchoredCluster();
  attempt(0n);
  const foreign = await survey(cluster.leaves, [audited.root]);
  t.deepEqual([foreign.coverage.length, foreign.unverified.length], [0, 1]);
  const rewritten = await survey(cluster.leaves.with(1, bytesOf('rewritten')));
  t.deepEqual([rewritten.coverage.length, rewritten.contradicted.length], [0, 1]);
});
