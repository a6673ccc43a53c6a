/**
 * Tests key ceremonies: the offline commands, the state machine's checks of the signed minutes, and how the minutes count for the
 * accreditation criteria.
 */

import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  symlinkSync,
  utimesSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import test, { type ExecutionContext } from 'ava';
import { MembersInLog } from '#operations/auditor/checks/members.js';
import type { KeyInUse } from '#state-machine/members/node-report.js';
import { hexOf } from '#base/bytes.js';
import { sha256 } from '#base/crypto.js';
import { rowsOf } from '#reporting/compliance/core/table.js';
import { passphraseProtection } from '#node/runtime/monitors/safeguards.js';
import { deviceNumberOf, volumeEncryption } from '#node/runtime/monitors/volume.js';
import { saveProgress } from '#operations/procedures/ceremony/progress.js';
import {
  encodeMinutes,
  encodeSignedMinutes,
  minutesToBeSigned,
  type CeremonyAct,
  type CeremonyKey,
} from '#state-machine/register/ceremony.js';
import { keyOf, sign } from '../../../support/state-machine/cluster.js';
import { sound, Story } from '../../../support/reporting/compliance/story.js';
import { directoryFor } from '../../../support/directory-for.js';
import { needs } from '../../../support/needs.js';
import { generateSigner } from '../../../support/platform/pki/generate-signer.js';
import { taactl } from '../../../support/taactl/run.js';
import { genesisFixture } from '../../../support/evidence/genesis-fixture.js';

const DIGEST = sha256(keyOf('some'));
const BOTH = { ada: 'ada', sven: 'sven' };

type Event = Partial<CeremonyKey> & { readonly act?: CeremonyAct };

const bodyOf = (people: readonly string[], { act = 'generated', ...key }: Event = {}): Uint8Array =>
  encodeMinutes({
    act,
    at: 1_800_000_000,
    place: 'Tokyo',
    language: 'en',
    people,
    script: undefined,
    keys: [{ digest: DIGEST, algorithm: 'any', storage: 'token', location: 'safe', ...key }],
  });

/** @param signers by name, the name of the key with which each signs */
function minutesOf(signers: Readonly<Record<string, string>>, body = bodyOf(['ada', 'sven'])) {
  const signatures = Object.entries(signers).map(([name, key]) => ({
    name,
    spki: keyOf(key),
    algorithm: 'ecdsa-p256-sha256' as const,
    signature: sign(keyOf(key), minutesToBeSigned(body)),
  }));
  return { command: 'recordCeremony', minutes: encodeSignedMinutes({ body, signatures }) } as const;
}

const compromise = (name: string) =>
  ({ command: 'compromiseKey', spki: keyOf(name), since: null, reason: 'stolen' }) as const;

test('minutes go on record only if two or more people have all signed with their registered keys', (t) => {
  const story = new Story();
  const reasonFor = (order: ReturnType<typeof minutesOf>) => story.cluster.order('olga', order).reason;
  t.is(reasonFor(minutesOf({ ada: 'ada' })), 'MINUTES_NOT_SIGNED');
  t.is(reasonFor(minutesOf({ ada: 'ada', sven: 'ada' })), 'MINUTES_NOT_SIGNED');
  t.is(reasonFor(minutesOf({ ada: 'ada', zoe: 'zoe' }, bodyOf(['ada', 'zoe']))), 'MINUTES_NOT_SIGNED');
  t.is(reasonFor(minutesOf(BOTH, bodyOf(['ada', 'ada']))), 'MALFORMED');
  t.true(story.cluster.order('olga', minutesOf(BOTH)).accepted);
  t.false(new Story(6).cluster.order('olga', minutesOf(BOTH)).accepted);
  story.order(compromise('sven'));
  t.is(reasonFor(minutesOf(BOTH)), 'MINUTES_NOT_SIGNED');
});

test('the auditor finds minutes that one of those present has not signed', (t) => {
  const { genesis, admin } = genesisFixture();
  const body = bodyOf(['root-admin', 'zoe']);
  const signature = admin.signNow(minutesToBeSigned(body));
  const own = { name: 'root-admin', spki: admin.spki, algorithm: admin.algorithm, signature };
  const record = new Map([['minutes', encodeSignedMinutes({ body, signatures: [own] })]]);
  t.regex(new MembersInLog(genesis).inspect(1, 'keyCeremony', record) ?? '', /^zoe has not signed/);
});

/** A cluster in which n1 reports one key, and these minutes are on record. */
function storyOf(key: Omit<KeyInUse, 'digest'>, events: readonly Event[]): Story {
  const story = new Story();
  story.report(() => ({ safeguards: { ...sound, keys: [{ ...key, digest: DIGEST }] } }), ['n1']);
  for (const event of events) story.order(minutesOf(BOTH, bodyOf(['ada', 'sven'], event)));
  return story;
}

/** What the rows say about that key; they must all say the same. */
async function shown(story: Story): Promise<string> {
  const rows = rowsOf(await story.table()).filter(({ id }) => /^O1\.3|^O10( H|\.1|\.2)/.test(id));
  const lines = rows.map(({ findings }) => {
    const found = findings.find(({ says }) => says.en.includes(hexOf(DIGEST).slice(0, 16)));
    return `${found?.colour} ${found?.basis}: ${found?.says.en.replace(/^key [^:]+: /, '')}`;
  });
  return [...new Set(lines)].join('\n');
}

test('the criteria show for each key where it lives and who made it, and never take an import for a generation', async (t) => {
  const root = { name: 'root' } as const;
  const own = { name: 'log', place: 'token', imported: false, extractable: false } as const;
  const imported = { ...own, imported: true };
  const asFile = { storage: 'encryptedFile' } as const;
  const moved = { act: 'imported', imported: true } as const;
  const cases: readonly (readonly [Omit<KeyInUse, 'digest'>, readonly Event[], RegExp])[] = [
    [own, [{}], /^green signed: on a token that generated it; generated on \S+ before ada, sven$/],
    [{ ...own, extractable: true }, [{}], /^amber signed: .*extracted; generated on [^;]+$/],
    [{ name: 'log', place: 'token' }, [{}], /^amber signed: configured for a token that did not answer.*$/],
    [{ name: 'tls', place: 'file' }, [], /^green observed: in a file; no signed minutes say who made it$/],
    [imported, [], /^red observed: on a token, imported; no signed minutes record the import.*$/],
    [imported, [{}], /^red signed: on a token, imported; no signed minutes record the import.*$/],
    [own, [asFile], /^red signed: on a token, imported; no signed minutes record the import.*$/],
    [
      imported,
      [asFile, moved],
      /^green signed: on a token, imported; generated .*; imported into a token on.*$/,
    ],
    [imported, [{ ...moved, earlier: true }], /^green observed: .*an earlier import put on record on.*$/],
    [
      imported,
      [{ imported: true }],
      /^green signed: on a token, imported; generated as a file and imported.*$/,
    ],
    [{ name: 'log', place: 'file' }, [moved], /^amber observed: in a file; .*but the node uses a file.*$/],
    [root, [{}], /^green signed: on a token that generated it.*$/],
    [root, [{ storage: 'extractableToken' }], /^amber signed: .*extracted.*$/],
    [root, [{ storage: 'clearFile' }], /^amber signed: in a file, according to its minutes.*$/],
    [root, [asFile, moved], /^green signed: on a token, imported.*$/],
    [root, [{}, { act: 'destroyed', location: 'spare' }], /^green signed: on a token.*a copy destroyed.*$/],
    [
      root,
      [{}, { act: 'destroyed' }],
      /^green signed: outside the nodes, at a place that is not on record.*$/,
    ],
  ];
  for (const [key, events, expected] of cases) t.regex(await shown(storyOf(key, events)), expected);
});

test('a root that was reported as stolen and is still trusted makes the rows on keys red', async (t) => {
  const story = storyOf({ name: 'root' }, [{}]);
  story.order(compromise('some'));
  t.regex(await shown(story), /^red signed: .*reported as compromised, and still trusted.*$/);
});

/** A directory with the keys of two people, and a script that makes `new.key`. */
function room(t: ExecutionContext) {
  const directory = directoryFor(t);
  const at = (name: string): string => join(directory, name);
  generateSigner(at('ada.key'), 'ecdsa-p256');
  const { spki } = generateSigner(at('made.key'), 'ecdsa-p256');
  writeFileSync(at('script'), `cd '${directory}'; echo ran >> runs; cp made.key new.key\n`);
  const hold = (act: string, key: string, out: string, ...more: string[]) =>
    taactl([
      ...['ceremony', act, '--keys', at(key), '--people', 'ada', 'sven', '--place', '東京', '--out', at(out)],
      ...(act === 'destroy' ? more : ['--script', at('script')]),
    ]);
  return { at, hold, digest: sha256(spki), prefix: hexOf(sha256(spki)).slice(0, 16) };
}

test('a ceremony covers only keys that its script made, and a mistyped name does not cost the minutes', async (t) => {
  const { at, hold } = room(t);
  utimesSync(at('ada.key'), 1, 1);
  t.regex((await hold('generate', 'ada.key', 'minutes')).err, /exists already/);
  t.regex((await hold('generate', 'nwe.key', 'minutes')).err, /nwe\.key does not exist.*does not run again/);
  t.regex((await hold('generate', 'ada.key', 'minutes')).err, /ada\.key is older than this ceremony/);
  const made = await hold('generate', 'new.key', 'minutes');
  t.regex(made.out, /^キーセレモニー議事録：鍵の生成\n[^]*立会人: ada, 未署名/, made.err);
  t.deepEqual([readFileSync(at('runs'), 'utf8'), existsSync(at('minutes.pending'))], ['ran\n', false]);
  t.regex((await hold('import', 'new.key', 'moved')).err, /did not move the key/);
  for (const script of ['true\r\n', '\ufefftrue\n']) {
    writeFileSync(at('script'), script);
    t.regex(
      (await hold('generate', 'other.key', 'other')).err,
      /without a byte order mark, with Unix line ends/,
    );
  }
});

test('each person signs the minutes with a key of their own, which may be a separate signing key', async (t) => {
  const { at, hold } = room(t);
  await hold('generate', 'new.key', 'minutes');
  const signAs = (name: string, ...more: string[]) =>
    taactl(['ceremony', 'sign', at('minutes'), name, '--key', at('ada.key'), '-o', 'json', ...more]);
  t.deepEqual((await signAs('ada')).json()['unsigned'], ['sven']);
  t.regex(
    (await taactl(['ceremony', 'enter', at('minutes')])).err,
    /sven must sign first: taactl ceremony sign .+ sven$/m,
  );
  t.regex((await signAs('sven')).err, /has signed as ada already/);
  t.deepEqual((await signAs('sven', '--signing-key', at('made.key'))).json()['unsigned'], []);
});

test('a key is destroyed only when it is confirmed, and not while nobody knows whether it is in use', async (t) => {
  const { at, hold, prefix } = room(t);
  t.regex((await hold('destroy', 'made.key', 'end', '--confirm', prefix)).err, /KEY_USE_UNKNOWN/);
  t.regex((await hold('destroy', 'made.key', 'end', '--force')).err, new RegExp(`--confirm ${prefix}`));
  t.true(existsSync(at('made.key')));
  t.is((await hold('destroy', 'made.key', 'end', '--force', '--confirm', prefix)).code, 0);
  t.deepEqual([existsSync(at('made.key')), existsSync(at('end.txt'))], [false, true]);
});

test('a destruction that was killed gets its minutes when it is repeated, and takes no other key along', async (t) => {
  const { at, hold, digest, prefix } = room(t);
  const key = { digest, algorithm: 'any', storage: 'clearFile', location: 'safe' } as const;
  writeFileSync(at('made.key'), new Uint8Array(200));
  const repeat = async (name: string) => {
    await saveProgress(at(`${name}.end`), { destroying: [{ named: at(name), key }] });
    return hold('destroy', name, `${name}.end`, '--force', '--confirm', prefix);
  };
  for (const name of ['made.key', 'removed.key'])
    t.regex((await repeat(name)).out, new RegExp(`鍵: ${prefix}`));
  t.regex((await repeat('ada.key')).err, /is not the one that was confirmed/);
  t.deepEqual([existsSync(at('made.key')), existsSync(at('ada.key'))], [false, true]);
});

(existsSync('/dev/shm') ? test : needs('Linux', test.skip))(
  'without a TPM, a passphrase in a systemd credential lies where the secret of the host does',
  async (t) => {
    const root = directoryFor(t);
    const memory = mkdtempSync('/dev/shm/taa-credentials-');
    t.teardown(() => rmSync(memory, { recursive: true }));
    for (const folder of ['run', 'var/lib/systemd']) mkdirSync(join(root, folder), { recursive: true });
    symlinkSync(memory, join(root, 'run/credentials'));
    const passphraseFile = join(root, 'run/credentials/keys.pass');
    for (const file of [
      passphraseFile,
      join(root, 'tls.key'),
      join(root, 'var/lib/systemd/credential.secret'),
    ])
      writeFileSync(file, 'n5Vq0sKx8LrT2eWz7YhB4mCd', { mode: 0o600 });
    const isBeside = async () =>
      (await passphraseProtection({ directory: root, passphraseFile }, root))?.besideKeys;
    t.true(await isBeside());
    mkdirSync(join(root, 'sys/class/tpmrm/tpmrm0'), { recursive: true });
    t.false(await isBeside());
  },
);

test('a volume is encrypted if dm-crypt lies beneath all of it', (t) => {
  const devices = directoryFor(t);
  const found = (): string => volumeEncryption(devices, devices);
  const add = (path: string, uuid: string): void => {
    const folder = join(devices, deviceNumberOf(devices), path, 'dm');
    mkdirSync(folder, { recursive: true });
    writeFileSync(join(folder, 'uuid'), uuid);
  };
  t.is(found(), 'unknown');
  add('.', 'LVM-1');
  t.is(found(), 'notEncrypted');
  add('slaves/dm-0', 'CRYPT-LUKS2-1');
  t.is(found(), 'encrypted');
  add('slaves/dm-1', 'CRYPT-VERITY-1');
  t.is(found(), 'notEncrypted');
});
