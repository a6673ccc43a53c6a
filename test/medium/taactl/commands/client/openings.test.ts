/** The opening sentences of `client show`, `stop` and `release`, against the real state machine. */

import test, { type ExecutionContext } from 'ava';
import { DAY, MINUTE, NS_PER_MS, taiNs } from '#base/time/types.js';
import { createUnit } from '#lab/rfc3161/unit.js';
import { lastResultsOf } from '#state-machine/audits/device-condition.js';
import { orderedClient, stopOpening } from '../../../../../cmd/taactl/commands/client/openings.js';
import { AuditedDevice } from '../../../../support/evidence/audited-device.js';
import { openingOf } from '../../../../support/taactl/openings.js';
import { taactl, taactlOnScreen } from '../../../../support/taactl/run.js';
import { serveCluster } from '../../../../support/taactl/served-cluster.js';

interface Shown {
  readonly state: string;
  readonly evidenceGap: string;
  readonly serviceEndTaiNs: string;
}

async function scene(t: ExecutionContext) {
  const tsa = new AuditedDevice();
  const { appoint, node } = await serveCluster(t, tsa.keyed);
  const flags = appoint('ann', 'admin');
  const { stateMachine } = tsa.cluster;
  const { admin, log } = node.backend;
  const clients = admin.clients.bind(admin);
  admin.clients = (id) =>
    clients(id).map((view) => ({
      ...view,
      lastAudit: stateMachine.audit(view.device.id, view.device.lastSequence) ?? null,
      lastResults: lastResultsOf(stateMachine, view.device),
      evidenceGap: stateMachine.evidenceGap(view.device.id),
    }));
  log.body = async (hash) => {
    const { salt, body } = await tsa.log().body(hash);
    return { salt, bytes: body };
  };
  const show = async (typed = 'tsa1'): Promise<string> => {
    node.reading = tsa.cluster.now;
    const { opening, json } = await openingOf<Shown>(t, ['client', 'show', typed, ...flags]);
    t.is(opening.includes('May issue'), json.state === 'certified', opening);
    const isInOrder = json.state === 'certified' && json.evidenceGap === '' && json.serviceEndTaiNs === '0';
    t.is(opening === 'tsa1: May issue.', isInOrder, opening);
    return opening;
  };
  return { tsa, node, appoint, flags, show };
}

const registerUnit = (tsa: AuditedDevice): void =>
  tsa.units([createUnit('Unit 1', { notBefore: 0, notAfter: 4e9 }).certificate]);

test.serial(
  'client show opens with the state of the TSA, which never sounds better than its JSON',
  async (t) => {
    const { tsa, show } = await scene(t);
    t.regex(await show(), /^tsa1: Not audited yet/);
    tsa.audit();
    t.is(await show(), 'tsa1: May issue; tokens issued now would not get a Yes.');
    registerUnit(tsa);
    t.is(await show(), 'tsa1: May issue.');
    t.is(await show(tsa.device), 'tsa1: May issue.');
    tsa.wait(10n * MINUTE);
    t.is(await show(), 'tsa1: Silent.');
    tsa.audit(700n * NS_PER_MS);
    t.is(await show(), 'tsa1: Failed.');
    tsa.order({ command: 'stopClient', device: tsa.device, reason: 'repair' });
    t.is(await show(), 'tsa1: Stopped; the TSA has not acknowledged the stop order.');
    tsa.acknowledgeStop();
    t.is(await show(), 'tsa1: Stopped.');
  },
);

test.serial(
  'the list advises client show for a stopped TSA, and client show advises only the release',
  async (t) => {
    const { tsa, flags } = await scene(t);
    tsa.order({ command: 'stopClient', device: tsa.device, reason: 'repair' });
    const advisedBy = async (...words: string[]) => {
      const { out } = await taactl(['client', ...words, ...flags]);
      return out.match(/taactl client \w+/g);
    };
    t.deepEqual(await advisedBy('list'), ['taactl client show', 'taactl client release']);
    t.deepEqual(await advisedBy('show', 'tsa1'), ['taactl client release']);
  },
);

test.serial('client show opens with the ordered end of a TSA that may still issue', async (t) => {
  const { tsa, show } = await scene(t);
  registerUnit(tsa);
  tsa.audit();
  const scope = { of: 'device', name: tsa.device } as const;
  tsa.order({
    command: 'terminateService',
    scope,
    from: taiNs(tsa.cluster.now + 400n * DAY),
    reason: 'ended',
  });
  t.regex(await show(), /^tsa1: May issue; its service ends on \d{4}-\d\d-\d\d\.$/);
});

test.serial(
  'client show says that it does not know, if the node that answers may have missed a lease',
  async (t) => {
    const { tsa, node, show } = await scene(t);
    registerUnit(tsa);
    tsa.audit();
    tsa.wait(10n * MINUTE);
    const status = node.backend.admin.status();
    const nodes = ['n1', 'n2', 'n3'].flatMap((name) => status.nodes.map((one) => ({ ...one, node: name })));
    node.backend.admin.status = () => ({ ...status, role: 'RAFT_ROLE_FOLLOWER', leader: '', nodes });
    t.is(await show(), 'tsa1: Not known.');
  },
);

test.serial(
  'a stop and a release open with a sentence only on a terminal, and only once they have taken effect',
  async (t) => {
    const { tsa, appoint, flags } = await scene(t);
    const order = (word: string, ...more: string[]) => [
      'client',
      word,
      'tsa1',
      '--reason',
      'repair',
      ...more,
      ...flags,
    ];
    t.notRegex((await taactlOnScreen(order('stop', '--dry-run'))).out, /is ordered to stop/);
    t.regex(
      (await taactlOnScreen(order('stop'))).out,
      /^tsa1 is ordered to stop, and must not issue until it is released\.\n\ncommand +stopClient\n/,
    );
    t.regex(
      (await taactlOnScreen(order('release'))).out,
      /^tsa1 is released, and must pass an audit before it issues again\.\n\ncommand +releaseClient\n/,
    );
    t.regex((await taactl(order('stop'))).out, /^command +stopClient\n/);

    appoint('bob', 'admin');
    const approvals = { permits: { signatures: 2, roles: ['admin'] } } as const;
    tsa.order({ command: 'setClusterPolicy', basedOn: 1, change: { audit: {}, approvals } });
    const waiting = await taactlOnScreen(order('release'));
    t.is(waiting.code, 7);
    t.regex(waiting.out, /^command +releaseClient\n/);
  },
);

test('the stop of a TSA without interlock does not sound as if the TSA had stopped', (t) => {
  const client = { identity: 'taa://taa.example.jp/client/appliance-1', tokenAudit: {} };
  t.is(
    stopOpening(orderedClient('d-1', client as Parameters<typeof orderedClient>[1])),
    'appliance-1 is ordered to stop, but goes on issuing until its owner stops it.',
  );
  t.regex(stopOpening(orderedClient('d-1', undefined)), /^d-1 is ordered to stop, and must not issue/);
});
