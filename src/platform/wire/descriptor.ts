/**
 * Loads the gRPC service definitions of proto/, once. Conversion settings are fixed here: 64-bit integers as decimal strings, enums by
 * name, every default present. The generated types in ./gen describe the same.
 */

import type { MethodDefinition, PackageDefinition } from '@grpc/proto-loader';
import { loadDefinitions } from './definitions.js';
import type { HealthDefinition } from './gen/grpc/health/v1/Health.js';
import type { AdminServiceDefinition } from './gen/taa/v1/AdminService.js';
import type { ConsensusServiceDefinition } from './gen/taa/v1/ConsensusService.js';
import type { LogServiceDefinition } from './gen/taa/v1/LogService.js';
import type { ReportServiceDefinition } from './gen/taa/v1/ReportService.js';
import type { SubscriberServiceDefinition } from './gen/taa/v1/SubscriberService.js';
import type { TimeServiceDefinition } from './gen/taa/v1/TimeService.js';
import {
  decodeLabAcknowledgement,
  decodeLabAppend,
  encodeLabAcknowledgement,
  encodeLabAppend,
  type LabAcknowledgement,
  type LabAppend,
} from './encoding/lab-messages.js';
import { decodePeerMessage, encodePeerMessage, type PeerMessage } from './peers/peer-message.js';

type Subscribe = ConsensusServiceDefinition['Subscribe'];
type SubscribeInput = Parameters<Subscribe['requestSerialize']>[0];
type SubscribeOutput = ReturnType<Subscribe['requestDeserialize']>;

/** Peer messages and laboratory appends use this module's hand-written codecs instead of the loader's. */
export interface Services {
  'taa.v1.TimeService': TimeServiceDefinition;
  'taa.v1.LogService': LogServiceDefinition;
  'taa.v1.AdminService': AdminServiceDefinition;
  'taa.v1.ReportService': ReportServiceDefinition;
  'taa.v1.SubscriberService': SubscriberServiceDefinition;
  'taa.v1.ConsensusService': {
    Subscribe: MethodDefinition<SubscribeInput, Buffer | PeerMessage, SubscribeOutput, PeerMessage | null>;
  };
  'taa.v1.LabService': {
    Append: MethodDefinition<LabAppend, LabAcknowledgement>;
  };
  'grpc.health.v1.Health': HealthDefinition;
}

export type ServiceName = keyof Services;

/** A service type without the index signature that gRPC adds. */
export type Named<Service> = { readonly [M in keyof Service as string extends M ? never : M]: Service[M] };

export type MethodName<Service extends ServiceName> = {
  [Each in Service]: keyof Named<Services[Each]>;
}[Service];

let loaded: PackageDefinition | undefined;

/** Everything under proto/. Loaded at the first call, about 30 ms. */
export const packageDefinition = (): PackageDefinition =>
  (loaded ??= loadDefinitions({ longs: String, enums: String, defaults: true, oneofs: true }));

/** @throws Error when proto/ does not define the service: the package is damaged */
export function serviceDefinition<Name extends ServiceName>(name: Name): Services[Name] {
  const definition = packageDefinition()[name] as Services[ServiceName] | undefined;
  if (!definition) throw new Error(`${name} is not defined in proto/: reinstall the package`);
  return withOwnCodecs(name, definition) as Services[Name];
}

/** Lets a handler answer with a Buffer, if it encodes a long response in slices or in another thread. */
const withEncodedResponse = <Method extends { responseSerialize: (message: object) => Buffer }>(
  method: Method,
): Method => ({
  ...method,
  responseSerialize: (message: object) =>
    Buffer.isBuffer(message) ? message : method.responseSerialize(message),
});

function withOwnCodecs(name: ServiceName, definition: Services[ServiceName]): Services[ServiceName] {
  if (name === 'taa.v1.ConsensusService') {
    const { Subscribe } = definition as Services['taa.v1.ConsensusService'];
    return {
      Subscribe: {
        ...Subscribe,
        // A message that goes to several peers is encoded once and handed over as bytes.
        responseSerialize: (message: Buffer | PeerMessage) =>
          Buffer.isBuffer(message) ? message : encodePeerMessage(message),
        responseDeserialize: decodePeerMessage,
      },
    };
  }
  if (name === 'taa.v1.LogService' || name === 'taa.v1.SubscriberService') {
    const service = definition as Services[typeof name];
    return { ...service, ListAudits: withEncodedResponse(service.ListAudits) };
  }
  if (name === 'taa.v1.AdminService') {
    const service = definition as Services[typeof name];
    return { ...service, ListClients: withEncodedResponse(service.ListClients) };
  }
  if (name === 'taa.v1.LabService') {
    const { Append } = definition as Services['taa.v1.LabService'];
    return {
      Append: {
        ...Append,
        requestSerialize: encodeLabAppend,
        requestDeserialize: decodeLabAppend,
        responseSerialize: encodeLabAcknowledgement,
        responseDeserialize: decodeLabAcknowledgement,
      },
    };
  }
  return definition;
}
