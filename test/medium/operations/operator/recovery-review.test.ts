/**
 * Tests that the review after a recovery, which compares the receipts that people kept with the recovered log, gives the same result with a
 * history index, without an index, and without the old records. The tests run serially, because concurrent TLS handshakes would exceed the
 * deadline of a call on a slow machine.
 */

import { mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import test, { type ExecutionContext } from 'ava';
import { SUPPORTED_VERSION } from '#state-machine/state.js';
import { reviewText } from '../../../../cmd/taactl/commands/recovery/text.js';
import { receiptFromLog } from '#operations/auditor/evidence/receipt.js';
import { nodeVerifier } from '#base/crypto.js';
import { Connection, type ClusterAccess } from '#operations/cluster-client/connection.js';
import { openLog } from '#operations/cluster-client/log/open-log.js';
import { NodeDoubtsBackend } from '#node/runtime/backends/doubts.js';
import { recoveryState } from '#node/runtime/backends/recovery-state.js';
import { generateKey, spkiOf } from '#platform/pki/signer.js';
import { prepareEntering } from '#operations/procedures/doubts.js';
import { planReport } from '#operations/procedures/key-compromise.js';
import { collectFindings } from '#operations/procedures/recovery/findings.js';
import {
  comparing,
  noEvidence,
  readLostRecords,
  UncomparedError,
} from '#operations/procedures/recovery/kept-files.js';
import { planRelease, type ReleasePlan } from '#operations/procedures/recovery/release.js';
import { StopStore } from '#sdk/store/stop-store.js';
import { HOUR, MINUTE } from '#base/time/types.js';
import { RpcError } from '#platform/wire/rpc-error.js';
import { directoryFor } from '../../../support/directory-for.js';
import { cluster as pki, clusterId, startFake } from '../../../support/rpc/fake-node.js';
import { TwoSubscribers } from '../../../support/rpc/two-subscribers.js';
import {
  audited,
  bracketOf,
  reportClockFault,
  thefts,
  token,
} from '../../../support/evidence/stories/answer-stories.js';
import { evidenceFileOf } from '../../../support/evidence/coverage.js';
import { unitCertificate } from '../../../support/evidence/token-maker.js';
import { askAudits } from '../../../support/evidence/asking.js';
import { sampled } from '../../../support/runs.js';

const NODES = ['with an index', 'without an index', 'without old records', 'without its state'] as const;
type Node = (typeof NODES)[number];

/** A TSA that stays offline after the recovery, so that only its files tell what is lost. */
class Story extends TwoSubscribers {
  /** The records from before the newest recovery that the last connection has asked for. */
  oldRecordsRead = 0;
  readonly progress: string[] = [];
  readonly #t: ExecutionContext;
  readonly #folder: string;

  constructor(t: ExecutionContext, version = SUPPORTED_VERSION) {
    super(version);
    this.#t = t;
    this.#folder = directoryFor(t);
    if (version > 8) this.interlock = { checks: 'token', probed: true, records: false };
  }

  command(command: 'stopClient' | 'releaseClient'): void {
    this.order({ command, device: this.device, reason: 'a drill' });
  }

  async keepReceipt(name?: string): Promise<void> {
    this.wait(MINUTE);
    this.audit();
    const sequence = this.cluster.stateMachine.device(this.device)?.lastSequence ?? 0;
    const file = join(this.#folder, name ?? `${sequence}.receipt`);
    mkdirSync(dirname(file), { recursive: true });
    writeFileSync(file, await receiptFromLog(this.log(), this.device, sequence));
  }

  /** Stores the stop in force as the SDK does. @returns its file */
  async keepStop(folder: string): Promise<string> {
    const { leaf: order = 0, reason = '' } = this.cluster.stateMachine.device(this.device)?.stop ?? {};
    mkdirSync(join(this.#folder, folder), { recursive: true });
    const store = new StopStore(join(this.#folder, folder), this.genesis.clusterId);
    await store.store({ order, reason });
    return store.file;
  }

  async keepDoubts(name: string): Promise<void> {
    writeFileSync(join(this.#folder, name), await this.doubtsFile());
  }

  async keepPublishedEvidence(): Promise<void> {
    writeFileSync(join(this.#folder, 'tsa1.evidence'), await evidenceFileOf(this));
  }

  async connect(kind: Node): Promise<Connection> {
    const { node, servers } = await startFake(this.#t, { limits: { callsPerSecond: 1e9 } });
    this.stand(node);
    node.refuse = () => null;
    const { admin, log, history, doubts } = node.backend;
    const { stateMachine, leaves } = this.cluster;
    // A restored head has at least the last records before the recovery.
    const head = (stateMachine.recoveries().at(-1)?.leaf ?? 0) - 2;
    const status = admin.status();
    const clients = admin.clients(null);
    const isHead = kind === 'without old records';
    const nodes = status.nodes.map((one) => ({
      ...one,
      supportsVersion: 11,
      history: isHead ? 'fetching' : 'complete',
    }));
    admin.status = () => ({ ...status, nodes, stateMachineVersion: stateMachine.stateMachineVersion() });
    admin.clients = () => clients.map((one) => ({ ...one, held: one.device.held === true }));
    admin.genesis = () => this.genesisFile;
    admin.recoveryState = () => {
      if (kind === 'without its state') throw new RpcError('CATCHING_UP');
      return recoveryState(stateMachine, leaves.length);
    };
    doubts.known = () =>
      new NodeDoubtsBackend({ stateMachine, nodeCommands: { doubtRoot: () => undefined } }, log).known();
    const notYet = (): Promise<never> => Promise.reject(new RpcError('CATCHING_UP'));
    if (kind !== 'with an index') history.records = notYet;
    this.oldRecordsRead = 0;
    log.entries = (start, count) => {
      if (start < head) this.oldRecordsRead += count;
      return isHead && start < head ? notYet() : Promise.resolve(leaves.slice(start, start + count));
    };
    const endpoints = [
      { node: 'n1', address: `127.0.0.1:${servers.ports.administration}` },
      // People's configurations still name a lost site. Here it fails because the certificate is another node's.
      { node: 'n2', address: `127.0.0.1:${servers.ports.administration}` },
    ];
    const connection = new Connection({
      cluster: clusterId,
      endpoints,
      tls: pki.material('admin', 'root-admin'),
    });
    this.#t.teardown(() => connection.close());
    return connection;
  }

  async review(kind: Node) {
    const findings = await collectFindings(await this.connect(kind), {
      paths: [this.#folder],
      genesis: this.genesis,
      progressOf: (what) => (done, total) => void this.progress.push(`${done} of ${total} ${what}`),
    });
    const lostAudits = findings.devices.find(({ device }) => device === this.device)?.lostAudits;
    return {
      ...findings,
      lostAudits,
      uncompared: findings.uncomparedFiles.map(({ file }) => basename(file)),
    };
  }
}

const spare = spkiOf(generateKey('ecdsa-p256'));
const suspendSpare = (tsa: Story): void =>
  tsa.order({ command: 'suspendCredential', device: tsa.device, spki: spare, reason: 'mislaid' });

/** A device with two old restrictions, whose last receipt and whatever `lose` does are lost. */
async function losing(tsa: Story, lose: (tsa: Story) => void, isStopped = false): Promise<Story> {
  tsa.order({ command: 'addCredential', device: tsa.device, spki: spare });
  tsa.command('stopClient');
  tsa.command('releaseClient');
  await tsa.keepReceipt();
  if (isStopped) tsa.command('stopClient');
  const restore = tsa.backup();
  lose(tsa);
  await tsa.keepReceipt();
  restore();
  tsa.recoverAndHold(HOUR);
  return tsa;
}

const release = (tsa: Story): void => tsa.command('releaseClient');
const stopAndRelease = (tsa: Story): void => {
  tsa.command('stopClient');
  release(tsa);
};

const losses: Readonly<
  Record<string, readonly [restrictions: number, (t: ExecutionContext) => Promise<Story>]>
> = {
  'no restriction': [0, (t) => losing(new Story(t), () => undefined)],
  'one refused key': [1, (t) => losing(new Story(t), suspendSpare)],
  'one stop with its release': [2, (t) => losing(new Story(t), stopAndRelease)],
  'one stop with its release under version 6': [2, (t) => losing(new Story(t, 6), stopAndRelease)],
  'the release of a stopped device': [1, (t) => losing(new Story(t), release, true)],
  'the release of a stopped device that was restricted again': [
    1,
    async (t) => {
      const tsa = await losing(new Story(t), release, true);
      suspendSpare(tsa);
      return tsa;
    },
  ],
};

for (const [turn, [what, [restrictions, tell]]] of Object.entries(losses).entries())
  test.serial(`a receipt shows the loss of ${what}, for which no old record is read`, async (t) => {
    const tsa = await tell(t);
    const searched = await tsa.review('without its state');
    t.like(searched, { lostAudits: { count: 1, restrictions }, uncompared: [] });
    for (const node of sampled(NODES.slice(0, 3), 3, turn)) {
      t.deepEqual(await tsa.review(node), searched, node);
      if (node !== 'with an index') t.is(tsa.oldRecordsRead, 0);
    }
  });

test.serial('a review reports its progress through the kept files', async (t) => {
  const tsa = await losing(new Story(t), () => undefined);
  await tsa.review('with an index');
  t.deepEqual(tsa.progress, [
    '0 of 2 files read',
    '1 of 2 files read',
    '0 of 2 receipts compared',
    '1 of 2 receipts compared',
  ]);
});

/** The TSA is stopped after the backup, and its last receipt survives. @returns the file of the stop */
async function losingStop(tsa: Story, folder: string): Promise<string> {
  await tsa.keepReceipt('tsa-1/certificates/1.receipt');
  const restore = tsa.backup();
  tsa.command('stopClient');
  const file = await tsa.keepStop(folder);
  restore();
  tsa.recoverAndHold(HOUR);
  return file;
}

const releases = ({ released }: ReleasePlan, { device }: Story): boolean =>
  released.some((one) => one.device === device);

test.serial(
  'a lost stop in a store keeps its device out of `--all` until it is stopped again, but not out of a release by name',
  async (t) => {
    const tsa = new Story(t);
    const file = await losingStop(tsa, 'tsa-1');
    const found = await tsa.review('without old records');
    const shown = reviewText(found).replaceAll(/\s+/g, ' ');
    t.regex(shown, /STORES A LOST STOP in \S+tsa-1.STOP \(unsigned; order \d+: a drill\)/);
    t.regex(shown, new RegExp(`client stop ${tsa.device} --reason 'lost stop order \\d+, `));
    const all = planRelease(found, null, 'checked');
    t.false(releases(all, tsa));
    t.is(all.released.length, found.devices.length - 1);
    t.true(releases(planRelease(found, found.devices, 'checked'), tsa));

    tsa.command('stopClient');
    const stopped = await tsa.review('without old records');
    t.true(releases(planRelease(stopped, null, 'checked'), tsa));
    t.is(stopped.confirmation, found.confirmation);
    rmSync(file);
    t.not((await tsa.review('without old records')).confirmation, found.confirmation);
  },
);

test.serial(
  'a damaged stop counts as a lost one, and a stop without receipts is named in a warning',
  async (t) => {
    const tsa = new Story(t);
    const file = await losingStop(tsa, 'tsa');
    const found = await tsa.review('without an index');
    t.regex(reviewText(found).replaceAll(/\s+/g, ' '), /WARNING the log lacks the stop in \S+tsa.STOP /);
    t.true(releases(planRelease(found, null, 'checked'), tsa));
    writeFileSync(join(file, '../../tsa-1/STOP'), 'damaged');
    t.false(releases(planRelease(await tsa.review('without an index'), null, 'checked'), tsa));
  },
);

test.serial(
  'a stored stop that the log has is no finding, and needs an old record only if it was released',
  async (t) => {
    for (const isReleased of [false, true]) {
      const tsa = new Story(t);
      await tsa.keepReceipt('tsa-1/1.receipt');
      tsa.command('stopClient');
      await tsa.keepStop('tsa-1');
      if (isReleased) release(tsa);
      for (const spki of [spare, spkiOf(generateKey('ecdsa-p256')), spkiOf(generateKey('ecdsa-p256'))])
        tsa.order({ command: 'addCredential', device: tsa.device, spki });
      tsa.recoverAndHold(HOUR);
      for (const node of ['without an index', 'without old records'] as const) {
        const { devices, unassignedStops, uncompared } = await tsa.review(node);
        t.deepEqual([...unassignedStops, ...devices.flatMap(({ storedStop }) => storedStop ?? [])], []);
        t.deepEqual(uncompared, isReleased && node === 'without old records' ? ['STOP'] : []);
      }
    }
  },
);

test.serial('receipts from between two recoveries are compared without their records', async (t) => {
  const tsa = await losing(new Story(t), () => undefined);
  for (const order of planRelease(await tsa.review('without an index'), null, 'checked').orders)
    tsa.order(order);
  await tsa.keepReceipt();
  await tsa.keepReceipt();
  tsa.goOnAlone(HOUR, 'n4');
  t.like(await tsa.review('without old records'), {
    lostAudits: { count: 1, last: 2, restrictions: 0 },
    uncompared: [],
  });
});

test.serial(
  'the hold of an unreviewed recovery hides no restriction from the review of the next',
  async (t) => {
    const tsa = await losing(new Story(t), suspendSpare);
    tsa.goOnAlone(HOUR, 'n4');
    for (const node of NODES.slice(0, 2)) t.like(await tsa.review(node), { lostAudits: { restrictions: 1 } });
    t.deepEqual((await tsa.review('without old records')).uncompared, ['2.receipt']);
  },
);

test.serial('a receipt from another recovery of the same backup is lost', async (t) => {
  const tsa = new Story(t);
  const restore = tsa.backup();
  tsa.recover(HOUR);
  await tsa.keepReceipt();
  restore();
  tsa.recover(2n * HOUR);
  for (let i = 0; i < 5; i++) stopAndRelease(tsa);
  tsa.goOnAlone(HOUR, 'n4');
  t.like(await tsa.review('without an index'), { lostAudits: { count: 1 } });
  t.is((await tsa.review('without old records')).uncompared.length, 1);
});

test.serial(
  'evidence that was published after another recovery of the backup shows its doubts',
  async (t) => {
    const tsa = audited(new Story(t));
    const restore = tsa.backup();
    tsa.recover(HOUR);
    reportClockFault(tsa, 'n1');
    await tsa.keepPublishedEvidence();
    restore();
    tsa.recoverAndHold(2n * HOUR);
    t.like((await tsa.review('with an index')).lostReports, [
      { action: { command: 'addDoubt', node: 'n1' } },
    ]);
  },
);

test.serial(
  'receipts that may show a rollback are looked up, and only that of a conflict blocks the release',
  async (t) => {
    const tsa = new Story(t);
    const rollBack = tsa.backup();
    for (const name of ['LOG-BASE', 'conflicts/1/earlier.receipt']) await tsa.keepReceipt(name);
    rollBack();
    audited(tsa).recoverAndHold(HOUR);
    t.like(await tsa.review('without an index'), { lostAudits: { count: 2 } });
    t.deepEqual((await tsa.review('without old records')).uncompared, ['earlier.receipt']);
  },
);

test.serial(
  'a doubts file shows the same lost reports to every kind of node, and none once they are in force',
  async (t) => {
    const tsa = audited(new Story(t));
    const restore = tsa.backup();
    reportClockFault(tsa, 'n2');
    for (const steal of Object.values(thefts)) steal(tsa);
    await tsa.keepDoubts('late');
    restore();
    tsa.recoverAndHold(HOUR);
    const { lostReports } = await tsa.review('without its state');
    t.is(lostReports.filter(({ action }) => action !== null).length, 4);
    for (const node of NODES.slice(0, 3))
      t.deepEqual((await tsa.review(node)).lostReports, lostReports, node);
    for (const steal of Object.values(thefts)) steal(tsa);
    for (const { action } of lostReports) if (action !== null && 'command' in action) tsa.order(action);
    t.deepEqual((await tsa.review('without an index')).lostReports, []);
    t.is(tsa.oldRecordsRead, 0);
  },
);

test.serial(
  'a doubts file that cannot be compared blocks the release, unless people waive it on record',
  async (t) => {
    const tsa = new Story(t);
    await tsa.keepDoubts('early');
    audited(tsa).recoverAndHold(HOUR);
    const compared = await tsa.review('without an index');
    const findings = await tsa.review('without old records');
    t.deepEqual([compared.uncompared, findings.uncompared, findings.unusedFiles], [[], ['early'], []]);
    t.not(findings.confirmation, compared.confirmation);
    t.throws(() => planRelease(findings, null, 'checked'), {
      message: /early may show .*--waive-uncompared/,
    });
    t.like(planRelease(findings, null, 'checked', true).orders, [
      { reason: 'checked (kept files not compared: 1)' },
    ]);
  },
);

test.serial(
  'without old records, a newer backup is compared only if it parts from the log at the recovery',
  async (t) => {
    const tsa = audited(new Story(t));
    const copyWithStop = () => {
      const restore = tsa.backup();
      tsa.command('stopClient');
      for (let i = 0; i < 30; i++) tsa.cluster.propose('n1', { kind: 'stateDigest' });
      const copy = { ...tsa.log(), published: tsa.cluster.leaves.length };
      restore();
      return copy;
    };
    const forked = copyWithStop();
    tsa.audit();
    const newer = copyWithStop();
    tsa.recoverAndHold(HOUR);
    const log = comparing(tsa.cluster.leaves.length, openLog(await tsa.connect('without old records')));
    const evidence = noEvidence();
    await t.throwsAsync(readLostRecords('forked', forked, log, tsa, evidence), {
      instanceOf: UncomparedError,
    });
    await readLostRecords('newer', newer, log, tsa, evidence);
    t.like(evidence.restrictions, [{ file: 'newer', type: 'stopOrder' }]);
  },
);

test.serial(
  'the theft of a former key is entered in part without an index, and a Yes is final once doubt enter has added its user',
  async (t) => {
    const tsa = new Story(t);
    const former = generateKey('ecdsa-p256');
    const spki = spkiOf(former);
    tsa.units([unitCertificate(former)]);
    const restore = audited(tsa).backup();
    tsa.order({
      command: 'compromiseKey',
      spki,
      since: null,
      uses: { units: [tsa.device], node: null, retired: null },
      reason: 'stolen',
    });
    await tsa.keepDoubts('late');
    restore();
    tsa.recoverAndHold(HOUR);
    t.like(await tsa.review('with an index'), { lostReports: [{ action: { spki } }], uncompared: [] });
    t.like(await tsa.review('without old records'), {
      lostReports: [{ action: null }],
      uncompared: ['late'],
    });

    const access = {
      connection: await tsa.connect('without old records'),
      credentials: { person: { name: 'root-admin' } },
    };
    const { steps } = await planReport(access as ClusterAccess, { spki, certificate: null }, null, 'stolen');
    t.like(steps, [{ order: { uses: { partial: true } } }]);
    for (const { order } of steps) tsa.order(order);
    for (const order of planRelease(await tsa.review('without old records'), null, 'checked').orders)
      tsa.order(order);
    const answer = async () =>
      askAudits([await bracketOf(tsa), await tsa.doubtsFile()], { token }, tsa.trust, nodeVerifier);
    t.like(await answer(), { answer: 'provisional' });
    const entering = await prepareEntering(await tsa.connect('with an index'), () => t.fail());
    t.like(entering, { doubts: [{ cause: 'unitKey', devices: [tsa.device] }] });
    if (entering !== null) tsa.order(entering);
    t.like(await answer(), { answer: 'yes' });
  },
);
