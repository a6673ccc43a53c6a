/** Tests who can read the register's documents, and that `taactl` warns before it shares a document with all subscribers. The state machine is real. */

import { readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test, { type ExecutionContext } from 'ava';
import { hexOf } from '#base/bytes.js';
import { downloadNameOf } from '#operations/operator/register/entry-documents.js';
import { RpcError } from '#platform/wire/rpc-error.js';
import { directoryFor } from '../../../support/directory-for.js';
import { AuditedDevice } from '../../../support/evidence/audited-device.js';
import { answerOf, cluster as pki } from '../../../support/rpc/fake-node.js';
import { keyIn } from '../../../support/rpc/two-subscribers.js';
import { taactl } from '../../../support/taactl/run.js';
import { commandLineOf, serveCluster } from '../../../support/taactl/served-cluster.js';

const SHARED = 'its documents can be read by all subscribers';
const NOT_CONFIRMED = 6;
const WAITS = 7;

async function scene(t: ExecutionContext) {
  const tsa = new AuditedDevice(undefined, undefined, undefined, 'beta-1', 'beta');
  const { appoint, client } = await serveCluster(t, tsa.keyed);
  const staffOfBeta = pki.material('subscriber', 'pb');
  tsa.order({
    command: 'registerSubscriberPerson',
    name: 'pb',
    subscriber: 'beta',
    spki: keyIn(staffOfBeta),
  });
  const beta = client('taa.v1.SubscriberService', 'clients', staffOfBeta);
  const directory = directoryFor(t, 'register-readers-');
  const flagsOfAnn = appoint('ann', 'admin');
  const entries = () => [...tsa.cluster.stateMachine.register().entries.values()];
  let files = 0;
  const newFile = (name = `${++files}.txt`): string => {
    writeFileSync(join(directory, name), `${name} `.repeat(300));
    return join(directory, name);
  };
  return {
    tsa,
    appoint,
    directory,
    entries,
    newFile,
    ann: commandLineOf(flagsOfAnn),
    /** `ann` with further arguments, which may have spaces. */
    annWith: (...more: readonly string[]) => commandLineOf([...more, ...flagsOfAnn]),
    /** Asks the node, as the subscriber beta, which no entry names. */
    betaReadsNewest: async (): Promise<boolean> => {
      const hash = entries().at(-1)?.documents.at(-1) ?? new Uint8Array(0);
      const answer = await answerOf((done) => beta.GetDocument({ hash }, done));
      if (answer instanceof RpcError) t.is(answer.reason, 'NOT_FOUND');
      return !(answer instanceof RpcError);
    },
  };
}

type Reaction = 'nothing' | 'warns' | 'asks';

const openings: readonly (readonly [string, Reaction])[] = [
  ['contract', 'nothing'],
  ['contract --readers auditors --subscriber all', 'nothing'],
  ['contract --readers subscribers --subscriber acme', 'nothing'],
  ['contract --readers subscribers', 'asks'],
  ['contract --readers everybody', 'asks'],
  ['contract --readers everybody --subscriber acme', 'asks'],
  ['contract --readers subscribers --subscriber all', 'warns'],
  ['contract --readers subscribers --subscriber acme --subscriber ALL', 'warns'],
  ['training', 'nothing'],
  ['training --readers subscribers', 'warns'],
  ['terms-of-service --subscriber acme', 'warns'],
  ['subscriber-information', 'warns'],
  ['subscriber-information --subscriber acme', 'nothing'],
];

for (const [words, reaction] of openings)
  test.serial(`register open ${words}: ${reaction === 'nothing' ? 'stays private' : reaction}`, async (t) => {
    const { annWith, newFile, entries, betaReadsNewest } = await scene(t);
    const ann = annWith('--title', 'x', '--file', newFile());
    const line = `register open ${words}`;
    const isShared = reaction !== 'nothing';

    const dryRun = await ann(`${line} --dry-run`, 'no\n');
    t.deepEqual([dryRun.code, dryRun.out.includes(SHARED)], [0, isShared]);

    const atTerminal = await ann(line, 'no\n');
    t.is(atTerminal.code, reaction === 'asks' ? NOT_CONFIRMED : 0);
    t.is(entries().length, reaction === 'asks' ? 0 : 1);

    const inScript = await ann(`${line} -o json`);
    t.deepEqual([inScript.code, inScript.err.includes(SHARED)], [0, isShared]);
    t.like(inScript.json(), { command: 'openEntry' });
    t.is(await betaReadsNewest(), isShared);
  });

const OWN = '--readers subscribers --subscriber acme';
const FOR_ALL = '--readers subscribers';

/** How a contract was opened, the change, the reaction, and whether all subscribers read the contract afterwards. */
const changes: readonly (readonly [string, string, Reaction, boolean])[] = [
  ['--readers team', '--readers subscribers', 'asks', true],
  ['--subscriber all', '--readers subscribers', 'asks', true],
  ['--subscriber acme', '--readers subscribers', 'nothing', false],
  [OWN, '--readers everybody', 'asks', true],
  [OWN, '--subscriber all', 'warns', true],
  [OWN, '--file', 'nothing', false],
  [FOR_ALL, '--file', 'asks', true],
  [FOR_ALL, '--note checked', 'nothing', true],
  [FOR_ALL, '--readers everybody', 'nothing', true],
  [FOR_ALL, '--subscriber acme', 'nothing', false],
  [FOR_ALL, '--readers team', 'nothing', false],
  ['--readers everybody', OWN, 'nothing', false],
];

for (const [opened, change, reaction, isShared] of changes)
  test.serial(`a contract with ${opened} is changed by ${change}: ${reaction}`, async (t) => {
    const { annWith, newFile, betaReadsNewest } = await scene(t);
    await annWith('--file', newFile())(`register open contract --title x ${opened}`);
    const ann = change === '--file' ? annWith(change, newFile()) : annWith(...change.split(' '));
    t.is((await ann('register change 1 --dry-run')).out.includes(SHARED), reaction !== 'nothing');
    const { code, out, err } = await ann('register change 1', 'yes\n');
    t.is(code, 0, err);
    t.is(err.includes(`entry 1 (contract): ${SHARED}`), reaction !== 'nothing');
    t.is(out.includes('[yes/no]'), reaction === 'asks');
    t.is(await betaReadsNewest(), isShared);
  });

test.serial('closing a shared contract asks nothing, and ends the sharing', async (t) => {
  const { ann, annWith, newFile, betaReadsNewest } = await scene(t);
  await annWith('--file', newFile())(`register open contract --title x ${FOR_ALL}`);
  t.like(await ann('register close 1 --outcome mistaken --reason x', 'no\n'), { code: 0 });
  t.false(await betaReadsNewest());
});

test.serial(
  'an import names each line that all subscribers can read, and asks about the contracts',
  async (t) => {
    const { annWith, directory, entries } = await scene(t);
    const list = join(directory, 'list.csv');
    const rows = [
      'kind,title,subscribers,readers',
      'contract,own,acme,subscribers',
      'contract,forgotten,,subscribers',
      'contract,model,ALL,subscribers',
      'liability,public,,',
      'training,internal,,',
    ];
    writeFileSync(list, rows.join('\n'));
    const warnedLines = (text: string) =>
      [...text.matchAll(/line (\d) \(\w+\): its doc/g)].map(([, line]) => line);

    const checked = await annWith(list, '--check')('register import', 'no\n');
    t.deepEqual([checked.code, warnedLines(checked.err)], [0, ['3', '4', '5']]);
    t.regex(
      (await annWith(list, '--dry-run')('register import')).out,
      /new entry 2 of 5 \(contract\) .*all subscribers/,
    );
    const declined = await annWith(list)('register import', 'no\n');
    t.is(declined.out, 'Let all subscribers read the entry of line 3 (contract)? [yes/no] ');
    t.is(entries().length, 0);
    const imported = await annWith(list)('register import');
    t.deepEqual([imported.code, warnedLines(imported.err), entries().length], [0, ['3', '4', '5'], 5]);
  },
);

test.serial('the approver is told that all subscribers will read the documents', async (t) => {
  const { tsa, ann, appoint } = await scene(t);
  const bob = commandLineOf(appoint('bob', 'admin'));
  await ann(`register open contract --title x ${OWN}`);
  const two = { signatures: 2, roles: ['admin'] } as const;
  const change = { audit: {}, approvals: { permits: two, routine: two } };
  tsa.order({ command: 'setClusterPolicy', basedOn: 1, change });
  for (const [line, isShared] of [
    [`register open contract --title y ${FOR_ALL}`, true],
    [`register open contract --title z ${OWN}`, false],
    ['register change 1 --readers everybody', true],
    ['register change 1 --readers team', false],
  ] as const) {
    const proposed = await ann(`${line} -o json`);
    t.is(proposed.code, WAITS, proposed.err);
    for (const format of ['table', 'json']) {
      const shown = await bob(`approval show ${String(proposed.json()['waiting'])} -o ${format}`);
      t.deepEqual([shown.code, shown.out.includes(SHARED)], [0, isShared], line);
    }
  }
});

test.serial("an auditor fetches every document of the register except the team's", async (t) => {
  const { annWith, appoint, newFile, entries, directory } = await scene(t);
  const people = { auditor: appoint('eve', 'auditor'), operator: appoint('olga', 'operator') };
  for (const readers of ['team', 'auditors', 'subscribers', 'everybody']) {
    await annWith('--file', newFile())(`register open training --title x --readers ${readers}`);
    const hash = hexOf(entries().at(-1)?.documents[0] ?? new Uint8Array(0));
    for (const [role, flags] of Object.entries(people)) {
      const out = join(directory, `${role}-${readers}`);
      const { code, err } = await taactl(['document', 'get', hash, '--out', out, ...flags]);
      const isRefused = role === 'auditor' && readers === 'team';
      t.deepEqual([code, err.includes('ROLE_NOT_ALLOWED')], [isRefused ? 5 : 0, isRefused], out);
    }
  }
});

test('a download is named after its document, without folders, controls or a leading dot', (t) => {
  const hash = new Uint8Array(32).fill(0xab);
  for (const [name, expected] of [
    ['契約書 (2027).pdf', '契約書 (2027).pdf'],
    ['terms\u202efdp.exe', 'terms_fdp.exe'],
    ['a\u2066b\u2069c\u200fd\u061ce\u2028f\u001bg', 'a_b_c_d_e_f_g'],
    ['../..\\x', '_.._x'],
    ['.profile', 'profile'],
    ['..', 'abababababababab.bin'],
  ] as const)
    t.is(downloadNameOf({ hash, name }), expected);
});

test.serial('document get saves a file without the controls that would reorder its name', async (t) => {
  const { ann, annWith, newFile, entries } = await scene(t);
  await annWith('--file', newFile('terms\u202efdp.exe'))('register open training --title x');
  const downloads = directoryFor(t, 'downloads-');
  const before = process.cwd();
  process.chdir(downloads);
  const got = ann(`document get ${hexOf(entries()[0]?.documents[0] ?? new Uint8Array(0))}`);
  await got.finally(() => process.chdir(before));
  t.deepEqual(readdirSync(downloads), ['terms_fdp.exe']);
});
