/** The options of a `Verifier`: which TAAs it trusts, and what it demands beyond a Yes. */

/** A TAA that a `Verifier` trusts. */
export interface TaaOptions {
  /** The TAA's genesis file. It may come from anybody, because the fingerprint decides. */
  readonly genesis: Uint8Array;
  /** The 64 hexadecimal digits that the TAA publishes. Never take them from the sender of a document. */
  readonly fingerprint: string;
}

/** The options of a `Verifier` that hold for all its TAAs. */
export interface VerifierSettings {
  /** Counts only confirmed stamps, as `taactl check --confirmed` does. */
  readonly confirmed?: boolean | undefined;
  /** DER root certificates of outside time-stamping services. Demands an outside date, as `taactl check --tsa-roots` does. */
  readonly outsideDateRoots?: readonly Uint8Array[] | undefined;
}

/** The options of a `Verifier` that trusts one TAA. */
export interface VerifierOptions extends TaaOptions, VerifierSettings {}

/** The options of a `Verifier` that trusts several TAAs. The objection of one TAA counts against the Yes of another. */
export interface SeveralTaasOptions<Taa = TaaOptions> extends VerifierSettings {
  readonly taas: readonly Taa[];
}

export const taasOf = <Taa extends object>(options: Taa | SeveralTaasOptions<Taa>): readonly Taa[] =>
  'taas' in options ? options.taas : [options];
