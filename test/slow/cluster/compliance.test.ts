/**
 * Tests that a new TAA can meet the accreditation criteria just by following the remedies that `taactl compliance status` prints. Further
 * tests check the compliance table after a site is lost, and when a site's fire-alarm document in the register expires. The last tests
 * alter the dossier that an examiner gets, and compute the same table from a copy of the log.
 */

import { once } from 'node:events';
import {
  existsSync,
  mkdtempSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { createServer } from 'node:http';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import test from 'ava';
import { hexOf } from '#base/bytes.js';
import { sha256 } from '#base/crypto.js';
import { encodeManifest, summaryOf } from '#reporting/compliance/core/manifest.js';
import type { jsonOf } from '#reporting/compliance/core/table-json.js';
import { findPackageRoot } from '#platform/files/package-root.js';
import { LabCluster } from '#lab/lab-cluster.js';
import { LAB_POLICY } from '#lab/laboratory.js';
import { freePorts } from '#lab/ports.js';
import type { TsaClient } from '#sdk/index.js';
import { durNs, HOUR, NS_PER_S } from '#base/time/types.js';
import { SmtpServer } from '../../support/node/runtime/delivery/smtp-server.js';
import { readMail } from '../../support/node/runtime/read-mail.js';
import { taactl } from '../../support/taactl/run.js';
import { newNode } from '../../support/cluster/new-node.js';
import { Newcomer } from '../../support/cluster/remedies.js';
import { TIMEOUT_MS, until } from '../../support/cluster/until.js';
import { withShortTimers } from '../../support/cluster/short-timers.js';
import '../../support/platform/pki/decryption-cache.js';

type Table = ReturnType<typeof jsonOf>;

interface Listed {
  readonly number: number;
  readonly kind: string;
  readonly stage: string;
  readonly standing: string;
  readonly documents: readonly { readonly hash: string }[];
}

const DAY_MS = 86_400_000;
const directory = mkdtempSync(join(tmpdir(), 'compliance-'));
/** Backups and passphrases belong on another volume than the data of a node. Shared memory is one that nearly every Linux has. */
const hasSecondVolume = existsSync('/dev/shm') && statSync('/dev/shm').dev !== statSync(directory).dev;
const elsewhere = hasSecondVolume ? mkdtempSync('/dev/shm/compliance-') : directory;
const file = (name: string): string => join(directory, name);
const program = withShortTimers();
let cluster: LabCluster;
let tsa: TsaClient;
let person: Newcomer;
let mail: SmtpServer;

/** The web server of the TAA. It answers once the page is there. */
const web = createServer((_request, response) => {
  const page = file('site/index.html');
  until('the page', () => existsSync(page) && !person.isPublishing).then(
    () => response.end(readFileSync(page)),
    () => response.destroy(),
  );
});

test.before(async (t) => {
  t.timeout(10 * 60_000);
  const [webPort = 0] = await freePorts(1);
  mail = await SmtpServer.start();
  await once(web.listen(webPort, '127.0.0.1'), 'listening');
  const smtp = { server: `127.0.0.1:${mail.port}`, tls: 'none', sender: 'notices@taa.example' };
  const notices = { smtp, staff: [{ name: 'second', email: 'ops@taa.example' }] };
  cluster = await LabCluster.start({
    directory: file('cluster'),
    policy: LAB_POLICY,
    notices,
    process: program,
  });
  // Backups, drills and exports read the whole log, so it is kept short. The drill of a lost site waits for the next audit.
  const client = await cluster.register('tsa', { interval: durNs(5n * NS_PER_S), lease: durNs(HOUR) });
  tsa = cluster.connectTsa(client);
  tsa.on('error', () => undefined);
  person = new Newcomer(cluster, { directory, elsewhere, url: `http://127.0.0.1:${webPort}/` });
  await tsa.permitted(TIMEOUT_MS);
});

test.after.always(async () => {
  await (tsa as TsaClient | undefined)?.close();
  await (person as Newcomer | undefined)?.stopAll();
  await (cluster as LabCluster | undefined)?.close();
  await (mail as SmtpServer | undefined)?.close();
  web.close();
  for (const each of [directory, elsewhere]) rmSync(each, { recursive: true, force: true });
});

const tableNow = async (...rows: string[]): Promise<Table> =>
  (await person.as()('compliance', 'status', ...rows, '-o', 'json')).json() as unknown as Table;

const entriesOf = async (...filter: string[]): Promise<readonly Listed[]> =>
  (
    JSON.parse(await person.taactl(['register', 'list', '--all', ...filter, '-o', 'json'])) as {
      entries: Listed[];
    }
  ).entries;

test.serial('on day 1 nearly all is red, and the printed remedies mend it', async (t) => {
  t.timeout(15 * 60_000);
  const first = await person.as()('compliance', 'status');
  t.is(first.code, 1, first.err);
  t.regex(first.out, /^Each row is a criterion.*\nRed is expected in a laboratory\./);
  t.regex(first.out, /^ +taactl drill stop tsa/m);
  t.notRegex(first.out, /d-[\da-f]{16}/);
  t.regex(first.out, /^F5 .* - +RED +RED +RED/m);
  t.true((await tableNow()).counts.red >= 70);
  t.is((await person.as()('compliance', 'status', 'O11')).code, 2);

  const begun = performance.now();
  const rounds = await person.followRemedies();
  const { counts } = await tableNow();
  const seconds = Math.round((performance.now() - begun) / 1000);
  t.log(`${person.typed.length} commands in ${rounds} rounds and ${seconds} s: ${JSON.stringify(counts)}`);
  t.true(counts.green >= 68, JSON.stringify(counts));
  // Whether a node has to be asked for its report, or a clock looked at after its restart, depends on how long the steps have taken.
  const needed = person.typed.filter((line) => !/(reload taad|taactl (clock )?(status|sources))$/.test(line));
  for (const [guide, number] of [
    ['guides/criteria.md', /about (\d+) commands/],
    ['ja/criteria.md', /約 (\d+) 個のコマンド/],
  ] as const) {
    const stated = Number(number.exec(readFileSync(join(findPackageRoot(), 'docs', guide), 'utf8'))?.[1]);
    t.true(Math.abs(needed.length - stated) <= 5, `${guide}: ${needed.join('\n')}`);
  }

  const drills = (await entriesOf()).filter(({ kind }) => kind.startsWith('drill'));
  t.deepEqual(drills.map(({ kind, stage, standing: status }) => `${kind} ${stage} ${status}`).sort(), [
    'drill-restore held closed',
    'drill-site-loss held closed',
    'drill-stop held closed',
  ]);
  const protocol = drills.find(({ kind }) => kind === 'drill-stop')?.documents[0]?.hash ?? '';
  await person.taactl(['document', 'get', protocol, '--out', file('protocol.txt')]);
  t.regex(
    readFileSync(file('protocol.txt'), 'utf8'),
    /stop order is on.*has signed.*released.*audit again.*emergency stop is on.*has signed.*released.*audit again/s,
  );
});

test.serial(
  'a site burns down, its successor begins with a backup, and the remedies mend the rest',
  async (t) => {
    t.timeout(15 * 60_000);
    await person.node('fukuoka').kill();
    rmSync(file('cluster/nodes/fukuoka'), { recursive: true });
    for (const known of [person.nodes, person.ports]) known.delete('fukuoka');
    const successor = await newNode(cluster, 'fukuoka-2', 'fukuoka', ['tokyo', 'osaka']);
    const configuration = file('cluster/nodes/fukuoka-2/taad.yaml');
    person.encryptKeys('fukuoka-2', configuration);
    t.regex(
      await person.taad('restore', '--config', configuration, '--from', person.backupOf('osaka')),
      /is a new member/,
    );
    const place = [successor.memberFile, '--address', successor.address];
    await person.taactl(['node', 'replace', 'fukuoka', ...place, '--reason', 'fire']);
    person.nodes.set('fukuoka-2', successor.process(program));
    await person.node('fukuoka-2').ready();
    person.ports.set('fukuoka-2', successor.ports);
    await until('the attested change', async () => {
      const { membership } = JSON.parse(await person.taactl(['node', 'list', '-o', 'json'])) as {
        membership: { version: string; attested: boolean };
      };
      return membership.version === '1' && membership.attested;
    });

    // The TAA policy states this value, so a second version has to be exported over the first.
    writeFileSync(file('later.yaml'), 'reportDay: 7\n');
    await person.taactl(['policy', 'change', file('later.yaml'), '--based-on', '2']);

    const before = person.typed.length;
    await person.followRemedies();
    for (const command of [/open key-destruction/, /open key-ceremony/, /practice export/])
      t.regex(person.typed.slice(before).join('\n'), command);
    t.is(readdirSync(file('site')).length, 3);
    const documentsOf = (node: string) =>
      readdirSync(file(`cluster/nodes/${node}/data/documents`))
        .sort()
        .join();
    await until('every document at the new site', () => documentsOf('fukuoka-2') === documentsOf('tokyo'));
  },
);

test.serial('a blank file is warned of, and a drill that fails after one that passed is red', async (t) => {
  writeFileSync(file('blank.txt'), ' ');
  const kinds = ['training', 'staff-roles', 'audit-rules', 'liability', 'spare-equipment'];
  const rows = kinds.map((kind) => `${kind},Blank,administrator,blank.txt\n`);
  writeFileSync(file('lazy.csv'), `kind,title,responsible,file\n${rows.join('')}`);
  const imported = await person.as()('register', 'import', file('lazy.csv'));
  t.is(imported.code, 0);
  t.regex(imported.err, /warning: blank.txt has only 1 byte and stands for 5 kinds/);
  const [chart] = await entriesOf('--kind', 'training');
  await person.taactl([
    'register',
    'close',
    String(chart?.number),
    '--outcome',
    'replaced',
    '--reason',
    'blank',
  ]);
  t.regex(
    (await person.as()('compliance', 'status', 'O3.2')).out,
    /amber .*its file has only 1 byte.*\[declared \(administrator\)/,
  );

  const keys = [
    '--keys',
    join(person.backupOf('osaka'), 'keys/osaka'),
    '--keys-passphrase-file',
    file('safe.pass'),
  ];
  t.is((await person.as()('drill', 'restore', '--from', person.backupOf('osaka'), ...keys)).code, 1);
  t.deepEqual(
    (await entriesOf('--kind', 'drill-restore')).map(({ standing: status }) => status),
    ['failed', 'closed'],
  );
  t.regex(
    (await person.as()('compliance', 'status', 'O8.2')).out,
    /RED +Drill: restore from a backup: failed on/,
  );
});

test.serial(
  'the certificate of a building turns amber, then red, with a word to the person responsible',
  async (t) => {
    t.timeout(15 * 60_000);
    const [document] = await entriesOf('--kind', 'fire-alarm', '--site', 'osaka');
    const last = new Date(Date.now() + 2 * DAY_MS).toISOString().slice(0, 10);
    await person.taactl([
      'register',
      'change',
      String(document?.number),
      '--until',
      last,
      '--responsible',
      'second',
    ]);
    const told = async (says: string): Promise<unknown> => {
      await until(`a letter that says ${says}`, async () => {
        for (const node of person.nodes.values()) node.signal('SIGHUP');
        const hasCome = (): boolean =>
          mail.received.some(({ to, raw }) => to.startsWith('ops@') && readMail(raw).text.includes(says));
        for (let look = 0; look < 100 && !hasCome(); look++) await delay(100);
        return hasCome();
      });
      return (await tableNow('F5')).rows[0]?.sites;
    };
    t.deepEqual(await told(`expires on ${last}`), {
      fukuoka: 'green',
      osaka: 'amber',
      tokyo: 'green',
    });

    await tsa.close();
    await person.stopAll();
    cluster.skipAhead(BigInt(4 * DAY_MS) * 1_000_000n);
    await Promise.all([...person.nodes.keys()].map((name) => person.start(name)));
    await until('the later day', async () => (await tableNow('F5')).rows[0]?.colour === 'red');
    t.deepEqual(await told(`expired on ${last}`), {
      fukuoka: 'green',
      osaka: 'red',
      tokyo: 'green',
    });
  },
);

test.serial('an examiner changes one byte of the export, and is told where', async (t) => {
  const folder = file('export');
  const auditor = person.as(person.auditor);
  const exported = await auditor('compliance', 'export', folder, '-o', 'json');
  t.is(exported.code, 0, exported.err);
  t.is((await auditor('compliance', 'export', folder)).code, 2);
  const fingerprint = ['--fingerprint', String(exported.json()['fingerprint'])];
  const verify = (...more: string[]) =>
    taactl(['compliance', 'verify', folder, '--genesis', cluster.files.genesisFile, ...more]);
  t.deepEqual([(await verify(...fingerprint)).code, (await verify()).code], [0, 6]);
  for (const line of readFileSync(join(folder, 'SHA256SUMS'), 'utf8').trimEnd().split('\n'))
    t.is(hexOf(sha256(readFileSync(join(folder, line.slice(66))))), line.slice(0, 64));
  const english = readFileSync(join(folder, 'index.en.html'), 'utf8');
  for (const shown of [
    /Address of the TAA policy: <bdi>http:\/\/127\.0\.0\.1:\d+\//,
    /<\/bdi>: <bdi>127\.0\.0\.1[^<]*<\/bdi> <small>reference/,
    /<img src="diagram.svg"/,
    /\(2\d\d bytes\)/,
    />1 byte<\/b>, <b class="amber">the same file for 5 kinds/,
    /<b class="red">FAILED<\/b>/,
    /class="basis signed">signed<\/em> <bdi>administrator<\/bdi>, <bdi>second</,
  ])
    t.regex(english, shown);
  t.regex(readFileSync(join(folder, 'diagram.svg'), 'utf8'), /site osaka/);
  t.regex(readFileSync(join(folder, 'diagram.ja.svg'), 'utf8'), /拠点 osaka/);
  const page = readFileSync(join(folder, 'index.html'), 'utf8');
  t.false(page.includes('<i>'));
  t.true(page.includes('未収録'), 'a contract is only for the team');
  for (const [, path = ''] of page.matchAll(/href="([^"#]+)"/g))
    statSync(join(folder, decodeURIComponent(path)));

  const paths = readdirSync(folder, { recursive: true, encoding: 'utf8' }).filter(
    (path) => path !== 'MANIFEST' && statSync(join(folder, path)).isFile(),
  );
  const read = (path: string): Buffer => readFileSync(join(folder, path));
  const manifest = read('MANIFEST');
  const forgeries = [
    [paths.find((path) => path.startsWith('documents/')) ?? '', /not a document that record \d+ names/],
    ['records/0.cbor', /not this record of the signed log/],
    ['records/0.json', /does not say what it says/],
    ['index.html', /another checksum/],
  ] as const;
  for (const [path, evenSo] of forgeries) {
    const genuine = read(path);
    writeFileSync(join(folder, path), genuine.with(12, (genuine[12] ?? 0) ^ 1));
    const told = await verify(...fingerprint);
    t.is(told.code, 4);
    t.true(told.out.startsWith(`${path}: the byte at offset 12 `), told.out);
    writeFileSync(
      join(folder, 'MANIFEST'),
      encodeManifest(new Map(paths.map((one) => [one, summaryOf(read(one))]))),
    );
    t.regex((await verify(...fingerprint)).out, evenSo);
    writeFileSync(join(folder, path), genuine);
    writeFileSync(join(folder, 'MANIFEST'), manifest);
  }

  // A NAS puts its index into every folder.
  mkdirSync(join(folder, 'records/@eaDir'));
  writeFileSync(join(folder, 'records/@eaDir/SYNOINDEX'), 'index');
  const onNas = await verify(...fingerprint, '-o', 'json');
  t.like(onNas.json(), { result: 'verified', skippedFolders: ['records/@eaDir'] });
  t.regex((await verify(...fingerprint)).out, /^Skipped, .*\n {2}records\/@eaDir$/m);
  writeFileSync(join(folder, 'records/note.txt'), 'added');
  t.like((await verify(...fingerprint, '-o', 'json')).json(), { faults: [{ file: 'records/note.txt' }] });
});

test.serial(
  'a copied directory gives the table of the running node, and an export that verifies',
  async (t) => {
    await until('what the nodes say after their restart', async () => {
      const { out } = await person.as()('compliance', 'status');
      return out !== '' && !/no daily report|no node has examined|a notice|its clock is/.test(out);
    });
    const live = await tableNow();
    // Of the node that is copied: another one may have the checkpoint before it.
    await cluster.ask('osaka', (osaka) => osaka.call('GetCheckpoint', { minSize: live.size }));
    await person.stopAll();
    const copy = ['--data-dir', cluster.dataDirectory('osaka')];
    const copied = (await taactl(['compliance', 'status', ...copy, '-o', 'json'])).json() as unknown as Table;
    // The clocks were compared again in between, and a newer report may say the same.
    const isLasting = ({ says }: Table['rows'][number]['findings'][number]): boolean =>
      !/TAA clock − |^last |^starts/.test(says.en);
    const lasting = ({ rows }: Table) =>
      rows.map((row) => ({
        ...row,
        // A slow exchange turns the newest comparison amber, and the row with it.
        ...(row.findings.some(({ says }) => says.en.startsWith('TAA clock − ')) && { colour: '', sites: {} }),
        findings: row.findings.filter(isLasting).map((found) => ({ ...found, records: [] })),
      }));
    t.deepEqual(lasting(copied), lasting(live));
    t.is((await taactl(['compliance', 'export', file('again'), ...copy])).code, 0);
    t.is(
      (await taactl(['compliance', 'verify', file('again'), '--genesis', cluster.files.genesisFile])).code,
      6,
    );
  },
);
