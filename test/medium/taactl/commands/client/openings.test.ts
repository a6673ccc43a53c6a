/** Tests the summary sentences that `taactl client show`, `stop` and `release` print first, against the real state machine. */

import test, { type ExecutionContext } from 'ava';
import { DAY, MINUTE, NS_PER_MS, taiNs } from '#base/time/types.js';
import { OPEN_END } from '#evidence/doubts/doubt.js';
import { createUnit } from '#lab/rfc3161/unit.js';
import { lastResultsOf } from '#state-machine/audits/device-condition.js';
import {
  releaseOpening,
  stopOpening,
  type OrderedClient,
} from '../../../../../cmd/taactl/commands/client/openings.js';
import { AuditedDevice } from '../../../../support/evidence/audited-device.js';
import { openingOf } from '../../../../support/taactl/openings.js';
import { taactl, taactlOnScreen } from '../../../../support/taactl/run.js';
import { serveCluster } from '../../../../support/taactl/served-cluster.js';

interface Shown {
  readonly state: string;
  readonly evidenceGap: string;
  readonly serviceEndTaiNs: string;
  readonly doubtsWithoutEnd: readonly string[];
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
    const isInOrder =
      json.state === 'certified' &&
      json.evidenceGap === '' &&
      json.serviceEndTaiNs === '0' &&
      json.doubtsWithoutEnd.length === 0;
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
    t.regex(await show(), /^tsa1: Failed/);
    tsa.order({ command: 'stopClient', device: tsa.device, reason: 'repair' });
    t.regex(await show(), /^tsa1: Stopped; the TSA has not acknowledged the stop order/);
    tsa.acknowledgeStop();
    t.is(await show(), 'tsa1: Stopped; a doubt without an end applies to its new tokens.');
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
  'a stop and a release open with a sentence only on a terminal, and say whether they have taken effect',
  async (t) => {
    const { tsa, appoint, flags, show } = await scene(t);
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
    t.regex(
      waiting.out,
      /^tsa1 is still stopped: its release waits for approval\.\n\ncommand +releaseClient\n/,
    );
    t.regex(await show(), /^tsa1: Stopped; its release awaits approval/);
  },
);

test.serial(
  'while no clock serves time, no command says that a TSA may issue, or may not, or tells an age',
  async (t) => {
    const { tsa, node, flags, show } = await scene(t);
    registerUnit(tsa);
    tsa.audit();
    const clock = node.backend.admin.clock();
    node.backend.admin.clock = () => ({ ...clock, state: 'CLOCK_STATE_ACQUIRING' });
    const ask = (...words: string[]) => taactl([...words, ...flags]);
    t.is(await show(), 'tsa1: Not known; no node that answers serves time.');
    t.like((await ask('client', 'list', '-o', 'json')).json(), {
      clients: [{ state: 'outdated', lastAuditAgeSeconds: null }],
    });
    const { out } = await ask('client', 'list');
    t.regex(out, /^tsa1 .*not known .*not known .*taactl clock status/ms);
    t.notRegex(out, / ago|network/);
    t.regex((await ask('status')).out, /^TSAs +not known while no clock serves time$/m);
    t.regex((await ask('doctor')).out, /^tsas +not checked .*leasesUntimed/ms);

    tsa.audit(700n * NS_PER_MS);
    t.regex(await show(), /^tsa1: Failed/);
    t.regex((await ask('client', 'show', 'tsa1')).out, /^audited +not known$/m);
    tsa.order({ command: 'stopClient', device: tsa.device, reason: 'repair' });
    t.regex(await show(), /^tsa1: Stopped/);
  },
);

test.serial('client show names a doubt about the TSA for as long as the doubt has no end', async (t) => {
  const { tsa, flags, show } = await scene(t);
  registerUnit(tsa);
  tsa.audit();
  const since = taiNs(tsa.cluster.now);
  tsa.order({ command: 'addDoubt', device: tsa.device, since, until: OPEN_END, reason: 'drifts' });
  const [{ id } = { id: 0 }] = tsa.cluster.stateMachine.doubts().doubts;
  t.is(await show(), 'tsa1: May issue; a doubt without an end applies to its new tokens.');
  for (const words of [['show', 'tsa1'], ['list']])
    t.regex(
      (await taactl(['client', ...words, ...flags])).out,
      new RegExp(`tsa1 may get the answer In doubt.*\n +doubt ${id}: `),
    );
  tsa.order({ command: 'correctDoubt', doubt: id, since, until: since, reason: 'repaired' });
  t.is(await show(), 'tsa1: May issue.');
});

test.serial('client show does not advise client show for a TSA without a unit', async (t) => {
  const { tsa, node, flags } = await scene(t);
  tsa.audit();
  node.reading = tsa.cluster.now;
  const { out } = await taactl(['client', 'show', 'tsa1', ...flags]);
  t.deepEqual(out.match(/taactl client [\w-]+/g), ['taactl client add-unit']);
});

test.serial(
  'during an interruption, a release says that the TSA stays stopped, and is advised no more',
  async (t) => {
    const { tsa, flags, show } = await scene(t);
    tsa.order({ command: 'stopClient', device: tsa.device, reason: 'repair' });
    const scope = { of: 'all', name: '' } as const;
    tsa.order({ command: 'suspendService', scope, from: null, until: null, reason: 'fire' });
    const released = await taactlOnScreen(['client', 'release', 'tsa1', '--reason', 'repaired', ...flags]);
    t.regex(released.out, /^tsa1 is released, but stays stopped while its service is interrupted\.\n/);
    t.regex(await show(), /^tsa1: Stopped; its service is interrupted/);
    const { out } = await taactl(['client', 'show', 'tsa1', ...flags]);
    t.deepEqual(out.match(/taactl \w+ \w+/g), ['taactl service list', 'taactl service resume']);
  },
);

const ordered = (fields: object, isWaiting = false): OrderedClient => ({
  typed: 'd-1',
  client: { identity: 'taa://taa.example.jp/client/tsa-1', ...fields } as OrderedClient['client'],
  isWaiting,
});

test('a stop does not sound as if the TSA had stopped, if it has no interlock or the order waits', (t) => {
  t.is(
    stopOpening(ordered({ tokenAudit: {} })),
    'tsa-1 is ordered to stop, but goes on issuing until its owner stops it.',
  );
  t.regex(stopOpening(ordered({}, true)), /^tsa-1 is not stopped yet/);
  t.regex(stopOpening({ ...ordered({}), client: undefined }), /^d-1 is ordered to stop, and must not issue/);
});

test('a release promises issuing after an audit only to a TSA that an audit would let issue', (t) => {
  t.regex(releaseOpening(ordered({ retired: true })), /stays retired/);
  t.regex(releaseOpening(ordered({ tokenAudit: {} })), /has no interlock/);
  t.is(releaseOpening(ordered({ policy: { leaseNs: 0n } })), 'tsa-1 is released, and is audited again.');
});
