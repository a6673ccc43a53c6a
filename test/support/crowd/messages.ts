/** Defines the messages between the load test's parent process (./crowd.ts) and the child processes that run its TSAs (./clients.ts). */

export interface CrowdClient {
  readonly name: string;
  readonly store: string;
  readonly pem: { readonly cert: string; readonly key: string };
}

export interface CrowdConnection {
  readonly cluster: string;
  readonly genesisFile: string;
  readonly endpoints: readonly { readonly node: string; readonly address: string }[];
  /** Ports of nodes that seem far away until `placed` is said. */
  readonly farPorts: readonly number[];
  /** Module with `connect`: the SDK of this build, or of another one. */
  readonly sdk: string;
  /** Whether each TSA records one token a second. */
  readonly recordsTokens: boolean;
}

/** `connect` makes all clients, evenly over `spreadMs`; `close` ends them, and is answered by the end of the process. */
export type ToClients =
  | { readonly kind: 'load'; readonly connection: CrowdConnection; readonly clients: readonly CrowdClient[] }
  | { readonly kind: 'connect'; readonly spreadMs: number }
  | { readonly kind: 'placed' }
  | { readonly kind: 'close' };

/** Times are those of `epochMs`, which all processes of a machine share. */
export type FromClients =
  | { readonly kind: 'loaded' }
  /** TSAs that are served now, or no longer. */
  | { readonly kind: 'changes'; readonly changes: readonly CrowdChange[] }
  /** Since the last report. */
  | { readonly kind: 'work'; readonly work: CrowdWork }
  /** Errors since the last report, by code, and one message of each. */
  | { readonly kind: 'errors'; readonly errors: Readonly<Record<string, CrowdErrors>> };

export interface CrowdChange {
  readonly name: string;
  /** The node of its session, if the TSA has a session and may issue. */
  readonly servedBy: string | null;
  readonly at: number;
}

export interface CrowdWork {
  readonly certificates: number;
  readonly recordedTokens: number;
  /** How often an open interlock closed. */
  readonly closings: number;
}

export const NO_WORK: CrowdWork = { certificates: 0, recordedTokens: 0, closings: 0 };

export interface CrowdErrors {
  readonly count: number;
  readonly example: string;
}

export const epochMs = (): number => performance.timeOrigin + performance.now();
