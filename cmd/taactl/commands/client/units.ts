/**
 * `taactl client add-unit`, `approve-unit`, `remove-unit`: manage the X.509 certificates of a device's time-stamping units, by which a token
 * is traced to the device. Register a new unit before it signs, and remove the old unit only on a later day (docs/guides/tsa/agent.md).
 * Several devices may register the same certificate, for example if they share an HSM.
 */

import type { Order } from '#state-machine/orders/index.js';
import { hexOf } from '#base/bytes.js';
import { sha256 } from '#base/crypto.js';
import { JUDGED_KEYS, unjudgedKey } from '#evidence/token/algorithms.js';
import type { Units } from '#evidence/moment/units.js';
import { submitOrder } from '../../order/submit.js';
import { deviceId, type GlobalFlags, type Session, warnerOf } from '../../cli/settings.js';
import { type Command, withDryRun, command } from '../../cli/options.js';
import type { ClusterAccess } from '#operations/cluster-client/connection.js';
import { usageError } from '#operations/cluster-client/errors.js';
import {
  fetchAnnouncedUnit,
  describeUnit,
  readUnitFile,
  requireOwnRequest,
  type PreparedUnitsChange,
  prepareUnitsChange,
  withUnits,
} from '#operations/operator/units.js';
import { requiredString, requiredStrings } from '../../../shared/options.js';
import { lookUpDevice } from '#operations/cluster-client/device-lookup.js';
import {
  hasEverRecorded,
  notRecordingWarning,
  recordingWarning,
  requireNewKeys,
  unitKeysOf,
} from '#operations/operator/recording-units.js';
import { chooseRecording, type RecordingChoice } from '#operations/operator/recording-choice.js';
import { isIssuerIn, strayIssuersIn, withoutUnits } from '#operations/operator/unit-issuers.js';
import { RpcError } from '#platform/wire/rpc-error.js';
import { expandWildcards } from '#platform/files/wildcards.js';

export const recordTokens = {
  type: 'boolean',
  describe:
    "tokens of this new key get a Yes only if the TSA has recorded them. --no-record-tokens is the opposite. The choice is for ever. A TSA's first unit needs one of the two, and a TSA that records goes on recording by default",
} as const;

export const unitCommands: readonly Command[] = [
  command(
    'add-unit <device> <certificates..>',
    {
      summary: 'Register the certificates with which a TSA signs its time-stamps',
      details: "Each certificate stands for a time-stamping unit. It ties the unit's time-stamps to the TSA.",
      examples: [
        'taactl client add-unit tsa-1 unit.crt',
        'taactl client add-unit tsa-1 unit.crt --record-tokens',
      ],
    },
    (sub) =>
      withDryRun(sub)
        .positional('device', deviceId)
        .positional(
          'certificates',
          requiredStrings(
            'certificate files of the units in PEM or DER, or the request with which the TSA joined',
          ),
        )
        .option('record-tokens', recordTokens),
    async (flags, session) => {
      const files = expandWildcards(flags.certificates).map(readUnitFile);
      for (const { file, units } of files) for (const { spki } of units) warnOfKey(session, file, spki);
      const added = files.flatMap(({ units }) => units.map(({ der }) => der));
      await submitChange(flags, session, async (connected) => {
        for (const file of files) await requireOwnRequest(connected, flags.device, file);
        return chooseAndPrepare(flags, session, connected, added);
      });
    },
  ),
  command(
    'approve-unit <device> <sha256>',
    {
      summary: 'Register a time-stamping unit that a TSA has announced',
      examples: ['taactl client approve-unit tsa-1 "$UNIT_SHA256"'],
    },
    (sub) =>
      withDryRun(sub)
        .positional('device', deviceId)
        .positional(
          'sha256',
          requiredString('SHA-256 of the certificate, which the TSA has told you by another channel'),
        )
        .option('record-tokens', recordTokens),
    (flags, session) =>
      submitChange(flags, session, async (connected) =>
        chooseAndPrepare(flags, session, connected, [
          await fetchAnnouncedUnit(connected, flags.device, flags.sha256),
        ]),
      ),
  ),
  command(
    'remove-unit <device> <sha256>',
    {
      summary: 'Remove a time-stamping unit from a TSA',
      examples: ['taactl client remove-unit tsa-1 7be04c55'],
    },
    (sub) =>
      withDryRun(sub)
        .positional('device', deviceId)
        .positional(
          'sha256',
          requiredString('SHA-256 of the certificate, from taactl client show; the first 8 digits or more'),
        ),
    async (flags, session) => {
      const digits = flags.sha256.toLowerCase();
      if (!/^[0-9a-f]{8,64}$/.test(digits))
        throw usageError(
          'give 8 to 64 hexadecimal digits of the SHA-256 of the certificate (taactl client show)',
        );
      await submitChange(flags, session, (connected) =>
        prepareUnitsChange(connected, flags.device, (known) => {
          const named = known.filter((one) => hexOf(sha256(one)).startsWith(digits));
          if (named.length === 1) return withoutUnits(known, named);
          throw usageError(
            `${flags.device} has ${named.length === 0 ? 'no' : 'more than one'} time-stamping unit whose SHA-256 begins with ${digits}; taactl client show lists them`,
          );
        }),
      );
    },
  ),
];

/** Only warns of an unsupported algorithm: the TSA chose its key, and other verifiers may support it. */
export function warnOfKey({ stderr }: Session, file: string, spki: Uint8Array): void {
  const algorithm = unjudgedKey(spki);
  if (algorithm === null) return;
  stderr.write(
    `taactl: warning: ${file} has a key of the type ${algorithm}. Time-stamp tokens of this unit will be answered with ` +
      `"not judged: this algorithm"; a Yes needs ${JUDGED_KEYS}\n`,
  );
}

/** @param list holds the certificate */
export function unitField(list: Units, der: Uint8Array, prefix = ''): readonly [string, string] {
  const { subject, until } = describeUnit(der);
  return [`${prefix}${isIssuerIn(list, der) ? 'issuer' : 'unit'}`, `${subject}, until ${until}`];
}

/** The order that adds units to a registered TSA, with the kind that the flag or the default gives their keys. */
async function chooseAndPrepare(
  flags: { readonly device: string; readonly recordTokens?: boolean | undefined },
  session: Session,
  connected: ClusterAccess,
  added: Units,
): Promise<PreparedUnitsChange> {
  const client = await lookUpDevice(connected, flags.device);
  const holder = { name: flags.device, subscriber: client.subscriber, client };
  const choice = await chooseRecording(connected, holder, unitKeysOf(added), flags.recordTokens);
  return prepareAddition({ device: flags.device, added, choice }, session, connected);
}

interface Addition {
  readonly device: string;
  readonly added: Units;
  readonly choice: RecordingChoice;
  readonly isJoining?: boolean;
}

/** The order that adds units. It warns that the choice for or against recording is for ever. */
export async function prepareAddition(
  { device, added, choice: { recording, ordinary }, isJoining = false }: Addition,
  session: Session,
  connected: ClusterAccess,
): Promise<PreparedUnitsChange> {
  const warn = warnerOf(session);
  const client = await lookUpDevice(connected, device);
  const change = await prepareUnitsChange(connected, client.device, (known) => withUnits(known, added));
  if (recording.length > 0) await requireNewKeys(connected, recording, warn);
  // A TSA that joins has had no chance yet to state that it can record.
  const isNew = isJoining && Number(client.lastSequence) === 0;
  if (ordinary.length < unitKeysOf(added).length && !isNew) warn(recordingWarning(device, client));
  // A TSA that is audited by token has no choice.
  if (ordinary.length > 0 && client.tokenAudit == null)
    warn(
      hasEverRecorded(client)
        ? `${device} has recorded its tokens, but those of this key never need a record: ${notRecordingWarning}`
        : notRecordingWarning,
    );
  return recording.length === 0 ? change : { ...change, order: { ...change.order, recording } };
}

async function submitChange(
  flags: GlobalFlags & { readonly device: string },
  session: Session,
  change: (connected: ClusterAccess) => Promise<PreparedUnitsChange>,
): Promise<void> {
  let prepared: PreparedUnitsChange;
  const prepare = async (connected: ClusterAccess): Promise<Order> => {
    prepared = await change(connected);
    return prepared.order;
  };
  const unitFields = () =>
    Promise.resolve([
      ...prepared.added.map((der) => unitField(prepared.units, der)),
      ...prepared.removed.map((der) => unitField(prepared.known, der, 'removed ')),
    ]);
  const options = { details: () => prepared.details, extraFields: unitFields };
  await submitOrder(flags, session, prepare, options).catch((error: unknown) => {
    const isAboutIssuer = error instanceof RpcError && error.refusal === 'UNIT_IS_ISSUER';
    throw isAboutIssuer ? withStrayIssuer(error, flags.device, prepared) : error;
  });
}

/** The state machine's advice is for a true unit that has issued another, and misleads if a CA only counts as one. */
function withStrayIssuer(error: RpcError, device: string, { known, units }: PreparedUnitsChange): RpcError {
  const stray = strayIssuersIn(known).find((der) => isIssuerIn(units, der));
  if (stray === undefined) return error;
  const { subject, sha256: hash } = describeUnit(stray);
  return error.withDetail(
    `UNIT_IS_ISSUER: the certificate of the CA ${subject} is registered without a unit, and so counts as one. Run taactl client remove-unit ${device} ${hash.slice(0, 16)}, and then taactl client add-unit ${device} CHAIN, with the certificates of the new unit and of its CA`,
  );
}
