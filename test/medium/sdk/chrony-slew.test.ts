/** Tests that the SDK does not permit issuing while the host's chrony.conf allows a faster slew than the SDK's error bound assumes. */

import { execFileSync, spawnSync } from 'node:child_process';
import { appendFileSync, mkdirSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { writeFile } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';
import test, { type ExecutionContext } from 'ava';
import { HOUR, durNs } from '#base/time/types.js';
import { readClockAdjustments } from '#platform/files/chrony/configuration.js';
import { findPackageRoot } from '#platform/files/package-root.js';
import { judgeSlew } from '#sdk/chrony-slew.js';
import type { ConnectOptions, TsaClient } from '#sdk/index.js';
import { SlewWatch } from '#sdk/slew-watch.js';
import { chronydPath } from '../../support/clock/chronyd-launcher.js';
import { chronyTest } from '../../support/clock/chronyd-process.js';
import { until } from '../../support/cluster/until.js';
import { hangFile, slowFile } from '../../support/platform/hung-file.js';
import { PERMISSION_TIMEOUT_MS, connectTsa, laterAudit } from '../../support/sdk/connected-tsa.js';
import { pretendUsualChronyFiles, writeDefaultChronyFile } from '../../support/sdk/host-chrony.js';
import { RealCluster, startCluster } from '../../support/sdk/real-cluster.js';

function stateOf(client: TsaClient): string {
  const { interlock } = client.state();
  return interlock.open ? 'open' : interlock.code;
}

/** A host with Debian's default file in the usual place, and a client on it. */
async function startTsa(
  t: ExecutionContext,
  { lab = false, lease = HOUR } = {},
  settingsFor: (usualFile: string) => Partial<ConnectOptions> = () => ({}),
) {
  const file = writeDefaultChronyFile(t);
  pretendUsualChronyFiles(t, join(dirname(file), 'missing.conf'), file);
  const { cluster, options } = await startCluster(t, ['n1'], new RealCluster({ lab }));
  cluster.policy = { ...cluster.policy, lease: durNs(lease) };
  return { cluster, file, ...connectTsa(t, { ...options, ...settingsFor(file) }) };
}

async function stateAfterFirstAudit(client: TsaClient): Promise<string> {
  await until('a passed audit', () => !['NOT_CONFIRMED', 'NOT_YET_AUDITED'].includes(stateOf(client)));
  return stateOf(client);
}

test.serial(
  'with chrony’s default file, a TSA gets no permission until the named line is added',
  async (t) => {
    const { client, cluster, file, errors } = await startTsa(t);
    const states = new Set<string>();
    client.on('state', () => states.add(stateOf(client)));
    t.is(await stateAfterFirstAudit(client), 'CHRONY_SLEW');
    await laterAudit(cluster);
    const remedy = new RegExp(
      RegExp.escape(`add "maxslewrate 500" at the end of ${file}, and restart chronyd`),
    );
    t.throws(() => client.assertMayIssue(), { code: 'CHRONY_SLEW', message: remedy });
    await t.throwsAsync(client.permitted(1), { code: 'NOT_PERMITTED_IN_TIME', message: remedy });
    t.deepEqual(errors, ['CHRONY_SLEW']);
    t.false(states.has('open'));

    appendFileSync(file, 'maxslewrate 500\n');
    await t.notThrowsAsync(client.permitted(PERMISSION_TIMEOUT_MS));
  },
);

test.serial(
  'a running TSA loses its permission when chrony’s file begins to allow a fast slew',
  async (t) => {
    const { client, file } = await startTsa(t, {}, (usual) => {
      appendFileSync(usual, 'maxslewrate 500\n');
      return {};
    });
    await client.permitted(PERMISSION_TIMEOUT_MS);
    appendFileSync(file, 'maxslewrate 501\n');
    await until('the closure', () => stateOf(client) !== 'open');
    t.is(stateOf(client), 'CHRONY_SLEW');
  },
);

test.serial(
  'no permission comes before chrony’s file has been read, however slowly it arrives',
  async (t) => {
    const file = writeDefaultChronyFile(t);
    const { options } = await startCluster(t, ['n1']);
    const arrived = slowFile(file, 'makestep 1 3\nrtcsync\nmaxupdateskew 100.0\n');
    const { client } = connectTsa(t, { ...options, chronyConfiguration: file });
    const firstSession = Promise.withResolvers<string>();
    client.on(
      'state',
      ({ connection }) => connection.kind === 'connected' && firstSession.resolve('session'),
    );
    t.is(await Promise.race([firstSession.promise, arrived.then(() => 'file')]), 'file');
    t.is(await stateAfterFirstAudit(client), 'CHRONY_SLEW');
  },
);

test.serial('a chrony file that hangs is reported, and keeps the TSA from issuing', async (t) => {
  const { client, errors } = await startTsa(t, {}, (usual) => {
    t.teardown(hangFile(usual));
    return {};
  });
  await until('the errors', () => errors.length >= 2);
  t.deepEqual([stateOf(client), errors], ['CHRONY_SLEW', ['CHRONY_UNREADABLE', 'CHRONY_SLEW']]);
});

test.serial(
  'a chrony file that is unreadable at the start closes the interlock until it has been read',
  async (t) => {
    // Root reads a file of any mode, so a folder stands for the file that only chrony's group may read.
    const { client, file } = await startTsa(t, {}, (usual) => {
      rmSync(usual);
      mkdirSync(usual);
      return {};
    });
    t.is(await stateAfterFirstAudit(client), 'CHRONY_SLEW');
    const remedy = new RegExp(RegExp.escape(`let the account of this program read ${file}`));
    t.throws(() => client.assertMayIssue(), { message: remedy });
    rmSync(file, { recursive: true });
    writeFileSync(file, 'maxslewrate 500\n');
    await t.notThrowsAsync(client.permitted(PERMISSION_TIMEOUT_MS));
  },
);

const hosts: readonly {
  host: string;
  lab?: boolean;
  lease?: bigint;
  settings?: (usualFile: string) => Partial<ConnectOptions>;
  state: string;
  errors?: string[];
}[] = [
  { host: 'states that no chronyd runs', settings: () => ({ chronyConfiguration: false }), state: 'open' },
  {
    host: 'assumes a rate error that covers chrony’s default',
    settings: () => ({ rateErrorPpb: 1e8 }),
    state: 'open',
  },
  { host: 'belongs to a laboratory', lab: true, state: 'open' },
  {
    host: 'belongs to a laboratory and names the file',
    lab: true,
    settings: (file) => ({ chronyConfiguration: file }),
    state: 'CHRONY_SLEW',
    errors: ['CHRONY_SLEW'],
  },
  {
    host: 'names another file with a slow slew',
    settings: (file) => {
      writeFileSync(`${file}.other`, 'maxslewrate 7\n');
      return { chronyConfiguration: `${file}.other` };
    },
    state: 'open',
  },
  {
    host: 'names a file that does not exist',
    settings: (file) => ({ chronyConfiguration: `${file}.mistyped` }),
    state: 'CHRONY_SLEW',
    errors: ['CHRONY_UNREADABLE', 'CHRONY_SLEW'],
  },
  { host: 'is a plain clock', lease: 0n, state: 'NO_LEASE' },
];

for (const { host, settings, state, errors: expected = [], ...taa } of hosts)
  test.serial(`beside chrony’s default file, a client that ${host} is ${state}`, async (t) => {
    const { client, errors } = await startTsa(t, taa, settings);
    // A plain clock's certificate lasts only three intervals, so on a busy machine the first one may have expired already.
    await until('a valid certificate', async () => (await stateAfterFirstAudit(client)) !== 'LEASE_EXPIRED');
    t.is(stateOf(client), state);
    await until('the errors', () => errors.length >= expected.length);
    t.deepEqual(errors, expected);
  });

test.serial('the covered slew is the assumed rate error less 100 ppm for the crystal', async (t) => {
  const file = writeDefaultChronyFile(t);
  const rows = [
    { slew: '500', rateErrorPpb: undefined, remedy: null },
    { slew: '500.1', rateErrorPpb: undefined, remedy: 'add "maxslewrate 500"' },
    { slew: '900', rateErrorPpb: 1_000_000, remedy: null },
    { slew: '901', rateErrorPpb: 1_000_000, remedy: 'add "maxslewrate 900"' },
    { slew: '8', rateErrorPpb: 107_500, remedy: 'add "maxslewrate 7.5"' },
    { slew: '7', rateErrorPpb: 100_000, remedy: 'raise `rateErrorPpb` to 600000, add "maxslewrate 500"' },
  ];
  for (const { slew, rateErrorPpb, remedy } of rows) {
    writeFileSync(join(dirname(file), 'conf.d', 'slew.conf'), `maxslewrate ${slew}\n`);
    const [verdict] = await judgeSlew({ file, rateErrorPpb });
    if (remedy === null) t.is(verdict?.kind, 'covered', slew);
    else t.like(verdict, { slew: { remedy: `${remedy} at the end of ${file}, and restart chronyd` } }, slew);
  }
});

test.serial('a fast slew in a file whose include cannot be read is no verdict', async (t) => {
  const file = writeDefaultChronyFile(t);
  appendFileSync(file, `maxslewrate 1000\ninclude ${file}.missing\n`);
  t.like(await judgeSlew({ file }), [{ kind: 'unreadable' }]);
});

test.serial('the remedy for an include that only chronyd can follow is to rewrite the line', async (t) => {
  const file = writeDefaultChronyFile(t);
  const folder = join(dirname(file), 'conf.d');
  const lines = [
    'confdir conf.d',
    'confdir @ # reads @/*.conf',
    'include @/[[:digit:]]*.conf',
    'include @/[a-Z]*.conf',
    'include @/[ab]/10.conf',
  ];
  for (const line of lines) {
    writeFileSync(file, `maxslewrate 500\n${line.replaceAll('@', folder)}\n`);
    const [verdict] = await judgeSlew({ file });
    t.is(verdict?.kind, 'unreadable', line);
    t.regex(verdict?.slew?.remedy ?? '', /^write that include or confdir with/, line);
  }
});

chronyTest(
  'a set in an include, and a comment after a confdir, give the rate that chronyd reads',
  async (t) => {
    const file = writeDefaultChronyFile(t);
    const folder = dirname(file);
    mkdirSync(join(folder, 'more'));
    for (const [name, ppm] of Object.entries({ 'conf.d/10': 1, 'conf.d/20': 2, 'conf.d/x': 3, 'more/y': 4 }))
      writeFileSync(join(folder, `${name}.conf`), `maxslewrate ${ppm}\n`);
    const rates = {
      'include @/conf.d/[0-9]*.conf': 2,
      'include @/conf.d/[1a-c]?.conf': 1,
      'include @/conf.d/[3-9]*.conf': 500,
      'include @/conf.d/[0-9][0-9].conf': 2,
      'confdir @/conf.d # our settings': 3,
      'confdir @/conf.d # 当社の\u3000設定': 3,
      'confdir @/conf.d ; ours': 3,
      'confdir @/conf.d ! ours': 3,
      'confdir @/conf.d % ours': 3,
      'confdir @/conf.d # see @/more/y.conf': 3,
      'confdir @/conf.d #was @/more': 4,
    };
    for (const [line, maxSlewPpm] of Object.entries(rates)) {
      writeFileSync(file, `maxslewrate 500\n${line.replaceAll('@', folder)}\n`);
      const printed = execFileSync(chronydPath ?? '', ['-p', '-f', file], { encoding: 'utf8' });
      t.is(printed.match(/^maxslewrate .*/gm)?.at(-1), `maxslewrate ${maxSlewPpm}`, line);
      t.like(await judgeSlew({ file }), [{ kind: 'covered', adjustments: { maxSlewPpm } }], line);
    }
  },
);

chronyTest(
  'a confdir that chronyd misses because of a full-width space does not cover the slew',
  async (t) => {
    const file = writeDefaultChronyFile(t);
    const folder = join(dirname(file), 'conf.d');
    writeFileSync(join(folder, 'taa.conf'), 'maxslewrate 500\n');
    for (const end of ['\u3000', '\u00a0']) {
      writeFileSync(file, `confdir ${folder}${end}\n`);
      t.notRegex(execFileSync(chronydPath ?? '', ['-p', '-f', file], { encoding: 'utf8' }), /maxslewrate/);
      t.like(await judgeSlew({ file }), [{ kind: 'unreadable' }], JSON.stringify(end));
      // A node's check of its host uses this reader without the search for malformed lines.
      t.like(await readClockAdjustments(file, undefined, 'ignore'), { maxSlewPpm: 83_333.333 });
    }
  },
);

test.serial('the remedy for a full-width space around a confdir is to write plain spaces', async (t) => {
  const file = writeDefaultChronyFile(t);
  const folder = join(dirname(file), 'conf.d');
  for (const line of ['\u3000confdir @', 'confdir\u3000@', 'confdir @ \u3000', 'confdir @\u3000# ours']) {
    writeFileSync(file, `maxslewrate 500\n${line.replace('@', folder)}\n`);
    const [verdict] = await judgeSlew({ file });
    t.regex(verdict?.slew?.remedy ?? '', /^write that line with plain spaces/, JSON.stringify(line));
  }
});

test.serial('a confdir that does not exist is ignored, as chronyd ignores it', async (t) => {
  const file = writeDefaultChronyFile(t);
  rmSync(join(dirname(file), 'conf.d'), { recursive: true });
  t.like(await judgeSlew({ file }), [{ kind: 'tooFast' }]);
  appendFileSync(file, 'maxslewrate 500\n');
  t.like(await judgeSlew({ file }), [{ kind: 'covered' }]);
  appendFileSync(file, `include ${dirname(file)}/conf.d/*.conf\n`);
  t.like(await judgeSlew({ file }), [{ kind: 'unreadable' }], 'chronyd does not ignore such an include');
});

test.serial('both usual files are judged, and SUSE’s own only in place of /etc/chrony.conf', async (t) => {
  const folder = dirname(writeDefaultChronyFile(t));
  const names = ['debian', 'rhel', 'suse'];
  pretendUsualChronyFiles(t, ...names.map((name) => join(folder, name)));
  const judged = async (texts: Readonly<Record<string, string>>): Promise<string> => {
    for (const name of names) rmSync(join(folder, name), { force: true });
    for (const [name, text] of Object.entries(texts)) writeFileSync(join(folder, name), text);
    const verdicts = await judgeSlew({ file: undefined });
    return verdicts.map(({ file, kind }) => `${basename(file)} ${kind}`).join(', ');
  };
  t.is(await judged({}), '');
  t.is(await judged({ debian: SLOW, rhel: FAST }), 'debian covered, rhel tooFast');
  t.is(await judged({ debian: SLOW, suse: FAST }), 'debian covered, suse tooFast');
  t.is(await judged({ rhel: SLOW, suse: FAST }), 'rhel covered');
});

const linesOfChrony: readonly (readonly [line: string, isAccepted: boolean])[] = [
  ['maxslewrate 500', true],
  ['  MaxSlewRate\t500ppm\r', true],
  ['# maxslewrate 500 # TAA', true],
  ['maxslewrate 500 # TAA', false],
  ['maxslewrate\u{3000}500', false],
  ['maxslewrate', false],
  ['maxslewrate fast', false],
  ['makestep 0.1 3 # TAA', false],
];

test.serial('a line with which chronyd does not start limits no slew, and is quoted', async (t) => {
  const file = writeDefaultChronyFile(t);
  for (const [line, isAccepted] of linesOfChrony) {
    writeFileSync(file, `${SLOW}${line}\n`);
    const [verdict] = await judgeSlew({ file });
    t.is(verdict?.kind, isAccepted ? 'covered' : 'unreadable', line);
    if (!isAccepted) t.true(verdict?.slew?.reason.endsWith(`${file} has the malformed line "${line}"`), line);
  }
});

chronyTest('chronyd itself accepts and refuses these lines alike', async (t) => {
  const file = writeDefaultChronyFile(t);
  for (const [line, isAccepted] of linesOfChrony) {
    await writeFile(file, `${line}\n`);
    // With -p, chronyd only prints the configuration.
    t.is(spawnSync(chronydPath ?? '', ['-p', '-f', file]).status === 0, isAccepted, line);
  }
});

test.serial('a rate that chronyd reads as no decimal number limits no slew', async (t) => {
  const file = writeDefaultChronyFile(t);
  for (const rate of ['0x100000', 'inf', '-1']) {
    writeFileSync(file, `${SLOW}maxslewrate ${rate}\n`);
    t.like(await judgeSlew({ file }), [{ kind: 'unreadable' }], rate);
  }
});

/** @returns a function that polls once for each text, with null for a missing file, and gives what the watch has told meanwhile */
function watchFile(t: ExecutionContext, file: string, settings: { file: string | undefined } = { file }) {
  const told: string[] = [];
  const watch = new SlewWatch(settings, {
    handle: ({ slew, isLimited }) =>
      void told.push(slew !== null ? 'fast' : isLimited ? 'slow' : 'unlimited'),
    error: ({ code }) => void told.push(code),
  });
  t.teardown(() => watch.close());
  return async (...texts: readonly (string | null)[]) => {
    for (const text of texts) {
      if (text === null) rmSync(file, { force: true });
      else writeFileSync(file, text);
      await watch.poll();
    }
    return told.splice(0);
  };
}

const SLOW = 'maxslewrate 500\n';
const FAST = 'makestep 1 3\n';

test.serial(
  'the first verdict about chrony’s file counts at once, and a change after two polls',
  async (t) => {
    const poll = watchFile(t, writeDefaultChronyFile(t));
    t.deepEqual(await poll(SLOW), ['slow']);
    t.deepEqual(await poll('', SLOW, null, SLOW, SLOW), [], 'an editor has saved the file twice');
    t.deepEqual(await poll(FAST), []);
    t.deepEqual(await poll(FAST, FAST), ['fast']);
    t.deepEqual(await poll(SLOW, SLOW), ['slow']);
  },
);

test.serial('a chrony file that can no longer be read does not end a fast slew', async (t) => {
  const poll = watchFile(t, writeDefaultChronyFile(t));
  t.deepEqual(await poll(FAST, null, null, null), ['fast', 'CHRONY_UNREADABLE', 'fast']);
});

test.serial('a chrony file that limited the slew and can no longer be read closes nothing', async (t) => {
  const poll = watchFile(t, writeDefaultChronyFile(t));
  t.deepEqual(await poll(SLOW, null, null, null), ['slow', 'CHRONY_UNREADABLE', 'slow']);
});

test.serial('a chrony that is installed or purged while the client runs is noticed', async (t) => {
  const file = writeDefaultChronyFile(t);
  pretendUsualChronyFiles(t, file);
  const poll = watchFile(t, file, { file: undefined });
  t.deepEqual(await poll(null, FAST, FAST, null, null), ['unlimited', 'fast', 'unlimited']);
});

test.serial('one usual file that limits the slew does not make up for the other', async (t) => {
  const debian = writeDefaultChronyFile(t);
  const rhel = join(dirname(debian), 'rhel');
  pretendUsualChronyFiles(t, debian, rhel);
  writeFileSync(debian, SLOW);
  t.deepEqual(await watchFile(t, rhel, { file: undefined })(FAST, SLOW, SLOW), ['fast', 'slow']);
  t.deepEqual(await watchFile(t, debian, { file: undefined })(FAST), ['fast']);
});

test.serial('a usual folder that cannot be entered counts as an unreadable file', async (t) => {
  // Root enters a folder of any mode, so a link to itself stands for the folder that only chrony's group may enter.
  const folder = join(dirname(writeDefaultChronyFile(t)), 'closed');
  symlinkSync(folder, folder);
  pretendUsualChronyFiles(t, join(folder, 'chrony.conf'));
  t.like(await judgeSlew({ file: undefined }), [{ kind: 'unreadable' }]);
});

test.serial('a program that Node does not permit to look into /etc sees no chrony file, and goes on', (t) => {
  const script = `const { judgeSlew } = await import(${JSON.stringify(import.meta.resolve('#sdk/chrony-slew.js'))});
    console.log(await judgeSlew({}));`;
  const flags = ['--permission', `--allow-fs-read=${findPackageRoot()}`, '--input-type=module'];
  t.is(execFileSync(process.execPath, [...flags, '--eval', script], { encoding: 'utf8' }), '[]\n');
});
