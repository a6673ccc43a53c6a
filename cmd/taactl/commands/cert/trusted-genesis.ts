/** Decides which genesis `taactl cert verify` trusts: the user's own file, or the genesis attached to a PDF if the user gives its fingerprint. */

import { nodeVerifier } from '#base/crypto.js';
import type { Language } from '#base/language.js';
import type { RefusalCode } from '#evidence/reasons/reason.js';
import { bilingual, type Bilingual } from '#evidence/messages/text.js';
import { verifyNamedGenesis } from '#evidence/fingerprint.js';
import type { VerifiedGenesis } from '#evidence/genesis.js';
import { usageError } from '#operations/cluster-client/errors.js';
import { readGenesisFile } from '#operations/operator/trust.js';
import { parseGenesisHash } from '../../cli/named-taa.js';
import { resolveFlags, type GlobalFlags, type Session } from '../../cli/settings.js';

interface TrustedGenesis extends VerifiedGenesis {
  readonly ok: true;
  readonly bytes: Uint8Array;
}

interface RefusedGenesis {
  readonly ok: false;
  readonly codes: readonly RefusalCode[];
  readonly message: string;
  /** The value of --genesis-hash. */
  readonly expected: string;
}

const genesisMissing = ({ en, ja }: Bilingual): Bilingual =>
  bilingual(
    `--genesis is missing: ${en}; give the flag, set TAACTL_GENESIS, or use a context`,
    `--genesis が指定されていません。${ja}。ジェネシスのファイルは、--genesis、環境変数 TAACTL_GENESIS、またはコンテキストで指定してください`,
  );

const noGenesis = genesisMissing(
  bilingual('evidence is verified against it', '証拠の検証には、ジェネシスが必要です'),
);

const onlyAttachedGenesis = genesisMissing(
  bilingual(
    'anybody can attach a genesis to a PDF, so the attached one counts only with --genesis-hash and the fingerprint that the TAA publishes',
    'PDF には誰でもジェネシスを添付できるため、添付のジェネシスを使うには、TAA が公表している識別値を --genesis-hash で指定する必要があります',
  ),
);

/**
 * @param printed the attachments of the printed certificate, if one is verified
 * @throws CliError if nothing says which TAA to trust, or the reader's own file is no sound genesis
 */
export function chooseGenesis(
  flags: GlobalFlags & { readonly genesisHash?: string | undefined; readonly language: Language },
  session: Session,
  printed: { readonly genesis: Uint8Array | null } | null,
): TrustedGenesis | RefusedGenesis {
  const expected =
    flags.genesisHash === undefined ? null : parseGenesisHash(flags.genesisHash, flags.language);
  const attached = printed?.genesis ?? null;
  // A typed fingerprint goes before the genesis of the environment or the context, which may be that of another TAA.
  if (expected !== null && attached !== null && flags.genesis === undefined)
    return verifyExpected(attached, expected);
  const file = resolveFlags(flags, session).genesis;
  if (file === undefined)
    throw usageError((attached === null ? noGenesis : onlyAttachedGenesis)[flags.language]);
  const own = readGenesisFile(file);
  return expected === null ? { ...own, ok: true } : verifyExpected(own.bytes, expected);
}

function verifyExpected(bytes: Uint8Array, expected: string): TrustedGenesis | RefusedGenesis {
  const named = verifyNamedGenesis(bytes, [expected], nodeVerifier);
  return named.ok ? named : { ok: false, codes: [named.code], message: named.message, expected };
}
