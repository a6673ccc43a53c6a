/**
 * Reports faulty tokens and unregistered units to the TAA. The class compares what the TSA's program has stated with what the node says is
 * on record, and sends the difference until there is none. So a lost message, a change of node or a cluster that is not upgraded yet only
 * delays a report.
 */

import { saltedHash } from '#base/salted-hash.js';
import { HOUR, MINUTE, NS_PER_S, clamp, type MonoNs, type TaiNs } from '#base/time/types.js';
import { MAX_ANNOUNCED_UNITS, encodeDeviceReport } from '#evidence/device-reports.js';
import type { DeviceReport, SignerProblem, TokenFault, WrongTokens } from '#evidence/device-reports.js';
import { includesUnit, encodeUnits, type Units } from '#evidence/moment/units.js';
import type { DeviceStateMessage } from '#platform/wire/messages.js';
import type { Effects } from './effects.js';
import type { ClientPorts } from './events.js';
import type { LiveSession, NodeLink } from './link/node-link.js';

const RETRY = 5n * NS_PER_S;
const EMPTY: Uint8Array = new Uint8Array(0);

type Send = (report: DeviceReport, salt?: Uint8Array, body?: Uint8Array) => void;

export class DeviceReports {
  readonly #cluster: string;
  readonly #ports: Pick<ClientPorts, 'random' | 'sign'>;
  readonly #link: Pick<NodeLink, 'send'>;
  readonly #effects: Effects;
  /** `link` is the session that sent it. The node of another one may not take reports yet, and would end the session at one. */
  #recorded: (DeviceStateMessage & { readonly link: number }) | null = null;
  /** Null until the program has stated its units: the report of an earlier run stands. */
  #units: { readonly certificates: Units; readonly signerProblem: SignerProblem | null } | null = null;
  /** Oldest first. */
  #faults: readonly TokenFault[] = [];
  #suspected: TokenFault | null = null;
  #wrongTokens: WrongTokens | null = null;
  #sentAt: MonoNs | null = null;

  constructor(
    cluster: string,
    ports: Pick<ClientPorts, 'random' | 'sign'>,
    link: Pick<NodeLink, 'send'>,
    effects: Effects,
  ) {
    this.#cluster = cluster;
    this.#ports = ports;
    this.#link = link;
    this.#effects = effects;
  }

  announce(certificates: Units, signerProblem: SignerProblem | null): void {
    this.#units = { certificates, signerProblem };
  }

  addFault(fault: TokenFault): void {
    const isKnown = ({ at, from, until }: TokenFault): boolean =>
      at === fault.at && from === fault.from && until === fault.until;
    if (this.#faults.some(isKnown)) return;
    const others = this.#faults.filter(({ at }) => at !== fault.at);
    this.#setFaults([...others, fault].sort((a, b) => Number(a.at - b.at)));
  }

  /** A fault that the client has found itself. */
  addOwnFault(fault: TokenFault): void {
    this.addFault(this.#dated(fault));
  }

  /** A fault that is stored but not sent, so that only a later run reports it. Null withdraws it. */
  setSuspected(fault: TokenFault | null): void {
    if (fault === this.#suspected) return;
    this.#suspected = fault;
    this.#setFaults(this.#faults);
  }

  /** Dates a fault after the last one on record, which a false time may have put a minute ahead. */
  #dated(fault: TokenFault): TokenFault {
    const last = this.#recorded?.lastFault ?? 0n;
    return { ...fault, at: clamp(last + 1n, fault.at, fault.at + MINUTE) };
  }

  #setFaults(faults: readonly TokenFault[]): void {
    this.#faults = faults;
    const suspected = this.#suspected === null ? [] : [this.#dated(this.#suspected)];
    this.#effects.add({ kind: 'storeFaults', faults: [...faults, ...suspected] });
  }

  recorded({ id: link }: LiveSession, state: DeviceStateMessage): void {
    this.#recorded = { ...state, link };
    this.#sentAt = null;
  }

  /** Whether the TSA has units, and all of them record their tokens. False until a node has told. */
  get recordsAllTokens(): boolean {
    const { registered = [], tokenLog } = this.#recorded ?? {};
    return registered.length > 0 && registered.every((der) => includesUnit(tokenLog?.units ?? [], der));
  }

  setWrongTokens(report: WrongTokens): void {
    this.#wrongTokens = report;
  }

  send(device: string, report: DeviceReport, salt = EMPTY, body = EMPTY): void {
    const statement = encodeDeviceReport(this.#cluster, device, report);
    this.#link.send({ kind: 'deviceReport', statement, signature: this.#ports.sign(statement), salt, body });
  }

  /** @param time the earliest that it can be now */
  sendIfDue({ id, device }: LiveSession, time: TaiNs, now: MonoNs): void {
    const recorded = this.#recorded;
    if (recorded?.link !== id || !recorded.takesReports) return;
    if (this.#sentAt !== null && now - this.#sentAt < RETRY) return;
    const send: Send = (...report) => {
      this.send(device, ...report);
      this.#sentAt = now;
    };
    this.#sendFaults(recorded, send);
    this.#sendUnits(recorded, time, send);
  }

  #sendFaults(
    { lastFault, takesWrongTokens = false, takesWrongClock = false, lastWrongTokens }: DeviceStateMessage,
    send: Send,
  ): void {
    const waiting = this.#faults.filter(({ at }) => at > lastFault);
    if (waiting.length < this.#faults.length) this.#setFaults(waiting);
    const [fault] = waiting;
    const wrong = this.#wrongTokens;
    if (fault !== undefined)
      send({ report: 'tokenFault', ...(takesWrongTokens ? fault : cutToAnHourAhead(fault)) });
    if (takesWrongTokens && wrong !== null && wrong.at > (lastWrongTokens ?? 0n))
      // The field `clock` needs a later state machine version than the report itself.
      send({ report: 'wrongTokens', ...wrong, ...(!takesWrongClock && { clock: undefined }) });
  }

  #sendUnits(recorded: DeviceStateMessage, time: TaiNs, send: Send): void {
    if (this.#units === null) return;
    const signerProblem = this.#units.signerProblem ?? undefined;
    const announced = this.#units.certificates
      .filter((der, i, all) => !includesUnit([...recorded.registered, ...all.slice(0, i)], der))
      .slice(0, MAX_ANNOUNCED_UNITS);
    const isOnRecord =
      announced.length === recorded.announced.length &&
      announced.every((der) => includesUnit(recorded.announced, der));
    if (isOnRecord && (signerProblem ?? '') === recorded.signerProblem) return;
    const report = { report: 'unitReport', at: time, signerProblem } as const;
    if (announced.length === 0) send(report);
    else {
      const salt = this.#ports.random(16);
      const body = encodeUnits(announced);
      send({ ...report, details: saltedHash(salt, body) }, salt, body);
    }
  }
}

/** A cluster of state machine version 8 refuses a later period, which would hold up all faults after it. */
const cutToAnHourAhead = (fault: TokenFault): TokenFault => ({
  ...fault,
  from: clamp(fault.from, 0n, fault.at + HOUR),
  until: clamp(fault.until, 0n, fault.at + HOUR),
});
