/**
 * Generates a month (November) of one subscriber's TSAs, on which `npm run compare` compares monthly reports. The events are those of
 * ordinary years: pairs of hosts of which one is idle, changed keys, removed and stolen units, spare and replacement TSAs, stops, drills
 * and outages. Events begin in October, because a report treats an event of the previous month differently from one of its own month.
 */

import { concat } from '#base/bytes.js';
import { sha256 } from '#base/crypto.js';
import { encodeUnits } from '#evidence/moment/units.js';
import { generateKey, softwareSigner } from '#platform/pki/signer.js';
import type { Order } from '#state-machine/orders/index.js';
import { unitCertificate } from '../evidence/token-maker.js';
import { Calendar } from '../reporting/reports/calendar.js';
import { closing, drillOrders, incident, unitStolen } from '../reporting/reports/concern-stories.js';
import { at } from '../reporting/reports/month-log.js';
import { Prng } from '../simulation/prng.js';
import { keyOf } from '../state-machine/cluster.js';

export const MONTH = '2026-11';
const BORN = '2026-10-27';
const MONTH_END_MS = Date.parse('2026-12-01');
const HOUR_MS = 3_600_000;
/** Events lie between the audits of the calendar, which take place every six hours. */
const FIRST_EVENT_MS = Date.parse('2026-10-28T01:00:00Z');
/** A termination needs long notice. */
const END_OF_SERVICE = '2027-03-15';

/** What the generator did to a TSA, as of the month's end. An oracle can rely on these facts, because no product code derives them. */
export interface TsaFacts {
  readonly name: string;
  readonly device: string;
  readonly keys: Map<string, 'usable' | 'suspended' | 'revoked'>;
  isAudited: boolean;
  isStopped: boolean;
  /** It was the device of a stop drill, which cost less than a minute. */
  wasDrilled: boolean;
  /** Its termination is ordered, and its keys are suspended, as `taactl client retire --now` does. */
  isRetired: boolean;
  /** A suspension took its last usable key. */
  lostLastKey: boolean;
  /** When a key was last suspended, as a UTC label. */
  lastSuspension: string | null;
  lastPass: string | null;
}

/** Whether the TSA has a suspended key, and has passed no audit since the last suspension. A retired TSA needs no key. */
export const awaitsSuspendedKey = ({ keys, isRetired, lastSuspension, lastPass }: TsaFacts): boolean =>
  !isRetired && [...keys.values()].includes('suspended') && (lastPass ?? '') < (lastSuspension ?? '');

/** Whether some TSAs are owed service, and each of them was never audited or has no usable key. */
export function hasNoReadyTsa({ tsas }: MonthFacts): boolean {
  const owed = tsas.filter(({ isRetired }) => !isRetired);
  return (
    owed.length > 0 &&
    owed.every(({ isAudited, keys }) => !isAudited || ![...keys.values()].includes('usable'))
  );
}

export interface MonthFacts {
  /** In the order of their registration. */
  readonly tsas: readonly TsaFacts[];
  /** What the second TSA is. */
  readonly setUp: SetUp;
  readonly events: readonly MonthEvent[];
  readonly story: readonly string[];
}

export interface MonthEvent {
  readonly kind: EventKind;
  /** When the event began, as a UTC label. */
  readonly began: string;
}

interface Unit {
  readonly certificate: Uint8Array;
  readonly spki: Uint8Array;
}

interface Tsa extends TsaFacts {
  /** The key with which it asks for audits. */
  key: string;
  unit: Unit;
}

function newUnit(): Unit {
  const key = generateKey('ecdsa-p256');
  return { certificate: unitCertificate(key), spki: softwareSigner(key).spki };
}

class Month extends Calendar {
  readonly prng: Prng;
  readonly tsas: Tsa[] = [];
  readonly story: string[] = [];
  #nowMs = Date.parse(BORN) + HOUR_MS;
  #keys = 0;

  constructor(seed: number) {
    super(BORN);
    this.prng = new Prng(seed);
  }

  get now(): string {
    return new Date(this.#nowMs).toISOString();
  }

  get isOver(): boolean {
    return this.#nowMs >= MONTH_END_MS;
  }

  override audit(...audit: Parameters<Calendar['audit']>): void {
    super.audit(...audit);
    const [device, , label, offsetMs = 0n] = audit;
    const tsa = this.tsas.find((one) => one.device === device);
    if (tsa === undefined || Date.parse(label) >= MONTH_END_MS) return;
    tsa.isAudited = true;
    if (offsetMs === 0n) tsa.lastPass = label;
  }

  /** @returns false if the month has ended meanwhile. The event then stays unfinished */
  wait(hours: number): boolean {
    this.#nowMs = Math.max(this.#nowMs, FIRST_EVENT_MS) + hours * HOUR_MS;
    return !this.isOver;
  }

  /** Takes a second, so that the next step comes later. @returns the time of the step */
  step(happened: string): string {
    const label = this.until(this.now);
    this.story.push(`${label.slice(5, 16)} ${happened}`);
    this.#nowMs += 2_000;
    return label;
  }

  give(happened: string, order: Order): number {
    return this.order(this.step(happened), order);
  }

  add(name: string, unit = newUnit()): Tsa {
    const device = this.register(name, this.step(`${name} is registered`));
    const keys = new Map([[name, 'usable' as const]]);
    const never = {
      isAudited: false,
      wasDrilled: false,
      lostLastKey: false,
      lastSuspension: null,
      lastPass: null,
    };
    const tsa: Tsa = { name, device, key: name, keys, unit, isStopped: false, isRetired: false, ...never };
    this.tsas.push(tsa);
    this.setUnit(tsa, unit);
    return tsa;
  }

  setUnit(tsa: Tsa, unit: Unit): void {
    const { device } = tsa;
    const body = encodeUnits([unit.certificate]);
    const bodySalt = this.prng.bytes(16);
    const details = sha256(concat([bodySalt, body]));
    const replaces = this.cluster.stateMachine.device(device)?.standing?.units ?? null;
    const step = this.cluster.order(
      'ada',
      { command: 'registerUnits', device, replaces, details },
      { body, bodySalt },
    );
    if (!step.accepted) throw new Error(`the unit of ${tsa.name} was refused: ${step.reason}`);
    tsa.unit = unit;
  }

  switchOn(tsa: Tsa, key = tsa.key): void {
    tsa.key = key;
    this.start(tsa.device, key, this.step(`${tsa.name} starts with the key ${key}`));
  }

  switchOff(tsa: Tsa): void {
    this.step(`${tsa.name} asks for no more audits`);
    this.running.delete(tsa.device);
  }

  addKey(tsa: Tsa): string {
    this.#keys += 1;
    const key = `${tsa.name}-${this.#keys}`;
    this.#keyOrder(tsa, key, 'addCredential');
    tsa.keys.set(key, 'usable');
    return key;
  }

  endKey(tsa: Tsa, key: string, how: 'suspended' | 'revoked'): void {
    if (how === 'suspended') tsa.lastSuspension = this.now;
    this.#keyOrder(tsa, key, how === 'suspended' ? 'suspendCredential' : 'revokeCredential');
    tsa.keys.set(key, how);
    if (how === 'suspended' && ![...tsa.keys.values()].includes('usable')) tsa.lostLastKey = true;
    if (key === tsa.key) this.running.delete(tsa.device);
  }

  restoreKey(tsa: Tsa): void {
    this.#keyOrder(tsa, tsa.key, 'restoreCredential');
    tsa.keys.set(tsa.key, 'usable');
  }

  #keyOrder(
    { name, device }: Tsa,
    key: string,
    command: 'addCredential' | 'suspendCredential' | 'restoreCredential' | 'revokeCredential',
  ): void {
    this.give(`${command} ${key} of ${name}`, { command, device, spki: keyOf(key), reason: 'as agreed' });
  }

  /** Whether the second half of an event follows within the month, after some time. People sometimes leave work unfinished. */
  goesOn(): boolean {
    return this.prng.chance(0.7) && this.wait(this.prng.pick([0.05, 6, 24, 72, 480]));
  }
}

/** @param tsa is running */
type Event = (month: Month, tsa: Tsa) => void;

const EVERYBODY = { of: 'all', name: '' } as const;

const events = {
  changeKey: (month, tsa) => {
    const old = tsa.key;
    month.switchOn(tsa, month.addKey(tsa));
    if (month.goesOn()) month.endKey(tsa, old, 'suspended');
  },
  suspendKeyBeforeChange: (month, tsa) => {
    const key = month.addKey(tsa);
    month.endKey(tsa, tsa.key, 'suspended');
    if (month.goesOn()) month.switchOn(tsa, key);
  },
  suspendKey: (month, tsa) => {
    month.endKey(tsa, tsa.key, 'suspended');
    if (!month.goesOn()) return;
    month.restoreKey(tsa);
    month.switchOn(tsa);
  },
  revokeKey: (month, tsa) => {
    month.endKey(tsa, tsa.key, 'revoked');
    if (month.goesOn()) month.switchOn(tsa, month.addKey(tsa));
  },
  replaceUnit: (month, tsa) => {
    month.step(`the unit of ${tsa.name} is replaced and removed`);
    month.setUnit(tsa, newUnit());
  },
  stealUnit: (month, tsa) => {
    const { unit } = tsa;
    const holders = month.tsas.filter((one) => one.unit === unit);
    const uses = { units: holders.map(({ device }) => device).sort(), node: null, retired: null };
    const order = { ...unitStolen(tsa.device, null), spki: unit.spki, uses };
    month.give(`the unit of ${tsa.name} is reported as stolen`, order);
    const next = newUnit();
    for (const holder of holders.filter(({ isRetired }) => !isRetired)) month.setUnit(holder, next);
  },
  addSpare: (month) => {
    const spare = month.add(`spare-${month.tsas.length}`);
    if (month.prng.chance(0.4) && month.goesOn()) month.switchOn(spare);
  },
  retire: (month, tsa) => {
    const successor = month.prng.chance(0.7) ? month.add(`successor-${month.tsas.length}`) : null;
    const scope = { of: 'device', name: tsa.device } as const;
    const from = at(END_OF_SERVICE);
    month.give(`${tsa.name} is retired`, { command: 'terminateService', scope, from, reason: 'replaced' });
    for (const [key, state] of tsa.keys) if (state === 'usable') month.endKey(tsa, key, 'suspended');
    tsa.isRetired = true;
    if (successor !== null && month.goesOn()) month.switchOn(successor);
  },
  switchOff: (month, tsa) => {
    month.switchOff(tsa);
    if (month.goesOn()) month.switchOn(tsa);
  },
  failAudit: (month, tsa) => {
    month.audit(tsa.device, tsa.key, month.step(`${tsa.name} fails an audit`), 2_000n);
    month.switchOn(tsa);
  },
  stop: (month, tsa) => {
    const { name, device } = tsa;
    month.give(`${name} is stopped`, { command: 'stopClient', device, reason: 'a suspicion' });
    month.running.delete(device);
    tsa.isStopped = true;
    if (!month.goesOn()) return;
    month.give(`${name} is released`, { command: 'releaseClient', device, reason: 'over' });
    tsa.isStopped = false;
    month.switchOn(tsa);
  },
  stopDrill: (month, tsa) => {
    const orders = drillOrders(tsa.device);
    month.give(`a stop drill with ${tsa.name} begins`, orders.open);
    month.give('the drill stops it', orders.stop);
    month.give('the drill releases it', orders.release);
    month.give('the drill closes the incident', closing(month));
    month.switchOn(tsa);
    const service = month.give('the drill suspends its service', orders.emergency);
    month.give('the drill resumes its service', orders.resume(service));
    month.give('the drill closes the incident', closing(month));
    month.switchOn(tsa);
    tsa.wasDrilled = true;
  },
  emergency: (month) => {
    const order = { command: 'suspendService', scope: EVERYBODY, from: null, until: null } as const;
    const service = month.give('the service is suspended', { ...order, reason: 'a fire alarm' });
    month.wait(0.2);
    month.give('the service is resumed', { command: 'resumeService', service, reason: 'over' });
  },
  outage: (month) => {
    month.step('the TAA fails');
    month.wait(month.prng.pick([6, 18]));
    month.offUntil(month.now);
  },
  incident: (month) => {
    month.give('an incident is recorded', incident({ subscribers: ['s-1'] }));
    if (month.goesOn()) month.give('the incident is closed', closing(month));
  },
} as const satisfies Readonly<Record<string, Event>>;

export type EventKind = keyof typeof events;
export const eventKinds = Object.keys(events) as readonly EventKind[];

export const setUps = [
  'none',
  'standby with a new key',
  'own unit',
  'pair',
  'idle standby',
  'tried standby',
] as const;
export type SetUp = (typeof setUps)[number];

/** @returns a log that has run past the end of `MONTH` */
export function generateMonth(seed: number): { readonly log: Calendar; readonly facts: MonthFacts } {
  const month = new Month(seed);
  return { log: month, facts: live(month) };
}

/** Records only the events. The daily work between the events takes nearly all the time, and decides no draw. */
class MonthWithoutRoutine extends Month {
  override until(label: string): string {
    return label;
  }
}

/** The set-up, and the kinds of event that begin within `MONTH`. An event of October may leave no trace in the report. */
export function outlineOfMonth(seed: number): readonly (SetUp | EventKind)[] {
  const facts = live(new MonthWithoutRoutine(seed));
  const inMonth = facts.events.filter(({ began }) => began >= MONTH);
  return [facts.setUp, ...inMonth.map(({ kind }) => kind)];
}

function live(month: Month): MonthFacts {
  const { prng, tsas, story } = month;
  const first = month.add('first');
  month.switchOn(first);
  // A single TSA is twice as likely as each other set-up.
  const second = prng.pick<SetUp>(['none', ...setUps]);
  if (second === 'own unit') month.switchOn(month.add('second'));
  else if (second !== 'none') {
    const standby = month.add('standby', first.unit);
    if (second !== 'idle standby') month.switchOn(standby);
    if (second === 'standby with a new key') {
      const key = month.addKey(standby);
      month.endKey(standby, standby.key, 'suspended');
      month.switchOn(standby, key);
    }
    if (second !== 'pair' && second !== 'idle standby') month.switchOff(standby);
  }
  const happened: MonthEvent[] = [];
  for (let left = prng.pick([0, 1, 1, 1, 2, 2, 3]); left > 0; left--) {
    const running = tsas.filter(({ device }) => month.running.has(device));
    if (running.length === 0 || !month.wait(24 * prng.pick([0, 1, 2, 5, 9, 20]))) break;
    const kind = prng.pick(eventKinds);
    const event: Event = events[kind];
    happened.push({ kind, began: month.now });
    event(month, prng.pick(running));
  }
  month.until(new Date(MONTH_END_MS + HOUR_MS).toISOString());
  return { tsas, setUp: second, events: happened, story };
}
