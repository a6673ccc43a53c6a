/**
 * Tells the operator that a CA has revoked a time-stamping unit. A forger with a unit's stolen key would not attach the CRL to forged
 * documents, so the holders of documents learn of the theft only once the TAA has recorded it. The monitor submits no order: people decide
 * whether a key was stolen.
 */

import { equalBytes, hexOf } from '#base/bytes.js';
import { posixLabel, type PosixSeconds } from '#base/calendar.js';
import { sha256 } from '#base/crypto.js';
import { messageOf } from '#base/thrown.js';
import { DAY_S } from '#base/time/types.js';
import { parseIdentity } from '#evidence/identity.js';
import { isCompromise, type Revocation } from '#evidence/validity/status.js';
import type { EnvironmentVariables } from '#platform/wire/http/proxy.js';
import { retirementsIn } from '#state-machine/subscribers/retirement.js';
import { calledOff } from '../../core/health/check-alarm.js';
import type { NodeCore } from '../../core/node.js';
import type { RevocationConfig } from '../config/revocation.js';
import type { FindingBoard } from '../findings/board.js';
import { BEHIND } from '../monitors/service.js';
import { CrlReader, type CrlAnswer } from './crl-reader.js';
import { CrlResources } from './crl-resources.js';
import { UnitLists, type UnitSource, type WatchedUnit } from './unit-lists.js';

const PERIOD_MS = 30_000;
const READ_EVERY_S = 3_600;
const UNREAD_DAYS = 7;

const REVOKED = 'UNIT_REVOKED';
const DISMISSED = 'UNIT_REVOCATION_DISMISSED';
const UNVERIFIED = 'UNIT_REVOCATION_UNVERIFIED';
const UNREAD = 'UNIT_CRL_UNREAD';

/** A finding keeps this as its data, so that it still ends rightly after a restart. */
type Kind = 'theft' | 'hold' | 'other';

const kindOf = (revocation: Revocation): Kind => {
  if (isCompromise(revocation)) return 'theft';
  return revocation.reason === 'certificateHold' ? 'hold' : 'other';
};

export interface RevocationMonitorOptions extends UnitSource {
  readonly config: RevocationConfig;
  readonly node: Pick<NodeCore, 'stateMachine' | 'impairments'>;
  readonly findings: FindingBoard;
  readonly now?: () => PosixSeconds;
  /** The environment that may name a proxy. Default: that of the process. */
  readonly variables?: EnvironmentVariables;
}

/** Of the units that name the same addresses. */
interface Schedule {
  readonly reader: CrlReader;
  askedAt: PosixSeconds;
  /** The ids of their certificates. */
  askedAbout: Set<string>;
  isReading: boolean;
}

export class RevocationMonitor {
  readonly #options: RevocationMonitorOptions;
  readonly #now: () => PosixSeconds;
  readonly #lists: UnitLists;
  readonly #timer = setInterval(() => void this.check(), PERIOD_MS);
  readonly #resources: CrlResources;
  /** By the addresses. */
  readonly #schedules = new Map<string, Schedule>();
  /** By `nameOf` each unit, like the findings. */
  readonly #failingSince = new Map<string, PosixSeconds>();
  /** The findings as they stood before any dismissal. */
  readonly #raised = new Map<string, string>();
  #isReadingLog = false;

  constructor(options: RevocationMonitorOptions) {
    this.#options = options;
    this.#now = options.now ?? (() => Math.floor(Date.now() / 1000));
    this.#lists = new UnitLists(options);
    this.#resources = new CrlResources(options.config, options.variables ?? process.env);
    for (const { about, data } of options.findings.active(REVOKED)) this.#raised.set(about, data[0] ?? '');
    options.findings.onDismissed((code) => {
      if (code === REVOKED) this.#noteDismissals();
    });
  }

  /** Resolves when the readings that it has begun are over. Never rejects. */
  async check(): Promise<void> {
    const { config, node } = this.#options;
    if (!config.check) this.#endFindings(new Map());
    // A node that only cannot serve goes on, because it may be the leader, which alone mails a revocation.
    const isBehind = node.impairments().some((reason) => BEHIND.includes(reason));
    if (!config.check || isBehind || this.#isReadingLog) return;
    this.#isReadingLog = true;
    // An index that cannot answer has a finding of its own, and the next check asks again.
    const isRead = await this.#lists.readNewRecords().then(
      () => true,
      () => false,
    );
    this.#isReadingLog = false;
    if (isRead) await this.#checkUnits();
  }

  /** Reads every CRL anew, for SIGHUP. Never rejects. */
  checkAll(): Promise<void> {
    for (const schedule of this.#schedules.values()) {
      schedule.reader.forget();
      schedule.askedAbout.clear();
    }
    return this.check();
  }

  close(): void {
    clearInterval(this.#timer);
    this.#resources.close();
  }

  async #checkUnits(): Promise<void> {
    if (this.#resources.isClosed) return;
    const units = [...this.#lists.units.values()];
    this.#endFindings(new Map(units.map((unit) => [nameOf(unit), unit])));
    // The latest units come first, because they are in service.
    const watched = units.filter((unit) => this.#isWatched(unit)).reverse();
    const groups = Map.groupBy(watched, ({ addresses }) => JSON.stringify(addresses));
    await Promise.all([...groups].map(([key, group]) => this.#readIfDue(key, group)));
  }

  /** @param units they name the same addresses */
  async #readIfDue(key: string, units: readonly WatchedUnit[]): Promise<void> {
    const schedule = this.#schedules.getOrInsertComputed(key, () => ({
      reader: new CrlReader((units[0] as WatchedUnit).addresses, this.#resources),
      askedAt: 0,
      askedAbout: new Set(),
      isReading: false,
    }));
    const now = this.#now();
    const ids = units.map(({ certificate }) => certificate.id);
    // The system's clock may have been set back.
    const isDue =
      Math.abs(now - schedule.askedAt) >= READ_EVERY_S || ids.some((id) => !schedule.askedAbout.has(id));
    if (!isDue || schedule.isReading) return;
    schedule.askedAt = now;
    schedule.askedAbout = new Set(ids);
    schedule.isReading = true;
    const take = (unit: WatchedUnit, answer: CrlAnswer): void => this.#take(unit, answer, now);
    try {
      await this.#resources.inTurnOf(units, () => schedule.reader.read(units, now, take));
    } catch (error) {
      for (const unit of units) take(unit, { is: 'unknown', why: messageOf(error) });
    }
    schedule.isReading = false;
  }

  #take(unit: WatchedUnit, answer: CrlAnswer, now: PosixSeconds): void {
    if (this.#resources.isClosed) return;
    const about = nameOf(unit);
    if (answer.is === 'withoutIssuer' && answer.claim !== null)
      this.#raiseUnverified(unit, answer.claim, answer.why);
    if ('why' in answer) {
      // Waiting helps only if the CA's certificate may still arrive from an address.
      const isHopeless = answer.is === 'withoutIssuer' && unit.addresses.issuers.length === 0;
      if (isHopeless) this.#noteUnread(unit, `cannot be verified: ${answer.why}`);
      else if (now - this.#failingSince.getOrInsert(about, now) >= UNREAD_DAYS * DAY_S)
        this.#noteUnread(unit, `has not been read for ${UNREAD_DAYS} days or more: ${answer.why}`);
      return;
    }
    this.#failingSince.delete(about);
    this.#end(UNREAD, about);
    this.#end(UNVERIFIED, about);
    if (answer.is === 'revoked') this.#raise(unit, answer.revocation);
    // Only a hold can end. Any other clean CRL is an old one, which a thief may have put in the way.
    else
      for (const code of [REVOKED, DISMISSED])
        if (this.#kindOf(code, about) === 'hold') this.#end(code, about);
  }

  #noteUnread(unit: WatchedUnit, what: string): void {
    const about = nameOf(unit);
    const message = `the CRL of ${this.#describe(unit)} ${what}`;
    if (this.#openFinding(UNREAD, about)?.message !== message)
      this.#options.findings.notify({ severity: 'warning', code: 'UNIT_CRL_UNREAD', about, message });
  }

  /**
   * Whoever can answer at the CRL's address can forge such a list. The report of a theft is for ever, so this
   * finding offers no command for it.
   */
  #raiseUnverified(unit: WatchedUnit, claim: Revocation, why: string): void {
    const about = nameOf(unit);
    const kind = kindOf(claim);
    if (!this.#isNews(unit, kind)) return;
    const message = `NOT VERIFIED: a list at the address of its CRL says that ${this.#describe(unit)} is revoked ${termsOf(claim)}. The list may be forged, so ask the subscriber or the CA at once. The node cannot verify the list: ${why}`;
    if (this.#openFinding(UNVERIFIED, about)?.message === message) return;
    this.#options.findings.notify({
      severity: 'alarm',
      code: 'UNIT_REVOCATION_UNVERIFIED',
      about,
      message,
      data: [kind],
    });
  }

  #raise(unit: WatchedUnit, revocation: Revocation): void {
    const about = nameOf(unit);
    const kind = kindOf(revocation);
    if (!this.#isNews(unit, kind)) return;
    this.#end(DISMISSED, about);
    this.#raised.set(about, kind);
    const message = `the CA has revoked ${this.#describe(unit)} ${termsOf(revocation)}. ${remedyFor(unit, kind)}`;
    this.#options.findings.notify({ severity: 'alarm', code: 'UNIT_REVOKED', about, message, data: [kind] });
  }

  /** Whether such a revocation needs action, and no verified CRL has told as much already. */
  #isNews(unit: WatchedUnit, kind: Kind): boolean {
    const known = this.#kindOf(REVOKED, nameOf(unit)) ?? this.#kindOf(DISMISSED, nameOf(unit));
    return known !== kind && known !== 'theft' && this.#needsAction(unit, kind);
  }

  #describe(unit: WatchedUnit): string {
    const identity = this.#options.node.stateMachine.device(unit.device)?.identity;
    const tsa = identity === undefined ? unit.device : `${parseIdentity(identity).name} (${unit.device})`;
    return `the unit ${nameOf(unit)} of ${tsa}`;
  }

  /** A theft needs its report, even after the certificate's end. A TSA that has replaced its unit has dealt with any other revocation. */
  #needsAction(unit: WatchedUnit, kind: string | undefined): boolean {
    return kind === 'theft' ? !this.#isReported(unit) : this.#isWatched(unit) && this.#isRegistered(unit);
  }

  #endFindings(units: ReadonlyMap<string, WatchedUnit>): void {
    for (const code of [REVOKED, UNVERIFIED, DISMISSED, UNREAD])
      for (const { about, data } of this.#options.findings.active(code)) {
        const unit = units.get(about);
        const isAlarm = code === REVOKED || code === UNVERIFIED;
        const stands =
          unit !== undefined && (isAlarm ? this.#needsAction(unit, data[0]) : this.#isWatched(unit));
        if (!stands) this.#end(code, about);
      }
  }

  /** The note keeps the next CRL from raising the same finding again. */
  #noteDismissals(): void {
    for (const [about, kind] of this.#raised) {
      const message = `the revocation of the unit ${about} was dismissed, and is not reported again`;
      this.#options.findings.notify({
        severity: 'warning',
        code: 'UNIT_REVOCATION_DISMISSED',
        about,
        message,
        data: [kind],
      });
    }
    this.#raised.clear();
  }

  #isWatched(unit: WatchedUnit): boolean {
    return this.#now() <= unit.certificate.notAfter && !this.#isReported(unit);
  }

  #isReported({ certificate }: WatchedUnit): boolean {
    return this.#options.node.stateMachine.isKeyRetired(certificate.spki);
  }

  #isRegistered({ certificate }: WatchedUnit): boolean {
    const { stateMachine } = this.#options.node;
    const retirementOf = retirementsIn(stateMachine.interruptions());
    const ownKey = sha256(certificate.spki);
    return stateMachine
      .devices()
      .filter((device) => !retirementOf(device).retired)
      .flatMap(({ units }) => units?.certificates ?? [])
      .some(({ key, serial }) => serial === certificate.serial && equalBytes(key, ownKey));
  }

  #openFinding(code: string, about: string) {
    return this.#options.findings.active(code).find((finding) => finding.about === about);
  }

  #kindOf(code: string, about: string): string | undefined {
    return this.#openFinding(code, about)?.data[0];
  }

  #end(code: string, about: string): void {
    if (code === REVOKED) this.#raised.delete(about);
    if (this.#openFinding(code, about) !== undefined) this.#options.findings.notify(calledOff(code, about));
  }
}

/** The beginning of the certificate's SHA-256, by which `taactl` takes a unit. */
const nameOf = ({ certificate }: WatchedUnit): string => hexOf(sha256(certificate.der)).slice(0, 16);

const termsOf = ({ at, reason }: Revocation): string =>
  `as of ${posixLabel(at)} (${reason ?? 'no reason given'})`;

function remedyFor(unit: WatchedUnit, kind: Kind): string {
  const { device } = unit;
  const name = nameOf(unit);
  return kind === 'theft'
    ? `See taactl client show ${device}, and ask the subscriber at once. Unless a theft is ruled out, run taactl key compromise ${name} --reason TEXT`
    : `See taactl client show ${device}, and ask the subscriber at once for its next unit. Once the subscriber uses it, run taactl client remove-unit ${device} ${name}`;
}
