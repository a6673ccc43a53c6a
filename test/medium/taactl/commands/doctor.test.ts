import { readFileSync } from 'node:fs';
import test, { type ExecutionContext } from 'ava';
import { expiryKinds, newExpiry } from '#state-machine/expiry/expiry.js';
import { SUPPORTED_VERSION } from '#state-machine/state.js';
import { areas, type Area } from '#reporting/diagnosis/declaration.js';
import type { DoctorFinding } from '#operations/operator/doctor/finding.js';
import { diagnose } from '#operations/operator/doctor/findings.js';
import type { ClockMessage, StatusMessage } from '#rpc/backend.js';
import type { StatusAnswer } from '#operations/cluster-client/answers.js';
import { RpcError } from '#platform/wire/rpc-error.js';
import { unmarkedEnglish } from '../../../support/diagnosis/english.js';
import { taactl } from '../../../support/taactl/run.js';
import { twoNodes } from '../../../support/taactl/two-nodes.js';
import { runs } from '../../../support/runs.js';

const OK = 'LINK_CHECK_OK';
const link = {
  peer: 'n1',
  connection: OK,
  largeMessages: OK,
  clockDatagrams: OK,
  problem: '',
  fault: '',
} as const;
const unreachable = (): never => {
  throw new RpcError('UNREACHABLE');
};

interface Change {
  readonly status?: Partial<StatusMessage>;
  readonly clock?: (healthy: ClockMessage) => ClockMessage;
}

/** Two healthy nodes. `doctor` first changes what the second one answers. */
async function healthyNodes(t: ExecutionContext) {
  const nodes = await twoNodes(t);
  const { first, second, ask } = nodes;
  const model = first.backend.admin.status();
  const modelClock = first.backend.admin.clock();
  const status = (node: string, peer: string): StatusMessage => ({
    ...model,
    node,
    role: node === 'n1' ? 'RAFT_ROLE_LEADER' : 'RAFT_ROLE_FOLLOWER',
    nodes: ['n1', 'n2'].flatMap((name) => model.nodes.map((member) => ({ ...member, node: name }))),
    links: [{ ...link, peer }],
    supportsVersion: SUPPORTED_VERSION,
    backups: [{ kind: 'local', ageSeconds: '7200', failed: false }],
    diskFreeBytes: String(2 ** 36),
    diskSizeBytes: String(2 ** 37),
  });
  const clock = { ...modelClock, sources: modelClock.sources.map((source) => ({ ...source, reach: 1 })) };
  first.backend.admin.status = () => status('n1', 'n2');
  first.backend.admin.clock = () => clock;
  const doctor = (change: Change, ...args: string[]) => {
    second.backend.admin.status = () => ({ ...status('n2', 'n1'), ...change.status });
    second.backend.admin.clock = () => change.clock?.(clock) ?? clock;
    return ask('doctor', ...args);
  };
  return { ...nodes, doctor, members: status('n1', 'n2').nodes };
}

const ofAllAreas = (rest: string, except: readonly string[] = []): string[] =>
  ['tsas', 'cluster', 'links', 'clocks', 'signers', 'disks', 'backups', 'versions', 'expiry', 'service']
    .filter((area) => !except.includes(area))
    .map((area) => `${area} ${rest}`);

test('doctor sorts what the nodes report, and never calls ok what they did not report', async (t) => {
  const { doctor } = await healthyNodes(t);
  const silentSource = (clock: ClockMessage): ClockMessage => ({
    ...clock,
    sources: clock.sources.slice(0, 1).map((source) => ({ ...source, reach: 0, unanswered: '8' })),
  });
  const broken = {
    ...link,
    largeMessages: 'LINK_CHECK_FAILED',
    problem: 'check the MTU',
    fault: 'losesLargeMessages',
  } as const;
  const cases: readonly (readonly [Change, exitCode: number, ...findings: string[]])[] = [
    [{}, 0],
    [
      {
        status: {
          links: [broken],
          warnings: [broken.problem],
          warningSubjects: ['link'],
          warningFacts: [{ code: '', peer: 'n1', kind: broken.fault }],
        },
      },
      1,
      'links problem link',
    ],
    [
      { status: { links: [{ ...link, clockDatagrams: 'LINK_CHECK_UNSPECIFIED' }] } },
      6,
      'links notChecked untried',
    ],
    [{ status: { impairments: ['SIGNER_UNAVAILABLE'] } }, 1, 'signers problem SIGNER_UNAVAILABLE'],
    [{ status: { warnings: ['it is full'], warningSubjects: ['disk'] } }, 1, 'disks problem disk'],
    [{ status: { warnings: ['new'], warningSubjects: ['ofALaterRelease'] } }, 1, 'cluster problem warning'],
    [{ status: { diskSizeBytes: '0' } }, 6, 'disks notChecked spaceUnknown'],
    [{ status: { version: '99.0.0' } }, 1, 'versions problem mixedVersions'],
    [
      { status: { alarms: [{ code: 'FORGED_MEASUREMENT', ageSeconds: '60' }] } },
      1,
      'cluster problem FORGED_MEASUREMENT',
    ],
    [{ status: { alarms: [{ code: 'FORGED_MEASUREMENT', ageSeconds: '90000' }] } }, 0],
    [{ clock: (clock) => ({ ...clock, state: 'CLOCK_STATE_HOLDOVER' }) }, 1, 'clocks problem clockState'],
    [{ clock: silentSource }, 1, 'clocks problem sourceUnusable'],
    [{ clock: unreachable }, 6, 'clocks notChecked noAnswer'],
    [{ status: { alarms: [{ code: 'NOT_PUBLISHED', ageSeconds: '60' }] } }, 0],
    [
      { status: { alarms: [{ code: 'PRACTICE_PAGE', ageSeconds: '90000' }] } },
      1,
      'service problem PRACTICE_PAGE',
    ],
    [{ status: warning('BACKUP_KEYS_MISSING') }, 1, 'backups problem BACKUP_KEYS_MISSING'],
  ];
  for (const [change, exitCode, ...expected] of cases) {
    const ran = await doctor(change, '-o', 'json');
    const findings = ran.json()['findings'] as readonly DoctorFinding[];
    t.deepEqual(
      [ran.code, ...findings.map(({ area, state, code }) => `${area} ${state} ${code}`)],
      [exitCode, ...expected],
    );
  }
});

for (const version of ['0.14.0', '0.9.0'])
  test(`doctor and status flag a node of ${version}, and call no area ok by its report`, async (t) => {
    const { doctor, ask } = await healthyNodes(t);
    const ran = await doctor({ status: { version } }, '-o', 'json');
    const findings = ran.json()['findings'] as readonly DoctorFinding[];
    const ofNode = findings.filter(({ node }) => node === 'n2');
    t.is(ran.code, 1);
    t.deepEqual(
      ofNode.map(({ area, state, code }) => `${area} ${state} ${code}`).sort(),
      [...ofAllAreas('notChecked tooOld', ['versions']), 'versions problem NODE_TOO_OLD'].sort(),
    );
    t.regex((await ask('status')).out, new RegExp(`^n2: it runs ${version}, and this program needs`, 'm'));
  });

const warning = (subject: string): Partial<StatusMessage> => ({
  warnings: ['it is wrong'],
  warningSubjects: [subject],
});

test('every area of doctor has a fault that turns it, and no other, into a problem, and status shows it too', async (t) => {
  const { doctor, ask } = await healthyNodes(t);
  const faults: Readonly<Record<Area, readonly Partial<StatusMessage>[]>> = {
    tsas: [warning('SERVICE_LOST')],
    cluster: [{ impairments: ['WORK_STALLED'] }, warning('member')],
    links: [warning('link')],
    clocks: [{ impairments: ['CLOCK_DISRUPTED'] }, warning('clock')],
    signers: [{ impairments: ['NO_ISSUING_KEY'] }, warning('logKey')],
    disks: [{ impairments: ['DISK_STALLED'] }],
    backups: [warning('backup')],
    versions: [{ version: '99.0.0' }],
    expiry: ['certificate', 'root'].map(warning),
    service: ['index', 'ntp', 'notice', 'register', 'doubt'].map(warning),
  };
  for (const area of areas)
    for (const status of faults[area].slice(0, runs(faults[area].length))) {
      const expected = Object.fromEntries(areas.map((each) => [each, each === area ? 'problem' : 'ok']));
      t.deepEqual((await doctor({ status }, '-o', 'json')).json()['areas'], expected);
      const [shown] = status.impairments ?? status.warnings ?? [];
      if (shown !== undefined) t.regex((await ask('status')).out, new RegExp(`^n2: ${shown}`, 'm'));
    }
});

test('a finding of several nodes is printed once, with the figure of each node', async (t) => {
  const { doctor, first } = await healthyNodes(t);
  const saying = (jump: string, tsa: string) => ({
    warnings: [`the reference has jumped by ${jump}; wait 10 s`, `${tsa} is slow`],
    warningSubjects: ['CLOCK_REFERENCE_JUMPED', 'CLOCK_REFERENCE_JUMPED'],
  });
  const status = first.backend.admin.status();
  first.backend.admin.status = () => ({ ...status, ...saying('+201.3 ms', 'tsa-9') });
  for (const language of ['en', 'ja']) {
    const { out } = await doctor({ status: saying('-990 µs', 'tsa-7') }, '--language', language);
    t.regex(out, /n1, n2: the reference has jumped by \+201\.3 ms \/ -990 µs; wait 10 s$/m);
    t.regex(out, /n1: tsa-9 is slow\n.*n2: tsa-7 is slow/);
  }
});

test('doctor counts the leases, notes what single TSAs lack, and calls no site ok that no TSA has tried', async (t) => {
  const { doctor, first } = await healthyNodes(t);
  const status = first.backend.admin.status();
  for (const [leased, reached, failed, code, expected] of [
    [3, 3, 0, 0, /^tsas +see below +0 of 2 may issue\n/m],
    [2, 3, 0, 0, /^\[tsas\] cluster: note: one TSA should have a lease, but has none/m],
    [3, 1, 2, 0, /^\[tsas\] n2: note: 2 of 3 connected TSAs did not reach/m],
    [3, 0, 1, 6, /^\[tsas\] n2: not checked: no TSA reports/m],
    [3, 0, 0, 6, /^tsas +not checked/m],
  ] as const) {
    const service = {
      expected: 3,
      leased,
      connected: 3,
      reach: [{ node: 'n2', reached, failed }],
      shutDowns: null,
    };
    first.backend.admin.status = () => ({ ...status, service });
    const ran = await doctor({});
    t.is(ran.code, code);
    t.regex(ran.out, expected);
  }
});

test('expiry lists a limit, in words, once it is nearly full or with -o wide', async (t) => {
  const { ask, first, second } = await healthyNodes(t);
  const list = [
    newExpiry('cap', 'personKeys', { used: 1, limit: 10 }),
    newExpiry('cap', 'clockDoubts', { used: 1, limit: 10 }),
    newExpiry('cap', 'openEntries', { used: 8, limit: 10 }),
  ];
  for (const { backend } of [first, second]) Object.assign(backend.expiry, { list: () => list });
  const { out } = await ask('expiry');
  t.regex(out, /^cap +open entries of the register +8 of 10 .*soon\n\n2 limits, .* have room/m);
  t.notRegex(out, /former keys|personKeys/);
  t.regex((await ask('expiry', '-o', 'wide')).out, /^cap +former keys of one person +1 of 10/m);
  t.like((await ask('expiry', '-o', 'json')).json(), { entries: list.map(({ name }) => ({ name })) });
});

test('every kind of entry of expiry can be ok and over, and one without a known end is not ok', async (t) => {
  const { ask, first, second } = await healthyNodes(t);
  const statesOf = async (values: Parameters<typeof newExpiry>[2]): Promise<readonly string[]> => {
    const list = expiryKinds.map((kind) => newExpiry(kind, 'people', values));
    for (const { backend } of [first, second]) Object.assign(backend.expiry, { list: () => list });
    const entries = (await ask('expiry', '-o', 'json')).json()['entries'] as readonly { state: string }[];
    return entries.map(({ state }) => state);
  };
  const lasting = { until: Math.floor(Date.now() / 1000) + 10 ** 8, used: 1, limit: 10 };
  for (const [state, values] of [
    ['ok', lasting],
    ['over', { until: 1, used: 11, limit: 10 }],
    ['unknown', { ...lasting, source: 'none' }],
  ] as const)
    t.deepEqual(
      await statesOf(values),
      expiryKinds.map(() => state),
    );
});

test('a cluster without any backup is a problem for doctor, and a laboratory without one only gets a note', async (t) => {
  const { doctor, first } = await healthyNodes(t);
  const backups = [{ kind: 'local', ageSeconds: '-1', failed: false }];
  const status = { ...first.backend.admin.status(), backups };
  first.backend.admin.status = () => status;
  const { code, out } = await doctor({ status: { backups } });
  t.is(code, 0);
  t.regex(out, /note: no node has made a backup, which a laboratory does not need/);
  const statuses = ['n1', 'n2'].map((node) => ({ node, value: { ...status, laboratory: false } }));
  const findings = diagnose({ statuses: statuses as unknown as StatusAnswer[], clocks: [], expiry: [] });
  t.like(
    findings.find(({ area }) => area === 'backups'),
    { state: 'problem', code: 'noBackup' },
  );
});

test('doctor notes a node that hears too few monitors for a quarantine, and still exits with 0', async (t) => {
  const { doctor } = await healthyNodes(t);
  for (const [third, isNoted] of [
    [{}, false],
    [{ operator: 'a' }, true],
    [{ authenticated: false }, true],
    [{ role: 'reference' }, true],
  ] as const) {
    const clock = (healthy: ClockMessage): ClockMessage => ({
      ...healthy,
      sources: healthy.sources.slice(0, 1).flatMap((source) =>
        [{ name: 'a' }, { name: 'b' }, { name: 'c', ...third }].map((own) => ({
          ...source,
          role: 'monitor',
          authenticated: true,
          ...own,
        })),
      ),
    });
    const { code, out } = await doctor({ clock });
    t.deepEqual([code, /^\[clocks\] n2: note: .* would not stop/m.test(out)], [0, isNoted]);
  }
});

test('doctor calls no area ok while a member is not asked or does not answer', async (t) => {
  const { doctor, ask, first, second, members } = await healthyNodes(t);
  await doctor({});
  const status = first.backend.admin.status();
  const third = members.slice(1).map((member) => ({ ...member, node: 'n3' }));
  first.backend.admin.status = () => ({ ...status, nodes: [...members, ...third] });
  const unasked = await ask('doctor');
  t.is(unasked.code, 6);
  t.regex(unasked.out, /^\[all\] n3: not checked: the endpoints lack n3=HOST:PORT\. Add its/m);
  t.regex((await ask('status')).out, /^n3: not checked: the endpoints lack n3=HOST:PORT/m, 'it may be down');
  second.backend.admin.status = unreachable;
  const silent = await ask('doctor');
  t.is(silent.code, 1);
  t.regex(silent.out, /^\[cluster\] n2 does not answer from here, although a peer has just heard it/m);
  first.backend.admin.status = unreachable;
  const none = await ask('doctor');
  t.is(none.code, 3);
  t.regex(none.err, /journalctl -u taad -g FATAL at each site/);
  for (const { out } of [unasked, silent, none]) t.notRegex(out, /^\w+ +ok /m);
});

/** The fields whose texts a bundle may hold. A new one needs the same care as an entry of the allow-list. */
const PUBLIC_TEXTS =
  /^(cluster|node|site|leader|peer|name|kind|role|standing|version|programVersion|storageEngine|membershipAwaits|preferredSite|criticalSites|impairments|code|peers|anomaly|verdict|decision|test|state|clockState|leap|connection|largeMessages|clockDatagrams|timeStamps)$/;
const SECRET = 'https://tsa-1:hunter2@yamada.example/ 山田商事 BEGIN PRIVATE KEY';

/** Fills every other text with the secret, also in fields that are added later. Large numbers are strings too, and stay. */
function withSecrets<T>(value: T, field = ''): T {
  if (typeof value === 'string')
    return (PUBLIC_TEXTS.test(field) || /^-?\d+$|^[A-Z_]+$/.test(value) ? value : SECRET) as T;
  if (Array.isArray(value)) return value.map((item: unknown) => withSecrets(item, field)) as T;
  if (typeof value !== 'object' || value === null || value instanceof Uint8Array) return value;
  return Object.fromEntries(Object.entries(value).map(([key, item]) => [key, withSecrets(item, key)])) as T;
}

test('the bundle of doctor holds codes and figures, and no text that could name a secret or a subscriber', async (t) => {
  const { doctor, first, second, file } = await healthyNodes(t);
  const status = withSecrets<StatusMessage>({
    ...first.backend.admin.status(),
    node: 'n2',
    impairments: ['SIGNER_UNAVAILABLE'],
    warnings: [''],
    warningSubjects: [''],
    links: [{ ...link, connection: 'LINK_CHECK_FAILED' }],
  });
  first.backend.admin.status = () => {
    throw new RpcError('UNREACHABLE', SECRET);
  };
  const unit = {
    kind: 'unit',
    name: SECRET,
    device: SECRET,
    source: 'log',
    until: 1,
    renewedUntil: 0,
  } as const;
  const counts = { hasSuccessor: false, key: new Uint8Array(0), keySince: 0, used: 0, limit: 0, leaf: 1 };
  for (const { backend } of [first, second])
    Object.assign(backend.expiry, { list: () => [{ ...unit, ...counts }] });
  const bundle = `${file('place', '')}.json`;
  const change = {
    status: {
      ...status,
      impairmentDetails: [`SIGNER_UNAVAILABLE: ${SECRET}`],
      impairmentDetailReasons: ['SIGNER_UNAVAILABLE'],
    },
    clock: withSecrets,
  };
  const ran = await doctor(change, '--bundle', bundle, '-o', 'wide');
  for (const area of ['cluster', 'links', 'signers', 'expiry'])
    t.regex(ran.out, new RegExp(`^\\[(cluster, )?${area}\\] .*山田商事`, 'm'));
  const written = readFileSync(bundle, 'utf8');
  t.notRegex(written, /tsa-1|hunter2|yamada|山田|BEGIN|127\.0\.0\.1/);
  t.like(JSON.parse(written), {
    expiry: [{ kind: 'unit', count: 1 }],
    nodes: [
      { status: { error: 'UNREACHABLE' } },
      { status: { impairments: ['SIGNER_UNAVAILABLE'], term: '4' } },
    ],
  });
  t.regex((await doctor({}, '--bundle', bundle)).err, /is not overwritten/);
});

test('a warning with a code of the journal is a problem in the area of that code, and a note is only advice', async (t) => {
  const { doctor, ask } = await healthyNodes(t);
  const problem = await doctor({ status: warning('CLOCK_MEMORY') }, '-o', 'json');
  t.like(problem.json(), { state: 'problem', findings: [{ area: 'clocks', code: 'CLOCK_MEMORY' }] });
  const noted = await doctor({
    status: { notes: [{ subject: 'TSA_TIMEOUT', message: 'tsa-1 is silent', facts: null }] },
  });
  t.is(noted.code, 0);
  t.regex(noted.out, /^\[service\] n2: note: tsa-1 is silent$/m);
  t.regex((await ask('status')).out, /^n2: note: tsa-1 is silent$/m);
});

test('doctor dismisses a code at every node, names those that had it, and fails if none had', async (t) => {
  const { doctor, first, second } = await healthyNodes(t);
  const dismiss = (...reason: string[]) => doctor({}, '--dismiss', 'MEMBER_SUSPECT', ...reason);
  const none = await dismiss('--reason', 'a test');
  t.deepEqual([none.code, /no node has a finding MEMBER_SUSPECT/.test(none.err)], [1, true]);
  const calls: string[] = [];
  for (const [count, { backend }] of [first, second].entries())
    backend.admin.dismissFindings = (code, reason) => {
      calls.push(`${code} ${reason}`);
      return Promise.resolve(count);
    };
  t.not((await dismiss()).code, 0);
  t.regex((await dismiss('--reason', ' ')).err, /must say why/);
  t.regex((await dismiss('--reason', 'a test')).out, /^MEMBER_SUSPECT is dismissed at n2\n/);
  t.deepEqual(calls, ['MEMBER_SUSPECT a test', 'MEMBER_SUSPECT a test']);
});

test('a site that is critical by the placement of the members is a note, and any other critical site a problem', async (t) => {
  const { doctor, first } = await healthyNodes(t);
  const status = { ...first.backend.admin.status(), criticalSitesByDesign: ['tokyo'] };
  first.backend.admin.status = () => ({ ...status, criticalSites: ['tokyo'] });
  const noted = await doctor({});
  t.is(noted.code, 0);
  t.regex(noted.out, /^\[cluster\] cluster: note: the loss of tokyo would stop the service, even while/m);
  first.backend.admin.status = () => ({ ...status, criticalSites: ['tokyo', 'osaka'] });
  const failed = await doctor({});
  t.is(failed.code, 1);
  t.regex(failed.out, /^\[cluster\] cluster: the loss of osaka would stop the service\. Postpone/m);
});

test('status prints the lines of doctor, except for advice about the set-up', async (t) => {
  const { doctor, ask } = await healthyNodes(t);
  const found = 'LOG_SUSPECT: entry 7 is damaged; replace the node';
  const status = {
    version: '99.0.0',
    impairments: ['LOG_SUSPECT', 'CLOCK_QUARANTINED'],
    impairmentDetails: [found],
    impairmentDetailReasons: ['LOG_SUSPECT'],
    alarms: [{ code: 'FORGED_MEASUREMENT', ageSeconds: '60' }],
    notes: ['FETCHING_HISTORY', 'ONE_ROOT_LEFT'].map((subject) => ({
      subject,
      message: `${subject}: so it is`,
      facts: null,
    })),
  };
  const linesOf = ({ out }: { readonly out: string }): string[] =>
    out
      .trim()
      .split('\n\n')
      .at(-1)
      ?.replaceAll(/^\[.*?\] /gm, '')
      .split('\n') ?? [];
  const ofDoctor = linesOf(await doctor({ status }));
  const ofStatus = linesOf(await ask('status'));
  t.deepEqual(
    ofStatus,
    ofDoctor.filter((line) => !/ONE_ROOT_LEFT|monitors/.test(line)),
  );
  t.is(ofStatus.filter((line) => /^(n2|cluster): /.test(line)).length, 5);
  t.true(ofStatus.includes(`n2: ${found}`));
  t.regex(ofStatus.join('\n'), /^n2: CLOCK_QUARANTINED: A clock is quarantined or disputed\. Compare the/m);
  t.true(ofDoctor.includes('n2: note: ONE_ROOT_LEFT: so it is'));
});

test('status and doctor print the advice about a lost quorum once, with everybody whom it concerns', async (t) => {
  const { first, doctor, ask } = await healthyNodes(t);
  const status: Partial<StatusMessage> = {
    role: 'RAFT_ROLE_FOLLOWER',
    leader: '',
    impairments: ['NO_QUORUM'],
  };
  const healthy = first.backend.admin.status();
  first.backend.admin.status = () => ({ ...healthy, ...status });
  for (const { out } of [await doctor({ status }), await ask('status')]) {
    t.is(out.match(/Restore nodes or links/g)?.length, 1, out);
    t.regex(out, /^(\[cluster\] )?n1, n2, cluster: NO_QUORUM: /m);
  }
});

test('status prints its output and exits with 3 only if every node that answers lacks a quorum', async (t) => {
  const { first, second, doctor, ask } = await healthyNodes(t);
  const status: Partial<StatusMessage> = {
    role: 'RAFT_ROLE_FOLLOWER',
    leader: '',
    impairments: ['NO_QUORUM'],
  };
  await doctor({ status });
  t.is((await ask('status')).code, 0);
  const healthy = first.backend.admin.status();
  first.backend.admin.status = () => ({ ...healthy, ...status });
  for (const [command, exitCode] of [
    ['status', 3],
    ['doctor', 1],
  ] as const) {
    const { code, out } = await ask(command);
    t.is(code, exitCode);
    t.regex(out, /^The service is down: the nodes have no leader/);
  }
  second.backend.admin.status = unreachable;
  t.is((await ask('status', '-o', 'json')).code, 3);
  t.regex((await ask('status')).out, /^From here/);
});

test('doctor -o json gives each finding and note its released keys, and an alarm that a warning explains only once', async (t) => {
  const { doctor } = await healthyNodes(t);
  const message = 'BACKUP_FAILED: the disk is full';
  const status = {
    warnings: [message],
    warningSubjects: ['backup'],
    warningFacts: [{ code: 'BACKUP_FAILED', peer: '', kind: '' }],
    alarms: [{ code: 'BACKUP_FAILED', ageSeconds: '5' }],
  };
  const { findings, notes } = (await doctor({ status }, '-o', 'json')).json();
  t.deepEqual(findings, [{ area: 'backups', node: 'n2', state: 'problem', code: 'backup', message }]);
  t.deepEqual(Object.keys((notes as readonly object[])[0] ?? {}), ['area', 'node', 'code', 'message']);
  const slow = {
    warnings: ['DISK_SLOW: 3 s'],
    warningSubjects: ['disk'],
    warningFacts: [{ code: 'DISK_SLOW', peer: '', kind: '' }],
    alarms: [{ code: 'DISK_SLOW', ageSeconds: '5' }],
  };
  t.is(((await doctor({ status: slow }, '-o', 'json')).json()['findings'] as readonly object[]).length, 1);
});

test('doctor tells a silent endpoint that is no member from a member that is down', async (t) => {
  const { first, second, ask, members } = await healthyNodes(t);
  const status = first.backend.admin.status();
  second.backend.admin.status = unreachable;
  const advice = async (change: Partial<StatusMessage>) => {
    first.backend.admin.status = () => ({ ...status, links: [], ...change });
    return (await ask('doctor')).out;
  };
  const nodes = members.filter(({ node }) => node === 'n1');
  t.regex(await advice({ nodes }), /n2 does not answer, and is not a member.*\n.*out of the endpoints/);
  t.notRegex(await advice({}), /not a member/);
  t.notRegex(await advice({ nodes, leader: '' }), /not a member/);
});

test('doctor and status speak Japanese by TAACTL_LANGUAGE or --language, and keep their JSON and exit codes', async (t) => {
  const { doctor, flags } = await healthyNodes(t);
  await doctor({ status: { warnings: ['it is full'], warningSubjects: ['disk'] } });
  const japanese = { TAACTL_LANGUAGE: 'ja' };
  for (const command of ['doctor', 'status']) {
    const english = await taactl([command, ...flags]);
    const byVariable = await taactl([command, ...flags], japanese);
    t.regex(
      byVariable.out,
      /^.*サービスは稼働中ですが、対応が必要な項目があります。\n[^]*詳細（英語）：n2: it is full/,
    );
    t.deepEqual(unmarkedEnglish(byVariable.out), []);
    t.is(byVariable.code, english.code);
    t.is((await taactl([command, ...flags, '--language', 'ja'])).out, byVariable.out);
    t.is((await taactl([command, ...flags, '--language', 'en'], japanese)).out, english.out);
    const json = await taactl([command, ...flags, '-o', 'json']);
    t.is((await taactl([command, ...flags, '-o', 'json', '--language', 'ja'], japanese)).out, json.out);
  }
});

test('if no node answers, doctor and status say in Japanese what to do, above the English error', async (t) => {
  const { first, second, ask } = await twoNodes(t);
  first.backend.admin.status = unreachable;
  second.backend.admin.status = unreachable;
  for (const command of ['doctor', 'status']) {
    const { code, err } = await ask(command, '--language', 'ja');
    t.is(code, 3);
    t.regex(
      err,
      /^サービスの状態は不明です。[^]*systemctl status taad[^]*詳細（英語）：\ntaactl: UNREACHABLE/,
    );
    t.regex((await ask(command)).err, /^taactl: UNREACHABLE/);
  }
});
