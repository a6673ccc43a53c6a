/**
 * Follows docs/guides/hsm.md with SoftHSM2, NSS and a TPM, from empty PKCS#11 tokens to a production cluster under load, and then makes the
 * tokens fail.
 */

import { createPrivateKey, randomInt } from 'node:crypto';
import {
  mkdtempSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  writeFileSync,
  mkdirSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join, relative } from 'node:path';
import test, { type ExecutionContext } from 'ava';
import { hexOf } from '#base/bytes.js';
import { nodeVerifier } from '#base/crypto.js';
import { freePorts } from '#lab/ports.js';
import { startReferenceServer, type ReferenceServer } from '#lab/reference-server.js';
import { TaadProcess } from '#lab/taad-process.js';
import { Connection } from '#operations/cluster-client/connection.js';
import { readCredentials } from '#operations/cluster-client/credentials.js';
import { findRecords } from '#operations/cluster-client/log/log.js';
import { openLog } from '#operations/cluster-client/log/open-log.js';
import { readKeyFile, readPassphrase } from '#platform/pki/key-store.js';
import { spkiOf } from '#platform/pki/signer.js';
import { tokenKeyAt } from '#platform/pki/signers/index.js';
import { connect, type TsaClient, type VerifiedCertificate } from '#sdk/index.js';
import { LAST_RELEASE, releasedProgram } from '../../../support/cluster/builds/released-program.js';
import { until } from '../../../support/cluster/until.js';
import { hasCompiler, quirkyLibrary } from '../../../support/hsm/libraries.js';
import { hasNss, hasTpm, nssToken, SimulatedTpm } from '../../../support/hsm/other-tokens.js';
import { needs } from '../../../support/needs.js';
import { childrenOf, hasSoftHsm, SOFTHSM_LIBRARY } from '../../../support/hsm/softhsm.js';
import { hasOpenssl } from '../../../support/openssl.js';
import { runInShell, runnableBlocks } from '../../../support/taactl/documents.js';
import { taactl } from '../../../support/taactl/run.js';
import { withShortTimers } from '../../../support/cluster/short-timers.js';
import '../../../support/platform/pki/decryption-cache.js';

const canRun = hasSoftHsm && hasOpenssl && hasCompiler;
const scene = canRun ? test.serial : needs('SoftHSM, OpenSSL and cc', test.serial.skip);
const withOtherTokens = canRun && hasTpm && hasNss ? test.serial : needs('swtpm and NSS', test.serial.skip);
const blocks = runnableBlocks('guides/hsm.md');
const block = (words: string): string => blocks.find((text) => text.includes(words)) ?? 'false';

const sites = ['tokyo', 'osaka', 'fukuoka'];
const network = `127.${randomInt(2, 250)}.${randomInt(2, 250)}`;
const directory = mkdtempSync(join(tmpdir(), 'taa-hsm-'));
const at = (...names: readonly string[]): string => join(directory, ...names);
const tpm = new SimulatedTpm(directory);
const ofTokens = { SOFTHSM2_CONF: at('softhsm2.conf'), TOKEN_QUIRKS: 'short-messages', ...tpm.environment };
const environment = { ...ofTokens, HOME: directory };
const uri = (token: string, object: string): string =>
  `pkcs11:token=${token};object=${object}?module-path=${SOFTHSM_LIBRARY}&pin-source=file:${at(`${token}.pin`)}`;

const nodes = new Map<string, TaadProcess>();
const metricsPorts = new Map<string, number>();
const certificates: VerifiedCertificate[] = [];
/** The private scalars of the keys that were files once. */
const importedSecrets: Buffer[] = [];
let reference: ReferenceServer | undefined;
let tsa: TsaClient | undefined;
/** For polling, which would be slow with taactl. */
let connection: Connection | undefined;

test.after.always(async () => {
  connection?.close();
  await tsa?.close();
  await Promise.all([...nodes.values()].map((node) => node.kill()));
  await reference?.stop();
  await tpm.stop();
  rmSync(directory, { recursive: true, force: true });
});

function shell(script: string, site = ''): string {
  const { code, out, err } = runInShell(`${block('new_token()')}\n${script}`, directory, {
    ...environment,
    SITE: site,
    NODE: `nodes/${site}`,
    ADDRESS: `${network}.${sites.indexOf(site) + 1}`,
  });
  if (code !== 0) throw new Error(`${script}\n${out}${err}`);
  return out;
}

function edit(file: string, change: (text: string) => string): () => void {
  const before = readFileSync(at(file), 'utf8');
  writeFileSync(at(file), change(before));
  return () => writeFileSync(at(file), before);
}

function launch(name: string): TaadProcess {
  const files = { configuration: at('nodes', name, 'taad.yaml'), logFile: at(`${name}.log`) };
  const node = new TaadProcess({
    name,
    ...files,
    metricsPort: metricsPorts.get(name) ?? 0,
    environment,
    ...withShortTimers(),
  });
  nodes.set(name, node);
  return node;
}

const nodeOf = (site: string): TaadProcess => nodes.get(site) as TaadProcess;
const page = async (site: string, path: string): Promise<string> =>
  (await fetch(`http://127.0.0.1:${metricsPorts.get(site)}${path}`)).text();
const status = async (): Promise<string> => (await taactl(['status'], environment)).out;
const people = ['yamada', 'suzuki'];

/** Runs taactl in this process, as yamada. */
async function run(...args: readonly string[]): Promise<string> {
  const { code, out, err } = await taactl(args, environment);
  if (code !== 0) throw new Error(out + err);
  return out;
}

async function enterMinutes(file: string): Promise<void> {
  for (const name of people)
    await run('ceremony', 'sign', at(file), name, '--config', at('taactl', name, 'config.yaml'));
  await run('ceremony', 'enter', at(file));
}

const journal = (site: string): string => readFileSync(at(`${site}.log`), 'utf8');

/** Certifies and orders the key that the site has requested. */
const renewIssuing = (site: string, request: string): string =>
  shell(
    `${request}
    rm -rf renewed
    taactl ca renew-issuing $NODE/$SITE-issuing.csr --authority ca --cluster taa.example.jp --name $SITE --out renewed
    taactl node renew-issuing renewed/$SITE-issuing.crt`,
    site,
  );

async function certified(by: (node: string) => boolean = () => true): Promise<void> {
  const before = certificates.length;
  await until(
    'two more certificates',
    () => certificates.slice(before).filter(({ node }) => by(node)).length >= 2,
  );
}

async function connectTsa(names: readonly string[]): Promise<void> {
  await tsa?.close();
  const key = readKeyFile(at('clients/tsa-1.key'), readPassphrase(at('yamada.pass')));
  tsa = connect({
    cluster: 'taa.example.jp',
    trust: readFileSync(at('genesis')),
    endpoints: names.map((node) => ({ node, address: `${network}.${sites.indexOf(node) + 1}:7402` })),
    tls: {
      cert: readFileSync(at('clients/tsa-1.crt'), 'utf8'),
      key: key.export({ type: 'pkcs8', format: 'pem' }).toString(),
    },
    store: at('store'),
    // This genesis is no laboratory's, and the machine of the test may have chrony's default file.
    chronyConfiguration: false,
    auditEveryNs: 1_000_000_000n,
  });
  tsa.on('certificate', (certificate) => certificates.push(certificate));
  tsa.on('error', () => undefined);
}

async function unavailable(t: ExecutionContext, site: string, cause: RegExp): Promise<void> {
  await until(String(cause), async () => cause.test(await page(site, '/readyz')));
  const shown = await status();
  t.regex(shown, new RegExp(`^${site}: SIGNER_UNAVAILABLE: .*${cause.source}`, 'm'));
  t.regex(await page(site, '/metrics'), /^taa_node_signer_available\{key="\w+"\} 0$/m);
  await certified((node) => node !== site);
}

/** Empty for a file that the storage engine of a running node has removed meanwhile. */
function contentsOf(file: string): Buffer {
  try {
    return readFileSync(at(file));
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return Buffer.alloc(0);
    throw error;
  }
}

/** A private key that this passphrase does not open fails the test. */
function passphraseFileOf(file: string): string {
  const site = sites.find((name) => file.includes(name));
  if (site !== undefined)
    return file.startsWith('backup-') ? `backup-${site}.pass` : `nodes/${site}/keys.pass`;
  if (file.includes('suzuki')) return 'taactl/suzuki/suzuki.pass';
  return file.includes('ca2') ? 'ca2.pass' : 'yamada.pass';
}

/** Every file outside the tokens that holds a key which is on a token: in the clear, or encrypted. */
function filesWithTokenKeys(): readonly string[] {
  const files = readdirSync(directory, { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile())
    .map((entry) => relative(directory, join(entry.parentPath, entry.name)))
    .filter((file) => !file.startsWith('tokens/'));
  const onTokens = files
    .filter((file) => /(ca|issuing|log)\.key$/.test(file))
    .map((file) => tokenKeyAt(at(file))?.spki);
  const wanted = onTokens.flatMap((spki) => (spki == null ? [] : [hexOf(spki)]));
  const publicKeyOf = (key: string, file: string): string =>
    hexOf(
      spkiOf(createPrivateKey({ key, passphrase: Buffer.from(readPassphrase(at(passphraseFileOf(file)))) })),
    );
  const opened = new Map<string, string>();
  return files.filter((file) => {
    const bytes = contentsOf(file);
    const keys =
      bytes.toString('latin1').match(/-----BEGIN [A-Z ]*PRIVATE KEY-----[^-]+-----END [A-Z ]+-----/g) ?? [];
    for (const key of keys) if (!opened.has(key)) opened.set(key, publicKeyOf(key, file));
    const forms = importedSecrets.flatMap((secret) => [
      secret,
      secret.toString('hex'),
      secret.toString('base64url'),
    ]);
    return (
      keys.some((key) => wanted.includes(opened.get(key) ?? '')) || forms.some((form) => bytes.includes(form))
    );
  });
}

test('the guide on keys in hardware has the same commands in both languages', (t) => {
  t.deepEqual(runnableBlocks('ja/hsm.md'), blocks);
  t.deepEqual(runnableBlocks('ja/hsm-reference.md'), runnableBlocks('reference/hsm.md'));
});

scene('the guide leads from empty tokens to a cluster that certifies', async (t) => {
  t.timeout(400_000);
  Object.assign(process.env, ofTokens);
  reference = await startReferenceServer();
  shell(
    `${block('SOFTHSM2_CONF')}${block('roots.sh')}for token in osaka fukuoka spare; do new_token $token; done`,
  );
  const made = shell(block('cat > request-'), 'tokyo');
  t.regex(made, /^kept +pkcs11:token=tokyo;object=tokyo-log .*generated there, not extractable$/m);
  for (const site of ['osaka', 'fukuoka'])
    shell('taactl node request --name $SITE --address $ADDRESS --directory $NODE', site);
  shell(`
    mkdir requests .config && cp nodes/*/*.csr requests && ln -s ../taactl/yamada .config/taactl
    for name in ${people.join(' ')}; do taactl person request --name $name --directory taactl/$name --out requests; done
    echo 'approvals: { permits: 1 }' >policy.yaml
    taactl ca enrol requests --cluster taa.example.jp --authority ca --spare-root ca2/ca.crt --policy policy.yaml --out answers >enrolled
    HASH=$(sed -n 's/^genesisHash *//p' enrolled)
    for name in ${people.join(' ')}; do taactl person enrol answers --genesis-hash $HASH --directory taactl/$name; done
    for node in nodes/*; do taactl node enrol answers --genesis-hash $HASH --directory $node; done
    cp taactl/yamada/{genesis,roots.crt,yamada.pass} .`);

  const ports = await freePorts(sites.length);
  for (const [i, site] of sites.entries()) {
    metricsPorts.set(site, ports[i] ?? 0);
    edit(`nodes/${site}/taad.yaml`, (text) =>
      text
        .replace(':7404', `:${ports[i]}`)
        .replace('/var/lib/taad', 'data')
        .replace('profile: public-nict', 'profile: leased')
        .replace('ntp.nict.jp:123', `127.0.0.1:${reference?.port}`),
    );
  }
  await Promise.all(sites.map((site) => launch(site).ready()));
  for (const file of ['roots.minutes', 'tokyo-keys.minutes']) await enterMinutes(file);
  t.deepEqual(
    sites.map((site) => childrenOf(nodeOf(site).pid).length),
    [1, 0, 0],
  );
  for (const site of sites)
    t.notRegex(readFileSync(`/proc/${nodeOf(site).pid}/maps`, 'utf8'), /koffi|softhsm/);

  const ca = at('roots.crt');
  const cert = at('taactl/yamada/yamada.crt');
  const passphraseFile = at('yamada.pass');
  connection = new Connection({
    cluster: 'taa.example.jp',
    endpoints: [{ node: 'tokyo', address: `${network}.1:7403` }],
    tls: readCredentials({ ca, cert, key: at('taactl/yamada/yamada.key'), passphraseFile }).tls,
  });

  const holder = [
    '--cluster',
    'taa.example.jp',
    '--role',
    'client',
    '--name',
    'tsa-1',
    '--out',
    at('clients'),
  ];
  await run('ca', 'issue', '--authority', at('ca'), ...holder, '--passphrase-file', passphraseFile);
  await run('client', 'register', '--client-cert', at('clients/tsa-1.crt'), '--subscriber', 's-0001');
  mkdirSync(at('store'));
  await connectTsa(sites);
  await certified();
});

scene('the other nodes move to tokens one after the other, while certificates go on', async (t) => {
  t.timeout(400_000);
  const noteSecret = (site: string, name: string): void => {
    const key = readKeyFile(
      at('nodes', site, 'keys', `${name}.key`),
      readPassphrase(at('nodes', site, 'keys.pass')),
    );
    importedSecrets.push(Buffer.from(key.export({ format: 'jwk' }).d ?? '', 'base64url'));
  };
  const restart = async (site: string): Promise<void> => {
    await nodeOf(site).stop();
    launch(site);
    await certified((node) => node !== site);
    await nodeOf(site).ready();
  };
  for (const name of ['issuing', 'log']) noteSecret('osaka', name);
  const move = block('key import') + block('ceremony import');
  t.throws(() => shell(move.replace('$SITE $SITE-issuing', 'absent $SITE-issuing'), 'osaka'), {
    message: /PKCS11_TOKEN_ABSENT/,
  });
  t.regex(shell(move, 'osaka'), /^log key: .*imported, not extractable$/m);
  t.notRegex(await run('ceremony', 'show', at('osaka.minutes'), '-o', 'json'), /"earlier": *true/);
  await restart('osaka');

  // Fukuoka moves only its log key, without a ceremony, and keeps a copy. Its token signs only short messages.
  shell('tar -cf fukuoka.tar nodes/fukuoka/keys');
  noteSecret('fukuoka', 'log');
  const file = [at('nodes/fukuoka/keys/log.key'), '--key-passphrase-file', at('nodes/fukuoka/keys.pass')];
  await run('key', 'import', ...file, '--to', uri('spare', 'fukuoka-log'), '--keep-file');
  await run(
    'key',
    'import',
    ...file,
    '--to',
    uri('fukuoka', 'fukuoka-log').replace(SOFTHSM_LIBRARY, quirkyLibrary(directory)),
  );
  t.regex(shell('taad --check-config nodes/fukuoka/taad.yaml'), /^log key: .*WARNING: .*version 8/m);
  await restart('fukuoka');
});

scene(
  'the criteria tell generated keys from imported ones, and are red until an import is on record',
  async (t) => {
    t.timeout(200_000);
    await enterMinutes('osaka.minutes');
    const log = openLog(connection as Connection);
    const start = await log.size();
    for (const site of sites) nodeOf(site).signal('SIGHUP');
    for (const node of sites)
      await until(`the daily report of ${node}`, async () => {
        const query = { filter: { type: 'nodeReport', node }, start, limit: 1, newest: true };
        return (await findRecords(log, { ...query, end: await log.size() })).length > 0;
      });
    t.notRegex(journal('fukuoka'), /CKR_DATA_LEN_RANGE/, 'its report is longer than its token signs');
    const criteria = async (): Promise<string> =>
      (await taactl(['compliance', 'status', '-o', 'json'], environment)).out;
    const shown = await criteria();
    t.regex(shown, /key root \w+: on a token that generated it; generated on \S+ before yamada, suzuki/);
    t.regex(shown, /key tokyo log \w+: on a token that generated it; generated on/);
    t.regex(
      shown,
      /key osaka issuing \w+: on a token, imported; no signed minutes say who made it; imported into/,
    );
    const missing = /key fukuoka log \w+: on a token, imported; no signed minutes record the import/;
    t.regex(shown, missing);
    t.regex(shown, /key fukuoka issuing \w+: in a file/);
    const key = at('nodes/fukuoka/keys/log.key');
    await run(
      'ceremony',
      'import',
      '--keys',
      key,
      '--people',
      ...people,
      '--place',
      '福岡',
      '--out',
      at('late'),
    );
    await enterMinutes('late');
    t.notRegex(await criteria(), /no signed minutes record the import/);
  },
);

scene('status warns until a quorum of log keys has spares, which can sign a recovery', async (t) => {
  t.timeout(200_000);
  const warning = /^[a-z, ]*tokyo: the log key is lost with its token.*/m;
  t.throws(
    () =>
      shell(
        block('--spare-log-key').replace('uri spare', 'uri osaka').replaceAll('backup-$SITE', 'refused'),
        'osaka',
      ),
    {
      message: /a spare is another token/,
    },
  );
  shell(block('--spare-log-key'), 'osaka');
  t.regex(await status(), warning);
  shell(block('--spare-log-key'), 'fukuoka');
  await until('no warning', async () => {
    const { warnings } = (await (connection as Connection).call('GetStatus', {})).value;
    return !warnings.some((text) => text.includes('lost with its token'));
  });
  writeFileSync(
    at('outline'),
    `{ cluster: taa.example.jp, node: tokyo, directory: ${'ab'.repeat(16)}, lastIndex: 9, lastTerm: 1 }`,
  );
  await run('recovery', 'order', at('outline'), '--reason', 'a trial', '--out', at('recovery'));
  const sign = (member: string, keys: string) =>
    run('recovery', 'sign', at('recovery'), '--member', member, '--keys', keys);
  await t.throwsAsync(sign('osaka', uri('osaka', 'osaka-issuing')), { message: /name the log key/ });
  await t.throwsAsync(sign('tokyo', uri('spare', 'osaka-log')), {
    message: /log key of osaka, not of tokyo/,
  });
  t.regex(await sign('osaka', uri('spare', 'osaka-log')), /signed with +the keys of osaka/);
  t.deepEqual(
    tokenKeyAt(at('backup-osaka/keys/osaka/log.key'))?.spki,
    tokenKeyAt(at('nodes/osaka/keys/log.key'))?.spki,
  );
});

scene(
  'no file outside the tokens holds one of their private keys, except the archive that was left on purpose',
  (t) => {
    t.timeout(200_000);
    t.deepEqual(filesWithTokenKeys(), ['fukuoka.tar']);
  },
);

scene('a new issuing key is generated on the token, and the old one is destroyed there', async (t) => {
  t.timeout(200_000);
  shell(block('request-issuing'), 'tokyo');
  t.throws(() => shell(block('request-issuing').replace('issuing-2', 'issuing-3'), 'tokyo'), {
    message: /exists and refers to pkcs11:token=tokyo;object=tokyo-issuing-2/,
  });
  renewIssuing('tokyo', block('request-issuing'));
  await until('the replacement', () => journal('tokyo').includes('ISSUING_KEY_REPLACED'));
  t.throws(() => shell('taactl key show "$(uri tokyo tokyo-issuing)"'), { message: /PKCS11_KEY_MISSING/ });
  await nodeOf('tokyo').ready();
});

scene('the signer process is killed under load, and is started again', async (t) => {
  t.timeout(200_000);
  await certified();
  const site = certificates.at(-1)?.node ?? '';
  const [signer = NaN] = childrenOf(nodeOf(site).pid);
  // Stopped first, so that it dies in the middle of a request.
  process.kill(signer, 'SIGSTOP');
  await until('a late signature', async () =>
    (await page(site, '/readyz')).includes('did not answer within 2 s'),
  );
  process.kill(signer, 'SIGKILL');
  await nodeOf(site).ready();
  t.regex(journal(site), /SIGNER_UNAVAILABLE.*called off: the token signs again/);
});

scene('the token is removed and put back: the TSA moves, and the node returns by itself', async (t) => {
  t.timeout(200_000);
  await certified();
  const site = certificates.at(-1)?.node ?? '';
  const label = (name: string): boolean => readFileSync(at('tokens', name, 'token.object')).includes(site);
  const token = readdirSync(at('tokens')).find(label) ?? '';
  renameSync(at('tokens', token), at('unplugged'));
  await unavailable(t, site, /PKCS11_TOKEN_ABSENT: the token pkcs11:token=\w+ is not present/);
  renameSync(at('unplugged'), at('tokens', token));
  await nodeOf(site).ready();
});

scene('a wrong PIN is tried once, and the right one is taken without a restart', async (t) => {
  t.timeout(200_000);
  const restore = edit('tokyo.pin', () => 'not-the-pin\n');
  const killed: number[] = [];
  const failures = async (): Promise<number> =>
    Number(/^taa_node_signer_failures_total\{key="log"\} (\d+)$/m.exec(await page('tokyo', '/metrics'))?.[1]);
  // Each new signer process logs in anew, and knows of the rejection only from the data directory, as after a restart of the node.
  for (let starts = 0; starts < 2; starts += 1) {
    const signers = (): readonly number[] =>
      childrenOf(nodeOf('tokyo').pid).filter((pid) => !killed.includes(pid));
    const [signer = NaN] = signers();
    killed.push(signer);
    process.kill(signer, 'SIGKILL');
    await until('a new signer process', () => signers().length > 0);
    const before = await failures();
    await until('further refusals', async () => (await failures()) >= before + 2);
  }
  await unavailable(t, 'tokyo', /PKCS11_PIN_WRONG: the token "tokyo" rejected the PIN/);
  restore();
  await nodeOf('tokyo').ready();
  t.regex(readFileSync(at('nodes/tokyo/data/rejected-pins'), 'utf8'), /^\w+\n$/, 'one line for each attempt');
});

scene('with URIs in taad.yaml, a key of another type and a missing library are named', async (t) => {
  t.timeout(300_000);
  const startWith = async (issuing: string, log: string): Promise<() => void> => {
    await nodeOf('osaka').stop();
    const keys = `keys:\n  issuing: '${issuing}'\n  log: '${log}'\n`;
    const restore = edit('nodes/osaka/taad.yaml', (text) => text.replace('keys:\n', () => keys));
    launch('osaka');
    return restore;
  };
  const issuing = uri('osaka', 'osaka-issuing');
  const restore = await startWith(issuing.replace(SOFTHSM_LIBRARY, at('absent.so')), issuing);
  const causes =
    /PKCS11_KEY_TYPE: .* is a key for ecdsa-p256-sha256, but one for ed25519 is needed.*PKCS11_LIBRARY_UNUSABLE: .*absent\.so/;
  await unavailable(t, 'osaka', causes);
  t.throws(() => shell('taad --check-config nodes/osaka/taad.yaml'), { message: /PKCS11_LIBRARY_UNUSABLE/ });
  restore();
  const restoreAgain = await startWith(issuing, uri('osaka', 'osaka-log'));
  await nodeOf('osaka').ready();
  restoreAgain();
});

const replacements = (site: string): number => journal(site).split('ISSUING_KEY_REPLACED').length - 1;

withOtherTokens(
  'an issuing key is imported into NSS, and replaced by one that a TPM generates',
  async (t) => {
    t.timeout(300_000);
    const onNss = nssToken(directory);
    await tpm.start();
    const file = [
      at('nodes/fukuoka/keys/issuing.key'),
      '--key-passphrase-file',
      at('nodes/fukuoka/keys.pass'),
    ];
    await run('key', 'import', ...file, '--to', onNss('issuing'));
    await until('a signer process for NSS', () => childrenOf(nodeOf('fukuoka').pid).length === 2);
    await connectTsa(['fukuoka']);
    await certified();
    renewIssuing('fukuoka', `uri() { echo '${tpm.uri('issuing')}'; }\n${block('request-issuing')}`);
    await until('the replacement', () => replacements('fukuoka') === 1);
    await t.throwsAsync(run('key', 'show', onNss('issuing')), { message: /PKCS11_KEY_MISSING/ });
    await certified();
  },
);

scene(
  'a node whose token is lost goes on with its spare, and the old issuing key is recorded as lost',
  async (t) => {
    t.timeout(300_000);
    await nodeOf('osaka').stop();
    const isOsakas = (name: string): boolean =>
      readFileSync(at('tokens', name, 'token.object')).includes('osaka');
    renameSync(at('tokens', readdirSync(at('tokens')).find(isOsakas) ?? ''), at('burnt'));
    shell('cp backup-osaka/keys/osaka/log.key nodes/osaka/keys/');
    launch('osaka');
    renewIssuing('osaka', 'taactl node request-issuing --directory $NODE');
    const named = (): string | undefined => /taactl key lost (\w{64})/.exec(journal('osaka'))?.[1];
    await until('the remedy', () => named() !== undefined);
    t.is(replacements('osaka'), 0);
    await run('key', 'lost', named() ?? '', '--reason', 'the token burnt');
    await until('the replacement', () => replacements('osaka') === 1);
    t.regex(journal('osaka'), /ISSUING_KEY_REPLACED.*if its token is found/);
    await connectTsa(['osaka']);
    await certified();
    const log = openLog(connection as Connection);
    const count = async (filter: { type: string; node?: string }): Promise<number> =>
      (await findRecords(log, { filter, start: 0, end: await log.size(), limit: 9, newest: true })).length;
    t.deepEqual(
      [await count({ type: 'keyLost' }), await count({ type: 'keyDestroyed', node: 'osaka' })],
      [1, 0],
    );
  },
);

scene(
  'nothing was lost: the log verifies, and OpenSSL and the verifier of the last release accept the certificates',
  async (t) => {
    t.timeout(400_000);
    await certified();
    await tsa?.close();
    shell(`AUDIT=${certificates.at(-1)?.sequence}\n${block('openssl cms')}taactl audit verify`);
    await Promise.all([...nodes.values()].map((node) => node.kill()));
    t.true(new Set(certificates.map(({ node }) => node)).size > 1);
    const genesis = new Uint8Array(readFileSync(at('genesis')));
    const { verify } = await releasedProgram(LAST_RELEASE);
    const trust = verify.trustOfGenesis(verify.verifyGenesis(genesis, nodeVerifier).genesis);
    t.deepEqual(
      certificates.filter(
        ({ receipt }) => !verify.verifyCertificateBundle(null, receipt, trust, nodeVerifier).ok,
      ),
      [],
    );
  },
);
