/** The interface of the client's state machine: events (in), effects (out), and ports (synchronous reads and computations). */

import type { DurNs, MonoNs, TaiNs } from '#base/time/types.js';
import type { ClockConfirmation } from '#evidence/certificate/confirmation.js';
import type { SignerProblem, TokenFault, WrongTokens } from '#evidence/device-reports.js';
import type { InterlockReport } from '#evidence/interlock-report.js';
import type { TokenListRecord } from '#evidence/token-lists.js';
import type {
  DeviceStateMessage,
  OutcomeMessage,
  SessionRequest,
  SessionResponse,
} from '#platform/wire/messages.js';
import type { FastSlew, InterlockStatus, LocalClocks, Stop } from './interlock.js';
import type { TimeExchange } from './time-bound.js';
import type { OpenComparison, TokenEntry, TokenNote } from './tokens/token-entry.js';
import type { AcceptedTokens } from './tokens/token-log.js';

/** A reading of the clock from which this TSA takes the time of its tokens. */
export interface OwnReading {
  /** Unit: TAI ns. */
  readonly tai: TaiNs;
  /** `utc`: converted to TAI by the TSA's own leap table; audits within 5 s of a leap second are inconclusive. */
  readonly timescale: 'tai' | 'utc';
}

/** What a receipt has to prove: that this audit of this device was passed. */
export interface ReceiptClaim {
  readonly device: string;
  readonly sequence: number;
  /** All statements that this client signed for the audit. The measurement must contain one of them. */
  readonly statements: readonly Uint8Array[];
}

/** A time-difference certificate whose receipt was verified against the genesis. */
export interface VerifiedCertificate {
  /** Opaque id of the audited device. */
  readonly device: string;
  /** Sequence number of the audit, counted from 1 for each device. */
  readonly sequence: number;
  /** The certificate's serial number: the leaf index of the measurement in the audit log. */
  readonly serial: number;
  /** The node that measured and signed. */
  readonly node: string;
  /** When the clock was measured. Unit: TAI ns. */
  readonly measuredAt: TaiNs;
  /** The cluster time of the certificate's record in the audit log. A verifier counts the permission to issue from here. Unit: TAI ns. */
  readonly recordedAt: TaiNs;
  /** The certificate is evidence for tokens until this instant; the permission to issue ends much earlier. Unit: TAI ns. */
  readonly evidenceUntil: TaiNs;
  /** The clock of the TSA − UTC(NICT) lies in [low, high]. Unit: ns. */
  readonly low: DurNs;
  readonly high: DurNs;
  /**
   * How the measurement was confirmed, and what other nodes and monitor sources said about the clock that measured; null if the
   * certificate does not say it.
   */
  readonly confirmation: ClockConfirmation | null;
  /** How long the certificate permits issuing, counted from the request of the audit. Unit: ns. */
  readonly lease: DurNs;
  /** Present if the device had a unit whose tokens must be recorded. */
  readonly hasRecordingUnit?: true;
  /** The receipt bundle as it was received: what an auditor verifies offline. */
  readonly receipt: Uint8Array;
}

/** How a certificate of this run has arrived. */
export interface Arrival {
  /** The node of the session. */
  readonly node: string;
  readonly requestedAt: MonoNs;
  readonly arrivedAt: MonoNs;
}

/** Readings and computations that the state machine needs in the middle of a decision. All return at once. */
export interface ClientPorts {
  readonly clocks: () => LocalClocks;
  /** Null while the TSA's clock has no reading. */
  readonly ownClock: () => OwnReading | null;
  /** Unpredictable bytes. */
  readonly random: (length: number) => Uint8Array;
  /** Signs with the key of the TLS certificate. */
  readonly sign: (statement: Uint8Array) => Uint8Array;
  /** @throws Error whose message says why the receipt does not prove the claim */
  readonly verify: (receipt: Uint8Array, claim: ReceiptClaim) => VerifiedCertificate;
  /** The site of each member that audits, by the verified membership. Default: none is known, so no second site is asked. */
  readonly sites?: () => ReadonlyMap<string, string>;
  /** What the TSA checks before a token leaves. Default: nothing is stated. */
  readonly interlockReport?: () => InterlockReport | undefined;
  /** Null unless the bytes prove a token list under a published checkpoint. Default: none is proven. */
  readonly verifyList?: (proof: Uint8Array) => TokenListRecord | null;
}

export interface LinkFailure {
  readonly code: string;
  readonly message: string;
  readonly retryable: boolean;
  readonly cause?: unknown;
  /** Set if the node is busy with other clients: the wait before a retry. */
  readonly retryAfter?: DurNs | null;
}

/** The answer of a node to a time query outside of a session. */
export interface Survey {
  readonly roundTrip: DurNs;
  /** The node serves time and can certify. */
  readonly fit: boolean;
}

export type ClientEvent =
  /** `ticks` is the number of ticks since the last event of this kind. */
  | { readonly kind: 'tick'; readonly ticks: number }
  | { readonly kind: 'received'; readonly link: number; readonly message: SessionResponse }
  /** The stream ended: with an error, or (null) because the node closed it. */
  | { readonly kind: 'linkLost'; readonly link: number; readonly failure: LinkFailure | null }
  | { readonly kind: 'stopStored'; readonly order: number }
  | { readonly kind: 'stopNotStored'; readonly order: number; readonly cause: unknown }
  | { readonly kind: 'certificateStored'; readonly certificate: VerifiedCertificate }
  | {
      readonly kind: 'certificateNotStored';
      readonly certificate: VerifiedCertificate;
      readonly cause: unknown;
    }
  | ({ readonly kind: 'surveyed'; readonly node: string } & Survey)
  /** The TCP round trip to the node's machine was measured. The node's own health is still unknown. */
  | { readonly kind: 'located'; readonly node: string; readonly roundTrip: DurNs }
  /** The node did not answer a survey in time. */
  | { readonly kind: 'unanswered'; readonly node: string }
  /** `exchange` is null if the node did not answer in time, or has no time. */
  | {
      readonly kind: 'timeAnswered';
      readonly round: number;
      readonly node: string;
      readonly exchange: TimeExchange | null;
    }
  /** `other` names another program that uses the store; null if there is none. */
  | { readonly kind: 'storeUser'; readonly other: string | null }
  | {
      readonly kind: 'slewJudged';
      /** Null if chrony's files allow no more than the time bound covers, or there is no such file. */
      readonly slew: FastSlew | null;
      /** The host has such a file, and each of them limits the slew. */
      readonly isLimited: boolean;
    }
  /** The nodes to connect to from now on, in their order of preference; never empty. */
  | { readonly kind: 'nodesChanged'; readonly nodes: readonly string[] }
  /** Replaces what the program has stated about its units. Certificates are in DER. */
  | {
      readonly kind: 'announce';
      readonly certificates: readonly Uint8Array[];
      readonly signerProblem: SignerProblem | null;
    }
  | { readonly kind: 'tokenFault'; readonly fault: TokenFault }
  | { readonly kind: 'auditNow' }
  /** Replaces the previous one. */
  | { readonly kind: 'wrongTokens'; readonly report: WrongTokens }
  /** What earlier runs left in the journal of tokens, oldest first. It comes once, before the first tick. */
  | {
      readonly kind: 'journalRead';
      readonly segments: ReadonlyMap<number, readonly TokenEntry[]>;
      /** The hashes of `markTokens`, in hexadecimal. */
      readonly marked: ReadonlySet<string>;
      /** The last `noteTokens` about each token, by its hash in hexadecimal. */
      readonly notes: ReadonlyMap<string, TokenNote>;
      /** The `open` of each `appendTokens` of this boot, by the hash in hexadecimal. */
      readonly open: ReadonlyMap<string, OpenComparison>;
    }
  /** Answered by the notification `tokensAccepted`. */
  | { readonly kind: 'recordTokens'; readonly request: number; readonly tokens: readonly TokenEntry[] }
  | { readonly kind: 'tokensAppended'; readonly failure: string | null }
  /** Closes the interlock for good, but keeps the session, to send the tokens that wait for their list. */
  | { readonly kind: 'drain' }
  | { readonly kind: 'close' };

/** The outcome of one audit. */
export interface VerdictEvent {
  /** Name of the node that reported it. */
  readonly node: string;
  readonly outcome: OutcomeMessage;
}

/** An event for the program that embeds the SDK. */
export type ClientNotification =
  | { readonly kind: 'certificate'; readonly certificate: VerifiedCertificate }
  | { readonly kind: 'verdict'; readonly verdict: VerdictEvent }
  | { readonly kind: 'stop'; readonly stop: Stop | null }
  | { readonly kind: 'connection'; readonly connection: Connection }
  | { readonly kind: 'interlock'; readonly status: InterlockStatus }
  | ({ readonly kind: 'tokensAccepted'; readonly request: number } & AcceptedTokens)
  | DeviceStateMessage
  | ErrorNotification;

export interface ErrorNotification {
  readonly kind: 'error';
  readonly code: string;
  readonly detail: string;
  readonly retryable: boolean;
  readonly cause?: unknown;
}

/** The session with the cluster. `device`: the opaque id by which the audit log calls this TSA's clock. */
export type Connection =
  | { readonly kind: 'connecting'; readonly node: string }
  | { readonly kind: 'connected'; readonly node: string; readonly site: string; readonly device: string }
  | { readonly kind: 'disconnected' };

/** An effect of the state machine. Effects are carried out in the order given, without waiting in between. */
export type ClientEffect =
  | { readonly kind: 'dial'; readonly link: number; readonly node: string }
  | { readonly kind: 'hangUp'; readonly link: number }
  | { readonly kind: 'send'; readonly link: number; readonly message: SessionRequest }
  /** Answered by `stopStored` once it is durable, or by `stopNotStored`. */
  | { readonly kind: 'storeStop'; readonly stop: Stop }
  | { readonly kind: 'clearStop' }
  /** Answered by `certificateStored` once it is durable, or by `certificateNotStored`. */
  | { readonly kind: 'storeCertificate'; readonly certificate: VerifiedCertificate }
  /** Survey the nodes now. Each result comes back as `surveyed` or `unanswered`. */
  | { readonly kind: 'survey' }
  /** Open the connection to a node that will be asked soon. Never answered. */
  | { readonly kind: 'connect'; readonly node: string }
  /** Ask a node for the time, outside of a session. Always answered by `timeAnswered`. */
  | { readonly kind: 'askTime'; readonly round: number; readonly node: string }
  /** Replaces the stored faults. The next run gets each as `tokenFault`. */
  | { readonly kind: 'storeFaults'; readonly faults: readonly TokenFault[] }
  /** Appends to a segment of the journal. Answered by `tokensAppended` once that is durable, or has failed. */
  | {
      readonly kind: 'appendTokens';
      readonly segment: number;
      readonly tokens: readonly TokenEntry[];
      /** These must survive a kill by then, but no power cut. */
      readonly open: readonly OpenComparison[];
    }
  /** Never answered. The `dropTokens` of the segment removes its notes too. */
  | {
      readonly kind: 'noteTokens';
      readonly note: TokenNote;
      readonly segment: number;
      readonly tokens: readonly TokenEntry[];
    }
  /** Comes before the `dropTokens` of their segments. */
  | { readonly kind: 'listExpired'; readonly tokens: readonly TokenEntry[] }
  /** For ../records/record-check.ts, like the next. Both come before the `dropTokens` of their segments. `time` is that of the record. */
  | {
      readonly kind: 'keepProven';
      readonly tokens: readonly TokenEntry[];
      readonly time: bigint;
      readonly proof: Uint8Array;
    }
  /** Their list came too late, so they have a record only if an earlier list holds them. */
  | { readonly kind: 'lookUpTokens'; readonly tokens: readonly TokenEntry[] }
  | { readonly kind: 'dropTokens'; readonly segment: number }
  /** Notes that these tokens are contradicted, before the program or its operator can react. */
  | { readonly kind: 'markTokens'; readonly tokens: readonly TokenEntry[] }
  /** Takes effect once the earlier `listExpired` are durable, and spares later marks. */
  | { readonly kind: 'clearMarks' }
  /** For ./log-watch.ts. It comes before the certificate is stored, because a failing disk can delay that beyond a recovery. */
  | { readonly kind: 'watchLog'; readonly certificate: VerifiedCertificate; readonly arrival: Arrival }
  | { readonly kind: 'notify'; readonly notice: ClientNotification };
