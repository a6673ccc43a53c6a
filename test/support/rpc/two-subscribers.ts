/**
 * A fixture with real listeners and a real state machine that has two subscribers: `s-1`, with a device and a staff member, and a rival.
 * Like a real node's backends, these backends return whatever they are asked for, so only the gRPC services keep the subscribers' data
 * apart.
 */

import type { ExecutionContext } from 'ava';
import { SUPPORTED_VERSION } from '#state-machine/state.js';
import { subscriberStateOf } from '#state-machine/subscribers/subscribers.js';
import { bytesOf, concat, hexOf } from '#base/bytes.js';
import { sha256 } from '#base/crypto.js';
import { SubscriberIndex } from '#node/runtime/backends/subscriber-index.js';
import { admissionRefusal } from '#node/core/sessions/admission.js';
import { Connection } from '#operations/cluster-client/connection.js';
import { parseCertificate } from '#base/x509.js';
import { encodePem } from '#platform/pki/pem.js';
import { generateKey, spkiOf } from '#platform/pki/signer.js';
import type { TlsMaterial } from '#platform/pki/tls.js';
import type { LogBackend, RegisterBackend } from '#rpc/backend.js';
import { taiNs, type ClockState } from '#base/time/types.js';
import { parseMonth } from '#base/time/month.js';
import { serviceDefinition } from '#platform/wire/descriptor.js';
import { fakeHistory } from '../reporting/history/fake-history.js';
import { born } from '../evidence/genesis-fixture.js';
import { nowSeconds } from '../platform/pki/material.js';
import { AuditedDevice } from '../evidence/audited-device.js';
import { keyedCluster } from '../state-machine/keyed-cluster.js';
import { cluster as pki, clusterId, startFake, type FakeNode, type TestServers } from './fake-node.js';

export const MONTH = '2026-11';
const PIECE = 1 << 18;

export const keyIn = ({ chain }: TlsMaterial): Uint8Array => parseCertificate(chain[0] as Uint8Array).spki;

export class TwoSubscribers extends AuditedDevice {
  readonly person = pki.material('subscriber', 's-1-a');
  readonly rivalDevice: string;
  /** By hexadecimal hash. */
  readonly files = new Map<string, Uint8Array>();
  readonly entries: Awaited<ReturnType<RegisterBackend['entries']>>[number][] = [];

  constructor(version = SUPPORTED_VERSION, keyed = keyedCluster(version)) {
    super(version, undefined, keyed);
    const identity = `taa://${clusterId}/client/rival-tsa`;
    const spki = spkiOf(generateKey('ecdsa-p256'));
    this.order({ command: 'registerClient', subscriber: 'rival', identity, spki, policy: {}, details: null });
    this.rivalDevice = this.cluster.stateMachine.deviceByIdentity(identity)?.id ?? '';
    // Earlier versions know no persons of subscribers.
    if (version < 6) return;
    this.order({
      command: 'registerSubscriberPerson',
      name: 's-1-a',
      subscriber: 's-1',
      spki: keyIn(this.person),
    });
  }

  /** A certificate under the root of this genesis, which is the root that the SDK trusts. */
  material(role: 'node' | 'client', name: string): TlsMaterial {
    const key = generateKey('ecdsa-p256');
    const validity = { notBefore: born, notAfter: nowSeconds() + 9 * 365 * 86_400 };
    const identity = { clusterId, role, name };
    return {
      chain: [this.base.authority.issue({ identity, purpose: 'tls', spki: spkiOf(key), ...validity })],
      key: encodePem('PRIVATE KEY', key.export({ type: 'pkcs8', format: 'der' })),
      trustAnchors: [this.base.rootDer],
    };
  }

  /** The clocks of all nodes change their state now. */
  changeClocks(from: ClockState, to: ClockState): void {
    const now = taiNs(this.cluster.now);
    const reading = {
      earliest: now,
      best: now,
      latest: now,
      epoch: 1,
      samples: 1,
      rhoPpb: 1,
      taiMinusUtc: 37,
    };
    const clock = { ...reading, leap: 'none', unmonitored: false, peers: 'unknown' } as const;
    for (const node of ['n1', 'n2', 'n3'])
      this.cluster.propose(node, { kind: 'clockTransition', from, to, clock });
  }

  /** Made by n1 and, unless `confirmer` is null, confirmed. @returns the hash of its document */
  report(subscriber: string, file: Uint8Array, number = 1, confirmer: string | null = 'n2'): Uint8Array {
    const hash = sha256(file);
    const document = this.#keep(file);
    const name = { subscriber, month: parseMonth(MONTH) ?? 0, number, hash };
    const size = this.cluster.leaves.length;
    const made = this.cluster.propose('n1', { kind: 'report', ...name, says: hash, size, document });
    if (!made.accepted) throw new Error(made.reason);
    if (confirmer !== null) this.cluster.propose(confirmer, { kind: 'reportDerived', ...name });
    return document;
  }

  /** An entry of the register with one document, whose name is also its contents. @returns its hash */
  document(name: string, fields: Partial<(typeof this.entries)[number]>): Uint8Array {
    const hash = this.#keep(bytesOf(name));
    const { responseSerialize, responseDeserialize } = serviceDefinition('taa.v1.AdminService').ListEntries;
    const [blank] = responseDeserialize(responseSerialize({ entries: [{}] })).entries;
    if (blank !== undefined)
      this.entries.push({ ...blank, ...fields, documents: [{ hash, name, erased: false, size: '0' }] });
    return hash;
  }

  /** Listeners for the log as it is now. */
  async serve(t: ExecutionContext): Promise<TestServers & { readonly connection: Connection }> {
    const started = await startFake(t, { limits: { callsPerSecond: 1e9 } });
    this.stand(started.node);
    const endpoints = [{ node: 'n1', address: `127.0.0.1:${started.servers.ports.clients}` }];
    const connection = new Connection({
      cluster: clusterId,
      endpoints,
      tls: this.person,
      isOfSubscriber: true,
    });
    t.teardown(() => connection.close());
    return { ...started, connection };
  }

  /** Puts this state behind the backend of a fake node. */
  stand(node: FakeNode): void {
    const { backend } = node;
    const { stateMachine, leaves } = this.cluster;
    const status = backend.admin.status();
    node.refuse = (caller, acts) => admissionRefusal(stateMachine, caller, acts);
    Object.assign(backend.log, this.#logDoor());
    Object.assign(backend.history, fakeHistory(leaves));
    const subscriberIndex = new SubscriberIndex(backend.log, backend.history);
    backend.subscriberIndex.reports = (subscriber) => subscriberIndex.reports(subscriber);
    backend.subscriberIndex.concerns = (subscriber) => subscriberIndex.concerns(subscriber);
    backend.subscriberIndex.clockOutages = () => subscriberIndex.clockOutages();
    backend.subscriberIndex.bodies = (subscriber, devices) => subscriberIndex.bodies(subscriber, devices);
    backend.subscriberIndex.unitLists = (devices) => subscriberIndex.unitLists(devices);
    Object.assign(backend.register, this.#registerDoor());
    const { admin } = backend;
    admin.status = () => ({
      ...status,
      logSize: String(leaves.length),
      clusterTimeTaiNs: String(this.cluster.now),
    });
    admin.people = () => stateMachine.people();
    admin.notices = (subscriber, count) => stateMachine.notices(subscriber, count);
    admin.notice = (notice, to) =>
      Promise.resolve({
        notice,
        topic: 'deviceStopped',
        subject: `to ${to ?? 'all'}`,
        text: '',
        values: {},
        recordedTime: 'exact',
      });
    admin.subscribers = () =>
      stateMachine.devices().map(({ id, subscriber }) => ({
        ...subscriberStateOf(stateMachine.subscribers(), subscriber),
        id: subscriber,
        devices: [id],
        details: sha256(bytesOf(`contacts of ${subscriber}`)),
      }));
    admin.clients = (id) =>
      stateMachine
        .devices()
        .filter((device) => id === null || device.id === id)
        .map((device) => ({
          device,
          policy: stateMachine.policyFor(device),
          connected: false,
          lastAudit: null,
        }));
  }

  #logDoor(): Partial<LogBackend> {
    const log = this.log();
    const { leaves } = this.cluster;
    return {
      size: () => leaves.length,
      checkpoint: (minSize) => log.checkpoint(minSize),
      entries: (start, count) => Promise.resolve(leaves.slice(start, start + count)),
      inclusionProof: async (leaf, size) => ({
        ...(await log.inclusionProof(leaf, size || leaves.length)),
        size,
      }),
      body: (hash) =>
        log.body(hash).then(
          ({ salt, body }) => ({ salt, bytes: body }),
          () => ({ salt: new Uint8Array(16), bytes: bytesOf('a body') }),
        ),
    };
  }

  #registerDoor(): Partial<RegisterBackend> {
    return {
      entries: () => Promise.resolve(this.entries),
      documents: () =>
        Promise.resolve(
          [...this.files].map(([hash, file]) => ({
            hash: Buffer.from(hash, 'hex'),
            leafIndex: '1',
            here: true,
            entry: '7',
            name: Buffer.from(file.subarray(0, 40)).toString(),
          })),
        ),
      read: (hash, at) => {
        const file = this.files.get(hexOf(hash)) ?? new Uint8Array(0);
        return Promise.resolve({
          salt: new Uint8Array(16),
          size: file.length,
          at,
          bytes: file.subarray(at, at + PIECE),
        });
      },
    };
  }

  #keep(file: Uint8Array): Uint8Array {
    const hash = sha256(concat([new Uint8Array(16), file]));
    this.files.set(hexOf(hash), file);
    return hash;
  }
}
