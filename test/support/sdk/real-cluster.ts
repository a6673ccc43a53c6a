/**
 * Starts nodes on real listeners with real TLS, whose sessions are scripted but whose certificates and receipts are genuine: signed by the issuing
 * keys of a genesis, in a tree, under a checkpoint that a majority of the nodes has cosigned.
 */

import type { ExecutionContext } from 'ava';
import type { IssueRequest } from '#platform/pki/ca.js';
import { encodePem } from '#platform/pki/pem.js';
import { generateKey, spkiOf } from '#platform/pki/signer.js';
import type { TlsMaterial } from '#platform/pki/tls.js';
import type { Caller, SessionHost } from '#rpc/backend.js';
import { createPeerNetwork } from '#rpc/peers/peers.js';
import { startServers, type RunningServers } from '#rpc/server.js';
import type { ConnectOptions } from '#sdk/index.js';
import {
  NS_PER_MS,
  NS_PER_S,
  durNs,
  monoNs,
  taiNs,
  type ClockReading,
  type TaiNs,
} from '#base/time/types.js';
import { trustOfGenesis } from '#evidence/certificate/bundle.js';
import { decode, encode } from '#base/cbor.js';
import { isMap } from '#base/cbor-reader.js';
import {
  checkpointText,
  cosignatureLine,
  cosignatureMessage,
  plainLine,
  plainMessage,
} from '#evidence/log/checkpoint.js';
import { nodeVerifier } from '#base/crypto.js';
import { leafHash } from '#evidence/log/merkle.js';
import { formatNote } from '#evidence/log/note.js';
import { encodeReceipt, type ProvenLeaf } from '#evidence/log/receipt.js';
import { encodeRecordProof } from '#evidence/log/record-proof.js';
import { decodeAnyDeviceReport } from '#evidence/device-reports.js';
import { hashCount } from '#evidence/token-lists.js';
import { assembleStatement, statementToBeSigned } from '#evidence/certificate/signed-statement.js';
import { differenceOf, encodeStatement } from '#evidence/certificate/statement.js';
import { keyAlgorithm } from '#base/x509.js';
import type {
  DeviceStateMessage,
  OutcomeMessage,
  SessionRequest,
  SessionResponse,
} from '#platform/wire/messages.js';
import { RpcError } from '#platform/wire/rpc-error.js';
import { NaiveTree } from '../audit/naive-tree.js';
import { fakeNode, unobserved } from '../rpc/fake-node.js';
import { born, clusterId, genesisFixture, signGenesis } from '../evidence/genesis-fixture.js';
import { statement as template } from '../evidence/statement-fixture.js';
import { directoryFor } from '../directory-for.js';
import { builtinLeapTable, taiFromPosixNs, taiMinusUtcAt } from '#base/time/leap-table.js';
import { formatUtc } from '#base/time/utc-label.js';
import { nowSeconds } from '../platform/pki/material.js';
import type { SessionPeer } from '#platform/wire/node-types.js';
import type { HasTeardown } from '../teardown.js';

const policy = {
  limit: durNs(500n * NS_PER_MS),
  interval: durNs(200n * NS_PER_MS),
  maxDelay: durNs(100n * NS_PER_MS),
  certificateLife: durNs(86_400n * NS_PER_S),
  lease: durNs(3n * NS_PER_S),
  voidAfter: durNs(5n * NS_PER_S),
};

const PROBES = 2;
/** TAI of the host's clock when the test began; then monotonic, as a disciplined clock is. */
const start = {
  tai: taiFromPosixNs(BigInt(Date.now()) * NS_PER_MS, builtinLeapTable),
  mono: process.hrtime.bigint(),
};
const taiNow = (): TaiNs => taiNs(start.tai + (process.hrtime.bigint() - start.mono));

function clockReading(): ClockReading {
  const best = taiNow();
  return {
    earliest: taiNs(best - NS_PER_MS),
    best,
    latest: taiNs(best + NS_PER_MS),
    mono: monoNs(process.hrtime.bigint()),
    state: 'synchronised',
    epoch: 1,
    samples: 8,
    rhoPpb: 15_000,
    taiMinusUtc: taiMinusUtcAt(best, builtinLeapTable),
    leap: 'none',
    unmonitored: false,
    anomaly: 'none',
    peers: 'unknown',
    peerRounds: 0,
  };
}

/** What the nodes agree on. */
export class RealCluster {
  readonly fixture = genesisFixture(nowSeconds());
  readonly genesis: Uint8Array;
  readonly acknowledged: { readonly order: number; readonly signed: boolean }[] = [];
  readonly outcomes = new Map<string, OutcomeMessage>();
  stop: { order: number; reason: string } | null = null;
  device = 'd-1';
  sequence = 0;
  /** Audits beyond this number are turned down, so that they do not run ahead of a test that waits for the disk. */
  auditsUpTo = Infinity;
  /** Damages receipts before they are sent. */
  forge: (receipt: Uint8Array) => Uint8Array = (receipt) => receipt;
  /** The TSA's key is registered. */
  registered = true;
  /** What nodes remember, by the number of the audit. */
  readonly receipts = new Map<number, Uint8Array>();
  /** Every message of a TSA, in its order. */
  readonly heard: SessionRequest[] = [];
  onHeard: (message: SessionRequest) => void = () => undefined;
  /** The TLS certificate that the nodes offer as the TSA's newest. */
  newestCertificate: Uint8Array = new Uint8Array(0);
  /** The TLS certificates with which TSAs have connected. */
  readonly presented: Uint8Array[] = [];
  /** The nodes ask what the TSA checks before a token leaves. */
  takesInterlock = false;
  policy = policy;
  tree = new NaiveTree();
  readonly #live = new Set<(message: SessionResponse) => boolean>();

  constructor({ lab = true } = {}) {
    this.genesis = signGenesis({ ...this.fixture.genesis, lab }, this.fixture.admin);
    this.tree.push(encode({ v: 1, type: 'genesis' }));
  }

  /** The sessions that have said hello, and have not ended since. */
  get openSessions(): number {
    return this.#live.size;
  }

  /** To the client of every session. */
  broadcast(message: SessionResponse): void {
    for (const send of this.#live) send(message);
  }

  order(reason: string): void {
    this.stop = { order: 77, reason };
    this.broadcast({ kind: 'stopOrder', ...this.stop });
  }

  release(): void {
    this.stop = null;
    this.broadcast({ kind: 'stopRelease', order: 77 });
  }

  /** Tells the TSA about its device, as a node does in each session and at each change. */
  tellDeviceState(change: Partial<DeviceStateMessage> = {}): void {
    const state = {
      registered: [],
      announced: [],
      signerProblem: '',
      lastFault: taiNs(0n),
      takesReports: true,
    };
    this.broadcast({ kind: 'deviceState', ...state, ...change });
  }

  heardOf<Kind extends SessionRequest['kind']>(kind: Kind): Extract<SessionRequest, { kind: Kind }>[] {
    return this.heard.filter(
      (message): message is Extract<SessionRequest, { kind: Kind }> => message.kind === kind,
    );
  }

  /** Appends a record to the log. @returns its proof under a published checkpoint */
  record(leaf: Uint8Array): Uint8Array {
    const index = this.tree.leaves.length;
    this.tree.push(leaf);
    return encodeRecordProof({
      checkpoint: this.#checkpoint('n1'),
      members: [],
      record: this.#proven(index),
    });
  }

  /** Replaces the first measurement in the log, which the receipts so far prove. */
  rewriteLog(): void {
    const rewritten = new NaiveTree();
    for (const leaf of this.tree.leaves.with(1, Uint8Array.of(0))) rewritten.push(leaf);
    this.tree = rewritten;
  }

  /** Puts a TSA's list of tokens on record, and sends the proof. The nodes leave a list unanswered until a test calls this. */
  recordList(statement: Uint8Array): void {
    const list = decodeAnyDeviceReport(statement)?.report;
    if (list?.report !== 'tokenList') throw new Error('the report is no list of tokens');
    const time = taiNow();
    const window = { time, since: 0n, until: time + this.policy.lease };
    const signed = { device: this.device, statement, key: new Uint8Array(32), count: hashCount(list) };
    const proof = this.record(encode({ v: 1, type: 'tokenList', ...signed, ...window }));
    this.broadcast({ kind: 'tokenListOutcome', at: taiNs(list.at), proof, reason: '' });
  }

  host(node: string): SessionHost {
    return { open: (caller, send) => this.#open(node, caller, send) };
  }

  material(role: 'node' | 'client', name: string, change: Partial<IssueRequest> = {}): TlsMaterial {
    const key = generateKey('ecdsa-p256');
    const certificate = this.fixture.authority.issue({
      identity: { clusterId, role, name },
      purpose: 'tls',
      spki: spkiOf(key),
      notBefore: born,
      notAfter: nowSeconds() + 9 * 365 * 86_400,
      ...change,
    });
    return {
      chain: [certificate],
      key: encodePem('PRIVATE KEY', key.export({ type: 'pkcs8', format: 'der' })),
      trustAnchors: [this.fixture.rootDer],
    };
  }

  #open(node: string, caller: Caller, send: (message: SessionResponse) => boolean): SessionPeer {
    let session = '';
    let asked = 0;
    let readings: unknown[] = [];
    const probe = (request: number): boolean =>
      send({ kind: 'probe', request, nonce: new Uint8Array(16).fill(readings.length + 1) });
    const receive = (message: SessionRequest): void => {
      this.heard.push(message);
      this.onHeard(message);
      switch (message.kind) {
        case 'hello':
          session = message.session.join();
          this.#live.add(send);
          send({
            kind: 'welcome',
            device: this.device,
            node,
            site: node,
            policy: this.policy,
            stop: this.stop,
            lastSequence: this.sequence,
            released: (this.stop === null ? message.stopReport?.stop : null) ?? undefined,
          });
          break;
        case 'timeQuery': {
          const { earliest, best, latest, taiMinusUtc, state, leap } = clockReading();
          const instant = { earliest, best, latest, taiMinusUtc };
          send({
            kind: 'time',
            nonce: message.nonce,
            received: instant,
            transmitted: instant,
            clockState: state,
            leap,
            uncertified: false,
          });
          break;
        }
        case 'auditRequest':
          readings = [];
          asked = message.request;
          probe(asked);
          break;
        case 'probeReply':
          readings.push([message.nonce, message.received, message.transmitted]);
          if (readings.length < PROBES) probe(asked);
          else send({ kind: 'readingsRequest', request: asked, takesInterlock: this.takesInterlock });
          break;
        case 'signedReadings':
          send(this.#measured(node, `${session} ${message.request}`, caller, readings, message));
          break;
        case 'fetchOutcome':
          send(
            this.outcomes.get(`${session} ${message.request}`) ?? { ...nothing, request: message.request },
          );
          break;
        case 'stopAcknowledgement': {
          const signed = nodeVerifier.verify(
            keyAlgorithm(caller.spki),
            caller.spki,
            message.statement,
            message.signature,
          );
          this.acknowledged.push({ order: message.order, signed });
          break;
        }
        case 'deviceReport':
        case 'noticeAcknowledgement':
          break;
      }
    };
    return { receive, closed: () => this.#live.delete(send) };
  }

  #measured(
    node: string,
    key: string,
    caller: Caller,
    readings: readonly unknown[],
    message: Extract<SessionRequest, { kind: 'signedReadings' }>,
  ): OutcomeMessage {
    const known = this.outcomes.get(key);
    if (known !== undefined) return known;
    const { request, statement, signature } = message;
    if (!nodeVerifier.verify(keyAlgorithm(caller.spki), caller.spki, statement, signature)) {
      return { ...nothing, request, reason: 'SIGNATURE_INVALID' };
    }
    const said = decode(statement);
    if (!isMap(said) || JSON.stringify(said.get('readings'), bigints) !== JSON.stringify(readings, bigints)) {
      return { ...nothing, request, reason: 'READINGS_NOT_SIGNED' };
    }
    if (this.sequence >= this.auditsUpTo) return { ...nothing, request, reason: 'RATE_LIMITED' };
    this.sequence += 1;
    const receipt = this.#receipt(node, this.sequence, statement);
    this.receipts.set(this.sequence, receipt);
    const outcome: OutcomeMessage = {
      kind: 'outcome',
      request,
      sequence: this.sequence,
      verdict: 'pass',
      reason: '',
      low: durNs(-NS_PER_MS),
      high: durNs(NS_PER_MS),
      receipt: this.forge(receipt),
      lease: this.policy.lease,
      voided: false,
    };
    this.outcomes.set(key, outcome);
    return outcome;
  }

  #receipt(node: string, sequence: number, clientStatement: Uint8Array): Uint8Array {
    const { genesis, issuing } = this.fixture;
    const subject = { device: this.device, sequence, node };
    const index = this.tree.leaves.length;
    const bound = 9n * NS_PER_MS;
    const result = differenceOf(durNs(-bound), durNs(bound));
    const { tsaMinusTaa } = template.legs;
    const measurement = encode({
      v: 1,
      type: 'measurement',
      ...subject,
      clientStatement,
      policyVersion: template.policy.version,
      judgement: {
        verdict: 'pass',
        reason: '',
        low: result.low,
        high: result.high,
        tsaLow: tsaMinusTaa.low,
        tsaHigh: tsaMinusTaa.high,
        delay: tsaMinusTaa.delay,
      },
    });
    this.tree.push(measurement);
    const now = taiNow();
    const label = (tai: bigint): string => formatUtc(taiNs(tai), builtinLeapTable);
    const content = encodeStatement({
      ...template,
      serial: index,
      sequence,
      measurementLeafHash: leafHash(measurement),
      auditor: { node, site: node },
      audited: { device: this.device, subscriber: 's-1', distinguishedName: null },
      measuredAt: { earliest: now, latest: now, taiMinusUtc: 37, utc: label(now) },
      result,
      validity: {
        from: { tai: now, utc: label(now) },
        to: { tai: taiNs(now + policy.certificateLife), utc: label(now + policy.certificateLife) },
      },
      lease: this.policy.lease,
    });
    const member = genesis.members.find(({ id }) => id === node);
    const signer = issuing.get(node);
    if (member === undefined || signer === undefined) throw new Error(`no member ${node}`);
    const signature = signer.signNow(statementToBeSigned(content, member.issuingCertificate));
    const certificate = assembleStatement(content, member.issuingCertificate, signature);
    this.tree.push(encode({ v: 1, type: 'certificate', ...subject, measurement: index, der: certificate }));
    return encodeReceipt({
      measurement: this.#proven(index),
      issuance: this.#proven(index + 1),
      checkpoint: this.#checkpoint(node),
      certificate,
      chain: [member.issuingCertificate],
      policyVersion: template.policy.version,
    });
  }

  #proven(index: number): ProvenLeaf {
    const { leaves } = this.tree;
    return { leaf: leaves[index] ?? new Uint8Array(0), index, path: this.tree.path(index, 0, leaves.length) };
  }

  /** Of the whole tree, cosigned by all but this node. */
  #checkpoint(node: string): Uint8Array {
    const { genesis, log } = this.fixture;
    const size = this.tree.leaves.length;
    const trust = trustOfGenesis(genesis).policy;
    const checkpoint = { origin: trust.origin, size, root: this.tree.root(size) };
    const seconds = Math.floor(Date.now() / 1000);
    const sign = (name: string, bytes: Uint8Array): Uint8Array => log.get(name)?.signNow(bytes) ?? bytes;
    const others = trust.nodes.filter(({ name }) => name !== node);
    return formatNote({
      text: checkpointText(checkpoint),
      signatures: [
        ...trust.nodes.map((n) => plainLine(trust, n, sign(n.name, plainMessage(checkpoint)))),
        ...others.map((n) =>
          cosignatureLine(n, seconds, sign(n.name, cosignatureMessage(checkpoint, seconds))),
        ),
      ],
    });
  }
}

const bigints = (_key: string, value: unknown): unknown =>
  typeof value === 'bigint' || typeof value === 'number' ? value.toString() : value;

const nothing: OutcomeMessage = {
  kind: 'outcome',
  request: 1,
  sequence: 0,
  verdict: 'inconclusive',
  reason: 'NOT_FOUND',
  low: durNs(0n),
  high: durNs(0n),
  receipt: new Uint8Array(0),
  lease: durNs(0n),
  voided: false,
};

export interface RunningCluster<C extends RealCluster = RealCluster> {
  readonly cluster: C;
  readonly servers: ReadonlyMap<string, RunningServers>;
  readonly options: ConnectOptions;
}

/** Starts nodes and returns what a TSA needs to connect to them; everything is closed after the test. */
export async function startCluster(t: ExecutionContext, names?: readonly string[]): Promise<RunningCluster>;
export async function startCluster<C extends RealCluster>(
  t: ExecutionContext,
  names: readonly string[],
  cluster: C,
): Promise<RunningCluster<C>>;
export async function startCluster(
  t: ExecutionContext,
  names: readonly string[] = ['n1', 'n2'],
  cluster = new RealCluster(),
): Promise<RunningCluster> {
  const servers = new Map<string, RunningServers>();
  t.teardown(() => Promise.all([...servers.values()].map((server) => server.close(50))));
  for (const name of names) servers.set(name, await startNode(cluster, name));
  const endpoints = [...servers].map(([node, { ports }]) => ({
    node,
    address: `127.0.0.1:${ports.clients}`,
  }));
  return { cluster, servers, options: clientOptions(t, cluster, endpoints) };
}

/** What a registered TSA gives to `connect`, with a store that is removed after the test. */
export function clientOptions(
  t: HasTeardown,
  cluster: RealCluster,
  endpoints: ConnectOptions['endpoints'],
): ConnectOptions {
  const store = directoryFor(t, 'taa-sdk-');
  const tls = pemOf(cluster.material('client', 'tsa-1'));
  return { cluster: clusterId, trust: cluster.genesis, endpoints, tls, store };
}

export const pemOf = ({ chain, key }: TlsMaterial): ConnectOptions['tls'] => ({
  cert: chain.map((der) => encodePem('CERTIFICATE', der)).join(''),
  key,
});

function startNode(cluster: RealCluster, name: string): Promise<RunningServers> {
  const any = { host: '127.0.0.1', port: 0 };
  const tls = cluster.material('node', name);
  const { backend } = fakeNode();
  return startServers({
    listen: { peers: any, clients: any, administration: any, metrics: null },
    clusterId,
    tls,
    backend: {
      ...backend,
      log: {
        ...backend.log,
        size: () => cluster.tree.leaves.length,
        consistencyProof: (first, second) => Promise.resolve(cluster.tree.proof(first, second)),
        receipt: (_device, sequence) => {
          const receipt = cluster.receipts.get(sequence);
          return receipt === undefined
            ? Promise.reject(new RpcError('NOT_YET_PUBLISHED', 'it has no certificate'))
            : Promise.resolve(receipt);
        },
      },
      expiry: {
        ...backend.expiry,
        newest: () => Promise.resolve(cluster.newestCertificate),
        presented: (_identity, der) => void cluster.presented.push(der),
      },
      clockReading,
      sessions: cluster.host(name),
      admission: () => (cluster.registered ? null : { reason: 'CLIENT_NOT_REGISTERED', detail: '' }),
    },
    peers: createPeerNetwork({
      node: name,
      clusterId,
      genesisHash: new Uint8Array(32),
      incarnation: new Uint8Array(16),
      peers: [],
      tls,
    }),
    ...unobserved,
    unready: () => [],
  });
}
