/** `taactl client list` and `show`: the audited devices as the cluster knows them. */

import { concernsDevice, isLasting, type Doubt } from '#evidence/doubts/doubt.js';
import { interlockChecks } from '#evidence/interlock-report.js';
import { basisNames } from '#evidence/messages/sentences/covered.js';
import { statedBasis, type Basis } from '#evidence/moment/basis.js';
import type { Device } from '#operations/cluster-client/device-summary.js';
import { deviceOf } from '#operations/cluster-client/devices.js';
import { survey } from '#operations/cluster-client/survey.js';
import {
  deviceMessages,
  needsNoInterlockMessage,
  noInterlockMessage,
  foundText,
} from '#console/view/devices.js';
import { span, count } from '#console/view/format.js';
import { noServiceMessages } from '#console/view/outage.js';
import { checkService } from '#operations/cluster-client/no-service.js';
import { isAlertState, troublesOf } from '#operations/cluster-client/device-troubles.js';
import { rememberNames } from '../../cli/known-names.js';
import { troubleLine } from '../doctor/lines.js';
import { jsonOf } from '../../cli/answers.js';
import { nameOf, lookUpDevice } from '#operations/cluster-client/device-lookup.js';
import type { Json } from '../../../shared/output/output.js';
import { deviceId, print, printAnswer, withConnection, warnerOf, type Session } from '../../cli/settings.js';
import { renderFields, renderTable } from '../../../shared/output/table.js';
import { command } from '../../cli/options.js';
import type { ClusterAccess } from '#operations/cluster-client/connection.js';
import { formatNs } from '#base/time/duration-text.js';
import { formatSpan, utc } from '#operations/operator/time-text.js';
import { fingerprintOf, fetchClients } from '#operations/cluster-client/answers.js';
import { isIssuerIn, strayIssuersIn } from '#operations/operator/unit-issuers.js';
import { fetchUnits, describeUnit } from '#operations/operator/units.js';
import { fetchLostUnits, type LostUnits } from '#operations/operator/lost-units.js';
import { isRecordingKey, unitKeysOf } from '#operations/operator/recording-units.js';
import { fetchDisprovedAccuracy } from '#operations/cluster-client/stated-accuracy.js';
import { messageOf } from '#base/thrown.js';
import { hexOf } from '#base/bytes.js';
import { safeText } from '#base/safe-text.js';
import { listDoubts } from '#operations/cluster-client/doubts.js';
import type { Client } from '#operations/cluster-client/messages.js';
import { someNames } from '#operations/operator/doctor/tsa-names.js';
import { RpcError } from '#platform/wire/rpc-error.js';
import { doubtText } from './doubt-text.js';
import { showOpening } from './openings.js';

/** A device with the nodes that have a session with it; each node only knows its own sessions. */
export interface ListedClient extends Client {
  readonly connectedTo: readonly string[];
}

/** @param typed a device's name or id as a person typed it, or empty for all */
export async function fetchClientsWithSessions(
  connected: ClusterAccess,
  typed: string,
): Promise<readonly ListedClient[]> {
  const one = typed === '' ? null : await lookUpDevice(connected, typed);
  const clients = one === null ? await fetchClients(connected.connection) : [one];
  const answers = await connected.connection.callAll('ListClients', { device: one?.device ?? '' });
  const isAt = (id: string) => (answer: (typeof answers)[number]) =>
    'value' in answer && answer.value.clients.some((client) => client.device === id && client.connected);
  return clients.map((client) => ({
    ...client,
    connectedTo: answers.filter(isAt(client.device)).map(({ node }) => node),
  }));
}

/** A device with its present state, derived from its audits, keys and restrictions as in the console. */
interface ClientWithState extends ListedClient {
  readonly judged: Device;
  readonly laboratory: boolean;
  /** Cluster time. */
  readonly now: bigint;
  /** What its tokens state, in ns, if its last audit disproves that. */
  readonly disprovedAccuracy: bigint | null;
  /** The doubts without an end that concern the device. */
  readonly lastingDoubts: readonly Doubt[];
  /** All doubts that the caller may know. */
  readonly doubts: readonly Doubt[];
}

async function fetchClientsWithState(
  connected: ClusterAccess,
  typed: string,
  session: Session,
): Promise<readonly ClientWithState[]> {
  const [surveyed, clients, doubts] = await Promise.all([
    survey(connected.connection),
    fetchClientsWithSessions(connected, typed),
    fetchDoubts(connected, session),
  ]);
  const present = await checkService(connected.connection, surveyed, clients);
  if (present.isWithoutService)
    warnerOf(session)(`${noServiceMessages.en.title} ${noServiceMessages.en.text}`);
  rememberNames(session.environment, {
    cluster: connected.connection.cluster,
    kind: 'device',
    names: clients.map(nameOf),
    isComplete: typed === '',
  });
  const accuracies: (bigint | null)[] = [];
  try {
    for (const client of clients) accuracies.push(await fetchDisprovedAccuracy(connected.connection, client));
  } catch (error) {
    warnerOf(session)(
      `the accuracy that tokens state could not be compared with the audits: ${messageOf(error)}`,
    );
  }
  const lasting = doubts.filter(isLasting);
  return clients.map((client, i) => ({
    ...client,
    judged: deviceOf(client, present, client.connectedTo.length > 0),
    laboratory: present.best.laboratory,
    now: present.now,
    disprovedAccuracy: accuracies[i] ?? null,
    lastingDoubts: client.retired ? [] : lasting.filter((doubt) => concernsDevice(doubt, client.device)),
    doubts,
  }));
}

/** The states of the TSAs are still worth showing if a node cannot list the doubts. */
async function fetchDoubts({ connection }: ClusterAccess, session: Session): Promise<readonly Doubt[]> {
  try {
    return (await listDoubts(connection))?.doubts ?? [];
  } catch (error) {
    if (!(error instanceof RpcError)) throw error;
    warnerOf(session)(`the doubts could not be read, so new tokens may be in doubt: ${error.reason}`);
    return [];
  }
}

const offsetTitle = (client: ClientWithState | undefined): string =>
  client?.laboratory === true ? 'TSA - lab reference' : 'TSA - UTC(NICT)';

export const listCommand = command(
  'list',
  {
    summary: 'List all TSAs and their states',
    examples: ['taactl client list'],
  },
  (sub) => sub,
  (flags, session) =>
    withConnection(flags, session, async (connected) => {
      const clients = await fetchClientsWithState(connected, '', session);
      print(
        session,
        flags,
        { clients: clients.map(documentOf) },
        () =>
          renderTable<ClientWithState>(
            [
              { title: 'TSA', value: nameOf },
              { title: 'id', detail: true, value: (row) => row.device },
              { title: 'subscriber', detail: true, value: (row) => row.subscriber },
              { title: 'state', value: stateWithEnd },
              { title: 'connected to', detail: true, value: connectedTo },
              { title: 'audit no.', detail: true, value: (row) => row.lastSequence, right: true },
              ...(clients.some(({ tokenRate }) => tokenRate > 0) ? [recordedColumn] : []),
              { title: 'last audit', value: auditAge, right: true },
              { title: offsetTitle(clients[0]), value: lastOffset },
              { title: 'verdict', value: (row) => row.lastVerdict ?? '-' },
            ],
            clients,
          ) + adviceFor(clients, connected, 'list'),
      );
    }),
);

const recordedColumn = {
  title: 'recorded',
  detail: true,
  value: ({ judged: { recordedTokens } }: ClientWithState) =>
    recordedTokens === null ? '-' : count(recordedTokens),
  right: true,
};

/** What a Yes for its tokens would rest on, apart from their records. */
function basisOf({
  tokenAudit,
  checks: stated,
  probed,
  records,
}: Pick<Client, 'tokenAudit' | 'checks' | 'probed' | 'records'>): Basis {
  if (tokenAudit != null) return 'sampled';
  const checks = interlockChecks.find((one) => one === stated);
  return statedBasis(checks === undefined ? null : { checks, probed, records });
}

/** Keys are shown by their hash, which suspend-key and restore-key take. */
const documentOf = ({
  keys,
  connected: _one,
  units: _hash,
  judged,
  laboratory: _laboratory,
  now: _now,
  disprovedAccuracy,
  lastingDoubts,
  doubts: _doubts,
  ...client
}: ClientWithState) => ({
  ...(jsonOf(client) as Readonly<Record<string, Json>>),
  state: judged.state,
  basis: basisOf(client),
  disprovedAccuracyNs: disprovedAccuracy?.toString() ?? null,
  doubtsWithoutEnd: lastingDoubts.map(({ id }) => String(id)),
  recordingKeys: client.recordingKeys.map((key) => hexOf(key)),
  lastAuditAgeSeconds: judged.auditAgeS === null ? null : Math.floor(judged.auditAgeS),
  keys: keys.map(({ spki, suspended, compromised }) => ({
    keySha256: fingerprintOf(spki),
    suspended,
    compromised,
  })),
});

function stateOf({ judged, stopAcknowledged }: ClientWithState): string {
  const { state, byToken } = judged;
  if (judged.retired) return 'retired';
  if (judged.retirementProposed) return 'retirement proposed';
  if (state === 'new') return 'not audited yet';
  if (state === 'audited') return 'active, no lease';
  if (!isAlertState(state)) return byToken ? 'active, no interlock' : 'active';
  return state === 'stopped' && !stopAcknowledged ? 'stop ordered' : deviceMessages.en[state].toLowerCase();
}

/** An ordered end can still be cancelled, so its date is shown until it has come. */
function comingEndOf({ serviceEndTaiNs, now }: ClientWithState): string | null {
  return serviceEndTaiNs > now ? utc(serviceEndTaiNs).slice(0, 10) : null;
}

function stateWithEnd(client: ClientWithState): string {
  const end = comingEndOf(client);
  return end === null ? stateOf(client) : `${stateOf(client)}, ends ${end}`;
}

function auditAge({ judged: { auditAgeS, isTimeKnown }, lastSequence }: ClientWithState): string {
  if (lastSequence === 0n) return 'never';
  if (auditAgeS === null) return isTimeKnown ? '-' : 'not known';
  return `${span(auditAgeS, 'en').replace('\u00a0', ' ')} ago`;
}

/** One paragraph of advice for each state in the list that needs attention. */
const adviceFor = (
  clients: readonly ClientWithState[],
  { connection: { isOfSubscriber } }: ClusterAccess,
  command: 'list' | 'show',
): string =>
  troublesOf(clients.map(({ judged }) => judged))
    .map(
      (trouble) => `\n${troubleLine(trouble, { isOfSubscriber, isBelowClientShow: command === 'show' })}\n`,
    )
    // A failed audit raises such a doubt by itself, and the list has told of the failure.
    .concat(
      doubtNotes(
        clients.filter(({ judged }) => command === 'show' || judged.state !== 'failed'),
        isOfSubscriber,
      ),
    )
    .concat(clients.map(noTokenNote))
    .concat(clients.filter(({ announcedUnits }) => announcedUnits.length > 0).map(announcementNote))
    .concat(clients.map(accuracyNote))
    .concat(
      clients.some(({ judged }) => needsNoInterlockMessage(judged)) ? `\n${noInterlockMessage.en}\n` : [],
    )
    .join('');

/** One paragraph for each doubt, because a doubt about a node concerns every TSA. */
function doubtNotes(clients: readonly ClientWithState[], isOfSubscriber: boolean): readonly string[] {
  const remedy = isOfSubscriber
    ? 'Otherwise the TAA states its end, or withdraws it.'
    : 'Otherwise state its end with taactl doubt correct.';
  return [...new Set(clients.flatMap(({ lastingDoubts }) => lastingDoubts))].map((doubt) => {
    const names = clients.filter(({ lastingDoubts }) => lastingDoubts.includes(doubt)).map(nameOf);
    const consequence = `New tokens of ${safeText(someNames(names))} may get the answer In doubt, because a doubt has no end.`;
    return `\n${consequence}\n  ${doubtText(doubt)}\n  A doubt that an audit has raised ends when that clock passes an audit. ${remedy}\n`;
  });
}

const noTokenNote = ({ judged: { name, state }, tokenAudit }: ClientWithState): string =>
  state === 'noToken' && tokenAudit != null
    ? `\n${name} gave no token: ${safeText(outcomeOf(tokenAudit))}\n`
    : '';

const accuracyNote = (client: ClientWithState): string =>
  client.disprovedAccuracy === null
    ? ''
    : `\nThe stated accuracy of ${client.judged.name} is disproved: its tokens state ±${formatNs(client.disprovedAccuracy)}, but its last audit found ${lastOffset(client)}. Its owner must correct the clock or the stated accuracy.\n`;

/** It omits the fingerprint, which the approver must get from the TSA's owner and not from the device. */
const announcementNote = ({ judged: { name } }: ClientWithState): string =>
  `\n${name} has announced a time-stamping unit. The TAA approves it with the SHA-256 that its owner states: taactl client approve-unit ${name} SHA256\n`;

const connectedTo = (client: ListedClient): string =>
  client.tokenAudit == null ? client.connectedTo.join(', ') || '-' : 'by token';

/** Rounded, as in the console. `show` has the exact bounds. */
const lastOffset = ({ judged: { found } }: ClientWithState): string =>
  found === null ? '-' : foundText(found).replaceAll('\u00a0', ' ').replace('−', '-').replaceAll('µ', 'u');

const lastInterval = (client: Client): string =>
  client.lastVerdict === null || client.tokenAudit?.lastReason.startsWith('TSA_') === true
    ? '-'
    : `[${formatNs(client.lastLowNs, true)}, ${formatNs(client.lastHighNs, true)}]`;

export const showCommand = command(
  'show <device>',
  {
    summary: 'Show one TSA with its keys and its policy',
    examples: ['taactl client show tsa-1'],
  },
  (sub) => sub.positional('device', deviceId),
  (flags, session) =>
    withConnection(flags, session, async (connected) => {
      for (const client of await fetchClientsWithState(connected, flags.device, session)) {
        const list = await fetchUnits(connected, client.units);
        const units = list.map((der) => unitOf(client, list, der));
        const lost = await fetchLostUnits(connected.connection, client, client.doubts);
        const document = { ...documentOf(client), timeStampingUnits: units, ...lostUnitsJson(lost) };
        printAnswer(session, flags, document, {
          opening: () =>
            showOpening({
              judged: client.judged,
              stopAcknowledged: client.stopAcknowledged,
              endsOn: comingEndOf(client),
              isAccuracyDisproved: client.disprovedAccuracy !== null,
              isInDoubt: client.lastingDoubts.length > 0,
              hasRevokedUnit: lost.revoked.length > 0,
            }),
          rest: () =>
            clientFields(client, units, lost) +
            adviceFor([client], connected, 'show') +
            theftNote(units, lost),
        });
      }
    }),
);

const unitOf = (client: Client, list: readonly Uint8Array[], der: Uint8Array) => ({
  ...describeUnit(der),
  issuer: isIssuerIn(list, der) || strayIssuersIn(list).includes(der),
  recording: unitKeysOf([der]).some((key) => isRecordingKey(client, key)),
});

function clientFields(
  client: ClientWithState,
  units: readonly ReturnType<typeof unitOf>[],
  lost: LostUnits,
): string {
  const { policy, keys } = client;
  return renderFields([
    ['device', client.device],
    ['subscriber', client.subscriber],
    ['identity', client.identity],
    ['state', stateOf(client)],
    ...(client.closure === '' ? [] : [['closed by', client.closure] as const]),
    ...(client.serviceEndTaiNs === 0n ? [] : [['service ends', utc(client.serviceEndTaiNs)] as const]),
    ...(client.stopped ? ([['stop order', `leaf ${client.stopOrder}: ${client.stopReason}`]] as const) : []),
    ...(client.tokenAudit == null
      ? [['connected to', connectedTo(client)] as const]
      : tokenFields(client.tokenAudit)),
    ...(client.group.length === 0 ? [] : [['shares a unit with', client.group.join(', ')] as const]),
    ['last audit', client.lastSequence],
    ['audited', auditAge(client)],
    ['last verdict', client.lastVerdict ?? '-'],
    [offsetTitle(client), lastInterval(client)],
    ['basis', basisNames[basisOf(client)].en],
    ...auditFields(policy),
    ...(client.tokenRate === 0 ? [] : tokenLogFields(client)),
    ...keys.map(
      ({ spki, suspended, compromised }) =>
        [
          'key (SHA-256)',
          `${fingerprintOf(spki)}${compromised ? ' compromised, for ever' : suspended ? ' suspended' : ''}`,
        ] as const,
    ),
    ...units.map(
      ({ subject, sha256: hash, until, issuer, recording }) =>
        [
          issuer ? 'issuer' : 'time-stamping unit',
          `${subject}, until ${until} (SHA-256 ${hash})${recording ? ', recording' : ''}`,
        ] as const,
    ),
    ...lost.revoked.map(({ message }) => ['REVOKED', message] as const),
    ...lost.stolen.map(
      ({ name, doubt }) =>
        ['stolen unit', `${name}, reported at ${utc(doubt.reported)} (doubt ${doubt.id})`] as const,
    ),
  ]);
}

/** The advice above asks for the certificate with which the TSA signs, and that may still be the stolen one. */
const theftNote = (units: readonly unknown[], { stolen }: LostUnits): string =>
  stolen.length > 0 && units.length === 0
    ? '\nA stolen unit cannot be registered again. The TSA needs a unit with a new key.\n'
    : '';

const lostUnitsJson = ({ revoked, stolen }: LostUnits) => ({
  revokedUnits: revoked.map(({ sha256, message }) => ({ sha256, message })),
  stolenUnits: stolen.map(({ name, doubt }) => ({ name, doubt: String(doubt.id) })),
});

const tokenLogFields = (client: Client): readonly (readonly [name: string, value: string])[] => [
  ['tokens recorded', count(Number(client.recordedTokens))],
  ['quota', `${count(client.tokenRate)} tokens a second, ${count(client.tokenBurst)} at once`],
  ['token lists', client.publishesLists ? 'public' : 'private'],
];

type TokenAudit = NonNullable<Client['tokenAudit']>;

const outcomeOf = ({ lastReason, lastDetail }: TokenAudit): string =>
  lastDetail === '' ? lastReason : `${lastReason} (${lastDetail})`;

function tokenFields(audit: TokenAudit): readonly (readonly [name: string, value: string])[] {
  const { url, maxTokens, lastReason } = audit;
  return [
    ['audited by token at', url],
    ['tokens for one audit', `at most ${maxTokens}`],
    ...(lastReason === '' ? [] : [['last outcome', outcomeOf(audit)] as const]),
  ];
}

/** The audit policy as output fields. */
export const auditFields = (
  policy: NonNullable<Client['policy']> | null,
): readonly (readonly [name: string, value: string])[] =>
  policy === null
    ? []
    : [
        ['limit', `±${formatNs(policy.limitNs)}`],
        ['interval', formatSpan(policy.intervalNs)],
        ['maximum delay', formatNs(policy.maxDelayNs)],
        ['certificate life', formatSpan(policy.certificateLifeNs)],
        ['lease', formatSpan(policy.leaseNs)],
        ['void after', formatSpan(policy.voidAfterNs)],
      ];
