/** Finds the TSAs that need an operator's attention, for `taactl` and the console. The browser loads this file too, so it imports only types. */

import type { EvidenceGap } from '#state-machine/audits/conditions.js';
import type { Device, LiveCondition } from './device-summary.js';

/** States in which a TSA cannot issue, or may not be able to, and somebody has to act. The worst first. */
export const alertStates = [
  /** All of the TSA's keys were reported as stolen. */
  'compromised',
  'failed',
  /** Its last audit by token was answered with a key that is not registered. */
  'wrongSigner',
  /** Held after a recovery of the cluster. */
  'held',
  /** Its lease runs, but it says that it refuses its customers. */
  'closed',
  /** It has not been audited for several intervals. */
  'silent',
  /** It got no certificate in time, and nothing shows that it is away. */
  'expired',
  /** Its last audit by token got no usable token. */
  'noToken',
  /** It is audited by token, and has had no certificate for three intervals. */
  'uncertified',
  'stopped',
  /** It has no usable key, but one that can be restored. */
  'suspended',
  /** The nodes that answer may have missed a newer lease than the one that has ended, or none of them knows the time. */
  'outdated',
] as const;
export type AlertState = (typeof alertStates)[number];

export const isAlertState = (state: LiveCondition): state is AlertState =>
  alertStates.some((troubled) => troubled === state);

/** Whether the state says only that certificates are missing, as they are for every TSA in an outage of the TAA. */
export const hasLapsed = ({ state }: Device): boolean =>
  ['silent', 'expired', 'uncertified', 'outdated'].includes(state);

/** The kinds among some devices. */
export type DeviceKinds = readonly ('interlock' | 'byToken')[];

export const kindsOf = (devices: readonly Device[]): DeviceKinds =>
  (['interlock', 'byToken'] as const).filter((kind) =>
    devices.some(({ byToken }) => byToken === (kind === 'byToken')),
  );

/** In these states an interlock is closed for a reason of its own. */
const closedStates: readonly LiveCondition[] = [
  'compromised',
  'failed',
  'held',
  'silent',
  'stopped',
  'suspended',
];

/** The gap to warn about. A TSA that may not issue has no new tokens, so its gap is told once it may issue again. */
export const gapToTell = ({ evidenceGap, state, byToken }: Device): EvidenceGap | null =>
  !byToken && closedStates.includes(state) ? null : evidenceGap;

const statesCausedBy: Readonly<Partial<Record<EvidenceGap, readonly LiveCondition[]>>> = {
  noUnit: ['uncertified'],
  noValidUnit: ['uncertified'],
  notRecording: ['expired'],
  inconclusive: ['expired', 'uncertified'],
};

/** Whether the device's state is not known, because no node that answers knows the time. */
const isUntimed = ({ state, isTimeKnown }: Device): boolean => state === 'outdated' && !isTimeKnown;

export const toldStates = [...alertStates, 'retiring', 'interrupted', 'noTime'] as const;
export type ToldState = (typeof toldStates)[number];

/** The state to give advice on. If the state only follows from a gap, the advice on the gap names the cause. */
export function stateToTell(device: Device): ToldState | null {
  const { evidenceGap, state, retired, retirementProposed } = device;
  if (retired || !isAlertState(state)) return null;
  // Any advice on bringing the TSA back would undo what people are about to approve.
  if (retirementProposed) return 'retiring';
  if (state === 'stopped' && device.isInterrupted) return 'interrupted';
  if (isUntimed(device)) return 'noTime';
  return evidenceGap !== null && statesCausedBy[evidenceGap]?.includes(state) === true ? null : state;
}

/** The commands of the orders that end each state. */
const remedies: Readonly<Partial<Record<ToldState, readonly string[]>>> = {
  compromised: ['addCredential'],
  held: ['releaseHeld', 'releaseClient'],
  stopped: ['releaseClient', 'resumeService'],
  interrupted: ['resumeService'],
  suspended: ['restoreCredential', 'addCredential'],
};

/** Whether the order that ends the device's state has been given, so that advice must lead to its approval. */
export function isRemedyWaiting(device: Device): boolean {
  const state = stateToTell(device);
  return (
    state !== null && (remedies[state] ?? []).some((command) => device.waitingCommands.includes(command))
  );
}

export type DeviceTrouble = { readonly devices: readonly Device[] } & (
  | { readonly state: ToldState; readonly isRemedyWaiting: boolean; readonly closure?: string | undefined }
  | { readonly gap: EvidenceGap }
);

/** One for each cause, because the cause decides who must act. */
const closedTroubles = (devices: readonly Device[]): readonly DeviceTrouble[] =>
  [...new Set(devices.map(({ closure }) => closure))].map((closure) => ({
    state: 'closed',
    closure,
    isRemedyWaiting: false,
    devices: devices.filter((one) => one.closure === closure),
  }));

/** The worst first. */
export const troublesOf = (all: readonly Device[]): readonly DeviceTrouble[] =>
  [
    ...toldStates.flatMap((state) => {
      const devices = all.filter((one) => stateToTell(one) === state);
      if (state === 'closed') return closedTroubles(devices);
      return [
        { state, isRemedyWaiting: false, devices: devices.filter((one) => !isRemedyWaiting(one)) },
        { state, isRemedyWaiting: true, devices: devices.filter(isRemedyWaiting) },
      ];
    }),
    ...[...new Set(all.flatMap((one) => gapToTell(one) ?? []))].map((gap) => ({
      gap,
      devices: all.filter((one) => gapToTell(one) === gap),
    })),
  ].filter(({ devices }) => devices.length > 0);

export interface DeviceTally {
  readonly interlocked: { readonly all: number; readonly issuing: number };
  readonly byToken: { readonly all: number; readonly passing: number };
  readonly auditedOnly: number;
  /** Those among the others whose lease the answering nodes do not know. */
  readonly unknown: number;
  /** False if the numbers say nothing, because a state rests on the time, and no node that answers knows the time. */
  readonly isCountable: boolean;
}

export function tallyOf(all: readonly Device[]): DeviceTally {
  const devices = all.filter(({ retired }) => !retired);
  const byToken = devices.filter((device) => device.byToken).length;
  const inState = (wanted: LiveCondition): number => devices.filter(({ state }) => state === wanted).length;
  return {
    interlocked: { all: devices.length - byToken - inState('audited'), issuing: inState('certified') },
    byToken: { all: byToken, passing: inState('withoutInterlock') },
    auditedOnly: inState('audited'),
    unknown: inState('outdated'),
    isCountable: !devices.some(isUntimed),
  };
}

/** Puts the name into advice, unless a shell would read it as more than a word. */
export const commandFor = (advice: string, name: string): string =>
  /^\w[\w.-]*$/.test(name) ? advice.replaceAll(/\bDEVICE\b/g, name) : advice;
