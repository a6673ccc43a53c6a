/**
 * Generates short histories around one token: audits that pass and fail, stops, suspended keys, changed units and token lists, of one host
 * or of a pair. Unlike the simulations of `npm run answers`, these histories also place the token at times when the TSA was forbidden to
 * issue, so many tokens get a No. Some histories also have a rare accident, a forged token, or a TAA that closes.
 */

import { sha256 } from '#base/crypto.js';
import { taiNs, type TaiNs } from '#base/time/types.js';
import { generateKey, spkiOf } from '#platform/pki/signer.js';
import { activeStaff } from '#state-machine/orders/release-held.js';
import type { AuditedDevice } from '../evidence/audited-device.js';
import { close } from '../evidence/closing.js';
import { made, reportClockFault, thefts, unitKey } from '../evidence/stories/answer-stories.js';
import { GATE } from '../evidence/stories/recording-stories.js';
import { release, Scene, stop, UNIT } from '../evidence/stories/token-stories.js';
import { unitCertificate } from '../evidence/token-maker.js';
import { Prng } from '../simulation/prng.js';
import { MS, S } from '../state-machine/cluster.js';
import { TokenAuditedDevice } from '../state-machine/token-device.js';
import { fetchOwnFiles, type EvidenceLog, type Question } from './answers.js';
import type { Program } from './program.js';

const HOUR_S = 3_600;
const DAY_S = 86_400;
const WRONG_CLOCK = 700n * MS;
const OTHER_UNIT = unitCertificate(generateKey('ecdsa-p256'));
const recordingKey = generateKey('ecdsa-p256');
const RECORDING_UNIT = unitCertificate(recordingKey, { serial: 9 });

/** Seconds from the token's time, on both sides of each limit: its accuracy of 2 s, the lease of 180 s, two days, and a week. */
const INSTANTS = [
  [-8 * DAY_S, -5 * DAY_S, -3 * DAY_S, -2 * DAY_S - 100, -DAY_S, -2 * HOUR_S, -HOUR_S],
  [-900, -400, -170, -120, -60, -40, -20, -10, -5, -3, -1],
  [1, 3, 5, 20, 60, 200, 600, HOUR_S, DAY_S, 2 * DAY_S + 100, 3 * DAY_S],
].flat();
const ENDS = [10, 100, 700, 4_000, DAY_S + 5, 3 * DAY_S + 5, 5 * DAY_S];

interface Host {
  readonly tsa: AuditedDevice;
  isStopped: boolean;
  isSuspended: boolean;
  isRevoked: boolean;
  units: readonly Uint8Array[];
}

/** @returns what happened, or null if the step is not possible now */
type Step = (host: Host, history: History) => string | null;

const canBeAudited = ({ isSuspended, isRevoked }: Host): boolean => !isSuspended && !isRevoked;

const pass: Step = (host) => {
  if (!canBeAudited(host)) return null;
  host.tsa.audit();
  return 'passes';
};

const fail: Step = (host) => {
  if (!canBeAudited(host)) return null;
  host.tsa.audit(WRONG_CLOCK);
  return 'fails';
};

const voidAudit: Step = (host) => {
  if (!canBeAudited(host)) return null;
  host.tsa.voidedAudit();
  return 'has an audit voided';
};

const stopOrRelease: Step = (host) => {
  host.isStopped = !host.isStopped;
  if (host.isStopped) stop(host.tsa);
  else release(host.tsa);
  return host.isStopped ? 'is stopped' : 'is released';
};

const suspendOrRestore: Step = (host) => {
  if (host.isRevoked) return null;
  const { tsa } = host;
  host.isSuspended = !host.isSuspended;
  const command = host.isSuspended ? 'suspendCredential' : 'restoreCredential';
  tsa.order({ command, device: tsa.device, spki: tsa.key.spki, reason: 'as agreed' });
  return host.isSuspended ? 'has its key suspended' : 'has its key restored';
};

const changeUnits: Step = (host, { prng, unit, isUnitStolen }) => {
  if (isUnitStolen) return null;
  const choices = [[unit], [unit, OTHER_UNIT]];
  // A recording unit that is removed cannot be registered again.
  if (unit !== RECORDING_UNIT) choices.push([OTHER_UNIT]);
  host.units = prng.pick(choices.filter((units) => unitNames(units) !== unitNames(host.units)));
  host.tsa.units(host.units);
  return `has ${unitNames(host.units)}`;
};

const unitNames = (units: readonly Uint8Array[]): string =>
  units.map((unit) => (unit === OTHER_UNIT ? 'another unit' : 'the token’s unit')).join(' and ');

const recordToken: Step = (host, { scene, prng, now, unit }) => {
  if (unit !== RECORDING_UNIT || now < 0 || !canBeAudited(host)) return null;
  const kind = prng.pick(['plain', 'confirmed'] as const);
  host.tsa.recordTokens([scene.token], kind);
  return `sends a ${kind} list with the token`;
};

/** A step that stands twice is twice as likely. */
const STEPS: readonly Step[] = [
  [pass, pass, pass, pass, pass],
  [fail, fail],
  [stopOrRelease, stopOrRelease],
  [recordToken, recordToken, recordToken],
  [voidAudit, suspendOrRestore, changeUnits],
].flat();

const stealUnit: Step = (_, history) => {
  const { scene, hosts, unit } = history;
  const holders = hosts.filter(({ units }) => units.includes(unit)).map(({ tsa }) => tsa.device);
  if (holders.length === 0) return null;
  const spki = spkiOf(unit === RECORDING_UNIT ? recordingKey : unitKey);
  const uses = { units: holders.sort(), node: null, retired: null };
  scene.tsa.order({ command: 'compromiseKey', spki, since: history.stolenSince(), uses, reason: 'stolen' });
  history.isUnitStolen = true;
  return 'has the token’s unit reported as stolen';
};

const stealKey: Step = (host, history) => {
  thefts.deviceKey(host.tsa, history.stolenSince());
  host.isRevoked = true;
  return 'has its key reported as stolen';
};

const faultOfAuditor: Step = ({ tsa }) => {
  reportClockFault(tsa, 'n1');
  return 'has an auditor whose clock is reported as faulty';
};

const RECOVERED = 'is released after a recovery of the TAA';

const recover: Step = ({ tsa }, { hosts }) => {
  const recoveredAt = tsa.recoverAndHold(S);
  const devices = hosts.map((host) => host.tsa.device).sort();
  const staff = activeStaff(tsa.cluster.stateMachine.people());
  tsa.order({ command: 'releaseHeld', recoveredAt, devices, staff, reason: 'checked' });
  return RECOVERED;
};

const obeyStop: Step = (host) => {
  if (!canBeAudited(host)) return null;
  if (!host.isStopped) stop(host.tsa);
  host.isStopped = true;
  host.tsa.acknowledgeStop();
  return 'acknowledges a stop';
};

const shareWithTokenAudited: Step = ({ tsa }, { unit }) => {
  if (unit === RECORDING_UNIT) return null;
  const other = new TokenAuditedDevice(tsa.keyed);
  other.units([unit, other.unit.certificate]);
  other.audit();
  return 'sees the token’s unit registered for a TSA that is audited by token';
};

/** A history has at most one of these. */
const MISHAPS: readonly Step[] = [
  stealUnit,
  stealKey,
  faultOfAuditor,
  recover,
  obeyStop,
  changeUnits,
  shareWithTokenAudited,
];

/** Random steps rarely give a Yes. With these, the token is good unless a mishap spoils it. */
function takeOrderlyStep(history: History): void {
  const { first, partner, now } = history;
  if (now === -120 && partner !== null) history.take(pass, partner);
  if (now === -40 || now === 60 || now > 2 * DAY_S) history.take(pass, first);
  if (now === 3) history.take(recordToken, first);
}

class History {
  readonly scene = new Scene();
  readonly first = newHost(this.scene.tsa);
  readonly partner: Host | null;
  readonly prng: Prng;
  /** Decides what is rare, so that a new kind of mishap leaves the ordinary history of a seed alone. */
  readonly rare: Prng;
  readonly story: string[] = [];
  /** The unit that signed the token. */
  unit = UNIT;
  isUnitStolen = false;
  /** Seconds from the token's time. */
  now = -9 * DAY_S;

  constructor(seed: number) {
    this.prng = new Prng(seed);
    this.rare = new Prng(seed).fork();
    this.partner = this.prng.chance(0.4) ? newHost(this.scene.partner()) : null;
  }

  get hosts(): readonly Host[] {
    return this.partner === null ? [this.first] : [this.first, this.partner];
  }

  /** The hosts run behind a gate, with a new unit that records its tokens. */
  record(): void {
    this.unit = RECORDING_UNIT;
    this.scene.signWith(recordingKey, { certificate: { serial: 9 } });
    for (const host of this.hosts) {
      host.units = [RECORDING_UNIT];
      host.tsa.interlock = GATE;
      host.tsa.units(host.units, [sha256(spkiOf(recordingKey))]);
    }
    this.story.push('the unit records its tokens');
  }

  /** Changes one bit of the signature. The token's hash in a token list stays the same. */
  forgeToken(): void {
    const { scene } = this;
    scene.token = scene.token.with(-1, (scene.token.at(-1) ?? 0) ^ 1);
    this.story.push('the signature of the token is forged');
  }

  stolenSince(): TaiNs {
    return taiNs(this.scene.tsa.cluster.now - BigInt(this.rare.pick([1, HOUR_S, 4 * DAY_S])) * S);
  }

  take(step: Step, host: Host): void {
    const happened = step(host, this);
    if (happened !== null) this.story.push(`${this.now} s: ${host.tsa.name} ${happened}`);
  }

  /** A running cluster records something every day. */
  goTo(seconds: number): void {
    for (let day = this.now + DAY_S; day < seconds; day += DAY_S)
      this.scene.at(day).cluster.propose('n1', { kind: 'checkpoint' });
    this.now = seconds;
    this.scene.at(seconds);
  }
}

/** Is valid until the next step, because the log shares the state machine with the history. */
export function logOf(tsa: AuditedDevice): EvidenceLog {
  const { cluster, genesisFile } = tsa;
  cluster.propose('n1', { kind: 'doubtRoot' });
  const { stateMachine, leaves } = cluster;
  return { ...tsa.log(), stateMachine, published: leaves.length, genesisFile };
}

const newHost = (tsa: AuditedDevice): Host => ({
  tsa,
  isStopped: false,
  isSuspended: false,
  isRevoked: false,
  units: [UNIT],
});

/** @param programs each of them fetches the token's evidence once in the middle of the history */
export async function generateHistory(seed: number, programs: readonly Program[]): Promise<Question> {
  const history = new History(seed);
  const { scene, first, partner, prng, rare, story } = history;
  const partnersShare = partner === null ? 0 : prng.pick([0, 0.1, 0.4]);
  if (partner !== null) story.push(`${first.tsa.name} shares its unit with ${partner.tsa.name}`);
  if (prng.chance(0.3)) history.record();
  if (rare.chance(0.05)) history.forgeToken();
  const { token, device } = scene;

  const end = prng.pick(ENDS);
  const possible = INSTANTS.filter((instant) => instant < end);
  const earlyFetch = prng.pick(possible);
  const isOrderly = rare.chance(0.3);
  const mishapInstants = isOrderly ? possible.filter((instant) => Math.abs(instant) <= 20) : possible;
  const mishapAt = rare.chance(isOrderly ? 0.7 : 0.2) ? rare.pick(mishapInstants) : null;
  const early = new Map<Program, readonly Uint8Array[]>();
  for (const instant of possible) {
    history.goTo(instant);
    if (isOrderly) takeOrderlyStep(history);
    else if (prng.chance(0.4)) {
      const host = partner !== null && prng.chance(partnersShare) ? partner : first;
      history.take(prng.pick(STEPS), host);
    }
    if (instant === mishapAt) history.take(rare.pick(MISHAPS), partner ?? first);
    if (instant === earlyFetch) {
      const log = logOf(scene.tsa);
      for (const program of programs)
        early.set(program, await fetchOwnFiles(program, { token, device, log }));
      story.push(`${instant} s: the early evidence is fetched`);
    }
  }
  history.goTo(end);
  // A doubt that awaits its decision would prevent the closing.
  const hasClosed = isOrderly && mishapAt === null && rare.chance(0.5);
  if (hasClosed) {
    story.push(`${end} s: the TAA ends its service, and closes five weeks later`);
    await close(scene.tsa);
  }
  const other = prng.pick(possible) + 1;
  story.push(`then the token’s own evidence is fetched, and the bracket of the moment ${other} s`);
  return {
    story: story.join('; '),
    facts: {
      followsLeapSecond: false,
      hasClosed,
      hasRecovery: story.some((line) => line.endsWith(RECOVERED)),
      hasFrozenTime: story.some((line) => line.endsWith(RECOVERED)),
    },
    token,
    device,
    partner: partner?.tsa.device ?? null,
    trust: scene.tsa.trust,
    log: logOf(scene.tsa),
    earlyFiles: (program) => Promise.resolve(early.get(program) ?? []),
    otherMoment: taiNs(made.earliest + BigInt(other) * S),
  };
}
