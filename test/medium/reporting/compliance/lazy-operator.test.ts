/** Tests that an operator cannot turn a row of the compliance table green with a sham effort, such as a blank file. */

import test from 'ava';
import { overviewOf } from '../../../../cmd/taactl/commands/compliance/text.js';
import type { NodeReport, ReportedBackup, Safeguards } from '#state-machine/members/node-report.js';
import { hexOf } from '#base/bytes.js';
import { sha256 } from '#base/crypto.js';
import { isPublic } from '#reporting/compliance/core/addresses.js';
import { dossierHtml } from '#reporting/compliance/core/dossier/index.js';
import { isDocumentKind } from '#reporting/compliance/core/remedies.js';
import { rowsOf, tasksOf } from '#reporting/compliance/core/table.js';
import { jsonOf } from '#reporting/compliance/core/table-json.js';
import { PASSED } from '#state-machine/register/drills.js';
import { UNREGISTERED_PERSON } from '#state-machine/register/entry.js';
import { entryKindNames, entryKinds, stagesOf } from '#state-machine/register/kinds.js';
import { entryStatusOf } from '#state-machine/register/entry-status.js';
import { durNs, taiNs } from '#base/time/types.js';
import { CommonViewFiles } from '#state-machine/common-view-files.js';
import { orderWith } from '../../../support/state-machine/clock-evidence-story.js';
import { cggtts } from '../../../support/base/time/transfer-files.js';
import { keyOf, keysOf, MS, runOf, S } from '../../../support/state-machine/cluster.js';
import { appoint, personKey, recoveryFile } from '../../../support/state-machine/people-story.js';
import { text } from '../../../support/evidence/random.js';
import { nodes, sound, Story } from '../../../support/reporting/compliance/story.js';

const sites = ['fukuoka', 'osaka', 'tokyo'];
const file = (name: string): Uint8Array => sha256(text(name));
const safeguarded = (change: Partial<Safeguards>) => () => ({ safeguards: { ...sound, ...change } });

/** Publishes a TAA policy that every node finds in order. @returns what their reports say of it */
function publish(story: Story): Pick<NodeReport, 'practice'> {
  const entry = story.cluster.stateMachine.register().entries.get(story.open('taa-policy'));
  return { practice: { step: entry?.changed ?? 0, version: 1, outdated: [], page: 'registered' } };
}

for (const version of [6, 7])
  test(`at version ${version}, one blank file, one signature and one machine turn no row green that needs an entry`, async (t) => {
    const story = new Story(version);
    story.cluster.device('tsa');
    story.giveContact('s-1');
    story.sizes.set(hexOf(file(' ')), 1);
    const fields = { sites, subscribers: ['all'], documents: [file(' ')], responsible: 'ada', until: 47_481 };
    const needed = entryKindNames.filter((kind) => entryKinds[kind].needed && kind !== 'taa-policy');
    for (const kind of needed) story.stage(story.open(kind, fields), stagesOf(kind).at(-1) ?? '');
    const practice = publish(story);
    story.send('s-1', 'delivered');
    const weak = { ...sound, passphrase: { besideKeys: true, weak: true }, policyUrl: 'http://127.0.0.1/' };
    story.report(() => ({
      ...practice,
      sources: [{ name: 'UTC(NICT)', role: 'reference', address: '127.0.0.1', authentication: 'none' }],
      safeguards: version < 7 ? undefined : weak,
    }));
    story.backUp(version < 7 ? {} : { sharesVolume: true });
    const green = rowsOf(await story.table()).flatMap(({ id, colour }) => (colour === 'green' ? [id] : []));
    // What is left, the software enforces or has seen, or the published policy states.
    t.deepEqual(
      green.filter((id) => !id.startsWith('D1.')),
      [
        ...(version < 7 ? [] : ['T5']),
        'O1.4',
        'O5.1',
        'O5.2',
        'O5.3',
        'O7.1',
        'O10.3',
        'O10.4',
        'S3.1',
        'D3 H',
        'D3.1',
        'D3.2',
        'D3.3',
      ],
    );
    t.deepEqual(
      green.filter((id) => ['D1 H', 'D1.2', 'D1.3', 'D1.6', 'D1.10'].includes(id)),
      [],
    );
  });

// ---- notices -------------------------------------------------------------------------------------------------------

const TOLD = ['O1.4', 'D3 H', 'D3.2'];

/** The issuing key of a node is reported, its notice bounces, and the incident is closed. */
function bounced(): { readonly story: Story; readonly colours: () => Promise<string> } {
  const story = new Story();
  story.cluster.device('tsa');
  story.giveContact('s-1');
  story.order({ command: 'compromiseKey', spki: keysOf('n2').issuingKey, since: null, reason: 'stolen' });
  story.send('s-1', 'refused');
  story.giveContact('s-1', 'new@tsa.example');
  story.close(story.cluster.stateMachine.register().last);
  story.send('s-1', 'delivered');
  return { story, colours: async () => (await Promise.all(TOLD.map((id) => story.colour(id)))).join() };
}

test('the notice of a stolen key that bounced is red until it has arrived, whatever address is set', async (t) => {
  const { story, colours } = bounced();
  t.is(await colours(), 'red,red,red');
  const [remedy = ''] = (await story.row('D3 H')).findings.flatMap((found) => found.remedy);
  const again = Number(/^taactl subscriber set s-1 --email ADDRESS --again (\d+)$/.exec(remedy)?.[1]);
  story.giveContact('s-1', 'bad@tsa.example', again);
  t.is(await colours(), 'red,red,red', 'while it is sent again');
  story.send('s-1', 'refused');
  t.is(await colours(), 'red,red,red');
  story.giveContact('s-1', 'good@tsa.example', again);
  story.send('s-1', 'delivered');
  t.is(await colours(), 'green,green,green');
});

test('a notice that never arrived stays red after it has lapsed, until a letter to that subscriber is filed', async (t) => {
  const { story, colours } = bounced();
  story.passDays(31);
  t.regex(await story.faults('D3 H'), /^red: a notice never arrived .* s-1/);
  for (const fields of [{ subscribers: [] }, { subscribers: ['s-1'], documents: [] }])
    story.complete('incident', fields);
  story.send('s-1', 'delivered');
  t.is(await colours(), 'red,red,red');
  story.complete('incident', { subscribers: ['s-1'] });
  story.send('s-1', 'delivered');
  t.is(await colours(), 'green,green,green');
});

test('a notice that lapsed at a silent mail server is red, and one from before a subscriber came is not owed', async (t) => {
  const story = new Story();
  publish(story);
  story.cluster.device('tsa');
  story.giveContact('s-1');
  t.is(await story.colour('D3 H'), 'green');
  story.open('incident', { subscribers: ['all'] });
  t.is(await story.colour('D3 H'), 'amber');
  for (const days of [31, 1]) story.passDays(days);
  t.regex(await story.faults('D3 H'), /^red: a notice never arrived/);
});

test('closing another incident does not settle a stolen key', async (t) => {
  const story = new Story();
  story.order({ command: 'compromiseKey', spki: personKey('lost'), since: null, reason: 'lost' });
  story.complete('incident');
  t.regex(await story.faults('O1.4'), /amber: a key is refused/);
  story.close(1);
  t.notRegex(await story.faults('O1.4'), /a key is refused/);
});

test('dismissing the incident of a stolen key as mistaken does not settle it', async (t) => {
  const story = new Story();
  story.order({ command: 'compromiseKey', spki: personKey('lost'), since: null, reason: 'lost' });
  story.close(1, 'mistaken');
  t.regex(await story.faults('O1.4'), /amber: a key is refused/);
  story.complete('incident');
  t.notRegex(await story.faults('O1.4'), /a key is refused/);
});

test('the stolen key of a person is red until the suspension, even if its incident is closed', async (t) => {
  const story = new Story();
  story.order({ command: 'compromiseKey', spki: keyOf('olga'), since: null, reason: 'stolen' });
  story.close(1);
  t.regex(await story.faults('O1.4'), /red: the key of olga was reported/);
  story.order({ command: 'suspendPerson', name: 'olga', reason: 'stolen' });
  t.notRegex(await story.faults('O1.4'), /the key of olga/);
});

test('a stolen key that was only refused for its device is amber until it is reported', async (t) => {
  const story = new Story();
  const key = { spki: keyOf('tsa'), reason: 'stolen' };
  story.order({ command: 'revokeCredential', device: story.cluster.device('tsa'), ...key });
  t.regex(await story.faults('O1.4'), /amber: the key of a device is refused as stolen/);
  story.order({ command: 'compromiseKey', since: null, ...key });
  t.notRegex(await story.faults('O1.4'), /refused as stolen/);
});

// ---- validity ------------------------------------------------------------------------------------------------------

function audited(): Story {
  const story = new Story();
  story.order(appoint('outsider', 'auditor'));
  story.cluster.propose('n1', { kind: 'logRead', identity: 'taa://taa.test/auditor/outsider', count: 1 });
  for (const kind of ['organisation-chart', 'audit-rules'] as const) story.open(kind);
  return story;
}

test('a business audit is valid for a year from the day on which it was held, whatever its last day says', async (t) => {
  const story = audited();
  story.needTwo();
  story.complete('business-audit', { responsible: 'outsider', from: 17_987, until: 47_481 });
  t.is(await story.faults('O6.3'), 'red: Business audit: held on 2019-04-01, expired on 2020-04-01');
  story.complete('business-audit', {
    responsible: UNREGISTERED_PERSON,
    until: 47_481,
    documents: [file('report')],
  });
  t.like((await story.row('O6.3')).findings.at(-1), {
    says: { en: 'Business audit: held on 2026-11-18, valid until 2027-11-19' },
    colour: 'green',
    basis: 'signed',
    signers: ['ada', 'sven'],
  });
});

test('a business audit does not count with one signature, without its report, or from inside the department', async (t) => {
  const faultsAfter = async (needTwo: boolean, fields: Parameters<Story['open']>[1]) => {
    const story = audited();
    if (needTwo) story.needTwo();
    story.complete('business-audit', { responsible: 'outsider', ...fields });
    return [
      ...new Set(await Promise.all(['O3.4', 'O6 H', 'O6.1', 'O6.3', 'O6.4'].map((id) => story.faults(id)))),
    ].join('|');
  };
  t.is(await faultsAfter(true, {}), '');
  t.regex(await faultsAfter(false, {}), /^amber: Business audit: declared by one person[^|]*$/);
  t.is(await faultsAfter(true, { documents: [] }), 'red: Business audit: it has no document');
  t.regex(
    await faultsAfter(true, { responsible: 'ada' }),
    /^amber: .*ada is responsible for it, and runs the service \(role admin\)[^|]*$/,
  );
});

for (const [kind, row, days] of [
  ['fire-alarm', 'F5', 366],
  ['environment-readings', 'F6', 45],
] as const)
  test(`an expired ${kind} is revived by a new file, and not by a new date or entry`, async (t) => {
    const story = new Story();
    story.open('air-conditioning', { sites });
    const entry = story.open(kind, { sites });
    story.passDays(days + 1);
    const seen = [];
    for (const change of [{ until: 47_481 }, { from: story.today }, { from: null }]) {
      story.stage(entry, 'valid', change);
      seen.push(await story.colour(row));
    }
    story.open(kind, { sites });
    seen.push(await story.colour(row));
    story.stage(entry, 'valid', { from: story.today, documents: [file(kind), file('new')] });
    t.deepEqual([...seen, await story.colour(row)], ['red', 'red', 'red', 'red', 'green']);
  });

// ---- drills --------------------------------------------------------------------------------------------------------

function restorable(): Story {
  const story = new Story();
  story.open('incident-procedures');
  story.backUp();
  return story;
}

for (const isMarked of [true, false])
  test(`the newest outcome of a drill counts, if ${isMarked ? 'this' : 'a released'} program ran it`, async (t) => {
    const story = restorable();
    story.drill('drill-restore', 'passed', isMarked);
    t.like(await story.row('O8.2'), { colour: 'green' });
    const [first, second] = [1, 2].map(() => story.drill('drill-restore', 'failed', isMarked));
    story.close(first ?? 0, 'mistaken');
    story.stage(second ?? 0, 'held', { from: story.today, documents: [file('all is well')] });
    t.is(await story.faults('O8.2'), 'red: Drill: restore from a backup: failed on 2026-11-18');
    story.drill('drill-restore', 'passed', isMarked);
    t.like((await story.row('O8.2')).findings.at(-1), { colour: 'green', basis: 'observed' });
    t.regex(JSON.stringify(await story.row('O8.2')), /failures within a year: 2/);
  });

test('a drill that failed stands as failed in the register, and one that was killed is not green', async (t) => {
  const story = restorable();
  story.drill('drill-restore', 'passed');
  story.drill('drill-restore', 'killed');
  t.regex(await story.faults('O8.2'), /^amber: .*without an outcome/);
  const failed = story.cluster.stateMachine.register().entries.get(story.drill('drill-restore', 'failed'));
  t.is(
    failed && entryStatusOf({ ...failed, erased: [false], files: ['protocol-1.txt'] }, story.today),
    'failed',
  );
});

test('typing the reason that a drill gives does not make a failed one pass', async (t) => {
  const story = restorable();
  const entry = story.drill('drill-restore', 'failed');
  story.stage(entry, 'held', { from: story.today, documents: [file('all is well')] });
  story.close(entry, 'done', PASSED);
  t.regex(await story.faults('O8.2'), /^red: .*failed on/);
});

test('a drill that was entered by hand is declared, not run, with a file or without', async (t) => {
  for (const documents of [[], [file('minutes')]]) {
    const story = new Story();
    story.complete('drill-site-loss', { documents });
    for (const id of ['S4', 'O8.3'])
      t.like((await story.row(id)).findings.at(-1), {
        colour: 'amber',
        basis: 'declared',
        signers: ['ada'],
        says: { en: 'Drill: loss of a site: declared, not run' },
      });
  }
});

// ---- keys ----------------------------------------------------------------------------------------------------------

test('a key ceremony takes two people, counts after the state has forgotten it, and not for a newer key', async (t) => {
  const story = new Story();
  story.needTwo();
  const entry = story.open('key-ceremony');
  story.stage(entry, 'held');
  t.regex(await story.faults('O10.1'), /^amber: Key ceremony: declared by one person/);
  story.close(entry);
  story.passDays(500);
  story.open('training');
  t.false(story.cluster.stateMachine.register().entries.has(entry));
  t.is(await story.faults('O10.1'), '');

  const newKeys = [
    () =>
      story.order({ command: 'renewIssuer', node: 'n1', certificate: keysOf('n1-next').issuingCertificate }),
    () => {
      const changed = { after: story.cluster.leaves.length, at: story.now };
      story.report(safeguarded({ tlsKey: { digest: sha256(keyOf('next')), changed } }), ['n2']);
    },
  ];
  for (const bringKey of newKeys) {
    bringKey();
    story.complete('key-ceremony', { from: story.today - 400 });
    t.regex(await story.faults('O10.1'), /^red: a node got a new key/);
    story.complete('key-ceremony');
    t.is(await story.faults('O10.1'), '');
  }
});

// ---- files ---------------------------------------------------------------------------------------------------------

test('a paper is amber with a blank file or with one file for everything, until it has one of its own', async (t) => {
  const story = new Story();
  const documents = entryKindNames.filter(
    (kind) => isDocumentKind(kind) && entryKinds[kind].needed && kind !== 'taa-policy',
  );
  const [chart = 0] = documents.map((kind) => story.open(kind, { sites, documents: [file('manual')] }));
  t.regex(await story.faults('O3.1'), new RegExp(`^amber: .*its file stands for ${documents.length} kinds`));
  story.sizes.set(hexOf(file('blank')), 1);
  story.stage(chart, 'valid', { documents: [file('blank')] });
  t.regex(await story.faults('O3.1'), /^amber: .*its file has only 1 byte,/);
  story.stage(chart, 'valid', { documents: [file('manual'), file('chart')] });
  t.like(await story.row('O3.1'), { colour: 'green', basis: 'declared' });
});

// ---- what nodes know to be weak --------------------------------------------------------------------------------------

const monitor = (name: string) =>
  ({ name, role: 'monitor', address: `${name}.example`, authentication: 'nts' }) as const;

const source =
  (address: string, third: Partial<NodeReport['sources'][number]> = {}) =>
  () => ({
    sources: [
      { name: 'UTC(NICT)', role: 'reference', address, authentication: 'aes-cmac' } as const,
      ...[monitor('a'), monitor('b'), { ...monitor('c'), ...third }],
    ],
  });

const weaknesses: readonly (readonly [
  row: string,
  says: RegExp,
  (report: NodeReport) => Partial<NodeReport>,
])[] = [
  ['T2', /it hears 2 of the 2 that it has/, source('ntp.nict.jp', { authentication: 'none' })],
  ['T2', /reference \(192.0.2.1\) gives UTC\(NICT\)/, source('192.0.2.1')],
  ['T2', /reference \(ntp.nict.jp.example.com\)/, source('ntp.nict.jp.example.com')],
  [
    'D1 H',
    /at http:\/\/127.0.0.1:8080\/, which the public cannot/,
    safeguarded({ policyUrl: 'http://127.0.0.1:8080/' }),
  ],
  ['D1 H', /without TLS, so it can be altered/, safeguarded({ policyUrl: 'http://taa.example.jp/' })],
  [
    'O10.2',
    /passphrase that lies beside them/,
    safeguarded({ passphrase: { besideKeys: true, weak: false } }),
  ],
  [
    'O10.2',
    /passphrase that is easy to guess/,
    safeguarded({ passphrase: { besideKeys: false, weak: true } }),
  ],
  ['T5', /its mail password without TLS/, safeguarded({ mail: 'credentialsInClear' })],
  ['T5', /notices without TLS/, safeguarded({ mail: 'clear' })],
  ['O10.3', /more than five years/, ({ keys }) => ({ keys: keys.map((key) => ({ ...key, from: 1 })) })],
  ['S3.1', /TCP ports 23\)/, ({ host }) => ({ host: { ...host, otherPorts: [22, 23] } })],
  [
    'O8.3',
    /run on the same machine/,
    () => ({ listeners: [{ function: 'peers', address: '127.0.0.1:7401' }] }),
  ],
];

for (const [row, says, weaken] of weaknesses)
  test(`${row} is amber, and says ${says.source}`, async (t) => {
    const story = restorable();
    story.open('spare-equipment');
    story.drill('drill-site-loss', 'passed');
    const good = { ...publish(story), ...source('ntp.nict.jp')() };
    story.report(() => good);
    story.hear({ a: 1, b: 1, c: 1 });
    t.is(await story.faults(row), '');
    story.report((report) => ({ ...good, ...weaken(report) }));
    t.is(await story.colour(row), 'amber');
    t.regex(await story.faults(row), says);
  });

test('two monitors of one operator count once for T2', async (t) => {
  const story = new Story(9);
  story.report(source('ntp.nict.jp', { operator: 'third' }));
  story.hear({ a: 1, b: 1, c: 1 });
  t.is(await story.faults('T2'), '');
  story.report(source('ntp.nict.jp', { operator: 'a' }));
  t.regex(await story.faults('T2'), /amber: .*would not stop its clock/);
});

test('addresses that only the operator reaches are not public', (t) => {
  const hidden = [
    'localhost',
    '10.0.0.1',
    '172.31.0.1',
    '192.168.1.1',
    '[::1]',
    '[fd00::1]',
    'wiki',
    'taa.internal',
  ];
  t.deepEqual(hidden.filter(isPublic), []);
  t.true(['taa.example.jp', '172.32.0.1', '[2001:db8::1]', '10.example.jp'].every(isPublic));
});

test('backups on the volume of their node are amber, unless a recent one lies elsewhere', async (t) => {
  const story = restorable();
  story.drill('drill-restore', 'passed');
  const seen = [];
  for (const days of [6, 2]) {
    story.passDays(days);
    story.backUp({ sharesVolume: true });
    seen.push(await story.colour('O8.2'));
  }
  t.deepEqual(seen, ['green', 'amber']);
});

test('a failed backup and an off-site backup older than a week are amber', async (t) => {
  const story = new Story(8);
  story.backUp();
  const faultsWith = async (backup: ReportedBackup): Promise<string> => {
    story.report(() => ({ backups: [backup] }));
    return (await story.faults('O8.2')).split('\n').findLast((line) => / (last|off-site) /.test(line)) ?? '';
  };
  const until = story.now;
  t.is(await faultsWith({ kind: 'offsite', until, failed: false }), '');
  t.regex(await faultsWith({ kind: 'local', until, failed: true }), /^amber: .*the last backup failed/);
  story.passDays(8);
  t.regex(
    await faultsWith({ kind: 'offsite', until, failed: false }),
    /^amber: .*off-site backup goes up to/,
  );
});

test('what version 6 does not record is amber there, and the first remedy raises the version', async (t) => {
  const story = new Story(6);
  story.backUp();
  const practice = publish(story);
  story.report(() => practice);
  for (const id of ['T5', 'O8.2', 'O10.2', 'D1 H'])
    t.regex(await story.faults(id), /^amber: .* is not recorded before version 7/m, id);
  t.deepEqual(tasksOf(rowsOf(await story.table()))[0]?.finding.remedy, ['taactl node raise-version 7']);
});

// ---- recovery ------------------------------------------------------------------------------------------------------

for (const version of [6, 7])
  test(`at version ${version}, a recovery keeps D3.2 and O3.5 from being green until all subscribers have been told`, async (t) => {
    const story = new Story(version);
    const { cluster } = story;
    cluster.device('tsa');
    story.giveContact('s-1');
    const at = version < 7 ? {} : { at: taiNs(cluster.now) };
    t.true(cluster.propose('n1', { kind: 'recovery', file: recoveryFile(cluster), ...at }).accepted);
    const each = async (): Promise<readonly string[]> => [
      await story.faults('D3.2'),
      await story.faults('O3.5'),
    ];
    story.complete('incident', { subscribers: [] });
    for (const faults of await each()) t.regex(faults, /^(red|amber): the cluster was recovered/m);
    const incident = version < 7 ? story.open('incident', { subscribers: ['all'] }) : 1;
    for (const faults of await each())
      t.regex(faults, /^amber: the cluster was recovered .* that incident is open/m);
    story.close(incident);
    for (const faults of await each()) t.regex(faults, /a notice is on its way to s-1/);
    story.send('s-1', 'delivered');
    for (const faults of await each()) t.notRegex(faults, /was recovered|notice/);
    for (const faults of await each()) t.is(/^amber: held since a recovery/m.test(faults), version === 7);
  });

test('doubts that subscribers cannot learn of keep O1.4 amber, before and after the version is raised', async (t) => {
  const story = new Story(6);
  story.order({ command: 'compromiseKey', spki: personKey('lost'), since: null, reason: 'lost' });
  t.regex(await story.faults('O1.4'), /^amber: certificates are in doubt/m);
  for (const node of nodes)
    story.cluster.propose(node, { kind: 'nodeStarted', run: runOf(node), version: '1', supports: 7 });
  story.order({ command: 'raiseVersion', version: 7 });
  story.passDays(2);
  t.regex(await story.faults('O1.4'), /^amber: it is unknown which certificates/m);
});

// ---- what was wrongly red, and the order of remedies -----------------------------------------------------------------

test('a check for leap seconds from before the cluster had a time counts from when it got one', async (t) => {
  const story = new Story(7, false);
  const { cluster } = story;
  const unknown = {
    earliest: taiNs(0n),
    best: taiNs(0n),
    latest: taiNs(0n),
    epoch: 0,
    samples: 0,
    rhoPpb: 0,
  };
  const clock = { ...unknown, taiMinusUtc: 37, leap: 'none', unmonitored: false, peers: 'unknown' } as const;
  const check = {
    phase: 'dailyCheck',
    midnight: taiNs(0n),
    change: 0,
    list: '',
    indicator: '',
    operator: '',
    table: '',
  } as const;
  const start = cluster.now;
  cluster.now = 0n;
  for (const node of nodes)
    t.true(cluster.propose(node, { kind: 'leapCheck', ...check, daysLeft: 200, clock }).accepted);
  const timeless = await story.table();
  t.is(jsonOf(timeless).time, null);
  t.regex(overviewOf(timeless, 'en'), /^Each row is a criterion.*which has no time yet/s);
  const cover = { applicant: null, fingerprint: '', samples: {} };
  t.notRegex(dossierHtml({ table: timeless, cover, entries: [] }, 'en'), /1969|1970/);
  cluster.now = start + S;
  const lengths = { offset: durNs(0n), uncertainty: durNs(MS), delay: durNs(MS) };
  const compared = {
    source: 's',
    address: 'a',
    role: 'reference',
    authenticated: true,
    state: 'synchronised',
    sample: 1,
  } as const;
  cluster.propose('n1', { kind: 'clockComparison', ...compared, ...lengths });
  story.open('operating-procedures');
  t.is(await story.faults('O9'), '');
  t.regex(JSON.stringify(await story.row('O9')), /a list that ends on 2027-06-06/);
  story.passDays(3);
  t.is(await story.colour('O9'), 'red');
  for (const node of nodes) cluster.propose(node, { kind: 'leapCheck', ...check, daysLeft: 99_999, clock });
  t.is(await story.colour('O9'), 'green');
  t.regex(JSON.stringify(await story.row('O9')), /a list that never expires/);
});

test('the policy is changed once, before what needs two signatures and before the TAA policy states it', async (t) => {
  const story = new Story();
  story.cluster.device('tsa');
  const tasks = tasksOf(rowsOf(await story.table())).map(({ finding }) => finding);
  const places = (start: string) =>
    tasks.flatMap(({ remedy }, at) => (remedy.some((line) => line.startsWith(start)) ? [at] : []));
  const [first = 0, second] = places('taactl policy change');
  t.is(second, first + 1);
  t.deepEqual(tasks[first]?.remedy, tasks[first + 1]?.remedy);
  t.regex(tasks[first + 1]?.says.en ?? '', /sourceOid/);
  const order = [
    'taactl subscriber set',
    'sudo -u taad taad backup',
    'taactl drill',
    'taactl policy change',
    'taactl register close',
    'taactl practice',
  ].flatMap(places);
  t.deepEqual(
    order,
    order.toSorted((a, b) => a - b),
  );
});

test('a row is classed by its weakest evidence, and the three classes are counted separately', async (t) => {
  const story = new Story();
  story.needTwo();
  story.open('organisation-chart');
  story.complete('key-ceremony');
  const table = await story.table();
  const basisOf = (id: string) => rowsOf(table).find((row) => row.id === id)?.basis;
  t.deepEqual(['O5.2', 'O10.1', 'O3.1', 'F5'].map(basisOf), ['observed', 'signed', 'declared', null]);
  const { counts, greenByBasis } = jsonOf(table);
  t.deepEqual(greenByBasis, { observed: counts.green - 2, signed: 1, declared: 1 });
});

test('common-view data count only for their own node, while their tracks are recent, and if they agree with NICT', async (t) => {
  const faultsAfter = async (of: string, mjd: number, tenthsOfNs: number): Promise<string> => {
    const story = new Story();
    const source = {
      name: 'GNSS',
      role: 'reference',
      address: 'chronyd GPS',
      authentication: 'none',
    } as const;
    story.report(() => ({ sources: [source] }), ['n1']);
    const file = (laboratory: string, refSys: number) =>
      text(cggtts('2E', laboratory, [{ satellite: 1, mjd, start: '000200', refSys }]));
    const files = CommonViewFiles.encode({ own: file('TAA1', 0), nict: file('NICT', tenthsOfNs) });
    t.true(
      orderWith(story.cluster, 'ada', (details) => ({ command: 'importCommonView', of, details }), files)
        .accepted,
    );
    return story.faults('T2');
  };
  const yesterday = 61_361;
  t.notRegex(await faultsAfter('n1', yesterday, 125), /its reference/);
  t.regex(await faultsAfter('n2', yesterday, 125), /amber: .*nothing in the log shows/);
  t.regex(await faultsAfter('n1', yesterday - 60, 125), /amber: .*nothing in the log shows/);
  t.regex(await faultsAfter('n1', yesterday, 4_000_000_000), /red: .*more than the stated accuracy/);
});
