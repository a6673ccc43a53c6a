/** Tests how the console and taactl show stolen keys, incidents and a clock jump to staff and to a subscriber. The log is real. */

import test, { type ExecutionContext } from 'ava';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { SUPPORTED_VERSION } from '#state-machine/state.js';
import { concernKinds, concerns } from '#state-machine/concerns/table.js';
import { nodeVerifier } from '#base/crypto.js';
import { parseCertificate } from '#base/x509.js';
import { listClients, deviceOf } from '#operations/cluster-client/devices.js';
import { label } from '#console/routes/instants.js';
import { survey } from '#operations/cluster-client/survey.js';
import { clockHistory } from '#console/view/clocks/api.js';
import { textOf } from '#console/view/html.js';
import { languages, type Language } from '#console/view/language.js';
import { overview } from '#console/view/overview/api.js';
import { overviewView } from '#console/view/overview/page.js';
import { openEntries } from '#console/view/register/api.js';
import { entryTable, redExplanation } from '#console/view/register/page.js';
import { listNotices, reportDay, reportFile } from '#console/view/reports/api.js';
import { deviceHistory } from '#console/view/tsas/api.js';
import { auditTable } from '#console/view/tsas/device.js';
import type { Visit } from '#console/view/visit.js';
import { DAY } from '#console/view/window.js';
import { Connection } from '#operations/cluster-client/connection.js';
import { encodePem } from '#platform/pki/pem.js';
import { deriveReport } from '#reporting/reports/derive.js';
import { scannedLog } from '#reporting/reports/scan.js';
import { parseMonth } from '#base/time/month.js';
import { taiNs } from '#base/time/types.js';
import { MAX_CLOCK_DOUBTS_EACH } from '#evidence/doubts/caps.js';
import { verifyReport } from '#evidence/report-receipt.js';
import { RpcError } from '#platform/wire/rpc-error.js';
import { proposedDoubtsText } from '#platform/wire/doubts.js';
import { S, MS } from '../../support/state-machine/cluster.js';
import { directoryFor } from '../../support/directory-for.js';
import { cluster as pki, clusterId, type TestServers } from '../../support/rpc/fake-node.js';
import { MONTH, TwoSubscribers } from '../../support/rpc/two-subscribers.js';
import { taactl } from '../../support/taactl/run.js';
import { consoleOf, contradiction, nodeOf, wholeOverview } from '../../support/console/world.js';
import { answerTimeStampRequest } from '#lab/rfc3161/responder.js';
import { TokenAuditedDevice } from '../../support/state-machine/token-device.js';

/** The reading of a node's clock now. */
function clockOf(world: TwoSubscribers) {
  const now = taiNs(world.cluster.now);
  return {
    earliest: now,
    best: now,
    latest: now,
    epoch: 2,
    samples: 1,
    rhoPpb: 15_000,
    taiMinusUtc: 37,
    leap: 'none',
    unmonitored: true,
    peers: 'agree',
  } as const;
}

/** Four passed audits, a minute apart. @returns with the time between the second and the third */
function audited(version = SUPPORTED_VERSION) {
  const world = new TwoSubscribers(version);
  const times = [1, 2, 3, 4].map(() => {
    world.wait(60n * S);
    return world.audit();
  });
  world.wait(S);
  return { world, between: taiNs((times[1] ?? 0n) + 30n * S) };
}

/** The key of the device's time-stamping unit is reported as stolen. The device itself goes on working. */
function withStolenUnit(version = SUPPORTED_VERSION): TwoSubscribers {
  const { world, between } = audited(version);
  const [unit = new Uint8Array(0)] = pki.material('client', 'unit').chain;
  world.units([unit]);
  const { spki } = parseCertificate(unit);
  const uses = version < 7 ? {} : { uses: { units: [world.device], node: null, retired: null } };
  world.order({ command: 'compromiseKey', spki, since: between, reason: 'the safe was open', ...uses });
  return world;
}

const overviewOf = async (
  t: ExecutionContext,
  world: TwoSubscribers,
  role: 'admin' | 'subscriber',
  node?: TestServers,
) => {
  const { ask } = await consoleOf(t, world, node ?? (await nodeOf(t, world)), role);
  const shown = role === 'subscriber' ? await ask(overview, {}) : await wholeOverview({ ask });
  return { ...shown, said: (language: Language = 'en') => textOf(overviewView(shown, language)) };
};

/** taactl as an auditor of that node. */
function commandLine(t: ExecutionContext, { servers, node }: TestServers) {
  // Only a laboratory takes a key without a passphrase.
  const status = node.backend.admin.status();
  node.backend.admin.status = () => ({ ...status, laboratory: true });
  const directory = directoryFor(t, 'console-trouble-');
  const file = (name: string, contents: string | Uint8Array): string => {
    writeFileSync(join(directory, name), contents, { mode: 0o600 });
    return join(directory, name);
  };
  const { chain, key } = pki.material('auditor', 'auditor');
  const flags = [
    ...['--endpoints', `n1=127.0.0.1:${servers.ports.administration}`],
    ...['--ca', file('ca.crt', encodePem('CERTIFICATE', pki.rootDer))],
    ...['--cert', file('own.crt', chain.map((der) => encodePem('CERTIFICATE', der)).join(''))],
    ...['--key', file('own.key', key)],
  ];
  return (...command: readonly string[]) => taactl([...command, ...flags]);
}

test.serial('taactl shows a time as "not before" if a clock failed at that time', async (t) => {
  const { world } = audited();
  const failure = { kind: 'clockTransition', from: 'synchronised', to: 'outOfTolerance' } as const;
  world.cluster.propose('n1', { ...failure, clock: clockOf(world) });
  world.order({ command: 'stopClient', device: world.device, reason: 'precaution' });
  const ask = commandLine(t, await nodeOf(t, world));
  const lines = (await ask('audit', 'tail', '--lines', '9')).out.split('\n');
  t.regex(lines.find((line) => line.includes('stopOrder')) ?? '', /not before \d{4}-/);
  t.notRegex(lines.find((line) => line.includes('certificate')) ?? 'not before', /not before/);
  const [incident = 0] = world.cluster.stateMachine.register().entries.keys();
  t.regex((await ask('register', 'incident', String(incident))).out, /not before \d{4}-.*stopOrder/);
  t.regex((await ask('register', 'show', String(incident))).out, /^since +not before \d{4}-/m);
});

test.serial('client list tells of a device whose only key was stolen five days ago', async (t) => {
  const { world } = audited();
  const ask = async (...command: readonly string[]) => commandLine(t, await nodeOf(t, world))(...command);
  t.regex((await ask('client', 'list')).out, /tsa1 .*active .* 1 s ago .*pass[^]*rival-tsa .* never/);
  world.wait(5n * 86_400n * S);
  t.regex(
    (await ask('client', 'list')).out,
    /tsa1 .*silent .* 5 d ago .*pass[^]*^One TSA silent: tsa1\.\s+No audit/m,
  );
  world.order({ command: 'revokeCredential', device: world.device, spki: world.key.spki, reason: 'stolen' });
  t.regex(
    (await ask('client', 'list')).out,
    /tsa1 .*key stolen .* 5 d ago[^]*^One TSA with a stolen key.*\n.*\n.*taactl client add-key/m,
  );
  t.like((await ask('client', 'show', 'tsa1', '-o', 'json')).json(), {
    state: 'compromised',
    lastAuditAgeSeconds: 432_001,
  });
});

test.serial(
  'a device that is held after a recovery is shown so, with the commands that release it',
  async (t) => {
    const { world } = audited();
    const node = await nodeOf(t, world);
    const { admin } = node.node.backend;
    const clients = admin.clients(null).map((view) => ({ ...view, held: true }));
    admin.clients = () => clients;
    t.regex(
      (await commandLine(t, node)('client', 'list')).out,
      /tsa1 .*held [^]*^2 TSAs held.*\n.*taactl recovery review\n +Once .*: taactl recovery release tsa1 /m,
    );
    t.regex(
      (await overviewOf(t, world, 'admin', node)).said(),
      /2 TSAs held after a recovery.*taactl recovery release/,
    );
    const own = (await overviewOf(t, world, 'subscriber', node)).said();
    t.regex(own, /One TSA held after a recovery/);
    t.notRegex(own, /taactl recovery|All is well/);
  },
);

for (const version of [6, 7])
  test.serial(
    `at version ${version}, a subscriber whose unit's key was stolen is not told that all is well`,
    async (t) => {
      const shown = await overviewOf(t, withStolenUnit(version), 'subscriber');
      t.like(shown, { verdict: version === 6 ? 'ownDoubts' : 'ownAttention', devices: { issuing: 1 } });
      t.regex(
        shown.said(),
        /Doubt: the key of a time-stamping unit was reported as stolen.*tsa1 · From 20.* to 20/,
      );
      t.regex(shown.said(), /on record keep their answer, and so do the tokens of other keys.*taactl check/);
      t.regex(shown.said('ja'), /疑義（タイムスタンプユニットの鍵の危殆化）.*記録済みのもの/);
    },
  );

test.serial(
  "every kind of concern in the table, and one of a later program, reaches a subscriber's overview",
  async (t) => {
    const { world } = audited();
    const node = await nodeOf(t, world);
    world.order({ command: 'stopClient', device: world.device, reason: 'inspection' });
    const [stop] = await (await nodeOf(t, world)).node.backend.subscriberIndex.concerns('s-1');
    world.order({ command: 'releaseClient', device: world.device, reason: 'inspected' });
    node.node.backend.subscriberIndex.concerns = () =>
      Promise.resolve(
        [...concernKinds, 'novelty'].map((kind) => ({ ...stop, kind }) as NonNullable<typeof stop>),
      );
    const shown = await overviewOf(t, world, 'subscriber', node);
    for (const language of languages)
      for (const title of [...concernKinds.map((kind) => concerns[kind].title[language]), 'novelty'])
        t.true(shown.said(language).includes(title), title);

    const later = await overviewOf(t, world, 'subscriber');
    t.like(later.otherMatters, [{ status: 'ended', reason: 'inspection', title: { en: 'Ordered to stop' } }]);
    node.node.backend.subscriberIndex.concerns = () => Promise.reject(new RpcError('CATCHING_UP'));
    t.notRegex((await overviewOf(t, world, 'subscriber', node)).said(), /All is well/);
  },
);

test.serial('staff see the incident with its cause, the doubt, and the certificates in doubt', async (t) => {
  const { world, between: since } = audited();
  const report = { spki: world.key.spki, since, reason: 'the safe was open' };
  world.order({ command: 'revokeCredential', device: world.device, ...report });
  world.order({ command: 'compromiseKey', ...report });
  const node = await nodeOf(t, world);
  t.regex(
    (await overviewOf(t, world, 'admin', node)).said(),
    /One incident is open.*a key was reported as compromised.*Reason: the safe was open.*One doubt is in force.*tsa1/,
  );
  const { ask } = await consoleOf(t, world, node, 'admin');
  const register = textOf(entryTable({ language: 'en' } as Visit, '', (await ask(openEntries, {})).entries));
  t.regex(
    register,
    /Incident: a key was reported as compromised.*From 20.*the safe was open.*open: reported/,
  );

  for (const role of ['admin', 'subscriber'] as const) {
    const own = await consoleOf(t, world, node, role);
    const past = await own.ask(deviceHistory, { device: world.device, span: DAY, end: 0, failed: false });
    t.deepEqual([past.doubts.length, ...past.audits.map(({ doubts }) => doubts.length)], [1, 1, 1, 0, 0]);
    t.regex(textOf(auditTable(past.audits, world.device, 'en')), /In doubt.*In doubt.*Certified.*Certified/);
  }
  const history = (...more: readonly string[]) =>
    commandLine(t, node)(
      'client',
      'history',
      'tsa1',
      '--since',
      '2026-01-01',
      '--until',
      '2030-01-01',
      ...more,
    );
  const { out, err } = await history();
  t.regex(out, /^tsa1: 4 audits, 2 \w+, 2 in doubt[^]*^doubt \d+: Doubt: the key of the TSA/m, err);
  t.is((await history('--csv')).out.match(/in doubt/g)?.length, 2);
  t.like((await history('--json')).json(), {
    doubtsKnown: true,
    audits: [false, false, true, true].map((inDoubt) => ({ inDoubt })),
  });
});

test.serial('below version 7 a history says that doubts are unknown', async (t) => {
  const world = withStolenUnit(6);
  const node = await nodeOf(t, world);
  t.regex((await commandLine(t, node)('client', 'history', 'tsa1')).out, /Not all doubts are known/);
  const { ask } = await consoleOf(t, world, node, 'subscriber');
  t.false(
    (await ask(deviceHistory, { device: world.device, span: DAY, end: 0, failed: false })).areDoubtsKnown,
  );
});

test.serial(
  'a jump of all clocks stays on the overview for a day, although they are synchronised again',
  async (t) => {
    const { world } = audited(6);
    const clock = clockOf(world);
    for (const node of ['n1', 'n2']) {
      const jump = {
        from: 'synchronised',
        to: 'disrupted',
        reason: 'emptyIntersection',
        detail: contradiction,
      } as const;
      world.cluster.propose(node, { kind: 'clockTransition', ...jump, clock });
      world.cluster.propose(node, { kind: 'clockTransition', from: 'acquiring', to: 'synchronised', clock });
    }
    t.regex(
      (await overviewOf(t, world, 'admin')).said(),
      /Clocks jumped by about 200\sms within the last day: n1, n2/,
    );
    const { ask } = await consoleOf(t, world, await nodeOf(t, world), 'admin');
    const { events } = await ask(clockHistory, { node: '', span: DAY, end: 0 });
    t.deepEqual([...new Set(events.map(({ node }) => node))].sort(), ['n1', 'n2'], 'all nodes on one page');
    world.wait(86_401n * S);
    t.notRegex((await overviewOf(t, world, 'admin')).said(), /jumped/);
  },
);

test.serial(
  'a notice is listed with date, device and recipient, and a report comes with its original and receipt',
  async (t) => {
    const { world } = audited(6);
    for (const days of [60n, 0n]) {
      world.cluster.propose('n1', {
        kind: 'clockTransition',
        from: 'acquiring',
        to: 'synchronised',
        clock: clockOf(world),
      });
      world.wait(days * 86_400n * S);
    }
    const { leaves } = world.cluster;
    const log = scannedLog(
      (start, count) => Promise.resolve(leaves.slice(start, start + count)),
      leaves.length,
    );
    const derived = await deriveReport(log, { subscriber: 's-1', month: parseMonth(MONTH) ?? 0 });
    if (typeof derived === 'string') throw new Error(derived);
    const original = derived.file;
    world.report('s-1', original);
    world.order({ command: 'stopClient', device: world.device, reason: 'inspection' });
    const node = await nodeOf(t, world);
    node.node.backend.admin.notice = (notice) =>
      Promise.resolve({
        notice,
        topic: 'deviceStopped',
        subject: 'stopped',
        text: '',
        values: { device: world.device },
        recordedTime: 'exact',
      });
    for (const role of ['admin', 'subscriber'] as const) {
      const { ask } = await consoleOf(t, world, node, role);
      const { notices } = await ask(listNotices, { subscriber: '', language: 'en' });
      t.like(notices, [{ time: label(world.cluster.now), device: { name: 'tsa1' }, subscribers: ['s-1'] }]);
      const file = async (format: string) => {
        const { name, base64 } = await ask(reportFile, {
          subscriber: 's-1',
          month: MONTH,
          number: 1,
          format,
          language: 'en',
        });
        return { name, bytes: new Uint8Array(Buffer.from(base64, 'base64')) };
      };
      const cbor = await file('cbor');
      const receipt = await file('receipt');
      t.deepEqual([cbor.bytes, receipt.name], [original, `${cbor.name}.receipt`]);
      t.like(verifyReport(cbor.bytes, receipt.bytes, world.trust, nodeVerifier), { ok: true });
    }
  },
);

test.serial(
  'a working TSA is not shown as out of lease because the first endpoint was cut off a moment ago',
  async (t) => {
    const { world } = audited();
    const behind = await nodeOf(t, world);
    const status = behind.node.backend.admin.status();
    const clients = behind.node.backend.admin.clients(null);
    // Its lease ends between the last record that the first node has and the present.
    world.wait(178n * S);
    const frozenAt = String(world.cluster.now);
    world.wait(2n * S);
    world.audit();
    behind.node.backend.admin.status = () => ({
      ...status,
      role: 'RAFT_ROLE_FOLLOWER',
      clusterTimeTaiNs: frozenAt,
    });
    behind.node.backend.admin.clients = () => clients;
    const current = await nodeOf(t, world, 'n2');
    const endpoints = [behind, current].map(({ servers }, i) => ({
      node: `n${i + 1}`,
      address: `127.0.0.1:${servers.ports.administration}`,
    }));
    const connection = new Connection({
      cluster: clusterId,
      endpoints,
      tls: pki.material('auditor', 'auditor'),
    });
    t.teardown(() => connection.close());
    const found = await survey(connection);
    const [client] = await listClients(connection, found);
    t.is(client && deviceOf(client, found).state, 'certified');
  },
);

test('a laboratory says why its criteria are red', (t) => {
  const criteria = { title: { en: '', ja: '' }, time: '', sections: [], tasks: [] };
  t.regex(textOf(redExplanation(criteria, true, 'en')), /^Red is expected in a laboratory.*papers/);
  t.is(textOf(redExplanation(criteria, false, 'en')), '');
});

test.serial(
  'client list and the console name a TSA whose tokens would get no Yes, and the remedy',
  async (t) => {
    const world = withStolenUnit(8);
    const node = await nodeOf(t, world);
    const { admin } = node.node.backend;
    const { stateMachine } = world.cluster;
    const clients = admin
      .clients(null)
      .map((view) => ({ ...view, evidenceGap: stateMachine.evidenceGap(view.device.id) }));
    admin.clients = () => clients;
    t.regex(
      (await commandLine(t, node)('client', 'list')).out,
      /would not get a Yes: tsa1\.\s+Every registered.*\n.*taactl client add-unit/,
    );
    for (const role of ['admin', 'subscriber'] as const) {
      const { said } = await overviewOf(t, world, role, node);
      t.regex(said(), /would not get a Yes.*Every registered time-stamping unit/);
      t.regex(said('ja'), /「はい」と判定されません/);
    }
  },
);

test.serial(
  'client list says whose stated accuracy the last audit disproves, and why a TSA gave no token',
  async (t) => {
    const world = new TwoSubscribers();
    for (const [name, accuracyMs] of Object.entries({ narrow: 10, wide: 270 }))
      new TokenAuditedDevice(world.keyed, name).audit({
        offset: 280n * MS,
        respond: (request, unit, time) =>
          answerTimeStampRequest(request, unit, time, { wholeSeconds: true, accuracyMs }),
      });
    new TokenAuditedDevice(world.keyed, 'away').fail('TSA_UNREACHABLE');
    const ask = commandLine(t, await nodeOf(t, world));
    const { out } = await ask('client', 'list');
    t.regex(out, /^away gave no token: TSA_UNREACHABLE/m);
    t.regex(
      out,
      /accuracy of narrow is disproved: its tokens state ±10 ms, but its last audit found \+279 ms ±32 ms\./,
    );
    t.notRegex(out, /accuracy of wide/);
    t.like((await ask('client', 'show', 'narrow', '-o', 'json')).json(), {
      basis: 'sampled',
      disprovedAccuracyNs: '10000000',
    });
  },
);

test.serial(
  'a proposed doubt is one entry, which names its incident and is not called in force',
  async (t) => {
    const { world } = audited(9);
    const { cluster } = world;
    // The fault beyond a node's cap is only proposed.
    for (let faults = 0; faults <= MAX_CLOCK_DOUBTS_EACH; faults++) {
      world.wait(3_600n * S);
      const fault = { from: 'synchronised', to: 'disrupted', reason: 'outvoted' } as const;
      cluster.propose('n1', { kind: 'clockTransition', ...fault, clock: clockOf(world) });
    }
    const node = await nodeOf(t, world);
    const { admin } = node.node.backend;
    const status = admin.status();
    admin.status = () => ({
      ...status,
      warnings: [proposedDoubtsText(1), 'the disk is full'],
      warningFacts: [
        { code: '', peer: '', kind: 'proposed' },
        { code: '', peer: '', kind: '' },
      ],
    });
    const said = (await overviewOf(t, world, 'admin', node)).said();
    t.regex(
      said,
      /One proposed doubt awaits a decision.*may have been faulty.*n1.*Afterwards, close incident no\. \d/s,
    );
    t.true(said.includes(`${MAX_CLOCK_DOUBTS_EACH} doubts are in force`));
    t.notRegex(said, /Proposed doubts: |A doubt was proposed/i);
    t.regex(said, /the disk is full/);
  },
);

test.serial('a subscriber is told of a stop once, with its reason and what ends it', async (t) => {
  const { world } = audited();
  world.order({ command: 'stopClient', device: world.device, reason: 'inspection' });
  const { said } = await overviewOf(t, world, 'subscriber');
  t.notRegex(said(), /One TSA stopped/);
  t.regex(said(), /Ordered to stop.*tsa1.*Reason: inspection.*lifts the stop/s);
});

test.serial(
  'the incident of a TSA’s stop names a TSA and not the service, and shows the release',
  async (t) => {
    const { world } = audited();
    world.order({ command: 'stopClient', device: world.device, reason: 'inspection' });
    const { ask } = await consoleOf(t, world, await nodeOf(t, world), 'admin');
    const register = async (): Promise<string> =>
      textOf(entryTable({ language: 'en' } as Visit, '', (await ask(openEntries, {})).entries));
    t.regex(await register(), /Incident: a TSA was stopped without notice.*tsa1/);
    t.notRegex(await register(), /Released/);
    world.wait(60n * S);
    world.order({ command: 'releaseClient', device: world.device, reason: 'sound' });
    const released = label(world.cluster.now).slice(0, 19).replace('T', ' ');
    t.regex(await register(), new RegExp(`Reason: inspection · Released ${released} UTC`));
  },
);

test.serial(
  'a subscriber can tell the incident of its TSA’s stop from that of the whole service',
  async (t) => {
    const { world } = audited();
    world.order({ command: 'stopClient', device: world.device, reason: 'inspection' });
    const scope = { of: 'all', name: '' } as const;
    world.order({ command: 'suspendService', scope, from: null, until: null, reason: 'fire' });
    for (const role of ['subscriber', 'admin'] as const) {
      const { said } = await overviewOf(t, world, role);
      t.regex(said(), /Incident: a TSA was stopped without notice \(no\. 1\)tsa1/);
      t.regex(said(), /Incident: the service was stopped without notice \(no\. 2\)/);
    }
  },
);

for (const role of ['auditor', 'subscriber'] as const)
  test.serial(`the role ${role} learns the day on which reports are made`, async (t) => {
    const { world } = audited();
    const started = await nodeOf(t, world);
    const { ask } = await consoleOf(t, world, started, role);
    t.is(await ask(reportDay, {}), 20);
    const { admin } = started.node.backend;
    const policy = admin.policy();
    admin.policy = () => ({ ...policy, reportDay: 5 });
    t.is(await ask(reportDay, {}), 5);
  });
