/**
 * Requests anchors: asks the outside services that the policy names to time-stamp the newest published checkpoint, and proposes their
 * tokens for the log. No other work waits for an anchor. A different node asks every hour, so a site that cannot reach a service delays
 * that anchor by only an hour. ./anchor-schedule.ts says which services are asked.
 */

import { anchorRequest, MAX_ANCHOR_RESPONSE } from '#state-machine/anchors.js';
import type { SignatureVerifier } from '#base/crypto.js';
import { safeText } from '#base/safe-text.js';
import { isServing } from '#clock/core/peer-relation.js';
import { durNs, HOUR, MINUTE, NS_PER_S, type ClockReading } from '#base/time/types.js';
import { decodeUnits } from '#evidence/moment/units.js';
import { readUnitCertificate } from '#evidence/time-stamp-token.js';
import { encodeTimeStampRequest } from '#evidence/token/request.js';
import { isStampSignedBy, readStamp, readTimeStampResponse, type Stamp } from '#evidence/token/response.js';
import {
  ANCHOR_PACES_H,
  isDue,
  overdueWarning,
  servicesToAsk,
  type NamedService,
} from './anchor-schedule.js';
import type { NodeContext } from './components.js';
import { CheckAlarm } from './health/check-alarm.js';
import type { CommandResult } from './proposing/proposals.js';
import {
  rejectionProblem,
  requestProfile,
  type TsaProblem,
  type TsaTransport,
} from './token-audits/transport.js';

const TURN = HOUR;
/** Connecting and asking together must end while the checkpoint still counts as recent, which is at least a minute. */
const TIMEOUT = durNs(15n * NS_PER_S);
/** Tokens may cost money, so a node waits this long after an attempt even if it did not reach the log. */
const MIN_PAUSE = 10n * MINUTE;

/** Together with TIMEOUT less than a minute, so that cluster time skips no minute before the answer is applied. */
const MAX_CLUSTER_TIME_AGE = 30n * NS_PER_S;

/** After an outage, a node first hears whose turn it is. */
const WAIT_AFTER_OUTAGE = 2n * NS_PER_S;

const TOO_LONG: TsaProblem = {
  failure: 'TSA_BAD_RESPONSE',
  detail: `more than ${MAX_ANCHOR_RESPONSE} bytes`,
};

/** @param units the detached body with the certificates of a device's units */
const isSignedByUnit = (stamp: Stamp, units: Uint8Array, verifier: SignatureVerifier): boolean =>
  (decodeUnits(units) ?? [])
    .flatMap((der) => readUnitCertificate(der) ?? [])
    .some(({ spki }) => isStampSignedBy(stamp, spki, verifier));

export class Anchoring {
  readonly #node: NodeContext;
  readonly #transport: TsaTransport;
  /** By URL, the monotonic time before which this node does not ask again. */
  readonly #pausedUntil = new Map<string, bigint>();
  /** By URL, since when the service has been due without a recorded attempt. */
  #dueSince = new Map<string, bigint>();
  readonly #overdue: CheckAlarm;
  #scanAt = 0n;
  #ableSince: bigint | null = null;
  #isStopped = false;

  constructor(node: NodeContext, transport: TsaTransport) {
    this.#node = node;
    this.#transport = transport;
    this.#overdue = new CheckAlarm('ANCHOR_OVERDUE', node.env.logger, 'warning');
  }

  advance(): void {
    const { env, components } = this.#node;
    const now = env.mono();
    if (this.#isStopped || now < this.#scanAt) return;
    this.#scanAt = now + NS_PER_S;
    const { caughtUp, catchUp } = components();
    // Without the units of its devices, this node could take the token of an audited TSA for that of an outside service.
    if (!caughtUp.isReached || !catchUp.hasBodies) return;
    const services = this.#namedServices();
    const reading = env.clockReading();
    // Without time nothing is known to be overdue, and nothing is known to be repaired.
    if (isServing(reading.state) || services.length === 0) this.#warnOfOverdue(services, reading.best);
    if (services.length === 0) return;
    const note = this.#checkpointIfInTurn(reading);
    if (note === null) return;
    for (const { url } of servicesToAsk(services, reading.best))
      if ((this.#pausedUntil.get(url) ?? now) <= now) this.#request(url, note);
  }

  stop(): void {
    this.#isStopped = true;
  }

  #namedServices(): readonly NamedService[] {
    const { stateMachine } = this.#node.components();
    return (stateMachine.policy().anchors ?? []).map((url) => ({
      url,
      pace: BigInt(this.#transport.profileFor?.(url)?.anchorHours ?? ANCHOR_PACES_H[0]) * HOUR,
      last: stateMachine.anchorServices().find((service) => service.url === url),
    }));
  }

  #warnOfOverdue(services: readonly NamedService[], now: bigint): void {
    const due = services.filter((service) => isDue(service, now));
    this.#dueSince = new Map(due.map(({ url }) => [url, this.#dueSince.get(url) ?? now]));
    const warnings = new Map<string, string>();
    for (const service of services) {
      const warning = overdueWarning(service, now, this.#dueSince.get(service.url) ?? null);
      if (warning !== null) warnings.set(service.url, warning);
    }
    this.#node.options.observer?.anchorsOverdue?.(warnings.size);
    this.#overdue.updateAll(warnings);
  }

  #checkpointIfInTurn({ mono, best, state }: ClockReading): Uint8Array | null {
    const { options, clusterTime, condition, components } = this.#node;
    const { stateMachine, raft, publication } = components();
    const isAble = isServing(state) && raft.status().leader !== null && !condition.has('NOT_PUBLISHED');
    this.#ableSince = isAble ? (this.#ableSince ?? mono) : null;
    if (this.#ableSince === null || mono - this.#ableSince < WAIT_AFTER_OUTAGE) return null;
    const serving = clusterTime.serving(mono);
    const nodes = stateMachine
      .membership()
      .current.members.filter(
        ({ id, kind }) => kind === 'full' && (id === options.node || serving.includes(id)),
      )
      .map(({ id }) => id)
      .sort();
    const isInTurn = nodes[Number(best / TURN) % nodes.length] === options.node;
    const newest = publication.newest();
    if (!isInTurn || newest === null || !this.#staysRecent(newest.size, best, serving)) return null;
    const finalRoot = stateMachine.closing() === null ? -1 : (stateMachine.doubts().lastRoot?.leaf ?? -1);
    return newest.size > finalRoot ? newest.note : null;
  }

  /**
   * Whether apply will accept a checkpoint of this size; otherwise its token would be wasted. When cluster time jumps, as after an outage,
   * a recent checkpoint must cover every earlier record. Records keep the old time until the leader's clock and a second clock serve.
   */
  #staysRecent(size: number, now: bigint, servingPeers: readonly string[]): boolean {
    const { stateMachine, replica, ledger, raft } = this.#node.components();
    if (now - replica.appliedTime < MAX_CLUSTER_TIME_AGE)
      return size >= stateMachine.smallestRecentCheckpoint();
    const clocks = [this.#node.options.node, ...servingPeers];
    const isAlone = stateMachine.membership().current.members.length === 1;
    const jumpsWithNextEntry = clocks.includes(raft.status().leader ?? '') && (clocks.length > 1 || isAlone);
    return jumpsWithNextEntry && size >= ledger.size;
  }

  #request(service: string, checkpoint: Uint8Array): void {
    this.#pausedUntil.set(service, this.#node.env.mono() + MIN_PAUSE);
    const version = this.#node.components().stateMachine.stateMachineVersion();
    const { hash, policy } = requestProfile(this.#transport, service, version);
    this.#transport.connect(service, TIMEOUT, (connection) => {
      if ('failure' in connection) this.#propose(service, checkpoint, connection);
      else if (this.#isStopped) connection.close();
      else
        connection.exchange(
          encodeTimeStampRequest({ ...anchorRequest(checkpoint, hash), policy }),
          (answer) => {
            connection.close();
            const isTooLong = answer instanceof Uint8Array && answer.length > MAX_ANCHOR_RESPONSE;
            this.#propose(service, checkpoint, isTooLong ? TOO_LONG : answer);
          },
        );
    });
  }

  #propose(service: string, checkpoint: Uint8Array, answer: Uint8Array | TsaProblem): void {
    if (this.#isStopped) return;
    const { nodeCommands } = this.#node.components();
    const done = (result: CommandResult): void => {
      if (result.status === 'accepted') return;
      const reason = result.status === 'refused' ? result.reason : result.status;
      this.#log(
        service,
        `the answer of ${service} did not reach the log (${reason}); the cause is in this cluster, not in that service`,
      );
    };
    if (answer instanceof Uint8Array) {
      const read = readTimeStampResponse(answer);
      if (read?.status === 'rejected') this.#logProblem(service, rejectionProblem(read.reasons));
      this.#isAuditedHere(answer, (isAudited) => {
        const outcome = isAudited ? ({ failure: 'AUDITED_HERE' } as const) : { response: answer };
        if (this.#isStopped) return;
        if (isAudited !== null) nodeCommands.anchor({ service, checkpoint, ...outcome }, done);
        else
          this.#log(
            service,
            `the token of ${service} cannot be compared with the audited units, because the ledger is damaged`,
          );
      });
      return;
    }
    nodeCommands.anchor({ service, checkpoint, failure: answer.failure }, done);
    this.#logProblem(service, answer);
  }

  #logProblem(service: string, { failure, cause, detail }: TsaProblem): void {
    const why = safeText((cause ?? detail).slice(0, 500));
    this.#log(service, `${service} gave no time-stamp for the checkpoint (${failure}): ${why}`);
  }

  #log(service: string, message: string): void {
    this.#node.env.logger.notify({ severity: 'warning', code: 'ANCHOR_FAILED', about: service, message });
  }

  /**
   * The units of a device that runs the SDK or the agent are in a detached body, which only the node can read.
   * @param done gets null if a damaged body leaves the answer open
   */
  #isAuditedHere(response: Uint8Array, done: (isAudited: boolean | null) => void): void {
    const { env, components } = this.#node;
    const read = readTimeStampResponse(response);
    const stamp = read?.status === 'granted' ? readStamp(read.token) : null;
    const lists = components()
      .stateMachine.devices()
      .flatMap(({ standing: history }) => history?.units ?? []);
    let left = lists.length;
    let isAudited = false;
    let isDamaged = false;
    if (stamp === null || left === 0) {
      done(false);
      return;
    }
    for (const hash of lists)
      env.storage.ledger.readBody(hash, (error, body) => {
        isDamaged ||= error !== null;
        isAudited ||= body != null && isSignedByUnit(stamp, body.bytes, env.verifier);
        if (--left === 0) done(isDamaged && !isAudited ? null : isAudited);
      });
  }
}
