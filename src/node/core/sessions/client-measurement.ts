/**
 * Measures a client's clock by probes on the stream of its session. The result is the facts that this node proposes, or the reason why
 * there are none.
 *
 * T1 is read right before a probe is handed to the stream, and T4 as soon as the answer arrives. Delays in the stream, the scheduler or the
 * garbage collector make the interval wider, never wrong.
 */

import type { AuditSample, MeasurementFacts } from '#state-machine/model.js';
import { isJudgeable } from '#state-machine/audits/measurement-facts.js';
import { bestSample } from '#state-machine/audits/verdict.js';
import { equalBytes } from '#base/bytes.js';
import { durNs, NS_PER_MS, NS_PER_S, type ClockReading, type DurNs } from '#base/time/types.js';
import { isMeasurementSigned, probeNonce, interlockOfReadings } from '#evidence/device-statements.js';
import { hostReportOfReadings } from '#evidence/host-report.js';
import { featureOfReport } from '#evidence/interlock-report.js';
import type { SessionRequest, SessionResponse } from '#platform/wire/messages.js';
import type { Environment } from '../environment.js';
import { MeasuringClock } from '../measuring-clock.js';
import { faultOfReadings } from './statement-faults.js';

/** Exchanges per audit; the one with the shortest round trip counts. */
const PROBES_PER_AUDIT = 4;
/**
 * More probes follow, up to this limit, while no round trip was short enough: an inconclusive measurement costs all nodes a record, and the
 * client would ask again at once. The state machine and the SDK accept 64.
 */
const MAX_PROBES = 32;
/** The pause before each additional probe: a slow client is busy, and more probes would keep it so. */
const BUSY_PAUSE = durNs(200n * NS_PER_MS);
/** A client that does not answer a probe or sign its readings within this is not measured. */
const ANSWER_DEADLINE = durNs(2n * NS_PER_S);

/** The node with whose clock the client's is compared. */
export interface MeasuringNode {
  readonly env: Pick<Environment, 'clockReading' | 'random' | 'timers' | 'verifier'>;
  readonly cluster: string;
  readonly node: string;
  /** The random id of this process. */
  readonly run: Uint8Array;
}

export interface MeasuredClient {
  readonly device: string;
  readonly session: Uint8Array;
  readonly request: number;
  /** The public key with which the client signs its readings. */
  readonly spki: Uint8Array;
  /** The longest round trip that can give a pass. */
  readonly maxDelay: DurNs;
  /** Whether the state machine accepts a report of the client's checks in its readings. */
  readonly takesInterlock: boolean;
  readonly takesProbedOffset?: boolean;
  readonly takesHostReport?: boolean;
}

export class ClientMeasurement {
  readonly #node: MeasuringNode;
  readonly #client: MeasuredClient;
  readonly #seed: Uint8Array;
  readonly #samples: AuditSample[] = [];
  readonly #send: (message: SessionResponse) => void;
  readonly #done: (result: MeasurementFacts | string, detail?: string) => void;
  #timescale: 'tai' | 'utc' = 'tai';
  readonly #clock: MeasuringClock;
  /** The probe that waits for its answer. */
  #probe: { readonly nonce: Uint8Array; readonly sent: ClockReading } | null = null;
  #cancelTimer: () => void = () => undefined;

  /**
   * @param clock the reading with which this node was found fit to measure
   * @param done runs once, unless the measurement is cancelled: with the facts, or with the reason why there are none
   */
  constructor(
    node: MeasuringNode,
    client: MeasuredClient,
    clock: ClockReading,
    send: (message: SessionResponse) => void,
    done: (result: MeasurementFacts | string, detail?: string) => void,
  ) {
    this.#node = node;
    this.#client = client;
    this.#seed = node.env.random(16);
    this.#clock = new MeasuringClock(clock);
    this.#send = send;
    this.#done = done;
  }

  get request(): number {
    return this.#client.request;
  }

  probe(): void {
    const { node, run, env } = this.#node;
    const nonce = probeNonce({ node, run, seed: this.#seed }, this.#samples.length);
    this.#expectAnswer();
    const sent = env.clockReading();
    this.#probe = { nonce, sent };
    this.#clock.widen(sent);
    this.#send({ kind: 'probe', request: this.request, nonce });
  }

  /** @param arrived this node's clock when the answer came */
  answered(reply: Extract<SessionRequest, { kind: 'probeReply' }>, arrived: ClockReading): void {
    const probe = this.#probe;
    if (probe === null || !equalBytes(reply.nonce, probe.nonce)) return;
    this.#probe = null;
    const before = this.#clock.last;
    this.#clock.advance(arrived);
    const sample = { t1: probe.sent.best, t2: reply.received, t3: reply.transmitted, t4: arrived.best };
    if (arrived.epoch !== before.epoch) this.end('CLOCK_DISRUPTED');
    // One measurement states one TAI − UTC, so it cannot combine readings from before and after a leap second.
    else if (arrived.taiMinusUtc !== before.taiMinusUtc) this.end('NEAR_LEAP_SECOND');
    else if (!isJudgeable(sample)) this.end('READINGS_INCONSISTENT');
    else {
      this.#samples.push(sample);
      if (reply.timescale === 'utc') this.#timescale = 'utc';
      this.#proceed();
    }
  }

  signed(statement: Uint8Array, signature: Uint8Array): void {
    if (this.#probe !== null || this.#samples.length < PROBES_PER_AUDIT) return;
    const { cluster, node, run, env } = this.#node;
    const facts = this.#facts(statement, signature);
    const prober = { node, run, seed: this.#seed };
    const isSigned = isMeasurementSigned(cluster, facts, prober, [this.#client.spki], env.verifier);
    const report = interlockOfReadings(statement);
    const { takesInterlock, takesProbedOffset } = this.#client;
    const isReadable =
      report === null ||
      (featureOfReport(report) === 'probedOffsets' ? takesProbedOffset === true : takesInterlock);
    if (!isSigned) this.end('READINGS_NOT_SIGNED', faultOfReadings(cluster, facts, prober));
    else if (!isReadable) this.end('READINGS_NOT_SIGNED', '"interlock" has more than ReadingsRequest allows');
    else if (this.#client.takesHostReport !== true && hostReportOfReadings(statement) !== null)
      this.end('READINGS_NOT_SIGNED', 'ReadingsRequest does not allow "host"');
    else this.end(facts);
  }

  end(result: MeasurementFacts | string, detail?: string): void {
    this.cancel();
    this.#done(result, detail);
  }

  cancel(): void {
    this.#cancelTimer();
  }

  #proceed(): void {
    if (this.#samples.length < PROBES_PER_AUDIT) this.probe();
    else if (this.#isTooSlow() && this.#samples.length < MAX_PROBES) {
      this.cancel();
      this.#cancelTimer = this.#node.env.timers.after(BUSY_PAUSE, () => this.probe());
    } else {
      this.#expectAnswer();
      this.#send({
        kind: 'readingsRequest',
        request: this.request,
        takesInterlock: this.#client.takesInterlock,
        takesProbedOffset: this.#client.takesProbedOffset,
        takesHostReport: this.#client.takesHostReport,
      });
    }
  }

  #isTooSlow(): boolean {
    const best = bestSample(this.#samples);
    return best !== null && best.t4 - best.t1 - (best.t3 - best.t2) > this.#client.maxDelay;
  }

  #expectAnswer(): void {
    this.cancel();
    this.#cancelTimer = this.#node.env.timers.after(ANSWER_DEADLINE, () => this.end('PROBE_TIMEOUT'));
  }

  #facts(clientStatement: Uint8Array, clientSignature: Uint8Array): MeasurementFacts {
    const { device, session, request } = this.#client;
    return {
      device,
      session,
      request,
      samples: this.#samples,
      timescale: this.#timescale,
      ...this.#clock.facts(),
      run: this.#node.run,
      seed: this.#seed,
      clientStatement,
      clientSignature,
    };
  }
}
