/**
 * Generates short histories around one token: audits that pass and fail, stops, suspended keys, changed units and token lists, of one host
 * or of a pair. The worlds of `npm run answers` obey their interlock. These histories put the token anywhere, so many of them end in a No.
 */

import { sha256 } from '#base/crypto.js';
import { taiNs } from '#base/time/types.js';
import { generateKey, spkiOf } from '#platform/pki/signer.js';
import type { AuditedDevice } from '../evidence/audited-device.js';
import { made } from '../evidence/stories/answer-stories.js';
import { GATE } from '../evidence/stories/recording-stories.js';
import { release, Scene, stop, UNIT } from '../evidence/stories/token-stories.js';
import { unitCertificate } from '../evidence/token-maker.js';
import { Prng } from '../simulation/prng.js';
import { MS, S } from '../state-machine/cluster.js';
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
  units: readonly Uint8Array[];
}

/** @returns what happened, or null if the step is not possible now */
type Step = (host: Host, history: History) => string | null;

const canBeAudited = ({ isSuspended }: Host): boolean => !isSuspended;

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
  const { tsa } = host;
  host.isSuspended = !host.isSuspended;
  const command = host.isSuspended ? 'suspendCredential' : 'restoreCredential';
  tsa.order({ command, device: tsa.device, spki: tsa.key.spki, reason: 'as agreed' });
  return host.isSuspended ? 'has its key suspended' : 'has its key restored';
};

const changeUnits: Step = (host, { prng, unit }) => {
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

class History {
  readonly scene = new Scene();
  readonly prng: Prng;
  readonly story: string[] = [];
  /** The unit that signed the token. */
  unit = UNIT;
  /** Seconds from the token's time. */
  now = -9 * DAY_S;

  constructor(seed: number) {
    this.prng = new Prng(seed);
  }

  /** The hosts run behind a gate, with a new unit that records its tokens. */
  record(hosts: readonly Host[]): void {
    this.unit = RECORDING_UNIT;
    this.scene.signWith(recordingKey, { certificate: { serial: 9 } });
    for (const host of hosts) {
      host.units = [RECORDING_UNIT];
      host.tsa.interlock = GATE;
      host.tsa.units(host.units, [sha256(spkiOf(recordingKey))]);
    }
    this.story.push('the unit records its tokens');
  }

  /** A running cluster records something every day. */
  goTo(seconds: number): void {
    for (let day = this.now + DAY_S; day < seconds; day += DAY_S)
      this.scene.at(day).cluster.propose('n1', { kind: 'checkpoint' });
    this.now = seconds;
    this.scene.at(seconds);
  }

  /** Is valid until the next step, because the log shares the state machine with the history. */
  log(): EvidenceLog {
    const { tsa } = this.scene;
    const { cluster, genesisFile } = tsa;
    cluster.propose('n1', { kind: 'doubtRoot' });
    const { stateMachine, leaves } = cluster;
    return { ...tsa.log(), stateMachine, published: leaves.length, genesisFile };
  }
}

const newHost = (tsa: AuditedDevice): Host => ({ tsa, isStopped: false, isSuspended: false, units: [UNIT] });

/** @param programs each of them fetches the token's evidence once in the middle of the history */
export async function generateHistory(seed: number, programs: readonly Program[]): Promise<Question> {
  const history = new History(seed);
  const { scene, prng, story } = history;
  const first = newHost(scene.tsa);
  const partner = prng.chance(0.4) ? newHost(scene.partner()) : null;
  const partnersShare = partner === null ? 0 : prng.pick([0, 0.1, 0.4]);
  if (partner !== null) story.push(`${first.tsa.name} shares its unit with ${partner.tsa.name}`);
  if (prng.chance(0.3)) history.record(partner === null ? [first] : [first, partner]);
  const { token, device } = scene;

  const end = prng.pick(ENDS);
  const possible = INSTANTS.filter((instant) => instant < end);
  const earlyFetch = prng.pick(possible);
  const early = new Map<Program, readonly Uint8Array[]>();
  for (const instant of possible) {
    history.goTo(instant);
    if (prng.chance(0.4)) {
      const host = partner !== null && prng.chance(partnersShare) ? partner : first;
      const happened = prng.pick(STEPS)(host, history);
      if (happened !== null) story.push(`${instant} s: ${host.tsa.name} ${happened}`);
    }
    if (instant === earlyFetch) {
      const log = history.log();
      for (const program of programs)
        early.set(program, await fetchOwnFiles(program, { token, device, log }));
      story.push(`${instant} s: the early evidence is fetched`);
    }
  }
  history.goTo(end);
  const other = prng.pick(possible) + 1;
  story.push(`${end} s: the token’s own evidence is fetched, and the bracket of the moment ${other} s`);
  return {
    story: story.join('; '),
    token,
    device,
    trust: scene.tsa.trust,
    log: history.log(),
    earlyFiles: (program) => Promise.resolve(early.get(program) ?? []),
    otherMoment: taiNs(made.earliest + BigInt(other) * S),
  };
}
