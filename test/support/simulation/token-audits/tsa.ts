/**
 * Simulates a TSA that uses neither the SDK nor the agent. It answers RFC 3161 requests with real DER and cheap signatures, misbehaves when
 * it is told to, and remembers for each token how wrong its clock truly was.
 */
import type { Order } from '#state-machine/orders/index.js';
import { deviceIdOf } from '#state-machine/orders/register-client.js';
import { bytesOf, concat } from '#base/bytes.js';
import { sha256 } from '#base/crypto.js';
import { DerReader, encode, integer, oid, sequence, Tag, utf8String } from '#base/der.js';
import { oids } from '#base/oids.js';
import { rejection } from '#lab/rfc3161/responder.js';
import { encodeGenTime, signToken } from '#lab/rfc3161/token.js';
import type {
  TsaConnection,
  RequestProfile,
  TsaProblem,
  TsaTransport,
} from '#node/core/token-audits/transport.js';
import { NS_PER_S } from '#base/time/types.js';
import { encodeUnits } from '#evidence/moment/units.js';
import { simulatedSign } from '../environment/signatures.js';
import { CLUSTER, orderCommand } from '../genesis.js';
import type { Prng } from '../prng.js';
import type { Life, Scheduler } from '../scheduler.js';
import { MS, WORLD_START_TAI } from '../units.js';
import type { SignedCommandSubmission } from '#platform/wire/node-types.js';

export const tsaFaults = [
  'slow',
  'silent',
  'down',
  'rejecting',
  'garbling',
  'replaying',
  'otherKey',
] as const;
export type TsaFault = (typeof tsaFaults)[number];

export interface TokenTsaProfile {
  /** Its clock minus the true time when the world begins. */
  readonly offsetMs: number;
  readonly driftPpm: number;
  /** The digits of `genTime` after the second. */
  readonly decimals: number;
  /** The longest time that each of the three steps takes: the way there, the way back, and connecting. */
  readonly latencyMs: number;
  /** How many units take turns behind its URL. They share the clock. */
  readonly units: number;
}

/** What was true when a token was made. */
export interface IssuedToken {
  readonly node: string;
  /** The TSA's clock minus UTC(NICT). */
  readonly offset: bigint;
  /** How far a fault of the world may have moved that node's clock unnoticed. */
  allowance: bigint;
}

const keyOf = (unit: number): Uint8Array => sequence(utf8String(`key of unit ${unit}`));
const NAME = sequence();
const ALGORITHM = sequence(oid(oids.ecdsaSha256));

function certificateOf(key: Uint8Array): Uint8Array {
  const validity = sequence(
    ...['200101000000Z', '400101000000Z'].map((time) => encode(Tag.utcTime, bytesOf(time))),
  );
  return sequence(sequence(integer(1), ALGORITHM, NAME, validity, NAME, key));
}

const REGISTRATION_NONCE = sha256(bytesOf('registration by token')).slice(0, 16);

export class SimulatedTokenTsa {
  readonly device = deviceIdOf(REGISTRATION_NONCE);
  readonly keys: readonly Uint8Array[];
  /** By nonce: the tokens that a registered unit made. */
  readonly issued = new Map<bigint, IssuedToken>();
  /** By nonce: when each token was made, whoever signed it. */
  readonly madeAt = new Map<bigint, number>();
  /** The faults that any node has met. */
  readonly shown = new Set<TsaFault>();
  fault: TsaFault | null = null;
  /** While this is set, the next token has a wrong signer. It is then called once, with the node that asked. */
  misleadOnce: ((node: string) => void) | null = null;
  /** The signature algorithm that its tokens name. */
  algorithm = ALGORITHM;
  /** Added to its clock. */
  stepped = 0n;
  requests = 0;
  /** The connections that a node has got, and has not closed. */
  readonly connections = new Set<TsaConnection>();
  /** Which unit answers the next request. */
  balancer = (): number => this.requests % this.#profile.units;
  /** It rejects requests that do not follow this. */
  demands: RequestProfile = {};
  /** Added to the way there and to the way back. */
  distanceMs = 0;
  #lastRequestAt = -Infinity;
  readonly #scheduler: Scheduler;
  readonly #prng: Prng;
  readonly #profile: TokenTsaProfile;
  readonly #reference: () => bigint;
  #lastResponse: Uint8Array | null = null;
  #isStopped = false;

  /** @param reference UTC(NICT) as it is served now, on the TAI scale */
  constructor(scheduler: Scheduler, prng: Prng, profile: TokenTsaProfile, reference: () => bigint) {
    this.#scheduler = scheduler;
    this.#prng = prng;
    this.#profile = profile;
    this.#reference = reference;
    this.keys = Array.from({ length: profile.units }, (_, unit) => keyOf(unit));
  }

  /** The orders that register it, one after the other. */
  registration(policy: Order<'registerTokenClient'>['policy'] = {}): readonly SignedCommandSubmission[] {
    const { device } = this;
    const identity = `taa://${CLUSTER}/client/by-token`;
    const url = 'http://tsa.simulated/';
    const body = encodeUnits(this.keys.map(certificateOf));
    const bodySalt = new Uint8Array(16);
    const details = sha256(concat([bodySalt, body]));
    return [
      orderCommand(
        { command: 'registerTokenClient', subscriber: 'subscriber', identity, url, policy },
        REGISTRATION_NONCE,
      ),
      {
        ...orderCommand({ command: 'registerUnits', device, replaces: null, details }, details.slice(16)),
        body,
        bodySalt,
      },
    ];
  }

  /** From now on nothing comes back, not even a timeout, so that a world can come to rest. */
  stop(): void {
    this.#isStopped = true;
  }

  /** The transport of one process. */
  transportFor(node: string, life: Life, allowance: () => bigint): TsaTransport {
    const later = (delay: number, task: () => void): void =>
      void this.#scheduler.inLife(life, delay, () => {
        if (!this.#isStopped) task();
      });
    const exchange = (
      request: Uint8Array,
      timeout: number,
      done: (result: Uint8Array | TsaProblem) => void,
    ) => {
      const fault = this.#mislead(node) ?? this.#meetFault();
      this.requests += 1;
      const extra = (): number =>
        this.distanceMs * MS + (fault === 'slow' ? this.#prng.between(0, 450) * MS : 0);
      const there = this.#latency() + extra();
      const back = this.#latency() + extra();
      if (fault === 'silent' || there + back > timeout)
        later(timeout, () => done({ failure: 'TSA_TIMEOUT', detail: '' }));
      else if (fault === 'down')
        later(there, () => done({ failure: 'TSA_UNREACHABLE', detail: 'connection closed' }));
      else
        this.#scheduler.after(there, () => {
          const token = {
            node,
            offset: this.#clock() - this.#reference(),
            allowance: life.alive ? allowance() : 0n,
          };
          const response = this.#respond(request, fault, token);
          later(back, () => {
            if (allowance() > token.allowance) token.allowance = allowance();
            done(response);
          });
        });
    };
    const open = (timeout: number): TsaConnection => {
      const connection: TsaConnection = {
        exchange: (request, answered) => exchange(request, timeout, answered),
        close: () => void this.connections.delete(connection),
      };
      this.connections.add(connection);
      return connection;
    };
    return {
      connect: (_url, timeout, done) =>
        later(this.#latency(), () =>
          done(
            this.fault === 'down' && this.#meetFault() !== null
              ? { failure: 'TSA_UNREACHABLE', detail: 'connection refused' }
              : open(Number(timeout)),
          ),
        ),
    };
  }

  #meetFault(): TsaFault | null {
    if (this.fault !== null) this.shown.add(this.fault);
    return this.fault;
  }

  #mislead(node: string): TsaFault | null {
    const tell = this.misleadOnce;
    if (tell === null) return null;
    this.misleadOnce = null;
    this.shown.add('otherKey');
    tell(node);
    return 'otherKey';
  }

  #latency(): number {
    return Math.floor((0.05 + 0.95 * this.#prng.float()) * this.#profile.latencyMs * MS);
  }

  #clock(): bigint {
    const { offsetMs, driftPpm } = this.#profile;
    const elapsed = this.#scheduler.now * (1 + driftPpm / 1e6) + offsetMs * MS;
    return WORLD_START_TAI + BigInt(Math.floor(elapsed)) + this.stepped;
  }

  #refusal(imprint: Uint8Array, policy: string | undefined) {
    const { hash = 'sha256', spacing = 0n } = this.demands;
    const pause = this.#scheduler.now - this.#lastRequestAt;
    this.#lastRequestAt = this.#scheduler.now;
    if (DerReader.whole(imprint, Tag.sequence).into(Tag.sequence).oid() !== oids[hash]) return 'badAlg';
    if (policy !== this.demands.policy) return 'unacceptedPolicy';
    return pause < spacing ? 'badRequest' : null;
  }

  #respond(bytes: Uint8Array, fault: TsaFault | null, token: IssuedToken): Uint8Array {
    if (fault === 'rejecting') return rejection('timeNotAvailable', 'The clock is not synchronised.');
    if (fault === 'replaying' && this.#lastResponse !== null) return this.#lastResponse;
    const request = DerReader.whole(bytes, Tag.sequence);
    request.integer();
    const imprint = request.element(Tag.sequence).bytes;
    const policy = request.nextTag === Tag.oid ? request.oid() : undefined;
    const nonce = request.integer();
    const refusal = this.#refusal(imprint, policy);
    if (refusal !== null) return rejection(refusal, 'See our terms.');
    const unit = this.balancer();
    const genTime = encodeGenTime(this.#clock() - 37n * NS_PER_S, this.#profile.decimals);
    const info = sequence(integer(1), oid('2.999'), imprint, integer(this.requests), genTime, integer(nonce));
    const key = keyOf(fault === 'otherKey' ? -1 : unit);
    const signed = signToken(info, {
      hash: { name: 'sha256', oid: oids.sha256 },
      signerId: sequence(NAME, integer(1)),
      algorithm: this.algorithm,
      attributes: [],
      certificate: null,
      sign: (message) => simulatedSign(key, message),
    });
    const response = sequence(sequence(integer(0)), signed);
    this.madeAt.set(nonce, this.#scheduler.now);
    if (fault === 'garbling') return response.subarray(0, this.#prng.between(0, response.length - 1));
    if (fault === 'otherKey') return response;
    this.issued.set(nonce, token);
    this.#lastResponse = response;
    return response;
  }
}
