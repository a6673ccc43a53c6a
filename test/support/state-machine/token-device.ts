/** Simulates a TSA that is audited by token, on a state machine with real keys. Its tokens are real, and its clock is whatever a test says. */

import type { MeasurementFacts } from '#state-machine/model.js';
import type { Order } from '#state-machine/orders/index.js';
import { concat } from '#base/bytes.js';
import { sha256, type TokenHash } from '#base/crypto.js';
import { answerTimeStampRequest } from '#lab/rfc3161/responder.js';
import { createUnit, type TimeStampingUnit } from '#lab/rfc3161/unit.js';
import { spkiOf } from '#platform/pki/signer.js';
import { taiNs } from '#base/time/types.js';
import { encodeUnits } from '#evidence/moment/units.js';
import {
  readingsOfStamp,
  requestOf,
  type TokenBinding,
  type TokenFacts,
  type TsaFailure,
} from '#evidence/token/audit.js';
import { encodeTimeStampRequest } from '#evidence/token/request.js';
import { readStamp, readTimeStampResponse } from '#evidence/token/response.js';
import { clusterId, factsOf, MS, runOf, S, type Cluster, type Step } from './cluster.js';
import { keyedCluster } from './keyed-cluster.js';

export type TokenMeasurementFacts = MeasurementFacts & { readonly tokenAudit: TokenFacts };

export interface TokenAuditOptions {
  /** TSA − UTC, in ns. */
  readonly offset?: bigint;
  readonly node?: string;
  readonly hash?: TokenHash;
  /** Stands in for the TSA. */
  readonly respond?: typeof answerTimeStampRequest;
  readonly unit?: TimeStampingUnit;
  /** Makes the tokens for something else than this audit. */
  readonly binding?: Partial<TokenBinding>;
}

export class TokenAuditedDevice {
  readonly keyed: ReturnType<typeof keyedCluster>;
  readonly cluster: Cluster;
  readonly unit = createUnit('Test TSA', { notBefore: 1_700_000_000, notAfter: 2_100_000_000 });
  readonly device: string;

  constructor(keyed = keyedCluster(), name = 'cloud', subscriber = 's-1') {
    this.keyed = keyed;
    this.cluster = keyed.cluster;
    const identity = `taa://${clusterId}/client/${name}`;
    const url = 'https://tsa.example/tsa';
    keyed.order({ command: 'registerTokenClient', subscriber, identity, url, policy: {} });
    this.device = this.cluster.stateMachine.deviceByIdentity(identity)?.id ?? '';
    this.units([this.unit.certificate]);
  }

  /** Gives an order that names `body` by its salted hash. */
  orderWith(body: Uint8Array, order: (details: Uint8Array) => Order): Step {
    const bodySalt = this.cluster.random.bytes(16);
    return this.cluster.propose(
      'n1',
      this.keyed.signed(order(sha256(concat([bodySalt, body]))), { body, bodySalt }),
    );
  }

  units(certificates: readonly Uint8Array[]): Step {
    const { device } = this;
    const replaces = this.cluster.stateMachine.device(device)?.standing?.units ?? null;
    return this.orderWith(encodeUnits(certificates), (details) => ({
      command: 'registerUnits',
      device,
      replaces,
      details,
    }));
  }

  /** A published checkpoint of the log's present size. */
  checkpoint(signers = this.keyed.genesis.members.map(({ id }) => id)): Uint8Array {
    const size = this.cluster.leaves.length;
    return this.keyed.fixture.note(
      this.cluster.stateMachine.checkpointPolicy(size),
      size,
      new Uint8Array(32),
      signers,
    );
  }

  /** Two tokens with whole seconds, requested 30 ms before and after a second of the TSA began, shortly before now. */
  facts({
    offset = 0n,
    node = 'n1',
    unit = this.unit,
    binding = {},
    hash,
    respond = answerTimeStampRequest,
  }: TokenAuditOptions = {}): TokenMeasurementFacts {
    const { facts, bound } = this.#withoutTokens(node);
    const edge = ((this.cluster.now + offset - 100n * MS) / S) * S - offset;
    const exchanges = [edge - 30n * MS, edge + 30n * MS].map((t1, number) => {
      const request = encodeTimeStampRequest(requestOf({ ...bound, ...binding }, number, hash));
      const posixNs = t1 + MS + offset - BigInt(facts.taiMinusUtc) * S;
      const response = readTimeStampResponse(respond(request, unit, posixNs, { wholeSeconds: true }));
      const stamp = response?.status === 'granted' ? readStamp(response.token) : null;
      if (response?.status !== 'granted' || stamp === null) throw new Error('the TSA gave no token');
      const { t2, t3 } = readingsOfStamp(stamp, facts.taiMinusUtc);
      return {
        token: response.token,
        sample: { t1: taiNs(t1), t2: taiNs(t2), t3: taiNs(t3), t4: taiNs(t1 + 2n * MS) },
      };
    });
    const tokens = exchanges.map(({ token }) => token);
    return {
      ...facts,
      samples: exchanges.map(({ sample }) => sample),
      tokenAudit: {
        checkpoint: binding.checkpoint ?? bound.checkpoint,
        requests: 2,
        tokens,
        unitKey: spkiOf(unit.key),
      },
    };
  }

  /** Records an audit, and certifies it if it passes. */
  audit(options: TokenAuditOptions = {}): Step {
    const { cluster, device } = this;
    const node = options.node ?? 'n1';
    const step = cluster.measure(node, this.facts(options));
    if (!step.accepted) throw new Error(step.reason);
    const sequence = cluster.stateMachine.device(device)?.lastSequence ?? 0;
    if (cluster.audit(device, sequence).outcome !== null) return step;
    cluster.confirm(cluster.audit(device, sequence));
    const audit = cluster.audit(device, sequence);
    const message = cluster.stateMachine.toBeSigned(audit) ?? new Uint8Array(0);
    const signature = this.keyed.fixture.issuing.get(node)?.signNow(message) ?? new Uint8Array(0);
    const der = cluster.stateMachine.assemble(audit, signature);
    const issued = cluster.propose(node, { kind: 'issue', device, sequence, der });
    if (!issued.accepted) throw new Error(issued.reason);
    return step;
  }

  /** Records an audit that got no usable token. */
  fail(failure: TsaFailure, node = 'n1'): Step {
    return this.cluster.measure(node, this.failureFacts(failure, node));
  }

  failureFacts(failure: TsaFailure, node = 'n1'): TokenMeasurementFacts {
    const { facts, bound } = this.#withoutTokens(node);
    return { ...facts, tokenAudit: { checkpoint: bound.checkpoint, requests: 1, tokens: [], failure } };
  }

  #withoutTokens(node: string): { readonly facts: MeasurementFacts; readonly bound: TokenBinding } {
    const { cluster, device } = this;
    const { lastSequence: request = 0, tokenAudit } = cluster.stateMachine.device(device) ?? {};
    const names = { device, session: tokenAudit?.session ?? new Uint8Array(16), request, run: runOf(node) };
    const seed = cluster.random.bytes(16);
    const none = new Uint8Array(0);
    return {
      facts: {
        ...factsOf(device, '', request, 0n, node),
        ...names,
        seed,
        samples: [],
        timescale: 'utc',
        clientStatement: none,
        clientSignature: none,
      },
      bound: { ...names, cluster: clusterId, node, seed, checkpoint: this.checkpoint() },
    };
  }
}
