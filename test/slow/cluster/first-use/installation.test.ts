/**
 * Follows docs/guides/operator.md as a new operator would: packs and installs the release, makes the root CAs, answers the enrolment
 * requests of sites and people, starts the nodes, and inspects the cluster. The guide's code blocks run as written, except for addresses
 * and the time source.
 *
 * The site Tokyo installs the Debian package in a disposable root file system. Osaka and Fukuoka run the container image as
 * deploy/kubernetes.yaml says. No systemd runs: the test logs the commands sent to systemd, and itself starts the node with the command and
 * the account that the systemd unit names.
 */

import { execFileSync, type ChildProcess } from 'node:child_process';
import { existsSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import anyTest, { type ExecutionContext } from 'ava';
import { describeProgram } from '../../../../cmd/taactl/description.js';
import { findPackageRoot } from '#platform/files/package-root.js';
import { startReferenceServer } from '#lab/reference-server.js';
import { block, inlineCommand } from '../../../sites/support/guides.js';
import { runnableBlocks } from '../../../support/taactl/documents.js';
import { folderOfNode } from '../../../support/cluster/builds/node-binary.js';
import { OwnRoot } from '../../../support/cluster/own-root.js';
import { container, Pod, podSpec, unpackImage, type Image } from '../../../support/cluster/pod.js';
import { until } from '../../../support/cluster/until.js';
import { hasRocksdb, rocksdbPackOptions } from '../../../support/node/store/harness.js';
import { everyCommand } from '../../../../cmd/shared/help/description.js';

/** What this machine lacks for the test; null if nothing. */
function lacking(): string | null {
  if (process.getuid?.() !== 0) return 'run it as root: it mounts, and starts containers';
  if (!hasRocksdb) return 'the binary of RocksDB does not load on this machine';
  const absent = ['adduser', 'mandoc', 'runc', 'systemctl', 'tini', 'umoci'].filter(
    (program) => !['/usr/bin', '/usr/sbin'].some((folder) => existsSync(join(folder, program))),
  );
  return absent.length === 0 ? null : `it needs Debian with ${absent.join(', ')}`;
}

const missing = lacking();
const test = (title: string, body: (t: ExecutionContext) => void | Promise<void>): void =>
  missing === null ? anyTest.serial(title, body) : anyTest.serial.skip(`${title} (${missing})`, body);

const checkout = findPackageRoot();
const directory = mkdtempSync(join(tmpdir(), 'taa-installation-'));
const office = join(directory, 'office');
const ends: (() => void)[] = [];
const endAll = (): void =>
  ends
    .splice(0)
    .reverse()
    .forEach((end) => end());
process.once('exit', endAll);
anyTest.after.always(() => {
  endAll();
  rmSync(directory, { recursive: true, force: true });
});

/** Each site has an address of its own on the loopback interface. */
const network = `127.${1 + (process.pid % 250)}.${Math.floor(process.pid / 250) % 250}`;
const sites = ['tokyo', 'osaka', 'fukuoka'] as const;
const [aptInstall = '', nodeRequest = ''] = runnableBlocks('guides/operator.md', 'run-as-root');
const install = `${aptInstall.trim()} --reinstall\ntaactl --version`;
/** Tokyo's first node is set up by the manual steps, and its replacement by `taad up`. */
const manualStep = (words: string): string => `${inlineCommand('../reference/site.md', words)}\n`;
const nodeEnrol = `install -m 0644 answers/tokyo.enrolment /etc/taad\n${manualStep('sudo -u taad taactl node enrol')}`;
const start = manualStep('sudo -u taad taad --check-config') + manualStep('sudo systemctl enable');
/** ./spares.test.ts runs the blocks of the spare administrator. */
const [firstRoot = '', secondRoot = '', personRequest = '', answer = '', personEnrol = ''] = runnableBlocks(
  'guides/operator.md',
).filter((block) => !block.includes(' spare'));
const [prepareMachine = ''] = runnableBlocks('guides/containers.md', 'run-as-root');
const [podBackup = '', podIssuingRequest = ''] = runnableBlocks('guides/containers.md');
const MACHINE_ID = '0123456789abcdef0123456789abcdef';

let tokyo: OwnRoot;
let image: Image;
let referencePort: number;
let genesisHash: string;
let osaka: Pod;
let services: Readonly<Record<(typeof sites)[number], Service>>;

const atOffice = (block: string): string => tokyo.run(`cd '${office}'; SITE=tokyo\n${block}`);
/** Since the last look. */
const toldSystemd = (): readonly string[] =>
  tokyo.run('touch /run/told; cat /run/told; rm /run/told').split('\n').filter(Boolean);

interface NodeStatus {
  readonly node: string;
  readonly reachable: boolean;
}

interface Service {
  readonly child: ChildProcess;
  readonly ended: Promise<{ readonly code: number | null; readonly said: string }>;
}

function watched(child: ChildProcess): Service {
  ends.push(() => child.kill('SIGKILL'));
  let said = '';
  for (const stream of [child.stdout, child.stderr])
    stream?.on('data', (text: Buffer) => (said += text.toString()));
  return { child, ended: new Promise((resolve) => child.once('close', (code) => resolve({ code, said }))) };
}

/** @returns the path of the image */
function pack(): string {
  const node = folderOfNode(directory, process.execPath);
  const args = [
    join(checkout, 'scripts/pack-release.js'),
    '--image',
    '--deb',
    '--node',
    node,
    ...rocksdbPackOptions,
    office,
  ];
  const env = { ...process.env, DPKG_DEB_COMPRESSOR_TYPE: 'none' };
  const [archive = ''] = execFileSync(process.execPath, args, { env, encoding: 'utf8', stdio: 'pipe' }).split(
    '\n',
  );
  return join(office, archive);
}

async function newMachine(): Promise<OwnRoot> {
  const machine = await OwnRoot.make(join(directory, 'tokyo'), office);
  ends.push(() => machine.end());
  // What makes a container of Debian differ from a server, and the index of all manual pages, which takes long.
  machine.run(
    'rm -f /usr/sbin/policy-rc.d /etc/dpkg/dpkg.cfg.d/* /var/lib/man-db/auto-update; mkdir -p /run/systemd/system',
  );
  // apt would hide the scripts below from the package.
  machine.run(`echo 'DPkg::Path "";' >/etc/apt/apt.conf.d/path`);
  machine.replace('node', 'echo this Node is too old >&2; exit 1');
  machine.replace(
    'sudo',
    '[ "$1" = -u ] || exec "$@"\nHOME=$(getent passwd "$2" | cut -d: -f6) exec setpriv --reuid="$2" --regid="$2" --init-groups "${@:3}"',
  );
  machine.replace(
    'systemctl',
    `case "$*" in
       show*ActiveState) exec echo inactive ;;
       'enable --now chrony') ;;
       *is-active*) exec test -e /run/active ;;
       'enable --now '*) touch /run/active; /usr/bin/env -i PATH=/usr/bin:/bin systemctl --root=/ enable "$3" ;;
     esac && echo "$*" >>/run/told`,
  );
  // The network and the clock are those of the host.
  for (const program of ['sysctl', 'chronyd']) machine.replace(program, 'true');
  return machine;
}

test('the package refuses to mix with an installation by hand, and else starts nothing', async (t) => {
  image = unpackImage(pack(), join(directory, 'image'));
  tokyo = await newMachine();
  tokyo.run('install -D /dev/null /usr/lib/taad/package.json');
  t.throws(() => atOffice(install), { message: /was unpacked by hand/ });
  tokyo.run('rm -r /usr/lib/taad');
  toldSystemd();

  t.regex(atOffice(install), /^\d+\.\d+\.\d+$/m);
  t.deepEqual(toldSystemd(), ['--system daemon-reload']);
  t.is(tokyo.run('dpkg --verify taad'), '');
  t.notRegex(tokyo.run('grep usr/share /var/lib/dpkg/info/taad.md5sums'), /docs\//, 'files behind a link');
  t.is(tokyo.run('stat -c "%U:%G %a" /etc/taad /var/lib/taad'), 'taad:taad 700\n'.repeat(2));
  t.regex(tokyo.run('getent passwd taad'), /:\/var\/lib\/taad:\/usr\/sbin\/nologin$/m);
  t.is(tokyo.run('systemd-analyze verify --man=no --recursive-errors=no /usr/lib/systemd/system/taad*'), '');
  t.notRegex(tokyo.run('dpkg --listfiles taad'), /^\/(s?bin|lib\w*)(\/|$)/m, 'Debian Policy 10.1');
});

test('the manual pages are well formed and have every command with its options; the shell completes', async (t) => {
  const mandoc = (pages: string, options: string): string =>
    tokyo.run(`for page in /usr/share/man/${pages}; do zcat "$page" | mandoc ${options}; done`);
  t.is(mandoc('man?/taa{d,ctl}*', '-T lint -W warning'), '');
  const shown = (pages: string): string => mandoc(pages, '-T utf8 -O width=1000').replaceAll(/.[\b]/g, '');
  const parts = shown('man1/taactl-*').split(/^ {3}(?=taactl )/m);
  const commands = everyCommand(await describeProgram()).filter((command) => command.commands.length === 0);
  const incomplete = commands.filter(({ words, synopsis, options }) => {
    const part = parts.find((text) =>
      text.startsWith(`${['taactl', ...words, synopsis].join(' ').trim()}\n`),
    );
    return part === undefined || options.some(({ name }) => !part.includes(`--${name}`));
  });
  t.true(commands.length > 50);
  t.deepEqual(
    incomplete.map(({ words }) => words.join(' ')),
    [],
  );
  t.regex(shown('man1/taactl.1.gz'), /--endpoints VALUE.*EXIT STATUS.* 4 +verification failed/s);
  t.regex(shown('man8/taad.8.gz'), /--check-config FILE\n +check a configuration file/);

  const completed = (program: string, word: string): string =>
    tokyo.run(`. /usr/share/bash-completion/completions/${program}
      COMP_WORDS=(${program} ${word}) COMP_CWORD=1; _${program} || true; echo "\${COMPREPLY[*]}"`);
  t.is(completed('taactl', 'compli'), 'compliance\n');
  t.is(completed('taad', '--check'), '--check-config\n');
});

function startAsItsUnitSays(): ChildProcess {
  const unit = tokyo.run('cat /etc/systemd/system/multi-user.target.wants/taad.service');
  const setting = (name: string): string => new RegExp(`^${name}=(.*)$`, 'm').exec(unit)?.[1] ?? '';
  const account = [`--reuid=${setting('User')}`, `--regid=${setting('Group')}`, '--clear-groups'];
  return tokyo.start(['setpriv', ...account, ...setting('ExecStart').split(' ')]);
}

function newPod(site: string): Pod {
  const machine = join(office, `${site}-machine`);
  atOffice(`mkdir -p ${machine}/etc/chrony/conf.d; mv ${site} site; kubectl() { :; }
    echo ${MACHINE_ID} > ${machine}/etc/machine-id
    echo confdir /etc/chrony/conf.d > ${machine}/etc/chrony/chrony.conf
    cp /usr/lib/taad/deploy/chrony.conf ${machine}/etc/chrony/conf.d
    ${prepareMachine.replaceAll(' /', ` ${machine}/`)}`);
  const pod = new Pod(image, join(directory, site), machine);
  ends.push(() => pod.delete());
  return pod;
}

async function allReady(): Promise<void> {
  const served = until('three sites that are ready', async () => {
    const answers = await Promise.all(
      sites.map((_site, i) => fetch(`http://${network}.${i + 1}:7404/readyz`)),
    );
    return answers.every(({ ok }) => ok);
  });
  const ended = await Promise.race([served, ...sites.map((site) => services[site].ended)]);
  if (ended !== undefined) throw new Error(`a node ended with ${String(ended.code)}: ${ended.said}`);
}

/** The first administrator is the account that runs the other blocks. */
const asPerson = (name: string, block: string): string =>
  atOffice(`NAME=${name}; [ $NAME = yamada ] || HOME=/home/$NAME\n${block}`);

/** Takes the place of the operator's editor. */
const adaptConfiguration = (file: string, host: string): string =>
  atOffice(`sed -i -e 's/metrics: 127.0.0.1/metrics: ${host}/' -e 's/ntp.nict.jp:123/127.0.0.1:${referencePort}/' \\
    -e 's/^\\( *\\)role: reference$/&\\n\\1leastErrorUs: 1000\\n\\1timeStamps: kernel/' \
    -e 's/profile: public-nict/profile: leased\\n  hostClock: { chronyd: "${host}:7409" }/' ${file}`);

function joinByRequest(): void {
  const people = ['yamada', 'suzuki'];
  const pods = sites.slice(1).map((site, i) => ({ site, host: `${network}.${i + 2}` }));
  atOffice(`${firstRoot}${secondRoot}ADDRESS=${network}.1\n${nodeRequest}`);
  for (const { site, host } of pods)
    atOffice(`taactl node request --name ${site} --address ${host} --directory ${site}`);
  for (const name of people) asPerson(name, personRequest);
  const [, hash = ''] =
    /^genesis ?hash +(\w+)$/im.exec(
      atOffice(`mkdir requests; cp *.csr {osaka,fukuoka}/*.csr requests\n${answer}`),
    ) ?? [];
  genesisHash = hash;
  for (const name of people) asPerson(name, `HASH=${hash}\n${personEnrol}`);
  atOffice(`HASH=${hash}\n${nodeEnrol}cp ~/.config/taactl/genesis .`);
  adaptConfiguration('/etc/taad/taad.yaml', `${network}.1`);
  for (const { site, host } of pods) {
    atOffice(`taactl node enrol answers --genesis-hash ${hash} --directory ${site}`);
    adaptConfiguration(`${site}/taad.yaml`, host);
  }
}

test('installed as docs/guides/operator.md says, a site with the package and two with the image are a cluster', async (t) => {
  const reference = await startReferenceServer();
  ends.push(() => void reference.stop());
  referencePort = reference.port;
  t.throws(() => atOffice('sudo taactl node request --name tokyo --address 192.0.2.1'), {
    message: /sudo -u taad/,
  });
  joinByRequest();
  atOffice(start);
  t.deepEqual(toldSystemd(), ['enable --now taad']);
  osaka = newPod('osaka');
  services = {
    tokyo: watched(startAsItsUnitSays()),
    osaka: watched(osaka.start()),
    fukuoka: watched(newPod('fukuoka').start()),
  };
  await allReady();
  let nodes: readonly NodeStatus[] = [];
  // On a busy machine they may be electing again.
  await until('a status with a leader', () => {
    const shown = JSON.parse(tokyo.run('taactl status --output json')) as {
      readonly leader: string;
      readonly nodes: readonly NodeStatus[];
    };
    nodes = shown.nodes;
    return sites.some((site) => site === shown.leader);
  });
  t.deepEqual(
    nodes.map(({ node, reachable }) => [node, reachable]),
    [...sites].sort().map((site) => [site, true]),
  );
});

test('new nodes of the package and of the image keep their ledgers in RocksDB', (t) => {
  t.regex(tokyo.run('cat /var/lib/taad/identity'), /^engine rocksdb$/m);
  t.regex(readFileSync(join(osaka.volume('data'), 'identity'), 'utf8'), /^engine rocksdb$/m);
  if (rocksdbPackOptions.length === 0) t.regex(tokyo.run('taad build-rocksdb'), /already loads/);
  t.regex(tokyo.run('dpkg-query --showformat=\\${Depends} --show taad'), /libc6 \(>= .*libstdc\+\+6/);
});

test('nodes of the package and of the image get the time stamps of the kernel', (t) => {
  t.is(tokyo.run('taactl clock sources').match(/^time stamps +kernel$/gm)?.length, sites.length);
});

test('in a pod the node runs under a numeric user, with a read-only root, no core files, and its host’s machine-id', (t) => {
  const { runAsUser, runAsGroup } = podSpec.securityContext;
  t.is(image.config.User, `${runAsUser}:${runAsGroup}`);
  t.is(image.config.Volumes, undefined);
  t.is(readFileSync(join(image.root, 'etc/machine-id'), 'utf8'), '');

  const proc = (pid: number | undefined, name: string): string =>
    readFileSync(`/proc/${String(pid)}/${name}`, 'utf8');
  const node = osaka
    .processes()
    .find((pid) => proc(pid, 'cmdline').startsWith('/usr/lib/taad/bin/node\0/usr/bin/taad'));
  t.regex(proc(node, 'status'), new RegExp(`^Uid:\\s+${runAsUser}\\s`, 'm'));
  t.notRegex(proc(node, 'status'), /^NSpid:.*\s1$/m, 'the first process could not kill itself');
  t.regex(proc(node, 'mounts'), /^\S+ \/ \S+ ro,/m);
  t.regex(proc(node, 'limits'), /^Max core file size +0 +0 /m);
  t.regex(
    readFileSync(join(osaka.volume('data'), 'clock/memory'), 'utf8'),
    new RegExp(`"host":"${MACHINE_ID}"`),
  );
});

test('the probe of the manifest finds a node whose metrics are not on 127.0.0.1', async (t) => {
  // On a busy machine the node may be unready for a moment.
  const probe = (): boolean => {
    osaka.exec(container.readinessProbe.exec.command);
    return true;
  };
  await t.notThrowsAsync(until('a probe that succeeds', probe));
});

test('a pod sees the files that chrony.conf includes', (t) => {
  const [pid] = osaka.processes();
  t.true(existsSync(`/proc/${String(pid)}/root/etc/chrony/conf.d/chrony.conf`));
});

test('a pod makes a backup, and copies its keys under a piped passphrase', (t) => {
  osaka.runBlock(`head -c 32 /dev/urandom | base64 > safe.pass\n${podBackup}`, office);
  t.true(existsSync(join(osaka.volume('backup'), 'FORMAT')));
  const copy = join(osaka.volume('backup'), 'keys/osaka/log.key');
  t.notThrows(() => atOffice(`openssl pkey -noout -passin file:safe.pass -in ${copy}`));
});

/** Gives an order, which waits (exit code 7) until the second administrator approves it. */
function orderAndApprove(order: string): void {
  const [, number] = /approval show (\d+)/.exec(atOffice(`${order.trim()} || [ $? = 7 ]`)) ?? [];
  const [approval = 'false'] =
    /taactl approval approve .*/.exec(asPerson('suzuki', `taactl approval show ${number}`)) ?? [];
  asPerson('suzuki', approval);
}

test('a pod makes a new issuing key on its machine, and replaces the old one with it', async (t) => {
  const keyFile = (name: string): string =>
    readFileSync(join(office, 'osaka-machine/etc/taad/keys', name), 'utf8');
  osaka.runBlock(podIssuingRequest, office);
  const next = keyFile('issuing.next.key');
  atOffice(`taactl ca renew-issuing osaka-machine/etc/taad/osaka-issuing.csr --authority ca \\
    --authority-passphrase-file ca.pass --cluster taa.example.jp --name osaka --out renewed`);
  orderAndApprove('taactl node renew-issuing renewed/osaka-issuing.crt');
  await t.notThrowsAsync(until('the new key', () => keyFile('issuing.key') === next));
  await allReady();
});

test('a request for an issuing key names the remedy if the keys are mounted read-only', (t) => {
  const request = 'mount --bind -o ro /etc/taad /etc/taad; sudo -u taad taactl node request-issuing';
  t.throws(() => tokyo.run(`unshare -m bash -ec '${request}'`), { message: /mounted read-only.*Secret/ });
});

test('an upgrade restarts nothing, and says so', async (t) => {
  t.regex(atOffice(install), /the node was not restarted/);
  t.deepEqual(toldSystemd(), ['--system daemon-reload']);
  await allReady();
});

test('the blocks of the guides replace a node on its own machine, with the settings from its safe', async (t) => {
  const step = (guide: string, words: string): string =>
    block(guide, words)
      .replaceAll('nagoya', 'tokyo-2')
      .replaceAll('osaka', 'tokyo')
      .replace('198.51.100.2', `${network}.1`);
  atOffice(`mkdir -p medium /mnt/safe; mount --bind medium /mnt/safe; ln -sf /root/safe.pass
    (cd; ${step('backup.md', 'fill-safe')})`);
  services.tokyo.child.kill();
  await services.tokyo.ended;
  atOffice(
    step('members.md', 'taad.old') + step('members.md', '--site osaka') + step('members.md', 'ca enrol'),
  );
  orderAndApprove(step('members.md', 'node replace'));
  const up = step('members.md', 'taad up').replace(
    'site.yaml --offsite offsite.env',
    '/mnt/safe/tokyo --no-start',
  );
  atOffice(`HASH=${genesisHash}\n${up}rm -r /etc/taad.old /var/lib/taad.old`);
  atOffice(start);
  services = { ...services, tokyo: watched(startAsItsUnitSays()) };
  await allReady();
  await t.notThrowsAsync(until('a new voter', () => /^tokyo-2 .*voter/m.test(tokyo.run('taactl node list'))));
});

test('a pod that is deleted ends cleanly', async (t) => {
  osaka.terminate();
  const { code, said } = await services.osaka.ended;
  t.is(code, 0, said);
  t.regex(said, /stopping on SIGTERM/);
});

test('a purge stops the node, and keeps evidence, keys and their account', async (t) => {
  services.tokyo.child.kill();
  await services.tokyo.ended;
  const kept = (): string =>
    tokyo.run('id taad; find /etc/taad /var/lib/taad -type f -user taad -exec sha256sum {} + | sort');
  const before = kept();
  t.regex(before, /\/var\/lib\/taad\/ledger\/.*/);
  t.regex(tokyo.run('dpkg --purge taad'), /\/var\/lib\/taad is kept/);
  t.is(kept(), before);
  t.regex(toldSystemd().join('\n'), /stop .*taad\.service/);
  t.is(
    tokyo.run('find /etc /usr/bin /usr/lib /usr/share/man -maxdepth 4 -name "taa[dc]*" -prune'),
    '/etc/taad\n',
  );
});
