/** The options of a `Verifier`: which TAAs it trusts, where they publish, and what it demands beyond a Yes. */

/** The default of `cacheBytes` and of `maxListBytes`. The hourly list of a TSA that issues 100 tokens a second has 13 MB. */
export const DEFAULT_BYTES = 1 << 28;

/**
 * Reads a file of the folder in which a TAA publishes its evidence. `name` is safe as it stands, both in a URL and in a path.
 * Return the response of `fetch`, or the contents of the file, or null if there is no such file. Throw if the server fails.
 * A check waits for this function, so pass `options` on to `fetch`: the signal aborts if the function has not returned within 15 s.
 * The verifier itself ends the download of a response that stalls.
 */
export type ReadPublished = (
  name: string,
  options: { readonly signal: AbortSignal },
) => Promise<Response | Uint8Array | null> | Response | Uint8Array | null;

/**
 * Fetches an HTTP address by GET, as `fetch` does. The address is that of a CRL, an OCSP request or the certificate of a CA, and comes from
 * a certificate with a valid path to one of your roots. Return the response, or the contents of the file. Throw if the server fails.
 * Each check asks once for each address, so cache what you fetch. The verifier itself remembers each revocation that it has verified.
 */
export type FetchCrl = (
  address: string,
  options: { readonly signal: AbortSignal },
) => Promise<Response | Uint8Array | null> | Response | Uint8Array | null;

/** A TAA that a `Verifier` trusts. */
export interface TaaOptions {
  /** The TAA's genesis file. It may come from anybody, because the fingerprint decides. */
  readonly genesis: Uint8Array;
  /** The 64 hexadecimal digits that the TAA publishes. Never take them from the sender of a document. */
  readonly fingerprint: string;
  /** With this function, the verifier asks for the published files that a document needs, even if the document has a proof file. */
  readonly read?: ReadPublished | undefined;
}

/** A TAA for `Verifier.open`, which reads a missing genesis from the TAA's published folder. */
export interface PublishedTaa extends Omit<TaaOptions, 'genesis'> {
  readonly genesis?: Uint8Array | null | undefined;
}

/** The options of a `Verifier` that hold for all its TAAs. */
export interface VerifierSettings {
  /** Counts only confirmed stamps, as `taactl check --confirmed` does. */
  readonly confirmed?: boolean | undefined;
  /** DER root certificates of outside time-stamping services. Demands an outside date, as `taactl check --tsa-roots` does. */
  readonly outsideDateRoots?: readonly Uint8Array[] | undefined;
  /** Files with the root certificates of TSAs that no TAA audits, in PEM or DER. Their stamps can then be `valid`, as with `taactl check --roots`. */
  readonly roots?: readonly Uint8Array[] | undefined;
  /** With `roots`: fetches current CRLs, as `taactl check --fetch-crls` does. */
  readonly fetchCrl?: FetchCrl | undefined;
  /** The total size of the files from `read` that stay in memory. The file that was used longest ago goes first, but its doubts stay. By default 256 MiB. */
  readonly cacheBytes?: number | undefined;
  /** The total size of one TAA's hourly lists that `addEvidence` takes. By default 256 MiB, or 20 hours of 100 tokens a second. */
  readonly maxListBytes?: number | undefined;
}

/** The options of a `Verifier` that trusts one TAA. */
export interface VerifierOptions extends TaaOptions, VerifierSettings {}

/** The options of a `Verifier` that trusts several TAAs. The objection of one TAA counts against the Yes of another. */
export interface SeveralTaasOptions<Taa = TaaOptions> extends VerifierSettings {
  readonly taas: readonly Taa[];
}

/** The options of a `Verifier` that trusts no TAA. Its best answer is `valid`. */
export interface RootsOnlyOptions extends VerifierSettings {
  readonly roots: readonly Uint8Array[];
}

export function taasOf<Taa extends object>(
  options: Taa | SeveralTaasOptions<Taa> | RootsOnlyOptions,
): readonly Taa[] {
  if ('taas' in options) return options.taas;
  // A TAA whose fingerprint is undefined by mistake must be refused, and not left out.
  const isRootsOnly = 'roots' in options && !['genesis', 'fingerprint', 'read'].some((key) => key in options);
  return isRootsOnly ? [] : [options as Taa];
}
