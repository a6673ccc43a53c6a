/** Tests the compliance table, which rates each accreditation criterion, on scenarios that run through the state machine. */

import test from 'ava';
import type { NodeReport } from '#state-machine/members/node-report.js';
import { sha256 } from '#base/crypto.js';
import { schemeNames, schemes } from '#reporting/compliance/core/schemes/index.js';
import { colourAt, rowsOf } from '#reporting/compliance/core/table.js';
import { ComplianceMonitor } from '#node/runtime/monitors/compliance.js';
import type { DrillDays } from '#state-machine/register/drills.js';
import { entryKindNames, entryKinds, stagesOf } from '#state-machine/register/kinds.js';
import { durNs, taiNs } from '#base/time/types.js';
import { factsOf, MS, S } from '../../../../support/state-machine/cluster.js';
import { personKey } from '../../../../support/state-machine/people-story.js';
import { commandsIn, refusalOf } from '../../../../support/taactl/documented-commands.js';
import { text } from '../../../../support/evidence/random.js';
import { nodes, Story } from '../../../../support/reporting/compliance/story.js';

const sites = ['fukuoka', 'osaka', 'tokyo'];
const japan = schemes['japan-taa'].sections.flatMap(({ rows }) => rows);

test('the Japanese criteria have 89 rows, each has a requirement, and every kind of entry refers to existing rows', (t) => {
  const ids = new Set(japan.map(({ id }) => id));
  t.deepEqual([ids.size, japan.filter(({ id }) => id.endsWith(' H')).length], [89, 12]);
  t.deepEqual(
    japan.filter(({ checks, entries }) => checks.length + entries.length === 0),
    [],
  );
  t.deepEqual(
    entryKindNames.flatMap((kind) => entryKinds[kind].rows).filter((id) => !ids.has(id)),
    [],
  );
});

test('documents alone do not turn green the rows that need a running service', async (t) => {
  const story = new Story();
  for (const kind of entryKindNames.filter((name) => entryKinds[name].needed))
    story.stage(story.open(kind, { sites, subscribers: ['all'] }), stagesOf(kind).at(-1) ?? '');
  const green = rowsOf(await story.table()).filter(({ colour }) => colour === 'green');
  const ofSoftware = green.filter(({ software }) => software !== 'files');
  t.is(green.length - ofSoftware.length, 12);
  // These the state machine enforces from its birth, or there has been no cause for them.
  t.deepEqual(
    ofSoftware.map(({ id }) => id),
    ['T4', 'O5.2', 'O5.3', 'O6.2', 'O7 H', 'O10.4'],
  );
  t.deepEqual(
    ofSoftware.filter(
      ({ findings }) => !findings.some(({ entries, records }) => entries.length === 0 && records.length > 0),
    ),
    [],
  );
});

test('every red finding has a remedy, and taactl knows each command of one', async (t) => {
  const born = new Story();
  const old = new Story(5);
  const later = new Story();
  later.cluster.device('tsa');
  for (const kind of entryKindNames.filter((name) => entryKinds[name].since === undefined))
    later.open(kind, { sites, subscribers: ['all'] });
  later.order({ command: 'compromiseKey', spki: personKey('lost'), since: null, reason: 'lost' });
  later.passDays(100);
  later.report(({ files }) => ({
    files: { ...files, changed: { after: 1_000, at: later.now } },
    keys: ['tls', 'issuing'].map((name) => ({ name, algorithm: '', encrypted: false, until: 1 })),
  }));
  const tables = await Promise.all(
    [born, old, later].flatMap((story) => schemeNames.map((name) => story.table(name))),
  );
  const findings = tables.flatMap(rowsOf).flatMap((row) => row.findings);
  t.deepEqual(
    findings.filter(({ colour, remedy }) => colour === 'red' && remedy.length === 0),
    [],
  );
  const lines = new Set(findings.flatMap(({ remedy }) => remedy).filter((line) => line.startsWith('taactl')));
  const commands = commandsIn(`\`\`\`sh\n${[...lines].join('\n')}\n\`\`\``);
  t.true(commands.length > 60);
  for (const command of commands) t.is(await refusalOf(command), null, command.text);
});

test('the row of a building’s document turns from green to amber to red, and the person responsible is notified', async (t) => {
  const story = new Story();
  const entry = story.open('fire-alarm', { sites: ['osaka'], until: story.today + 40 });
  const told: string[] = [];
  const watch = new ComplianceMonitor(story.look, {
    notify: ({ code, message }) => code === 'ENTRY_DUE' && told.push(message),
  });
  t.teardown(() => watch.close());
  const seen = [];
  for (const days of [0, 10, 0, 30, 1]) {
    story.passDays(days);
    await watch.refresh();
    const row = await story.row('F5');
    seen.push([colourAt(row, 'osaka'), colourAt(row, 'tokyo'), told.length]);
  }
  t.deepEqual(seen, [
    ['green', 'red', 0],
    ['amber', 'red', 1],
    ['amber', 'red', 1],
    ['amber', 'red', 2],
    ['red', 'red', 3],
  ]);
  t.regex(
    told[2] ?? '',
    /^for olga: entry 1, Fire alarm .*\(osaka\): dated 2026-11-18, expired on 2026-12-28; taactl register change 1 --from DAY --until none --file NEW_FILE/,
  );
  t.like(watch.last?.due, [{ entry, responsible: 'olga', finding: { colour: 'red' } }]);
  story.open('fire-alarm', { sites: ['osaka'] });
  await watch.refresh();
  t.deepEqual(watch.last?.due, [], 'another one has taken its place');
});

test('a start only counts the criteria without evidence, and a criterion that loses its evidence is a warning', async (t) => {
  const story = new Story();
  story.open('staff-roles');
  const entry = story.open('training');
  const told: string[] = [];
  const watch = new ComplianceMonitor(story.look, {
    notify: ({ severity, code, message }) => code === 'COMPLIANCE' && told.push(`${severity} ${message}`),
  });
  t.teardown(() => watch.close());
  await watch.refresh();
  await watch.refresh();
  t.regex(told.splice(0).join(), /^info criteria without evidence: \d+; [\w ]+$/);
  story.close(entry);
  await watch.refresh();
  await watch.refresh();
  t.regex(told.join(), /^warning criteria that have lost their evidence: O3\.2; [\w ]+$/);
});

test('a compliance table that cannot be computed is a warning', async (t) => {
  const told: string[] = [];
  const watch = new ComplianceMonitor(() => Promise.reject(new Error('the index is damaged')), {
    notify: ({ severity, code }) => told.push(`${severity} ${code}`),
  });
  t.teardown(() => watch.close());
  await watch.refresh();
  t.deepEqual(told, ['warning COMPLIANCE_FAILED']);
  t.is(watch.last, null);
});

test('the others are notified of an entry whose responsible person has left, until a successor is named', async (t) => {
  const story = new Story();
  const entry = story.open('training');
  const watch = new ComplianceMonitor(story.look, { notify: () => undefined });
  t.teardown(() => watch.close());
  story.order({ command: 'suspendPerson', name: 'olga', reason: 'left' });
  await watch.refresh();
  const remedy = [`taactl register change ${entry} --responsible NAME`];
  t.like(watch.last?.due, [{ entry, responsible: '', finding: { remedy } }]);
  t.throws(() => story.open('staff-roles'), { message: /ENTRY_NOT_ALLOWED/ });
  const after = story.cluster.stateMachine.register().entries.get(entry)?.changed ?? 0;
  const change = { responsible: 'ada' };
  story.order({ command: 'changeEntry', entry, kind: 'training', after, stage: null, change });
  await watch.refresh();
  t.deepEqual(watch.last?.due, []);
});

const spoiled: Readonly<Record<string, readonly [colour: string, spoil: (story: Story) => void]>> = {
  'is whole': ['green', (story) => story.open('training')],
  'has no file': ['red', (story) => story.open('training', { documents: [] })],
  'has no date': ['amber', (story) => story.open('training', { from: null })],
  'is valid next month': ['red', (story) => story.open('training', { from: story.today + 30 })],
  'has nobody responsible': ['amber', (story) => story.open('training', { responsible: null })],
  'was closed': ['red', (story) => story.close(story.open('training'))],
  'was erased': [
    'red',
    (story) => {
      story.open('training');
      story.order({ command: 'eraseDocument', document: sha256(text('training')), reason: 'names somebody' });
    },
  ],
  'is of somebody who left': [
    'amber',
    (story) => {
      story.open('training');
      story.order({ command: 'suspendPerson', name: 'olga', reason: 'left' });
    },
  ],
};

for (const [how, [colour, spoil]] of Object.entries(spoiled))
  test(`a paper that ${how} is ${colour}`, async (t) => {
    const story = new Story();
    story.open('staff-roles', { responsible: 'ada' });
    spoil(story);
    t.is(await story.colour('O3.2'), colour);
  });

test('information for subscribers counts if they may read it, and somebody of each can fetch it', async (t) => {
  const story = new Story();
  story.cluster.device('tsa');
  story.open('management-information', { readers: 'auditors' });
  const seen = async (): Promise<readonly string[]> =>
    (await story.row('D2.6')).findings.map(({ colour }) => colour);
  t.deepEqual(await seen(), ['amber', 'amber']);
  story.open('management-information');
  story.order({
    command: 'registerSubscriberPerson',
    name: 'noc',
    subscriber: 's-1',
    spki: personKey('noc'),
  });
  t.deepEqual(await seen(), ['green', 'green']);
});

test('a drill counts once it has passed, for a year', async (t) => {
  const story = new Story();
  const drill = async () => /^(\w+): Drill: loss/m.exec(await story.faults('O8.3'))?.[1] ?? 'green';
  const seen = [await drill()];
  story.drill('drill-site-loss', 'passed');
  seen.push(await drill());
  story.passDays(367);
  t.deepEqual([...seen, await drill()], ['red', 'green', 'red']);
});

test('the policy says when a drill is due again, whatever its entry says, and whether that of a leap second is asked for', async (t) => {
  const story = new Story();
  const change = (drillDays: DrillDays) =>
    story.order({
      command: 'setClusterPolicy',
      basedOn: story.cluster.stateMachine.policy().version,
      change: { audit: {}, drillDays },
    });
  const drill = async (id: string, title: string) =>
    (await story.row(id)).findings.find(({ says }) => says.en.startsWith(`Drill: ${title}`))?.colour;
  for (const kind of ['drill-site-loss', 'drill-restore'] as const) story.drill(kind, 'passed');
  change({ 'site-loss': 92 });
  t.is(await drill('O9', 'a leap second'), 'green');
  change({ 'leap-second': 366 });
  t.is(await drill('O9', 'a leap second'), 'red');
  const seen = [];
  for (const days of [61, 1, 30, 1]) {
    story.passDays(days);
    seen.push(await drill('O3.6', 'loss'));
  }
  t.deepEqual(seen, ['green', 'amber', 'amber', 'red']);
  t.is(await drill('O3.6', 'restore'), 'green');
  for (const restore of [30, 367]) t.throws(() => change({ restore }));
  const order = { command: 'setClusterPolicy', basedOn: 1, change: { audit: {}, drillDays: {} } } as const;
  t.false(new Story(5).cluster.order('ada', order).accepted);
});

const far = { offset: durNs(-900n * MS), uncertainty: durNs(200n * MS) };
const reported: readonly (readonly [
  what: string,
  row: string,
  colour: string,
  (report: NodeReport) => Partial<NodeReport>,
])[] = [
  [
    'NTS',
    'T5',
    'amber',
    ({ algorithms }) => ({ algorithms: { ...algorithms, exceptions: ['nts-monitor'] } }),
  ],
  [
    'a key in the clear',
    'O10.2',
    'red',
    ({ keys }) => ({ keys: keys.map((key) => ({ ...key, encrypted: key.name !== 'log' })) }),
  ],
  [
    'a key that has run out',
    'O10.3',
    'red',
    ({ keys }) => ({ keys: keys.map((key) => ({ ...key, until: 1 })) }),
  ],
  ['a host that nobody updates', 'S1', 'red', ({ host }) => ({ host: { ...host, updated: 1 } })],
  [
    'administration on every address',
    'S2',
    'amber',
    () => ({ listeners: [{ function: 'administration', address: '[::]:7403' }] }),
  ],
  ['root', 'S3.1', 'red', ({ host }) => ({ host: { ...host, privileged: true } })],
  [
    'a server that may be a second off',
    'S5',
    'red',
    () => ({ otherClocks: [{ name: 'archive', difference: far }] }),
  ],
  ['a server that does not answer', 'S5', 'red', () => ({ otherClocks: [{ name: 'archive' }] })],
];

for (const [what, id, colour, change] of reported)
  test(`a report of ${what} turns ${id} ${colour} at that site`, async (t) => {
    const story = new Story();
    story.open('network-equipment', { sites });
    story.report();
    story.report(change, ['n2']);
    const row = await story.row(id);
    t.deepEqual(
      sites.map((site) => colourAt(row, site)),
      ['green', colour, 'green'],
    );
  });

test('a node that has stopped reporting proves nothing', async (t) => {
  const story = new Story();
  story.report();
  story.passDays(3);
  story.report(undefined, ['n1', 'n2']);
  const row = await story.row('T5');
  t.deepEqual(
    sites.map((site) => colourAt(row, site)),
    ['red', 'green', 'green'],
  );
});

test('changed files are red until a change of software is installed after the last report of the old ones', async (t) => {
  const story = new Story();
  story.stage(story.open('software-change'), 'installed');
  story.report();
  const after = story.cluster.leaves.length - 1;
  story.report(({ files }) => ({ files: { ...files, changed: { after, at: story.now } } }));
  story.close(1);
  const before = colourAt(await story.row('S3.2'), 'tokyo');
  story.stage(story.open('software-change'), 'installed');
  t.deepEqual([before, colourAt(await story.row('S3.2'), 'tokyo')], ['red', 'green']);
});

test('the TAA policy counts as nodes have examined its registered version', async (t) => {
  const story = new Story();
  story.open('taa-policy');
  const step = story.cluster.stateMachine.register().entries.get(1)?.changed ?? 0;
  const whole = { step, version: 1, outdated: [], page: 'registered' } as const;
  const seen = [];
  for (const change of [
    {},
    { step: step - 1 },
    { version: 0 },
    { outdated: ['limit'] },
    { page: 'other' },
  ] as const) {
    story.report(() => ({ practice: { ...whole, ...change } }), ['n1']);
    story.report(() => ({ practice: { ...whole, ...change, page: 'unreachable' } }), ['n2']);
    seen.push(`${await story.colour('D1.14')} ${await story.colour('D1 H')}`);
  }
  t.deepEqual(seen, ['green green', 'amber amber', 'red red', 'amber amber', 'green red']);
});

test('a backup is as old as its last entry, and amber until the keys of every voter have a copy', async (t) => {
  const story = new Story();
  story.open('incident-procedures');
  story.drill('drill-restore', 'passed');
  const backUp = async (of: readonly string[], keys: boolean, daysOld: bigint): Promise<string> => {
    story.backUp({ keys, until: taiNs(story.cluster.now - daysOld * 86_400n * S) }, of);
    return story.colour('O8.2');
  };
  t.deepEqual(
    [
      await backUp(['n1'], true, 15n),
      await backUp(['n1'], false, 0n),
      await backUp(nodes.slice(1), true, 15n),
    ],
    ['red', 'amber', 'green'],
  );
});

test('a compromised key is red until two people have signed its destruction', async (t) => {
  const story = new Story();
  story.needTwo();
  story.complete('key-destruction');
  story.order({ command: 'compromiseKey', spki: personKey('lost'), since: null, reason: 'lost' });
  const seen = [await story.colour('O10.4')];
  const entry = story.open('key-destruction');
  story.stage(entry, 'held');
  seen.push(await story.colour('O10.4'));
  story.close(entry);
  t.deepEqual([...seen, await story.colour('O10.4')], ['red', 'amber', 'green']);
});

test('a lost key is amber for a year, whatever the register says', async (t) => {
  const story = new Story(8);
  story.needTwo();
  const spki = personKey('lost');
  story.order({ command: 'compromiseKey', spki, since: null, reason: 'lost' });
  story.complete('key-destruction');
  const seen = [await story.colour('O10.4')];
  story.order({ command: 'recordKeyLoss', key: sha256(spki), reason: 'not found' });
  story.complete('key-destruction');
  seen.push(await story.colour('O10.4'));
  story.passDays(367);
  t.deepEqual([...seen, await story.colour('O10.4')], ['green', 'amber', 'green']);
});

test('a monthly report is green once it is confirmed and has reached a contact, not before', async (t) => {
  const story = new Story();
  const { cluster } = story;
  cluster.device('tsa');
  const details = story.giveContact('s-1');
  const seen = [await story.colour('O1.5')];
  story.passDays(36);
  seen.push(await story.colour('O1.5'));
  const report = { subscriber: 's-1', month: 2026 * 12 + 10, number: 1, hash: details };
  cluster.propose('n1', { kind: 'report', ...report, says: details, document: details, size: 2 });
  const notice = (cluster.propose('n2', { kind: 'reportDerived', ...report }).leaf ?? 0) + 1;
  story.passDays(2);
  seen.push(await story.colour('O1.5'), await story.colour('D3 H'));
  const sent = {
    subscriber: 's-1',
    details,
    contact: 0,
    notice,
    outcome: 'delivered',
    reply: '250',
  } as const;
  cluster.propose('n1', { kind: 'noticesSent', results: [sent] });
  seen.push(await story.colour('O1.5'), await story.colour('D3 H'));
  t.deepEqual(seen, ['amber', 'red', 'red', 'red', 'green', 'green']);
});

test('a contact that is given after a report does not make that report delivered', async (t) => {
  const story = new Story();
  const hash = sha256(text('report'));
  story.cluster.device('tsa');
  story.passDays(36);
  const report = { subscriber: 's-1', month: 2026 * 12 + 10, number: 1, hash };
  story.cluster.propose('n1', { kind: 'report', ...report, says: hash, document: hash, size: 2 });
  const notice = (story.cluster.propose('n2', { kind: 'reportDerived', ...report }).leaf ?? 0) + 1;
  story.giveContact('s-1');
  t.like((await story.row('O1.5')).findings, [
    { colour: 'red', remedy: [`taactl subscriber set s-1 --email ADDRESS --again ${notice}`] },
  ]);
});

test('a subscriber whose devices have been stopped for three months is owed no report', async (t) => {
  const story = new Story();
  story.order({
    command: 'stopClient',
    device: story.cluster.device('tsa'),
    reason: 'the contract has ended',
  });
  const isAsked = async (): Promise<boolean> =>
    (await story.row('O1 H')).findings.some(({ missingDocument }) => missingDocument?.kind === 'contract');
  story.passDays(89);
  t.true(await isAsked());
  story.passDays(2);
  t.false(await isAsked());
});

test('by ETSI EN 319 421, a clock is within its accuracy while its certificate lasts', async (t) => {
  const story = new Story();
  const { cluster } = story;
  const device = cluster.device('tsa');
  const colour = (): Promise<string> => story.colour('TIS-7.7.2-01', 'etsi-319-421');
  const seen = [await colour()];
  cluster.measure('n1', factsOf(device, 'tsa', 0, 0n));
  cluster.confirm(cluster.audit(device, 1));
  cluster.issue(cluster.audit(device, 1));
  seen.push(await colour());
  cluster.measure('n1', factsOf(device, 'tsa', 1, 700n * MS));
  t.deepEqual([...seen, await colour()], ['red', 'green', 'red']);
  t.is(await story.colour('TIS-7.7.2-03', 'etsi-319-421'), 'green');
});
