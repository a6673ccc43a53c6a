/** Tests the banner on every console page during an outage of the TAA: staff see the cause, and a subscriber sees that the fault is the TAA's. */

import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test, { type ExecutionContext } from 'ava';
import { assess } from '#console/routes/assessment.js';
import { clockOutageOf } from '#console/routes/clock-state.js';
import { clocks } from '#console/view/clocks/api.js';
import { clocksView } from '#console/view/clocks/page.js';
import { textOf } from '#console/view/html.js';
import type { Language } from '#console/view/language.js';
import { currentOutage, outageBanner } from '#console/view/outage.js';
import { oneRecord, proofOf } from '#console/view/log/api.js';
import { overview } from '#console/view/overview/api.js';
import { overviewView } from '#console/view/overview/page.js';
import * as tsas from '#console/view/tsas/api.js';
import { deviceStatus } from '#console/view/tsas/device.js';
import { evidence } from '#console/view/tsas/evidence-api.js';
import { listView } from '#console/view/tsas/list.js';
import type { Role } from '#evidence/identity.js';
import { readMeasurementRecord } from '#evidence/log/audit-records.js';
import { surveyOf } from '#operations/cluster-client/survey.js';
import { encodePem } from '#platform/pki/pem.js';
import type { GetClockResponse } from '#platform/wire/gen/taa/v1/GetClockResponse.js';
import { RpcError } from '#platform/wire/rpc-error.js';
import { names, seen, silent } from '../../support/console/surveyed.js';
import { consoleOf, nodeOf, refusalOf } from '../../support/console/world.js';
import { directoryFor } from '../../support/directory-for.js';
import { cluster, type FakeNode, type TestServers } from '../../support/rpc/fake-node.js';
import { TwoSubscribers } from '../../support/rpc/two-subscribers.js';
import { MS, S } from '../../support/state-machine/cluster.js';
import { taactl } from '../../support/taactl/run.js';

const JUMPED = {
  state: 'CLOCK_STATE_ACQUIRING',
  referenceJumpNs: '200000000',
  toSynchronisationNs: '-1',
} as const;
const STARTING = { state: 'CLOCK_STATE_ACQUIRING', toSynchronisationNs: '40000000000' } as const;
const UNHEARD = {
  ...STARTING,
  state: 'CLOCK_STATE_OUT_OF_TOLERANCE',
  sources: [{ role: 'reference', reach: 0, unanswered: '9' }],
} as const satisfies GetClockResponse;

const outageOf = (...all: readonly GetClockResponse[]) =>
  clockOutageOf(
    surveyOf(
      names.map((name, i) => seen(name, {}, all[i])),
      [],
    ),
  );

test('an outage of the clocks names each cause, and tells the clocks that wait from those that return', (t) => {
  t.deepEqual(outageOf(JUMPED, UNHEARD, JUMPED), {
    causes: [
      { cause: 'referenceJumped', nodes: ['fukuoka', 'tokyo'] },
      { cause: 'referenceSilent', nodes: ['osaka'] },
    ],
    waiting: ['fukuoka', 'tokyo'],
    returning: { nodes: ['osaka'], inS: 40 },
  });
  const justStarted = { ...STARTING, sources: [{ role: 'reference', reach: 0 }] };
  t.like(outageOf(justStarted, STARTING, STARTING), { causes: [], waiting: [] });
  t.is(outageOf(JUMPED, JUMPED, {}), null);
});

test('the time until the clocks return is that of the slowest', (t) => {
  const slow = { ...STARTING, toSynchronisationNs: '300000000000' };
  t.is(outageOf(STARTING, slow, STARTING)?.returning?.inS, 300);
});

const OLD = { logSize: 1, ageSeconds: 60, isWorthRetrying: false };

const faults = {
  'a false reference': ({ backend: { admin } }: FakeNode): void => {
    const clock = admin.clock();
    admin.clock = () => ({ ...clock, ...JUMPED, sourceName: 'laboratory, not UTC(NICT)' });
  },
  'a lost majority': (node: FakeNode): void => {
    node.freshness = () => Promise.resolve(OLD);
  },
  'a missing checkpoint': (node: FakeNode): void => {
    node.freshness = (needsCheckpoint) => Promise.resolve(needsCheckpoint ? OLD : 'current');
  },
};

/** The TSA's only audit was ten minutes ago. @param offset of the TSA's clock at that audit */
async function consoleIn(t: ExecutionContext, fault: keyof typeof faults | null, role: Role, offset = 0n) {
  const world = new TwoSubscribers();
  world.audit(offset);
  world.wait(600n * S);
  const servers = await nodeOf(t, world);
  if (fault !== null) faults[fault](servers.node);
  return { ...(await consoleOf(t, world, servers, role)), world, servers, node: servers.node };
}

function clientListOfSubscriber(
  t: ExecutionContext,
  { person }: TwoSubscribers,
  { servers, node }: TestServers,
) {
  const { admin } = node.backend;
  const status = admin.status();
  // Only a laboratory accepts a key that is not encrypted.
  admin.status = () => ({ ...status, laboratory: true });
  const directory = directoryFor(t);
  const file = (name: string, contents: string | Uint8Array): string => {
    writeFileSync(join(directory, name), contents, { mode: 0o600 });
    return join(directory, name);
  };
  return taactl([
    ...['client', 'list', '--endpoints', `n1=127.0.0.1:${servers.ports.clients}`],
    ...['--ca', file('ca.crt', encodePem('CERTIFICATE', cluster.rootDer))],
    ...['--cert', file('own.crt', person.chain.map((der) => encodePem('CERTIFICATE', der)).join(''))],
    ...['--key', file('own.key', person.key)],
  ]);
}

const listText = (all: readonly tsas.ShownDevice[]): string =>
  textOf(listView(all, { text: '', state: '', page: 0 }, () => 0, 'en'));

/** The text with which every page opens; empty while the service runs. */
async function openingOf(
  { ask }: Pick<Awaited<ReturnType<typeof consoleOf>>, 'ask'>,
  language: Language = 'en',
  page = 'log',
): Promise<string> {
  const outage = await ask(currentOutage, {});
  return outage === null ? '' : textOf(outageBanner(outage, page, language));
}

test.serial(
  'after a false reference, staff read first why, and that the clock waits for a person',
  async (t) => {
    const { ask } = await consoleIn(t, 'a false reference', 'auditor');
    const why = 'Cause: the reference has jumped (n1).The clock of n1 waits for a person.';
    t.true((await openingOf({ ask })).endsWith(`vouch for the time.${why}The Overview says what to do.`));
    t.true((await openingOf({ ask }, 'en', 'overview')).endsWith(why));
    t.regex(await openingOf({ ask }, 'ja'), /原因：基準時刻源の時刻が飛びました/);
    const shown = await ask(clocks, {});
    const page = (language: 'en' | 'ja'): string => textOf(clocksView(shown, '', null, () => 0, language));
    t.regex(page('en'), /n1Waits for a person/);
    t.regex(page('ja'), /担当者の対応待ち.*実験環境/);
    t.notRegex(page('ja'), /laboratory/);
  },
);

const NO_SERVICE = /The TAA is out of service.*The fault is the TAA’s/;

for (const fault of Object.keys(faults) as (keyof typeof faults)[])
  test.serial(`after ${fault}, a subscriber reads first that the fault is the TAA's`, async (t) => {
    const { ask, world } = await consoleIn(t, fault, 'subscriber');
    const shown = await ask(overview, {});
    t.like(shown, { verdict: 'ownNoService', concerns: [] });
    t.regex(textOf(overviewView(shown, 'en')), /The TAA is out of service/);
    t.deepEqual(await ask(currentOutage, {}), { verdict: 'ownNoService', clocks: null });
    t.regex(await openingOf({ ask }), NO_SERVICE);
    const ofTsa = textOf(deviceStatus(await ask(tsas.device, { device: world.device }), 'en', true));
    t.notRegex(ofTsa, /Silent|Its owner checks|Check the network/);
  });

for (const fault of Object.keys(faults) as (keyof typeof faults)[])
  test.serial(`after ${fault}, a subscriber's lists name the outage, and call no TSA silent`, async (t) => {
    const { ask, world, servers } = await consoleIn(t, fault, 'subscriber');
    const { err, out, code } = await clientListOfSubscriber(t, world, servers);
    t.is(code, 0);
    t.regex(err, NO_SERVICE);
    for (const list of [listText(await ask(tsas.devices, {})), err + out])
      t.notRegex(list, /silent|Its owner checks/i);
  });

test.serial('in an outage, a subscriber is not sent to a command that is only for staff', async (t) => {
  const { world, servers } = await consoleIn(t, 'a lost majority', 'subscriber');
  const { err, out } = await clientListOfSubscriber(t, world, servers);
  t.regex(err, /this may be out of date/);
  t.notRegex(err + out, /taactl (status|doctor)/);
});

test.serial('an outage does not hide from a subscriber that the TSA has failed its audit', async (t) => {
  const { ask, world } = await consoleIn(t, 'a lost majority', 'subscriber', 700n * MS);
  t.like(await ask(overview, {}), { verdict: 'ownNoService', concerns: [{ state: 'failed' }] });
  const ofTsa = textOf(deviceStatus(await ask(tsas.device, { device: world.device }), 'en', true));
  t.regex(ofTsa, /The clock is outside the limit/);
});

test.serial("staff get no subscriber's banner in place of the advice about the clocks", async (t) => {
  const { ask, world } = await consoleIn(t, 'a false reference', 'auditor');
  t.false((await ask(tsas.device, { device: world.device })).isWithoutService);
});

test.serial("a subscriber's page of the clocks gives no cause", async (t) => {
  const { ask } = await consoleIn(t, 'a false reference', 'subscriber');
  const page = textOf(clocksView(await ask(clocks, {}), '', null, () => 0, 'en'));
  t.notRegex(page, /jumped|for a person|by itself,/);
});

test.serial('a silent TSA of a sound TAA is still its owner’s affair', async (t) => {
  const { ask, world, servers } = await consoleIn(t, null, 'subscriber');
  const { err, out } = await clientListOfSubscriber(t, world, servers);
  for (const list of [listText(await ask(tsas.devices, {})), err + out]) {
    t.notRegex(list, NO_SERVICE);
    t.regex(list, /silent/i);
  }
  t.like(await ask(overview, {}), { verdict: 'ownAttention', concerns: [{ state: 'silent' }] });
  t.false((await ask(tsas.device, { device: world.device })).isWithoutService);
  t.is(await ask(currentOutage, {}), null);
});

function changeStatus(
  { backend: { admin } }: FakeNode,
  changes: Partial<ReturnType<typeof admin.status>>,
): void {
  const status = admin.status();
  admin.status = () => ({ ...status, ...changes });
}

for (const role of ['admin', 'operator', 'security-officer', 'auditor'] as const)
  test.serial(`the role ${role} learns of a lost majority without waiting for a current read`, async (t) => {
    const { ask, node } = await consoleIn(t, null, role);
    t.is(await ask(currentOutage, {}), null);
    changeStatus(node, { leader: '', role: 'RAFT_ROLE_FOLLOWER' });
    let currentReads = 0;
    node.freshness = () => {
      currentReads += 1;
      return Promise.resolve(OLD);
    };
    t.deepEqual(await ask(currentOutage, {}), { verdict: 'noMajority', clocks: null });
    t.is(currentReads, 0);
  });

test.serial('an interruption by order is not called an impairment', async (t) => {
  const { ask, node, world } = await consoleIn(t, null, 'auditor');
  changeStatus(node, { impairments: ['SERVICE_SUSPENDED'] });
  t.like(await ask(currentOutage, {}), { verdict: 'impaired' });
  const scope = { of: 'all', name: '' } as const;
  world.order({ command: 'suspendService', scope, from: null, until: null, reason: 'fire' });
  node.backend.admin.interruptions = () => world.cluster.stateMachine.interruptions();
  t.like(await ask(currentOutage, {}), { verdict: 'interrupted' });
});

for (const role of ['auditor', 'subscriber'] as const) {
  test.serial(`if no node answers, the role ${role} reads that the state is not known`, async (t) => {
    const { ask, servers } = await consoleIn(t, null, role);
    await servers.servers.close(0);
    t.deepEqual(await ask(currentOutage, {}), { verdict: 'noAnswer', clocks: null });
  });

  test.serial(`the Overview of the role ${role} names a leap second while it passes`, async (t) => {
    const { ask, node } = await consoleIn(t, null, role);
    const said = async (language: Language) => textOf(overviewView(await ask(overview, {}), language));
    t.notRegex(await said('en'), /leap second/);
    const { admin } = node.backend;
    const clock = admin.clock();
    admin.clock = () => ({ ...clock, leap: 'LEAP_STATE_IN_PROGRESS' });
    t.regex(await said('en'), /A leap second is passing/);
    t.regex(await said('ja'), /うるう秒を実施しています/);
    t.is(await ask(currentOutage, {}), null);
  });
}

test('a subscriber is told of a silent node only while the other nodes serve', (t) => {
  const survey = surveyOf([seen('fukuoka'), seen('osaka')], [silent('tokyo')]);
  const concernsIf = (isWithoutService: boolean) =>
    assess(survey, [], { matters: [], onlyDoubts: true, isWithoutService }).concerns;
  t.deepEqual(concernsIf(false), [{ kind: 'silent', node: 'tokyo' }]);
  t.deepEqual(concernsIf(true), []);
});

for (const role of ['auditor', 'subscriber'] as const)
  for (const [fault, unpublished] of [
    ['a false reference', 'noTime'],
    ['a missing checkpoint', 'other'],
  ] as const)
    test.serial(`after ${fault}, the role ${role} sees a new record, and why it has no proof`, async (t) => {
      const { ask, world, node } = await consoleIn(t, fault, role);
      const { log } = node.backend;
      const inclusionProof = log.inclusionProof.bind(log);
      const leaf = world.cluster.leaves.findLastIndex((one) => readMeasurementRecord(one) !== null);
      const published = { ...(await log.checkpoint(0, new AbortController().signal)), size: leaf };
      const notYet = (): Promise<never> => Promise.reject(new RpcError('NOT_YET_PUBLISHED'));
      Object.assign(log, {
        checkpoint: (minSize: number) => (minSize > leaf ? notYet() : Promise.resolve(published)),
        inclusionProof: (index: number, size: number) =>
          size === 0 ? notYet() : inclusionProof(index, size),
      });
      t.is((await ask(oneRecord, { leaf })).type, 'measurement');
      t.deepEqual(await ask(proofOf, { leaf }), { unpublished });
      published.size += 1;
      t.true('checkpoint' in (await ask(proofOf, { leaf })));
    });

for (const role of ['auditor', 'subscriber'] as const)
  test.serial(
    `evidence that needs an unpublished record is refused at once for the role ${role}`,
    async (t) => {
      const { ask, world, node } = await consoleIn(t, 'a missing checkpoint', role);
      const { log } = node.backend;
      const published = { ...(await log.checkpoint(0, new AbortController().signal)), size: 1 };
      // A real node would wait until the caller gives up.
      const checkpoint = (minSize: number) =>
        minSize > 1 ? Promise.reject(new RpcError('DEADLINE_EXCEEDED')) : Promise.resolve(published);
      Object.assign(log, { checkpoint });
      const { now } = await ask(tsas.device, { device: world.device });
      t.is(await refusalOf(ask(evidence, { device: world.device, at: now })), 'unpublished NOT_PUBLISHED');
    },
  );
