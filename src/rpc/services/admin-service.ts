/**
 * Answers the calls of taa.v1.AdminService, with which the TAA's staff read a node's state and submit orders. An order is authorised by its
 * signature, and not by who submits it. src/platform/wire/methods.ts says who may call each method.
 */

import { maxBodyOf } from '#state-machine/file-rules.js';
import type { WaitingView } from '#state-machine/api.js';
import { noticeTime } from '#state-machine/subscribers/outbox.js';
import { languages } from '#base/language.js';
import { taiNs } from '#base/time/types.js';
import { auditPolicyToProto, verdicts } from '#platform/wire/mapping/common.js';
import { bytesOf, countOf, textOf } from '#platform/wire/fields.js';
import type { AdminServiceDefinition } from '#platform/wire/gen/taa/v1/AdminService.js';
import type { Client } from '#platform/wire/gen/taa/v1/Client.js';
import type { WaitingOrder } from '#platform/wire/gen/taa/v1/WaitingOrder.js';
import type { ClientView, NodeBackend, SubscriberView } from '../backend.js';
import { contactFault } from '#state-machine/subscribers/details.js';
import { RpcError } from '#platform/wire/rpc-error.js';
import { withoutStolenAnnouncements } from './announced-units.js';
import { encodeClientList } from './client-list.js';
import { entryPage } from './entry-page.js';
import type { SeenCertificates } from '../seen-certificates.js';
import type { AuthInterceptor } from '../authorize.js';
import { unary, type Answers } from '../handlers.js';
import { deliveriesTo } from './deliveries.js';
import type { Interruption } from '#state-machine/subscribers/interruption-state.js';
import { policyToProto } from './policy-mapping.js';

/** Bounds of a signed command. Unit: bytes, or characters for texts. */
const commandLimits = {
  statement: 65_536,
  signer: 128,
  algorithm: 32,
  signature: 1_024,
} as const;

/** The largest part of a document that is taken at once. Unit: bytes. */
const MAX_PIECE = 1 << 20;

export function adminHandlers(
  backend: Pick<NodeBackend, 'admin' | 'log' | 'register' | 'subscriberIndex' | 'read'>,
  auth: AuthInterceptor,
  certificates: SeenCertificates,
) {
  const { admin, register } = backend;
  return unary(auth, {
    GetStatus: () => admin.status(),

    SubmitCommand: async (request) => {
      const { leaf, raftIndex, waiting } = await admin.submit({
        statement: bytesOf('statement', request.statement, 1, commandLimits.statement),
        signer: textOf('signer', request.signer, commandLimits.signer),
        algorithm: textOf('algorithm', request.algorithm, commandLimits.algorithm),
        signature: bytesOf('signature', request.signature, 1, commandLimits.signature),
        body: bytesOf('body', request.body, 0, maxBodyOf(admin.status().stateMachineVersion)),
        bodySalt: bytesOf('body_salt', request.bodySalt, 0, 16),
      });
      return {
        leafIndex: leaf,
        raftIndex,
        ...(waiting === null ? {} : { waiting: waitingToProto(waiting) }),
      };
    },

    CheckOrder: (request, caller) => {
      const { stateMachineVersion, clusterTimeTaiNs, logSize } = admin.status();
      const { refusal, needsApproval } = admin.checkOrder({
        statement: bytesOf('statement', request.statement, 1, commandLimits.statement),
        body: bytesOf('body', request.body, 0, maxBodyOf(stateMachineVersion)),
        signer: caller.name,
        time: taiNs(BigInt(clusterTimeTaiNs)),
        logSize: Number(logSize),
      });
      return { refusal: refusal?.reason ?? '', detail: refusal?.detail ?? '', needsApproval };
    },

    ListClients: async (request) => {
      const device = textOf('device', request.device, 128);
      const views = await withoutStolenAnnouncements(backend, admin.clients(device === '' ? null : device));
      if (device !== '' && views.length === 0)
        throw new RpcError('NOT_FOUND', `there is no device ${device}`);
      const commands = waitingCommandsByDevice(admin.waitingOrders());
      const toProto = (view: ClientView): Client => ({
        ...clientToProto(view),
        waitingCommands: commands.get(view.device.id) ?? [],
      });
      if (device === '') return encodeClientList(views, toProto);
      return { clients: views.map(toProto), revokedUnits: [...admin.revokedUnits()] };
    },

    GetPolicy: () => policyToProto(admin.policy()),

    ListPeople: (_request, caller) => {
      const people = admin.people();
      if (people.some(({ role }) => role === 'subscriber')) backend.read(caller);
      return {
        refusesReportedKeys: true,
        people: people.map(({ name, role, subscriber, spki, suspended, unconfirmed, formerKeys }) => ({
          name,
          role,
          subscriber: subscriber ?? '',
          spki,
          suspended,
          formerKeys: formerKeys.length,
          unconfirmed: unconfirmed === true,
          tlsKeys: admin.tlsKeys().filter((key) => key.name === name),
        })),
      };
    },

    ListWaitingOrders: () => ({
      orders: admin.waitingOrders().map(waitingToProto),
    }),

    GetRecoveryState: () => admin.recoveryState(),

    ListSubscribers: () => ({ subscribers: admin.subscribers().map(subscriberToProto) }),

    ListNotices: async (request) => {
      const subscriber = textOf('subscriber', request.subscriber, 64);
      const count = Math.min(1_000, Math.max(1, request.count));
      return {
        notices: admin.notices(subscriber === '' ? null : subscriber, count).map((each) => ({
          notice: each.leaf,
          subscribers: [...(each.subscribers ?? [])],
          timeTaiNs: String(noticeTime(each)),
        })),
        ...(request.withDeliveries && subscriber !== '' && (await deliveriesTo(backend, subscriber))),
      };
    },

    GetNotice: async (request) => {
      const subscriber = textOf('subscriber', request.subscriber, 64);
      const notice = countOf('notice', request.notice, 0);
      const language = languages.find((known) => known === (request.language || 'en'));
      if (language === undefined)
        throw new RpcError('MALFORMED_MESSAGE', `language must be ${languages.join(' or ')}`);
      const { topic, subject, text, values } = await admin.notice(
        notice,
        subscriber === '' ? null : subscriber,
        language,
      );
      return { topic, subject, text, values };
    },

    TestMail: (request) => {
      const address = textOf('to', request.to, 256);
      const fault = address === '' ? null : contactFault({ way: 'email', address }, false);
      if (fault !== null) throw new RpcError('MALFORMED_MESSAGE', `to ${fault}`);
      return admin.testMail(address === '' ? null : address);
    },

    IssueNtpKey: async ({ device, renew }, { identity }) =>
      (await admin.issueNtpKey(textOf('device', device, 64), renew, identity)) ?? {},

    ListInterruptions: (_request, caller) => {
      const interruptions = admin.interruptions();
      if (interruptions.some(({ scope }) => scope.of === 'subscriber' || scope.of === 'device'))
        backend.read(caller);
      return {
        interruptions: interruptions.map(interruptionToProto),
        closedTaiNs: String(admin.closing()?.at ?? 0n),
        successor: admin.closing()?.successor ?? new Uint8Array(0),
      };
    },

    GetClock: () => admin.clock(),

    TransferLeadership: async (request) => {
      const node = textOf('node', request.node, 64);
      return { leader: (await admin.transferLeadership(node === '' ? null : node)) ?? '' };
    },

    DismissFinding: async (request, { identity }) => {
      const code = textOf('code', request.code, 64);
      const reason = textOf('reason', request.reason, 500);
      if (reason.trim() === '')
        throw new RpcError('MALFORMED_MESSAGE', 'reason must say why the finding is dismissed');
      return { count: await admin.dismissFindings(code, reason, identity) };
    },

    ListEntries: (request) => entryPage(register, request),

    ListDocuments: async () => ({ documents: [...(await register.documents())] }),

    GetDocument: async (request, caller) => {
      const hash = bytesOf('hash', request.hash, 32, 32);
      const { salt, size, bytes } = await register.read(hash, countOf('at', request.at), caller);
      return { salt, size, data: bytes };
    },

    PutDocument: async (request) => {
      const { have, holders, needed } = await register.write(bytesOf('hash', request.hash, 32, 32), {
        salt: bytesOf('salt', request.salt, 16, 16),
        size: countOf('size', request.size, 1),
        at: countOf('at', request.at),
        bytes: bytesOf('data', request.data, 0, MAX_PIECE),
      });
      return { have, holders: [...holders], needed };
    },

    GetGenesis: () => ({
      genesis: admin.genesis(),
      distrustedRoots: admin.distrustedRoots(),
    }),

    ListCertificates: () => ({ own: [...certificates.own], seen: certificates.list() }),
  } satisfies Answers<AdminServiceDefinition>);
}

export const subscriberToProto = ({ id, details, contacts, acknowledged, devices }: SubscriberView) => ({
  subscriber: id,
  details: details ?? new Uint8Array(0),
  settledBefore: [...contacts],
  acknowledgedBefore: acknowledged,
  devices: [...devices],
});

const waitingToProto = ({
  leaf,
  approvedBy,
  approvers,
  until,
  command,
  signer,
  signatures,
}: WaitingView): WaitingOrder => ({
  command,
  signer,
  signatures,
  leafIndex: leaf,
  approvedBy: [...approvedBy],
  untilTaiNs: until.toString(),
  approvers: [...approvers],
});

const interruptionToProto = ({ leaf, scope, from, until, ...rest }: Interruption) => ({
  leafIndex: leaf,
  scope: scope.of,
  name: scope.name,
  fromTaiNs: from.toString(),
  untilTaiNs: (until ?? 0n).toString(),
  final: rest.isFinal,
  inForce: rest.hasBegun,
  reason: rest.reason,
});

function waitingCommandsByDevice(orders: readonly WaitingView[]): ReadonlyMap<string, string[]> {
  const commands = new Map<string, string[]>();
  for (const { command, devices } of orders)
    for (const device of devices) commands.getOrInsert(device, []).push(command);
  return commands;
}

export function clientToProto(view: ClientView): Client {
  const { device, connected, lastAudit, lastResults, policy, held = false, reportedStop } = view;
  const certified = lastResults?.certified;
  return {
    device: device.id,
    subscriber: device.subscriber,
    identity: device.identity,
    policy: auditPolicyToProto(policy),
    stopped: device.stop !== null,
    stoppedByInterruption: device.stop?.service !== undefined,
    stopReason: device.stop?.reason ?? '',
    stopOrder: device.stop?.leaf ?? 0,
    stopAcknowledged: device.stop?.acknowledgedLeaf !== null && device.stop !== null,
    lastSequence: device.lastSequence,
    connected,
    closure: view.closure ?? '',
    keys: device.credentials.map(({ spki, suspended, compromised }) => ({
      spki,
      suspended,
      compromised: compromised === true,
    })),
    units: device.standing?.units ?? new Uint8Array(0),
    announcedUnits: device.unitReport?.details ?? new Uint8Array(0),
    signerProblem: device.unitReport?.signerProblem ?? '',
    group: [...(device.units?.group ?? [])],
    ...device.interlock,
    ...tokenLogToProto(device),
    evidenceGap: view.evidenceGap ?? '',
    serviceEndTaiNs: String(view.serviceEnd ?? 0n),
    retired: view.retired ?? false,
    retirementProposed:
      view.terminationProposed === true &&
      device.tokenAudit === undefined &&
      device.credentials.every(({ suspended }) => suspended),
    ownPolicy: Object.keys(device.policy),
    failed: lastResults?.failed ?? false,
    held,
    ...(device.tokenAudit && {
      tokenAudit: {
        url: device.tokenAudit.url,
        maxTokens: view.maxTokens ?? 0,
        lastReason: lastAudit?.judgement.reason ?? '',
        lastDetail: lastAudit?.facts.tokenAudit?.detail ?? '',
      },
    }),
    ...(reportedStop && {
      reportedStop: {
        supported: true,
        lost: reportedStop.lost !== null,
        ...reportedStop.lost,
      },
    }),
    ...(certified && {
      certifiedSequence: certified.sequence,
      certifiedTaiNs: String(certified.at),
      leaseEndTaiNs: String(certified.at + certified.lease),
    }),
    ...(lastAudit === null
      ? {}
      : {
          lastAuditTaiNs: String(lastAudit.deadline - lastAudit.policy.voidAfter),
          lastVerdict: verdicts.proto(lastAudit.judgement.verdict),
          lastLowNs: lastAudit.judgement.low.toString(),
          lastHighNs: lastAudit.judgement.high.toString(),
        }),
  };
}

const tokenLogToProto = ({ tokenLog, units }: ClientView['device']): Client | undefined =>
  tokenLog && {
    recordingKeys: [...(units?.recording ?? [])],
    recordedTokens: tokenLog.count,
    tokenRate: tokenLog.rate,
    tokenBurst: tokenLog.burst,
    publishesLists: tokenLog.isPublic,
  };
