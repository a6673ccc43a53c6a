/** Key ceremonies: the offline commands, what apply demands of the minutes, and what the criteria make of them. */

import { existsSync, mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'ava';
import { hexOf } from '../../../src/base/bytes.js';
import { sha256 } from '../../../src/base/crypto.js';
import { rowsOf } from '../../../src/compliance/core/table.js';
import { deviceNumberOf, volumeEncryption } from '../../../src/host/monitors/volume.js';
import { generateSigner } from '../../../src/pki/signers/index.js';
import {
  encodeMinutes,
  encodeSignedMinutes,
  minutesToBeSigned,
  type CeremonyKey,
} from '../../../src/register/ceremony.js';
import { keyOf, sign } from '../../support/authority/cluster.js';
import { sampleNodeReport } from '../../support/authority/sample-node-report.js';
import { sound, Story } from '../../support/compliance/story.js';
import { directoryFor } from '../../support/directory-for.js';
import { taactl } from '../../support/taactl/run.js';

const [ROOT, LOG, TLS] = ['root', 'log', 'tls'].map((name) => sha256(keyOf(name))) as [
  Uint8Array,
  Uint8Array,
  Uint8Array,
];

/** @param signers by name, the name of the key with which each signs */
function minutesOf(
  story: Story,
  signers: Readonly<Record<string, string>>,
  storage: CeremonyKey['storage'] = 'token',
  people = ['ada', 'sven'],
) {
  const keys = [ROOT, LOG].map((digest) => ({ digest, algorithm: 'any', storage, location: 'safe' }));
  const body = encodeMinutes({
    act: 'generated',
    at: story.now,
    place: 'Tokyo',
    language: 'en',
    people,
    script: undefined,
    keys,
  });
  const signatures = Object.entries(signers).map(([name, key]) => ({
    name,
    spki: keyOf(key),
    algorithm: 'ecdsa-p256-sha256' as const,
    signature: sign(keyOf(key), minutesToBeSigned(body)),
  }));
  return { command: 'recordCeremony', minutes: encodeSignedMinutes({ body, signatures }) } as const;
}

const BOTH = { ada: 'ada', sven: 'sven' };

test('minutes go on record only if two or more people have all signed with their registered keys', (t) => {
  const story = new Story();
  const reasonFor = (order: ReturnType<typeof minutesOf>) => story.cluster.order('olga', order).reason;
  t.is(reasonFor(minutesOf(story, { ada: 'ada' })), 'MINUTES_NOT_SIGNED');
  t.is(reasonFor(minutesOf(story, { ada: 'ada', sven: 'ada' })), 'MINUTES_NOT_SIGNED');
  t.is(
    reasonFor(minutesOf(story, { ada: 'ada', zoe: 'zoe' }, 'token', ['ada', 'zoe'])),
    'MINUTES_NOT_SIGNED',
  );
  t.is(reasonFor(minutesOf(story, BOTH, 'token', ['ada', 'ada'])), 'MALFORMED');
  t.true(story.cluster.order('olga', minutesOf(story, BOTH)).accepted);
  t.false(new Story(6).cluster.order('olga', minutesOf(story, BOTH)).accepted);
});

test('the criteria show for each key where it lives and who made it', async (t) => {
  for (const [storage, colour] of [
    ['token', 'green'],
    ['extractableToken', 'amber'],
  ] as const) {
    const story = new Story();
    const keys = [
      { name: 'root', digest: ROOT },
      { name: 'log', digest: LOG, place: 'token' },
      { name: 'tls', digest: TLS, place: 'file' },
    ] as const;
    const report = {
      ...sampleNodeReport(story.now),
      safeguards: { ...sound, keys, dataVolume: 'encrypted' },
    } as const;
    t.true(story.cluster.propose('n1', { kind: 'nodeReport', report }).accepted);
    story.order(minutesOf(story, BOTH, storage));
    const findings = rowsOf(await story.table()).find(({ id }) => id === 'O1.3')?.findings ?? [];
    const about = (digest: Uint8Array) =>
      findings.find(({ says }) => says.en.includes(hexOf(digest).slice(0, 16)));
    for (const digest of [ROOT, LOG]) {
      t.regex(about(digest)?.says.en ?? '', /on a token.*generated on .* before ada, sven/);
      t.like(about(digest), { colour, basis: 'signed' });
    }
    t.regex(about(TLS)?.says.en ?? '', /^key n1 tls .*in a file; no signed minutes/);
  }
});

test('a ceremony covers only keys that its script made, and destroys only confirmed ones', async (t) => {
  const directory = directoryFor(t);
  const at = (name: string): string => join(directory, name);
  for (const name of ['made', 'ada', 'sven']) generateSigner(at(`${name}.key`), 'ecdsa-p256', null);
  writeFileSync(at('script'), `mv '${at('made.key')}' '${at('new.key')}'\n`);
  const hold = (act: string, out: string, ...more: string[]) =>
    taactl([
      'ceremony',
      act,
      '--keys',
      at('new.key'),
      '--people',
      'ada',
      'sven',
      '--place',
      '東京',
      '--out',
      at(out),
      ...more,
    ]);
  const made = await hold('generate', 'minutes', '--script', at('script'));
  t.regex(made.out, /^キーセレモニー議事録：鍵の生成\n[^]*立会人: ada, 未署名/, made.err);
  t.regex((await hold('generate', 'again', '--script', at('script'))).err, /exists already/);
  writeFileSync(at('script'), 'true\n');
  t.regex((await hold('import', 'moved', '--script', at('script'))).err, /did not move the key/);
  const signed = await taactl([
    'ceremony',
    'sign',
    at('minutes'),
    'ada',
    '--key',
    at('ada.key'),
    '-o',
    'json',
  ]);
  t.deepEqual(signed.json()['unsigned'], ['sven']);
  t.regex((await taactl(['ceremony', 'enter', at('minutes')])).err, /sven must sign first/);
  const [, fingerprint = ''] = /--confirm (\w+)/.exec((await hold('destroy', 'end')).err) ?? [];
  t.true(made.out.includes(`鍵: ${fingerprint}`) && existsSync(at('new.key')));
  t.is((await hold('destroy', 'end', '--confirm', fingerprint)).code, 0);
  t.deepEqual([existsSync(at('new.key')), existsSync(at('end.txt'))], [false, true]);
});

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
