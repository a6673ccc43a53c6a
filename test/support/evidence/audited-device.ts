/**
 * Simulates a device that is audited for days, in a log with real signatures: audits pass and fail, it is stopped and released, and
 * evidence is taken from the log as from a running node.
 */

import { SUPPORTED_VERSION } from '#state-machine/state.js';
import type { Order } from '#state-machine/orders/index.js';
import type { MeasurementFacts } from '#state-machine/model.js';
import { doubtsFileFromLog } from '#operations/auditor/evidence/doubts-from-log.js';
import { bootstrapStateMachine } from '#state-machine/state-machine.js';
import { activeStaff } from '#state-machine/orders/release-held.js';
import { encodeMembershipSteps } from '#evidence/members/membership-chain.js';
import { encodeRecovery, encodeRecoveryOrder, recoveryToBeSigned } from '#evidence/members/recovery.js';
import { generateKey, softwareSigner } from '#platform/pki/signer.js';
import { durNs, taiNs, type TaiInterval, type TaiNs } from '#base/time/types.js';
import { decode, encode, type CborMap } from '#base/cbor.js';
import { concat } from '#base/bytes.js';
import {
  checkpointText,
  cosignatureLine,
  cosignatureMessage,
  plainLine,
  plainMessage,
} from '#evidence/log/checkpoint.js';
import { nodesOf } from '#evidence/log/checkpoint-policy.js';
import { trustOfGenesis } from '#evidence/certificate/bundle.js';
import { sha256 } from '#base/crypto.js';
import { hasFeature } from '#evidence/features.js';
import { formatNote } from '#evidence/log/note.js';
import { encodeUnits } from '#evidence/moment/units.js';
import { encodeDeviceReport, type DeviceReport } from '#evidence/device-reports.js';
import type { InterlockReport } from '#evidence/interlock-report.js';
import { readTimeStampToken } from '#evidence/time-stamp-token.js';
import { RpcError } from '#platform/wire/rpc-error.js';
import { signGenesis } from './genesis-fixture.js';
import { NaiveTree } from '../audit/naive-tree.js';
import {
  MS,
  S,
  clusterId,
  directoryOf,
  factsOf,
  runOf,
  sessionId,
  signedFacts,
} from '../state-machine/cluster.js';
import { keyedCluster } from '../state-machine/keyed-cluster.js';
import type { Log } from '#operations/cluster-client/log/log.js';
import { memoryLog } from '../operations/memory-log.js';

export const DAY = 86_400n * S;
export const LEASE = 180n * S;

export class AuditedDevice {
  readonly #keyed: ReturnType<typeof keyedCluster>;
  readonly name: string;
  readonly key = softwareSigner(generateKey('ecdsa-p256'));
  readonly device: string;
  #request = 0;
  #session = 'first';
  read = 0;
  /** As its auditors know it. */
  taiMinusUtc = 37;
  /** What its auditors know of a coming leap second. */
  leap: MeasurementFacts['leap'] = 'none';
  /** What it states in its audits. That needs state machine version 9. */
  interlock: InterlockReport | undefined;
  /** What its auditor states about an outage of the reference. That needs state machine version 10. */
  outage: MeasurementFacts['outage'];

  /** @param keyed the cluster of another device, to register this one beside it */
  constructor(
    version = SUPPORTED_VERSION,
    lease = LEASE,
    keyed = keyedCluster(version),
    name = 'tsa1',
    subscriber = 's-1',
  ) {
    this.#keyed = keyed;
    this.name = name;
    const identity = `taa://${clusterId}/client/${this.name}`;
    const { spki } = this.key;
    this.order({
      command: 'registerClient',
      subscriber,
      identity,
      spki,
      policy: { lease: durNs(lease) },
      details: null,
    });
    this.device = this.cluster.stateMachine.deviceByIdentity(identity)?.id ?? '';
  }

  get keyed() {
    return this.#keyed;
  }

  get genesis() {
    return this.#keyed.genesis;
  }

  /** The genesis as a file. */
  get genesisFile(): Uint8Array {
    return signGenesis(this.#keyed.genesis, this.#keyed.fixture.base.admin);
  }

  /** The keys and the CA behind the genesis. */
  get base() {
    return this.#keyed.fixture.base;
  }

  get cluster() {
    return this.#keyed.cluster;
  }

  get trust() {
    return trustOfGenesis(this.#keyed.genesis);
  }

  order(act: Order, detached?: { readonly body: Uint8Array; readonly bodySalt: Uint8Array }): void {
    this.#keyed.order(act, detached);
  }

  /** The administrator's signed order, which is not proposed. */
  signed(act: Order) {
    return this.#keyed.signed(act);
  }

  /** A node that cannot commit carries this order out now. @returns records it, once the node can */
  stopUnrecorded(reason: string, knowsTime = true): () => void {
    const order = this.#keyed.signed({ command: 'stopClient', device: this.device, reason });
    const now = taiNs(this.cluster.now);
    const never = { earliest: taiNs(-(1n << 62n)), latest: taiNs(1n << 62n) };
    return () => {
      const step = this.cluster.propose('n2', order, knowsTime ? { earliest: now, latest: now } : never);
      if (!step.accepted) throw new Error(step.reason);
    };
  }

  acknowledgeStop(): void {
    const { cluster, device } = this;
    const order = cluster.stateMachine.device(device)?.stop?.leaf ?? 0;
    const statement = encode({ v: 1, cluster: clusterId, order, stoppedAt: cluster.now });
    const step = cluster.propose('n1', {
      kind: 'stopAcknowledged',
      device,
      order,
      statement,
      signature: this.key.signNow(statement),
    });
    if (!step.accepted) throw new Error(step.reason);
  }

  raiseVersion(version: number): void {
    for (const { id } of this.genesis.members)
      this.cluster.propose(id, { kind: 'nodeStarted', run: runOf(id), version: 'test', supports: version });
    this.order({ command: 'raiseVersion', version });
  }

  wait(time: bigint): void {
    this.cluster.now += time;
  }

  restartProgram(): void {
    this.#session = `after ${this.cluster.now}`;
  }

  /** @param offset of its clock; from half a second on the audit fails @param certifiedAfter how long its certificate takes @returns when it was measured */
  audit(offset = 0n, certifiedAfter = 0n): bigint {
    const { cluster, device } = this;
    const measured = cluster.now;
    const step = cluster.measure('n1', this.#facts(offset));
    if (!step.accepted) throw new Error(step.reason);
    const sequence = cluster.stateMachine.device(device)?.lastSequence ?? 0;
    this.wait(certifiedAfter);
    if (cluster.audit(device, sequence).outcome === null) this.#certify(sequence);
    return measured;
  }

  /** One that decides nothing: it is given up. */
  voidedAudit(): void {
    const { cluster, device } = this;
    cluster.measure('n1', this.#facts(0n));
    const sequence = cluster.stateMachine.device(device)?.lastSequence ?? 0;
    cluster.propose('n1', { kind: 'void', device, sequence, reason: 'SIGNING_FAILED' });
  }

  /** Announces these units, as an agent does with whatever its TSA signs with. */
  announce(certificates: readonly Uint8Array[]): void {
    const body = encodeUnits(certificates);
    const salt = this.cluster.random.bytes(16);
    const details = sha256(concat([salt, body]));
    this.sendReport({ report: 'unitReport', at: this.cluster.now, details }, salt, body);
  }

  sendReport(
    report: DeviceReport,
    salt: Uint8Array = new Uint8Array(0),
    body: Uint8Array = new Uint8Array(0),
  ): void {
    const { cluster, device } = this;
    const statement = encodeDeviceReport(clusterId, device, report);
    const signature = this.key.signNow(statement);
    const step = cluster.propose('n1', {
      kind: 'deviceReport',
      device,
      statement,
      signature,
      salt,
      body,
    });
    if (!step.accepted) throw new Error(step.reason);
  }

  /** Sends one list. Time must pass before the next. */
  recordTokens(tokens: readonly Uint8Array[], kind: 'plain' | 'confirmed' = 'plain'): void {
    const read = tokens.flatMap((token) => readTimeStampToken(token) ?? []);
    const times = read.map(({ time }) => time).sort((a, b) => Number(a - b));
    const mark = new Uint8Array(kind === 'confirmed' ? 32 : 0);
    const hashes = concat([mark, ...read.map(({ info }) => sha256(info))]);
    this.sendReport({
      report: 'tokenList',
      at: this.cluster.now,
      earliest: times[0] ?? 0n,
      latest: times.at(-1) ?? 0n,
      hashes,
    });
  }

  /** @param recording SHA-256 of the keys that become recording ones */
  units(certificates: readonly Uint8Array[], recording?: readonly Uint8Array[]): void {
    const { cluster, device } = this;
    const body = encodeUnits(certificates);
    const salt = cluster.random.bytes(16);
    const details = sha256(concat([salt, body]));
    const replaces = cluster.stateMachine.device(device)?.standing?.units ?? null;
    this.#keyed.order(
      { command: 'registerUnits', device, replaces, details, recording },
      { body, bodySalt: salt },
    );
  }

  /** The doubts file that a node would give now. It needs state machine version 7. */
  async doubtsFile(device = this.device): Promise<Uint8Array> {
    const { cluster } = this;
    cluster.propose('n1', { kind: 'doubtRoot' });
    const log = { ...this.log(), stateMachine: cluster.stateMachine, published: cluster.leaves.length };
    const fetched = await doubtsFileFromLog(log, device);
    if (!fetched.ok) throw new Error(fetched.message);
    return fetched.file;
  }

  /** Take it before any change of the members. @returns puts the log back to where it is now */
  backup(): () => void {
    const { cluster } = this;
    const steps = [...cluster.steps];
    const now = cluster.now;
    return () => {
      const { authority: stateMachine, leaves } = bootstrapStateMachine(cluster.genesis, cluster.deps);
      Object.assign(cluster, { stateMachine, leaves: [...leaves], index: 0, steps: [] });
      for (const { time, payload } of steps) {
        cluster.now = time;
        cluster.applyPayload(payload);
      }
      cluster.now = now;
    };
  }

  /** All is lost but the log of n1 as it is now. After `downtime`, n1 goes on, n4 joins it, and people release the device. */
  recover(downtime: bigint): void {
    const recoveredAt = this.recoverAndHold(downtime);
    const staff = activeStaff(this.cluster.stateMachine.people());
    this.order({ command: 'releaseHeld', recoveredAt, devices: [this.device], staff, reason: 'checked' });
  }

  /** As `recover`, without the release. @returns the time of the recovery */
  recoverAndHold(downtime: bigint): TaiNs {
    const { cluster, fixture, attest } = this.#keyed;
    cluster.configure(['n1', 'n2', 'n3']);
    const at = this.goOnAlone(downtime, 'n2');
    this.order({ command: 'addNode', member: fixture.n4 });
    cluster.configure(['n1', 'n4']);
    attest(['n1', 'n4']);
    return at;
  }

  /** The recovery itself, which the keys of n1 and `cosigner` allow. @returns its time */
  goOnAlone(downtime: bigint, cosigner: string): TaiNs {
    const { cluster, fixture, attest } = this.#keyed;
    const at = taiNs(cluster.now + downtime);
    const statement = encodeRecoveryOrder(
      { cluster: clusterId, nonce: cluster.random.bytes(16), expires: taiNs(at + DAY) },
      {
        command: 'recoverCluster',
        node: 'n1',
        incarnation: directoryOf('n1'),
        lastIndex: cluster.index,
        lastTerm: 1,
        reason: 'fire',
      },
    );
    const signatures = ['n1', cosigner].map((node) => ({
      node,
      signature: fixture.log.get(node)?.signNow(recoveryToBeSigned(statement)) ?? new Uint8Array(0),
    }));
    const file = encodeRecovery({ order: fixture.sign(statement), signatures });
    const isDated = hasFeature(cluster.stateMachine.stateMachineVersion(), 'recoveryHolds');
    const step = cluster.propose('n1', { kind: 'recovery', file, at: isDated ? at : undefined });
    if (!step.accepted) throw new Error(step.reason);
    cluster.now = at;
    cluster.configure(['n1']);
    attest(['n1']);
    return at;
  }

  protected tree(): NaiveTree {
    const tree = new NaiveTree();
    for (const leaf of this.cluster.leaves) tree.push(leaf);
    return tree;
  }

  /** The log as it is now, under a checkpoint that was stamped now. */
  log(): Log {
    const tree = this.tree();
    const size = tree.leaves.length;
    const note = this.#note(size, tree.root(size));
    const bodies = this.cluster.steps.flatMap((step) => step.bodies);
    const steps = this.cluster.stateMachine.membershipSteps(size);
    const members = steps.length === 0 ? new Uint8Array(0) : encodeMembershipSteps(steps);
    const count = (): void => void (this.read += 1);
    return memoryLog(tree.leaves, {
      checkpoint: () => Promise.resolve({ note, size, members }),
      size: () => Promise.resolve(size),
      leaves: async function* (start, end) {
        for (let index = start; index < end; index++) {
          count();
          yield await Promise.resolve({ index, leaf: tree.leaves[index] as Uint8Array });
        }
      },
      inclusionProof: (index, of) =>
        Promise.resolve({ leaf: tree.leaves[index] as Uint8Array, path: tree.path(index, 0, of) }),
      body: (hash) => {
        const found = bodies.find((body) => Buffer.from(body.hash).equals(hash));
        return found === undefined
          ? Promise.reject(new RpcError('NOT_FOUND'))
          : Promise.resolve({ salt: found.salt, body: found.bytes });
      },
    });
  }

  #facts(offset: bigint): MeasurementFacts {
    const { cluster, device, name } = this;
    const facts = factsOf(device, name, ++this.#request, 0n);
    const t1 = cluster.now - 20n * MS;
    const at = (time: bigint) => taiNs(time);
    const samples = [
      { t1: at(t1), t2: at(t1 + MS + offset), t3: at(t1 + MS + offset), t4: at(t1 + 2n * MS) },
    ];
    const { taiMinusUtc, leap, interlock, key, outage } = this;
    const holdover = outage && ({ outage, clockState: 'holdover', anomaly: 'none' } as const);
    const signed = signedFacts(
      { ...facts, ...holdover, taiMinusUtc, leap, session: sessionId(this.#session), samples },
      (message) => key.signNow(message),
    );
    if (interlock === undefined) return signed;
    const readings = Object.fromEntries(decode(signed.clientStatement) as CborMap);
    const clientStatement = encode({ ...readings, interlock: { ...interlock } });
    return { ...signed, clientStatement, clientSignature: key.signNow(clientStatement) };
  }

  #certify(sequence: number): void {
    const { cluster, device } = this;
    cluster.confirm(cluster.audit(device, sequence));
    const audit = cluster.audit(device, sequence);
    const message = cluster.stateMachine.toBeSigned(audit) ?? new Uint8Array(0);
    const signature = this.#keyed.fixture.issuing.get('n1')?.signNow(message) ?? new Uint8Array(0);
    const der = cluster.stateMachine.assemble(audit, signature);
    const issued = cluster.propose('n1', { kind: 'issue', device, sequence, der });
    if (!issued.accepted) throw new Error(issued.reason);
  }

  #note(size: number, root: Uint8Array): Uint8Array {
    const policy = this.cluster.stateMachine.checkpointPolicy(size);
    const checkpoint = { origin: policy.origin, size, root, membership: policy.membership };
    const seconds = Number(this.cluster.now / S) - 37;
    const sign = (name: string, message: Uint8Array): Uint8Array =>
      this.#keyed.fixture.log.get(name)?.signNow(message) ?? new Uint8Array(64);
    return formatNote({
      text: checkpointText(checkpoint),
      signatures: nodesOf(policy)
        .filter(({ name }) => name !== 'n3')
        .flatMap((node) => [
          plainLine(policy, node, sign(node.name, plainMessage(checkpoint))),
          cosignatureLine(node, seconds, sign(node.name, cosignatureMessage(checkpoint, seconds))),
        ]),
    });
  }
}

export const instant = (time: bigint): { readonly at: TaiInterval } => ({
  at: { earliest: taiNs(time), latest: taiNs(time) },
});
