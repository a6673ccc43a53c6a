/**
 * gRPC server reflection (v1 and v1alpha), so that tools like grpcurl can explore a laboratory without the proto files. A production
 * cluster does not serve it: its callers have the files, and nobody else needs a list of its methods. These calls pass the auth interceptor
 * like all others (../access.ts).
 */

import { createRequire } from 'node:module';
import type { handleBidiStreamingCall, MethodDefinition, Server, ServerDuplexStream } from '@grpc/grpc-js';
import type { PackageDefinition } from '@grpc/proto-loader';
import type * as Library from '@grpc/reflection';
import type { ServiceName } from '#platform/wire/descriptor.js';
import { REFLECTION_PATHS } from '../access.js';
import { reflectedFiles } from './reflection-descriptors.js';

const METHOD = 'ServerReflectionInfo';

/** One version of the reflection protocol, as the library adds it to a server. */
interface Version {
  readonly method: MethodDefinition<unknown, unknown>;
  readonly handle: handleBidiStreamingCall<unknown, unknown>;
}

/**
 * Library and descriptors are loaded by the first call: that takes some tenths of a second, and most runs never need them.
 * @param services the services of the listener; no others are listed
 */
export function addReflection(server: Server, services: readonly ServiceName[]): void {
  let loaded: ReadonlyMap<string, Version> | null = null;
  for (const path of REFLECTION_PATHS) {
    const version = (): Version => (loaded ??= versions(services)).get(path) as Version;
    const method: Version['method'] = {
      path,
      requestStream: true,
      responseStream: true,
      requestSerialize: (message) => version().method.requestSerialize(message),
      requestDeserialize: (bytes) => version().method.requestDeserialize(bytes),
      responseSerialize: (message) => version().method.responseSerialize(message),
      responseDeserialize: (bytes) => version().method.responseDeserialize(bytes),
    };
    const handle = (stream: ServerDuplexStream<unknown, unknown>): void => version().handle(stream);
    server.addService({ [METHOD]: method }, { [METHOD]: handle });
  }
}

let files: PackageDefinition | null = null;

/** The versions of the reflection service, keyed by the path of their method. */
function versions(services: readonly ServiceName[]): ReadonlyMap<string, Version> {
  const { ReflectionService } = createRequire(import.meta.url)('@grpc/reflection') as typeof Library;
  const added = new Map<string, Version>();
  // The library reads nothing else of a definition.
  files ??= { all: { fileDescriptorProtos: reflectedFiles() } } as unknown as PackageDefinition;
  new ReflectionService(files, { services: [...services] }).addToServer({
    addService: (definition, handlers) => {
      const method = definition[METHOD] as Version['method'];
      added.set(method.path, { method, handle: handlers[METHOD] as Version['handle'] });
    },
  });
  return added;
}
