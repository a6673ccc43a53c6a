/** What the benchmark of audits (../audit.ts) and the processes of its TSAs (../audited-tsas.ts) tell each other. */

export type ToTsas =
  | {
      readonly kind: 'load';
      readonly cluster: string;
      readonly genesisFile: string;
      readonly endpoints: readonly { readonly node: string; readonly address: string }[];
      /** Module with `connect`: the SDK of this build, or of another one. */
      readonly sdk: string;
      readonly tsas: readonly {
        readonly store: string;
        readonly pem: { readonly cert: string; readonly key: string };
      }[];
      /** A bigint cannot be sent. */
      readonly auditEveryNs: string;
    }
  | { readonly kind: 'measure' }
  /** Answered by `measured`. */
  | { readonly kind: 'report' }
  | { readonly kind: 'close' };

export type FromTsas =
  /** Every TSA may issue. */
  { readonly kind: 'permitted' } | { readonly kind: 'measured'; readonly tally: Tally };

export interface Tally {
  /** Of each audit, from the exchange that counts to the verified and durable certificate. */
  readonly latenciesMs: number[];
  /** Why the others ended without one, and how many. */
  readonly withoutCertificate: Record<string, number>;
  /** In base64. */
  readonly receipts: string[];
}
