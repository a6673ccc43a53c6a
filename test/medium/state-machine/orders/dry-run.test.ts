/** Tests that the dry run of an order gives the same result as applying the order, and leaves the state unchanged. */

import { readFileSync, readdirSync } from 'node:fs';
import test from 'ava';
import { decodeCommand } from '#state-machine/commands/commands.js';
import type { Order } from '#state-machine/orders/index.js';
import { SUPPORTED_VERSION } from '#state-machine/state.js';
import { equalBytes } from '#base/bytes.js';
import { sha256 } from '#base/crypto.js';
import { taiNs } from '#base/time/types.js';
import { fixture } from '../../../support/evidence/fixtures.js';
import { Cluster, S, bornAt } from '../../../support/state-machine/cluster.js';
import { appoint, personKey } from '../../../support/state-machine/people-story.js';
import { decodeStory, replay } from '../../../support/state-machine/recorded-story.js';

const DAY = 86_400n * S;

function withTwoAdministrators(): Cluster {
  const cluster = new Cluster();
  cluster.order('ada', appoint('bob', 'admin'));
  const approvals = { permits: { signatures: 2, roles: ['admin'] } } as const;
  cluster.order('ada', { command: 'setClusterPolicy', basedOn: 1, change: { audit: {}, approvals } });
  return cluster;
}

const suspension = (from: bigint): Order => ({
  command: 'suspendService',
  scope: { of: 'all', name: '' },
  from: taiNs(from),
  until: null,
  reason: 'power',
});

const check = (
  cluster: Cluster,
  statement: Uint8Array,
  signer: string,
  body: Uint8Array = new Uint8Array(0),
) =>
  cluster.stateMachine.checkOrder({
    statement,
    body,
    signer,
    time: taiNs(cluster.now),
    logSize: cluster.leaves.length,
  });

test('a suspension with too short a notice is refused in a dry run, before anybody is asked to approve it', (t) => {
  const cluster = withTwoAdministrators();
  const inDays = (days: bigint) =>
    check(cluster, cluster.signed('ada', suspension(cluster.now + days * DAY)).statement, 'ada');
  t.like(inDays(6n), { refusal: { reason: 'NOTICE_TOO_SHORT' }, needsApproval: true });
  t.deepEqual(inDays(8n), { refusal: null, needsApproval: true });
  t.deepEqual([cluster.stateMachine.interruptions(), cluster.stateMachine.waitingOrders()], [[], []]);
});

test('a dry run of a waiting order tells anybody when approving it has become too late', (t) => {
  const cluster = withTwoAdministrators();
  const signed = cluster.signed('ada', suspension(cluster.now + 8n * DAY));
  cluster.propose('n1', signed);
  t.is(check(cluster, signed.statement, 'audrey').refusal, null);
  cluster.now += 2n * DAY;
  t.is(check(cluster, signed.statement, 'audrey').refusal?.reason, 'NOTICE_TOO_SHORT');
  const approval = { command: 'approveOrder', waiting: sha256(signed.statement) } as const;
  t.is(check(cluster, cluster.signed('ada', approval).statement, 'ada').refusal?.reason, 'SIGNED_ALREADY');
  t.is(cluster.order('bob', approval, { key: personKey('bob') }).reason, 'NOTICE_TOO_SHORT');
});

/** They concern the signature and the envelope, which do not exist yet in a dry run. */
const ofSubmission = /^(SIGN|ALGORITHM|WRONG_CLUSTER|NONCE|EXPIR|DETAILS_MISMATCH|MALFORMED|NODE_UNKNOWN)/;

test('before every order of the golden histories a dry run changes nothing, and foresees the outcome', (t) => {
  const seen = { accepted: 0, refused: 0 };
  const histories = [5, 6].flatMap((version) =>
    readdirSync(fixture(`formats/version-${version}`)).map((file) => ({ version, file })),
  );
  for (const { version, file } of histories) {
    const story = decodeStory(readFileSync(fixture(`formats/version-${version}/${file}`)));
    const cluster = bornAt(file.includes('.raised') ? 5 : version);
    const submitted: Uint8Array[] = [];
    for (const entry of story.entries) {
      const decoded = entry.isConfiguration ? null : decodeCommand(entry.payload, SUPPORTED_VERSION);
      // A stop that is recorded late was carried out already.
      const command =
        decoded?.ok === true && decoded.envelope.happened === undefined ? decoded.envelope.command : null;
      const isNew =
        command?.kind === 'signed' && !submitted.some((old) => equalBytes(old, command.statement));
      const apply = (): void => replay(cluster, { ...story, entries: [entry] });
      if (!isNew) {
        apply();
        continue;
      }
      submitted.push(command.statement);
      cluster.now = entry.time;
      const before = cluster.stateMachine.snapshot();
      const { refusal, needsApproval } = check(cluster, command.statement, command.signer, command.body);
      // The last approval carries out the waiting order, and is answered with its refusal.
      const approved = submitted.find((old) =>
        Buffer.from(command.statement).includes(Buffer.from(sha256(old))),
      );
      const ofApproved = approved && check(cluster, approved, command.signer).refusal;
      t.true(equalBytes(cluster.stateMachine.snapshot(), before), file);
      apply();
      const reason = cluster.steps.at(-1)?.reason ?? '';
      // The cluster accepts a proposal without checking what it orders.
      if (ofSubmission.test(reason) || needsApproval) continue;
      t.is((refusal ?? (reason === '' ? null : ofApproved))?.reason ?? '', reason, file);
      seen[reason === '' ? 'accepted' : 'refused'] += 1;
    }
  }
  t.true(seen.accepted > 20 && seen.refused > 10, JSON.stringify(seen));
});
