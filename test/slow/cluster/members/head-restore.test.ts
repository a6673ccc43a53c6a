/**
 * Tests that, after every site is lost, TSAs issue again once the newest part (the head) of an off-site backup is restored. The nodes get
 * the older records later, from the third site.
 */

import { cpSync, existsSync, readFileSync, writeFileSync } from 'node:fs';
import test, { type ExecutionContext } from 'ava';
import { sha256 } from '#base/crypto.js';
import { LabCluster } from '#lab/lab-cluster.js';
import { LAB_POLICY } from '#lab/laboratory.js';
import { answerTimeStampRequest } from '#lab/rfc3161/responder.js';
import { createUnit } from '#lab/rfc3161/unit.js';
import { DAY, DAY_S, durNs, MINUTE, NS_PER_MS } from '#base/time/types.js';
import { encodeTimeStampRequest } from '#evidence/token/request.js';
import { block } from '../../../sites/support/guides.js';
import { append } from '../../../support/cluster/appender.js';
import { commandLine } from '../../../support/cluster/command-line.js';
import { LostSites, SURVIVOR } from '../../../support/cluster/lost-sites.js';
import { EAGER_TRIMMING } from '../../../support/cluster/trimming.js';
import { TIMEOUT_MS, until } from '../../../support/cluster/until.js';
import { directoryFor } from '../../../support/directory-for.js';
import { hasRestic, resticRepository, WITHOUT_RESTIC } from '../../../support/node/runtime/restic.js';

const ENTRIES_PER_BUNDLE = 32;

/** A cluster with a TSA that has two units, and a repository. */
async function stage(t: ExecutionContext) {
  const cluster = await LabCluster.start({
    directory: directoryFor(t),
    policy: LAB_POLICY,
    store: EAGER_TRIMMING,
  });
  const sites = new LostSites(cluster);
  const { at, taactl } = sites;
  t.teardown(async () => {
    for (const node of t.passed ? [] : sites.ports.keys())
      t.log(readFileSync(at('nodes', node, 'taad.log'), 'utf8').slice(-1_500));
    await Promise.all([sites.close(), cluster.close()]);
  });
  sites.environment = (await resticRepository(at('repository'))).environment;
  const holder = await cluster.register('tsa', { lease: durNs(10n * MINUTE) });
  const addUnit = async (name: string) => {
    const made = createUnit(name, { notBefore: 0, notAfter: 40_000 * DAY_S });
    writeFileSync(at(name), made.certificate);
    await taactl('client', 'add-unit', 'tsa', at(name));
    return made;
  };
  const unit = await addUnit('unit.der');
  await addUnit('stolen.der');
  /** Stamps a document between passed audits. */
  const stamp = async (name: string): Promise<void> => {
    const tsa = cluster.connectTsa(holder, { endpoints: sites.endpoints, store: at('store') });
    t.teardown(() => tsa.close());
    tsa.on('error', () => undefined);
    const audits = async (): Promise<void> => {
      const { sequence } = await tsa.permitted(TIMEOUT_MS);
      await until('further audits', async () => (await tsa.permitted(TIMEOUT_MS)).sequence > sequence + 2);
    };
    await audits();
    const request = encodeTimeStampRequest({ digest: sha256(Buffer.from(name)), nonce: 1n });
    writeFileSync(at(name), name);
    writeFileSync(at(`${name}.tsr`), answerTimeStampRequest(request, unit, BigInt(Date.now()) * NS_PER_MS));
    await audits();
    await tsa.close();
  };
  const addBundles = (count: number): Promise<void> =>
    append(cluster, SURVIVOR, count * ENTRIES_PER_BUNDLE, 100);
  return { cluster, sites, stamp, addBundles };
}

const withRestic = hasRestic ? test.serial : test.skip;

withRestic(
  `a TSA stamps after a restore of the head, and its tokens get their Yes when the history arrives${WITHOUT_RESTIC}`,
  async (t) => {
    t.timeout(30 * 60_000);
    const { cluster, sites, stamp, addBundles } = await stage(t);
    const { at, taactl, attempt } = sites;
    await stamp('old');
    await taactl('cert', 'get', 'tsa', '--doubts-only', '--out', at('early'));
    await addBundles(4);
    await sites.keepSnapshot();
    await addBundles(1);
    const secondCopy = /up to (\S+)/.exec(await sites.backUp('second'))?.[1] ?? '';
    await addBundles(2);
    await sites.backUpOffsite();
    await stamp('lost');
    await taactl('key', 'compromise', at('stolen.der'), '--reason', 'theft', '--out', at());
    await taactl('cert', 'get', 'tsa', '--doubts-only', '--out', at('late'));
    await sites.backUp('newer');
    await sites.loseEverySite(at('store'));

    t.regex(
      await sites.restoreHead(secondCopy),
      /records are NOT restored[^]*contained: \S+first[^]*LOST: .*last/,
    );
    t.false(existsSync(at('nodes', SURVIVOR, 'mnt/copy/checkpoints')));
    await sites.orderRecovery();
    await t.throwsAsync(sites.recover(''), { message: /RECOVERY_LACKS_HISTORY.*--history-later.*new TAA/ });
    await sites.recover('--history-later');
    await sites.start(SURVIVOR);

    // The empty node answers too, and knows of no recovery.
    const nagoya = await sites.prepareMember('nagoya');
    const second = await sites.startMember(nagoya);
    await until('both nodes', async () =>
      /SECOND_MEMBER_NEEDED[^]*NOT_A_MEMBER/.test((await attempt('status')).out),
    );
    await until('the review', async () =>
      (await taactl('recovery', 'review')).includes('tokyo went on alone'),
    );
    for (const file of ['late.doubts', 'newer'])
      t.regex(
        await taactl('recovery', 'review', '--receipts', at(file)),
        /LOST REPORT +key \w+ was reported stolen/,
      );
    await sites.add(nagoya);
    await second.ready(TIMEOUT_MS);
    t.regex(
      await taactl('recovery', 'reenter', '--receipts', at('late.doubts')),
      /PARTIAL .*taactl doubt enter/,
    );
    const kept = ['store', 'early.doubts', 'late.doubts', 'newer'].map((name) => at(name));
    const release = await sites.releaseCommand(...kept);
    t.regex((await attempt(...release)).err, /early.doubts may show a lost restriction/);
    t.regex(await taactl(...release, '--waive-uncompared'), /hold ended +tsa/);
    await (await sites.start(SURVIVOR)).ready(TIMEOUT_MS);
    await stamp('new');

    // Whatever needs the history says so, and promises no end.
    await until(
      'the lack of a source',
      async () => (await attempt('status', '-o', 'json')).out.match(/no running member gives/g)?.length === 2,
    );
    const { out: doctor } = await attempt('doctor');
    t.regex(doctor, /no token can be checked, not even a new one, and no report, archive or backup/);
    t.regex(doctor, /taactl doubt enter/);
    t.notRegex(doctor, /are left/);
    for (const command of [
      ['audit', 'verify'],
      ['archive', 'export', at('archive')],
      ['check', at('old')],
      ['check', at('new')],
      ['doubt', 'enter'],
    ]) {
      const { code, out, err } = await attempt(...command);
      t.not(code, 0, out);
      t.regex(
        out + err,
        /no member that it reaches has them.*restored from a whole backup/,
        command.join(' '),
      );
    }
    await t.throwsAsync(sites.backUp('next'), { message: /lacks old records.*taactl doctor/ });
    t.regex((await attempt('doubt', 'list')).out, /recovery[^]*unitKey/);

    const sendai = await sites.prepareMember('sendai');
    const restoreAll = block('recovery.md', '--from /mnt/copy\n');
    cpSync(at('newer'), at('nodes/sendai/mnt/copy'), { recursive: true });
    await sites.type('sendai', restoreAll);
    const diverged = await sites.startMember(sendai);
    await until('the end of a member that holds lost records', () => !diverged.running);
    t.regex(sendai.log(), /What only this node holds is not part of it/);

    await sites.type('sendai', `rm -r data mnt\n${block('backup.md', 'restore latest')}`);
    writeFileSync(at('nodes/sendai/mnt/copy/tile/entries/001'), 'damaged');
    await t.throwsAsync(sites.type('sendai', restoreAll), {
      message: /warning: \S+entries\/001 is missing or damaged/,
    });
    await sites.type('sendai', `${restoreAll.trim()} --also-from '${at('second')}'`);
    const third = await sites.startMember(sendai);
    await sites.add(sendai);
    await third.ready(TIMEOUT_MS);
    await until(
      'the history everywhere',
      async () => !/FETCHING_HISTORY|LAST_COMPLETE_COPY/.test(await taactl('status')),
    );
    t.is((await taactl('node', 'list')).match(/ full +voter /g)?.length, 3);
    t.notRegex(await taactl('recovery', 'review', '--receipts', ...kept), /NOT COMPARED|LOST REPORT/);
    await taactl('doubt', 'enter');
    t.like(JSON.parse(await taactl('doubt', 'list', '-o', 'json')), { complete: true });
    for (const [node, ports] of sites.ports) {
      const ask = commandLine(cluster, { ports: new Map([[node, ports]]) });
      t.regex((await ask('audit', 'verify')).out, /verdict +intact/);
      // A Yes becomes final two days after its token.
      t.regex((await ask('check', at('old'), at('new'))).out, /2 documents: 2 Provisional/);
      t.notRegex(
        readFileSync(at('nodes', node, 'taad.log'), 'utf8'),
        /LEDGER_DAMAGED|SCRUB_FAILED|REPORT_FAILED/,
      );
    }
    await sites.backUp('next');
    t.regex(await taactl('audit', 'verify', '--data-dir', at('next')), /verdict +intact/);

    const members = [...sites.ports.keys()];
    await sites.close();
    cluster.skipAhead(3n * DAY);
    await Promise.all(members.map(async (node) => (await sites.start(node)).ready(TIMEOUT_MS)));
    let answers = '';
    await until(
      'final answers',
      async () => !(answers = await taactl('check', at('old'), at('new'))).includes('Provisional'),
    );
    t.regex(answers, /2 documents: (2 Yes|1 Yes; 1 Yes, by audits)/);
  },
);

withRestic(
  `the history outlasts the loss of the survivor, and a backup that is too short is named${WITHOUT_RESTIC}`,
  async (t) => {
    t.timeout(30 * 60_000);
    const { cluster, sites, stamp, addBundles } = await stage(t);
    const { at, taactl, attempt } = sites;
    await stamp('old');
    await sites.backUp('short');
    await addBundles(2);
    await sites.keepSnapshot();
    await sites.backUpOffsite();
    await sites.loseEverySite(at('store'), cluster.ports.get(SURVIVOR));
    await sites.restoreHead('512');
    await sites.orderRecovery();
    await sites.recover('--history-later');
    const join = async (name: string): Promise<void> => {
      const member = await sites.prepareMember(name);
      const started = await sites.startMember(member);
      await sites.add(member);
      await started.ready(TIMEOUT_MS);
    };

    // The survivor is alone for long enough to fill a bundle that no backup has, and for a snapshot to be due.
    sites.configure(SURVIVOR, { store: EAGER_TRIMMING });
    await sites.start(SURVIVOR);
    await until('further records', () => addBundles(1).then(() => true));
    await join('nagoya');

    await sites.close();
    sites.ports.delete(SURVIVOR);
    await sites.orderRecovery('nagoya', SURVIVOR);
    t.regex(await sites.recover('--abandon-history', 'nagoya'), /no token can be checked/);
    await sites.start('nagoya');
    await join('kobe');
    t.regex(await taactl(...(await sites.releaseCommand(at('store')))), /hold ended +tsa/);

    await join('nara');
    const sendai = await sites.prepareMember('sendai');
    const startFrom = async (backup: string) => {
      await sites.type('sendai', `rm -rf data\ntaad restore --config taad.yaml --from '${at(backup)}'`);
      return sites.startMember(sendai);
    };
    const tooShort = await startFrom('short');
    const replace = [
      'node',
      'replace',
      'kobe',
      sendai.memberFile,
      '--address',
      sendai.address,
      '--reason',
      'a move',
    ];
    await until('the order', async () => (await taactl(...replace)) !== '');
    await until('the cause', async () =>
      (await attempt('node', 'list')).out.includes('waits: sendai lacks old records'),
    );
    await tooShort.kill();
    await (await startFrom('backup')).ready(TIMEOUT_MS);
    sites.ports.delete('kobe');
    await until(
      'the history everywhere',
      async () => !/FETCHING_HISTORY|LAST_COMPLETE_COPY/.test(await taactl('status')),
    );
    t.regex(await taactl('audit', 'verify'), /verdict +intact/);
  },
);
