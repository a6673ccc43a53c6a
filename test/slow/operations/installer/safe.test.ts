/** Tests `taad up --no-start`, and writing and unpacking a node's offline recovery copy (safe), with production keys and genesis. No node runs. */

import { execFileSync } from 'node:child_process';
import { appendFileSync, cpSync, existsSync, mkdirSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import test, { type ExecutionContext } from 'ava';
import { NO_WRITES, type FillPosition } from '#audit/storage.js';
import { hexOf } from '#base/bytes.js';
import { nodeVerifier } from '#base/crypto.js';
import { findPackageRoot } from '#platform/files/package-root.js';
import { readConfig } from '#node/runtime/config/index.js';
import { readNtpKeys, writeNtpKeys } from '#node/runtime/ntp/key-file.js';
import { readLogKey } from '#operations/operator/recovery-file.js';
import { protectKey } from '#platform/pki/key-protection.js';
import { readPassphrase } from '#platform/pki/key-store.js';
import { generateKey } from '#platform/pki/signer.js';
import { fillSafe, type SafeOptions } from '#operations/installer/safe/fill.js';
import { readContents } from '#operations/installer/safe/format.js';
import { readSafePassphrase } from '#operations/installer/safe/passphrase.js';
import { trySafe } from '#operations/installer/safe/trial.js';
import { unpackSafe } from '#operations/installer/safe/unpack.js';
import { bringUp, type UpOptions } from '#operations/installer/up.js';
import { backupWorkDirectoryOf, promisifyCall } from '#node/store/index.js';
import { verifyGenesis } from '#evidence/genesis.js';
import { backupStage } from '../../../support/node/runtime/backup-stage.js';
import '../../../support/platform/pki/decryption-cache.js';
import { FakeMachine, put, textAt } from '../../../support/operations/installer/machine.js';
import { taactl } from '../../../support/taactl/run.js';

const LINE_KEY = '5f0c3a917be2d84406c1a97d23e8b5f1';

function safeAt({ root }: FakeMachine): SafeOptions {
  mkdirSync(join(root, 'medium'));
  return {
    medium: join(root, 'medium'),
    passphraseFile: join(root, 'safe.pass'),
    spareLogKey: null,
    allowsUnmounted: true,
  };
}

/** A machine that has its answer and its settings. */
async function newSite(t: ExecutionContext) {
  t.timeout(600_000);
  const machine = new FakeMachine(t);
  const at = (name: string): string => join(machine.root, name);
  const run = async (line: string): Promise<Record<string, unknown>> => {
    const ran = await taactl(
      [...line.split(' ').map((word) => word.replace(/^\.\/(.*)/, at('$1'))), '-o', 'json'],
      { HOME: machine.root },
    );
    t.is(ran.code, 0, ran.err);
    return ran.json();
  };
  await run('ca init --out ./ca --name Root --passphrase-file ./ca.pass --new-passphrase');
  await run('node request --name tokyo --address 192.0.2.1 --directory ./etc/taad');
  cpSync(at('etc/taad/tokyo.csr'), at('requests/tokyo.csr'));
  await run('person request --name yamada --role admin --out ./requests');
  put(at('policy.yaml'), 'approvals: { permits: 1 }');
  const genesisHash = String(
    (
      await run(
        'ca enrol ./requests --cluster taa.test --authority ./ca --authority-passphrase-file ./ca.pass --one-root --policy ./policy.yaml --out ./answers',
      )
    )['genesisHash'],
  );
  await run(`person enrol ./answers --genesis-hash ${genesisHash}`);
  put(at('line.key'), LINE_KEY);
  const settings = put(
    at('site.yaml'),
    `
    monitors: none
    clock: { profile: leased, sources: [{ name: line, role: reference, address: 192.0.2.123:123, key: { id: 5, file: line.key } }] }
    notices: { smtp: { server: mail.test:587, sender: a@taa.test, accountFile: ${put(at('srv/mail'), 'name\nmail-password\n')} } }\n`,
  );
  const safe = safeAt(machine);
  const options = {
    enrolment: { answers: at('answers'), settings },
    genesisHash,
    safe,
    offsite: null,
    starts: false,
    waitMs: 0,
  };
  const up = (changes: Partial<UpOptions> = {}, on = machine) => bringUp(on, { ...options, ...changes });
  const unpacking = {
    folder: at('medium/tokyo'),
    passphraseFile: safe.passphraseFile,
    genesisHash,
    host: null,
    isOffsiteOnly: false,
  };
  return { machine, at, safe, up, unpacking };
}

const snapshotOf = (directory: string): string =>
  execFileSync('find', [directory, '-type', 'f', '-exec', 'sha256sum', '{}', '+'], { encoding: 'utf8' });

test.serial('taad up changes nothing before its input is right, and never overwrites an edit', async (t) => {
  const { machine, at, safe, up } = await newSite(t);
  const mistakes: readonly (readonly [Partial<UpOptions>, RegExp])[] = [
    [{ genesisHash: '0'.repeat(64) }, /--genesis-hash: .* not the expected/],
    [{ enrolment: { answers: at('answers'), settings: undefined } }, /monitors: none/],
    [{ safe: { ...safe, allowsUnmounted: false } }, /would be lost with this machine/],
    [{ safe: { ...safe, passphraseFile: at('medium/safe.pass') } }, /on the medium that it protects/],
    [{ safe: { ...safe, passphraseFile: put(at('weak.pass'), 'secret') } }, /is weak/],
  ];
  const before = snapshotOf(machine.root);
  for (const [changes, message] of mistakes) await t.throwsAsync(up(changes), { message });
  await t.throwsAsync(up({ safe: null }), { code: 'SAFE_NOT_GIVEN', message: /add --safe/ });
  machine.isDryRun = true;
  t.is(await up({ starts: true }), 'dryRun');
  t.is(snapshotOf(machine.root), before);

  machine.isDryRun = false;
  t.is(await up(), 'notStarted');
  t.false(machine.units.has('taad'));
  const file = at('etc/taad/taad.yaml');
  appendFileSync(at('site.yaml'), '    timing: lan\n');
  await up({ safe: null });
  t.is(readConfig(file).timing, 'lan');
  t.regex(machine.output, /^the safe has an earlier \S+taad\.yaml;/m);
  put(file, textAt(file).replace('timing: lan', 'timing: wan'));
  put(at('etc/taad/line.key'), 'b'.repeat(32));
  const edited = snapshotOf(at('etc'));
  await up({ safe: null });
  t.is(snapshotOf(at('etc')), edited);
  t.regex(machine.output, /taad\.yaml was edited, and is kept although the settings differ in timing\./);

  await t.throwsAsync(up({ safe: { ...safe, passphraseFile: at('ca.pass') } }), { code: 'PASSPHRASE_WRONG' });
  put(at('srv/mail'), textAt(at('etc/taad/keys.pass')));
  await t.throwsAsync(up(), { message: /holds the secret of \S+keys\.pass/ });
});

test.serial(
  'the safe alone makes a node of an empty machine, and shows no secret without its passphrase',
  async (t) => {
    const { machine, at, safe, up, unpacking } = await newSite(t);
    const ntpFile = ({ paths }: FakeMachine) => ({
      path: join(paths.node, 'keys/ntp-keys'),
      passphrase: readPassphrase(join(paths.node, 'keys.pass')),
    });
    const ntpKeys = [{ device: 'clock-1', id: 1234, secret: new Uint8Array(16).fill(7) }];
    await writeNtpKeys(ntpFile(machine), ntpKeys);
    await up();
    const access = `RESTIC_REPOSITORY=${at('unmounted')}\nRESTIC_PASSWORD_FILE=${put(at('srv/restic'), 'restic-password')}\n`;
    put(machine.paths.offsite, access);
    put(at('var/lib/taad/.ssh/id_ed25519'), 'ssh-password');
    put(
      at('etc/taad/taad.yaml'),
      textAt(at('etc/taad/taad.yaml')).replace('keys:', `keys:\n  pinFile: ${put(at('pin'), 'hsm-pin')}`),
    );
    await fillSafe(machine, 'tokyo', safe);

    const shell = (script: string): string =>
      execFileSync('bash', ['-c', script], { cwd: at('medium/tokyo'), encoding: 'latin1' });
    t.notRegex(
      shell('sha256sum --check SHA256SUMS && find . -type f -exec cat {} +'),
      new RegExp(`-password|${LINE_KEY}|BEGIN PRIVATE`),
    );
    const documented =
      /`(openssl enc .*?)`/.exec(textAt(findPackageRoot(), 'docs/reference/site.md'))?.[1] ?? 'false';
    const plain = shell(documented.replace('safe.pass', safe.passphraseFile));
    t.deepEqual(
      ['mail-password', 'hsm-pin', textAt(at('etc/taad/keys.pass')).trim()].map((secret) =>
        plain.includes(secret),
      ),
      [true, false, false],
    );
    await t.throwsAsync(unpackSafe(await otherNode(t), unpacking), { code: 'SITE_OTHER_NODE' });
    for (const lost of ['etc', 'var', 'srv', 'line.key']) rmSync(at(lost), { recursive: true });

    const next = new FakeMachine(t);
    await t.throwsAsync(unpackSafe(next, { ...unpacking, genesisHash: '00' }), {
      code: 'SITE_OTHER_GENESIS',
    });
    await t.throwsAsync(unpackSafe(next, { ...unpacking, passphraseFile: at('ca.pass') }), {
      code: 'SAFE_PASSPHRASE_UNFIT',
    });
    await unpackSafe(next, unpacking);
    // As an interruption leaves it.
    rmSync(join(next.paths.node, 'keys/log.key'));
    await unpackSafe(next, { ...unpacking, host: '192.0.2.50' });
    t.regex(await next.asNode('checkConfiguration'), /node tokyo of cluster taa\.test/);
    const { listen, notices } = readConfig(join(next.paths.node, 'taad.yaml'));
    t.deepEqual([listen.clients.host, listen.metrics?.host], ['192.0.2.50', '127.0.0.1']);
    t.deepEqual(
      [notices.smtp?.accountFile ?? '', at('srv/restic'), join(next.paths.data, '.ssh/id_ed25519')].map(
        (file) => textAt(file),
      ),
      ['name\nmail-password\n', 'restic-password', 'ssh-password'],
    );
    t.true(textAt(next.paths.restore).startsWith(access));
    t.deepEqual(await readNtpKeys(ntpFile(next)), ntpKeys);
    t.not(textAt(next.paths.node, 'keys.pass'), textAt(safe.passphraseFile));
    t.false(existsSync(next.paths.offsite));
    await t.throwsAsync(up({ enrolment: null, starts: true }, next), { code: 'SITE_NOT_RESTORED' });

    rmSync(next.paths.restore);
    put(next.paths.offsite, 'RESTIC_REPOSITORY=new\n');
    await fillSafe(next, 'tokyo', safe);
    const { offsite } = await readContents(unpacking.folder, readPassphrase(safe.passphraseFile));
    t.deepEqual(
      offsite.map(({ environment }) => environment),
      ['RESTIC_REPOSITORY=new\n', access],
      'the old repository stays readable',
    );
    const encrypted = readFileSync(at('medium/tokyo/site.enc'));
    put(
      at('medium/tokyo/site.enc'),
      encrypted.map((byte, i) => (i === 200 ? byte ^ 1 : byte)),
    );
    await t.throwsAsync(unpackSafe(next, unpacking), { code: 'SAFE_DAMAGED' });
  },
);

test.serial(
  'a retyped passphrase opens the safe, and a refill with it keeps the passphrase on the paper',
  async (t) => {
    const { machine, at, safe, up, unpacking } = await newSite(t);
    const paper = 'n5Vq0sKx8LrT2eWz7YhB4mCd';
    const opensWith = (passphrase: string) => readContents(unpacking.folder, Buffer.from(passphrase));
    put(safe.passphraseFile, `${paper} \n`);
    await up();
    await t.notThrowsAsync(opensWith(paper));

    const fullWidth = paper.replaceAll(/./g, (letter) => String.fromCharCode(letter.charCodeAt(0) + 0xfee0));
    for (const retyped of [`${paper}\n\n`, `\ufeff\t${paper} \r\n\r\n`, `${fullWidth}\u3000\n`]) {
      put(safe.passphraseFile, retyped);
      await unpackSafe(new FakeMachine(t), unpacking);
      t.truthy(readLogKey(at('medium/tokyo/keys/tokyo'), safe.passphraseFile));
      await fillSafe(machine, 'tokyo', safe);
      await t.notThrowsAsync(opensWith(paper));
    }
    put(safe.passphraseFile, `${paper.replace('8', ' 8')} \n`);
    await t.throwsAsync(unpackSafe(new FakeMachine(t), unpacking), { code: 'SAFE_PASSPHRASE_UNFIT' });
  },
);

test.serial('a safe whose passphrase really ends in a space opens with that file', (t) => {
  const folder = new FakeMachine(t).root;
  const passphrase = Buffer.from('n5Vq0sKx8LrT2eWz7YhB4mCd ');
  put(join(folder, 'keys/tokyo/tls.key'), protectKey(generateKey('ecdsa-p256'), passphrase));
  const file = put(join(folder, 'safe.pass'), `${passphrase.toString()}\n`);
  t.deepEqual(Buffer.from(readSafePassphrase(file, folder)), passphrase);
});

async function otherNode(t: ExecutionContext): Promise<FakeMachine> {
  const machine = new FakeMachine(t);
  await taactl([
    'node',
    'request',
    '--name',
    'osaka',
    '--address',
    '192.0.2.2',
    '--directory',
    machine.paths.node,
  ]);
  return machine;
}

test.serial(
  'a node that lacks its history fills its safe, and its first backup reports the copy',
  async (t) => {
    const stage = await backupStage(t);
    const machine = new FakeMachine(t, { node: stage.at('nodes/tokyo'), data: stage.data });
    const safe = safeAt(machine);
    const reports = (): readonly boolean[] =>
      readdirSync(backupWorkDirectoryOf(stage.data))
        .filter((name) => name.startsWith('made-'))
        .map((name) => name.endsWith('-keys'));
    t.is(await machine.asNode('backupObstacle'), 'checkpoint');
    const fetchNext = (next: FillPosition | null): Promise<void> => {
      const origin = { appliedIndex: 0, appliedTerm: 0, time: 0n, size: 0, present: 0, next };
      return promisifyCall((done) => stage.node.ledger.write({ ...NO_WRITES, origin }, done));
    };
    await stage.commit();
    await fetchNext({ kind: 'bundle', index: 0 });
    t.is(await machine.asNode('backupObstacle'), 'history');
    const obstacle = join(safe.medium, 'tokyo/site.enc.new');
    mkdirSync(obstacle, { recursive: true });
    await t.throwsAsync(fillSafe(machine, 'tokyo', safe));
    t.is(await machine.asNode('safeNote', 'tokyo'), null, 'half a safe counts for nothing');
    rmSync(obstacle, { recursive: true });
    await fillSafe(machine, 'tokyo', safe);
    t.deepEqual(reports(), []);
    t.is(await machine.asNode('safeNote', 'tokyo-2'), null);
    await fetchNext(null);
    t.is(await machine.asNode('backupObstacle'), null);
    await stage.backUp();
    t.deepEqual(reports(), [true]);
  },
);

test.serial('a backup with keys is a safe too, and the drill names what it lacks', async (t) => {
  const stage = await backupStage(t);
  await stage.commit();
  const passphraseFile = put(stage.at('safe.pass'), 'n5Vq0sKx8LrT2eWz7YhB4mCd\n');
  await stage.backUp({ keysPassphraseFile: passphraseFile });
  const genesis = verifyGenesis(stage.files.genesis, nodeVerifier);
  const drill = (isRetired = false) =>
    trySafe({
      folder: stage.to,
      passphrase: readPassphrase(passphraseFile),
      genesis,
      scratch: new FakeMachine(t).paths.node,
      isRetired: () => isRetired,
    });
  await t.throwsAsync(drill(), {
    code: 'SAFE_INCOMPLETE',
    message: /copy the node's taad\.yaml into that folder/,
  });
  put(
    join(stage.to, 'taad.yaml'),
    `${textAt(stage.configFile)}\ntsaAccess: [{ url: 'https://tsa.test/', accountFile: tsa.account }]\n`,
  );
  await t.throwsAsync(drill(), { message: /lacks tsa\.account/ });
  put(join(stage.to, 'tsa.account'), 'name\npassword\n');
  await t.throwsAsync(drill(true), { message: /lacks the present TLS key/ });
  t.regex((await drill()).summary, /1 named files; it has NO access/);
  const machine = new FakeMachine(t);
  await unpackSafe(machine, {
    folder: stage.to,
    passphraseFile,
    genesisHash: hexOf(genesis.hash),
    host: null,
    isOffsiteOnly: false,
  });
  t.regex((await stage.restore(join(machine.paths.node, 'taad.yaml'))).said, /no record is missing/);
  await t.throwsAsync(machine.asNode('requireRecovered'), { code: 'DIRECTORY_AWAITS_RECOVERY' });
});
