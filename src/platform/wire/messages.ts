/**
 * The messages of a client session in our own types: what taa.v1.TimeService.Session carries, without protobuf. Node, SDK
 * and simulator use these; ./mapping/session.ts converts them to protobuf and back.
 */

import type { ClockState, DurNs, LeapState, TaiNs } from '#base/time/types.js';
import type { SignedDeviceReport } from '#evidence/device-reports.js';
import type { TokenQuota } from '#evidence/token-lists.js';

export interface InstantMessage {
  readonly earliest: TaiNs;
  readonly best: TaiNs;
  readonly latest: TaiNs;
  readonly taiMinusUtc: number;
}

export interface AuditPolicyMessage {
  readonly limit: DurNs;
  readonly interval: DurNs;
  readonly maxDelay: DurNs;
  readonly certificateLife: DurNs;
  readonly lease: DurNs;
  readonly voidAfter: DurNs;
}

export interface TimeMessage {
  readonly kind: 'time';
  readonly nonce: Uint8Array;
  readonly received: InstantMessage;
  readonly transmitted: InstantMessage;
  readonly clockState: ClockState;
  readonly leap: LeapState;
  readonly uncertified: boolean;
}

/** The nodes to which a client could connect when it last tried, and those to which it repeatedly could not. */
export interface ReachReport {
  readonly reached: readonly string[];
  readonly failed: readonly string[];
}

/** A message from the client. */
export type SessionRequest =
  | {
      readonly kind: 'hello';
      readonly session: Uint8Array;
      readonly software: string;
      /** True if the client accepts notices. */
      readonly notices?: boolean | undefined;
      /** How long the client will wait in the admission queue. If absent, no longer than for any other reply. */
      readonly patience?: DurNs | undefined;
      /** A node refuses a Hello without it. */
      readonly stopReport?: StopReport | undefined;
      /** The client takes `policyChanged`, `members` and `rootDistrusted`. Undefined: it does not. */
      readonly follows?: boolean | undefined;
      /** The client takes `deviceState`. */
      readonly deviceState?: boolean | undefined;
    }
  | {
      readonly kind: 'timeQuery';
      readonly nonce: Uint8Array;
      readonly reach?: ReachReport | undefined;
      readonly shutsDown?: boolean | undefined;
      /** The code of the cause for which the client is closed, if that cause is its own. */
      readonly closure?: string | undefined;
    }
  | { readonly kind: 'auditRequest'; readonly request: number }
  | {
      readonly kind: 'probeReply';
      readonly nonce: Uint8Array;
      readonly received: TaiNs;
      readonly transmitted: TaiNs;
      readonly timescale: 'tai' | 'utc';
    }
  | {
      readonly kind: 'signedReadings';
      readonly request: number;
      readonly statement: Uint8Array;
      readonly signature: Uint8Array;
    }
  | {
      readonly kind: 'stopAcknowledgement';
      readonly order: number;
      readonly statement: Uint8Array;
      readonly signature: Uint8Array;
    }
  | ({ readonly kind: 'deviceReport' } & SignedDeviceReport)
  | { readonly kind: 'fetchOutcome'; readonly request: number }
  | {
      readonly kind: 'noticeAcknowledgement';
      readonly notice: number;
      readonly statement: Uint8Array;
      readonly signature: Uint8Array;
    };

/** Where a node listens for clients: host:port. */
export interface NodeAddress {
  readonly node: string;
  readonly address: string;
}

/** Who the members are, and where they listen. */
export interface MembersMessage {
  readonly kind: 'members';
  /** The signed changes of the members since the genesis; empty if there were none. */
  readonly history: Uint8Array;
  /** Unsigned hints. */
  readonly addresses: readonly NodeAddress[];
}

/** What the cluster has on record about the tokens of the device's TSA. Certificates are in DER. */
export interface DeviceStateMessage {
  readonly kind: 'deviceState';
  /** Without the authorities of a chain, and without keys that were reported as stolen. */
  readonly registered: readonly Uint8Array[];
  readonly announced: readonly Uint8Array[];
  /** Those of `announced` whose keys were reported as stolen. Absent if there are none. */
  readonly stolen?: readonly Uint8Array[] | undefined;
  /** Empty if the device's last report named none. */
  readonly signerProblem: string;
  /** The date of the last fault that the device reported; 0 if there is none. */
  readonly lastFault: TaiNs;
  /** False before state machine version 8. */
  readonly takesReports: boolean;
  /** True from state machine version 9 on. */
  readonly takesWrongTokens?: boolean | undefined;
  /** A report of withheld tokens may include `clock`. True from state machine version 10 on. */
  readonly takesWrongClock?: boolean | undefined;
  /** The date of the device's last report of withheld tokens. */
  readonly lastWrongTokens?: TaiNs | undefined;
  /** Present if the cluster takes token lists, as it does from the device's first recording unit on. */
  readonly tokenLog?: TokenLogTerms | undefined;
  /** When an ordered termination ends the service for this device. The interlock then closes for good. */
  readonly serviceEnd?: TaiNs | undefined;
  /** True once that termination has taken effect. */
  readonly serviceEnded?: boolean | undefined;
}

export interface TokenLogTerms extends TokenQuota {
  /** The registered certificates whose tokens must be recorded. */
  readonly units: readonly Uint8Array[];
  /** A list may begin with the mark of confirmed tokens. */
  readonly takesConfirmed?: boolean | undefined;
}

/** The answer to the token list with the date `at`: the proof of its record, or the reason why there is none. The other one is empty. */
export interface TokenListOutcome {
  readonly kind: 'tokenListOutcome';
  readonly at: TaiNs;
  readonly proof: Uint8Array;
  readonly reason: string;
}

export interface StopOrderMessage {
  readonly order: number;
  readonly reason: string;
}

/** The stop order that a client is under, if any. */
export interface StopReport {
  readonly stop: StopOrderMessage | null;
}

/** A notice from the time authority to its subscriber. */
export interface NoticeMessage {
  /** The notice's number: the leaf index of its record, or a higher number after a recovery. A notice may be delivered twice. */
  readonly notice: number;
  /** The kind of notice. */
  readonly topic: string;
  readonly subject: string;
  readonly text: string;
  /** The notice's facts in machine-readable form. */
  readonly values: Readonly<Record<string, string>>;
}

/** The outcome of one audit. */
export interface OutcomeMessage {
  readonly kind: 'outcome';
  /** Number of the request, counted from 1 in each run of the client. */
  readonly request: number;
  /**
   * Sequence number of the audit, counted from 1 for each device; 0 if it has none: nothing was measured, or a failure is reported
   * before it is recorded.
   */
  readonly sequence: number;
  readonly verdict: 'pass' | 'fail' | 'inconclusive';
  /** Why there is no certificate (docs/reference/error-reasons.md); empty if there is one. */
  readonly reason: string;
  /** The audited clock − UTC(NICT) lies in [low, high]; both 0 if nothing was measured. Unit: ns. */
  readonly low: DurNs;
  readonly high: DurNs;
  /** The receipt bundle of a certified pass; otherwise empty. */
  readonly receipt: Uint8Array;
  /** How long a pass permits issuing, counted from the request. Unit: ns. */
  readonly lease: DurNs;
  /** The measurement was recorded but never certified, whatever its verdict: only a new audit helps. */
  readonly voided: boolean;
  /** What exactly is wrong, for the developer of a client. */
  readonly detail?: string | undefined;
}

/** A message from the node. */
export type SessionResponse =
  | {
      readonly kind: 'welcome';
      readonly device: string;
      readonly node: string;
      readonly site: string;
      readonly policy: AuditPolicyMessage;
      readonly stop: StopOrderMessage | null;
      readonly lastSequence: number;
      /** The stop order that Hello reported has been released. */
      readonly released?: { readonly order: number } | undefined;
    }
  | TimeMessage
  | { readonly kind: 'policyChanged'; readonly policy: AuditPolicyMessage }
  | MembersMessage
  | DeviceStateMessage
  | TokenListOutcome
  /** The proof that an order has distrusted a root of the genesis. */
  | { readonly kind: 'rootDistrusted'; readonly proof: Uint8Array }
  | { readonly kind: 'probe'; readonly request: number; readonly nonce: Uint8Array }
  /** `takesInterlock`: the readings may include the report of what the client checks. `takesProbedOffset`: with its offsets. */
  | {
      readonly kind: 'readingsRequest';
      readonly request: number;
      readonly takesInterlock?: boolean | undefined;
      readonly takesProbedOffset?: boolean | undefined;
      /** The readings may include the report about the client's host. */
      readonly takesHostReport?: boolean | undefined;
    }
  | OutcomeMessage
  | ({ readonly kind: 'stopOrder' } & StopOrderMessage)
  | { readonly kind: 'stopRelease'; readonly order: number }
  | { readonly kind: 'goingAway'; readonly reason: string }
  /** The client is in the admission queue, because many are connecting. Welcome follows after about `expected`. */
  | { readonly kind: 'inLine'; readonly expected: DurNs }
  /** Another program has opened a session at `node` with the same certificate. */
  | { readonly kind: 'otherProgram'; readonly node: string }
  | ({ readonly kind: 'notice' } & NoticeMessage);

/** Why a node refuses a request: a reason from the closed list (./reasons.ts), and what happened in this case. */
export interface Refusal {
  readonly reason: string;
  readonly detail: string;
  /** How long to wait before retrying, if the node knows. Unit: ms. */
  readonly retryAfterMs?: number;
}
