/** A gRPC reflection client, which explores a server as a tool like grpcurl does. */

import { createRequire } from 'node:module';
import { dirname, join } from 'node:path';
import { Client } from '@grpc/grpc-js';
import { loadSync, type MethodDefinition } from '@grpc/proto-loader';
import { channelOptions, clientCredentials, type TlsMaterial } from '#platform/pki/tls.js';
import { RpcError } from '#platform/wire/rpc-error.js';

export interface Question {
  readonly listServices?: string;
  readonly fileContainingSymbol?: string;
}
interface Answer {
  readonly listServicesResponse?: { readonly service: readonly { readonly name: string }[] } | null;
  readonly fileDescriptorResponse?: { readonly fileDescriptorProto: readonly Buffer[] } | null;
  readonly errorResponse?: { readonly errorCode: number } | null;
}
export type Reflect = MethodDefinition<Question, unknown, unknown, Answer>;

const library = dirname(createRequire(import.meta.url).resolve('@grpc/reflection'));
export const versions = ['v1', 'v1alpha'].map((version): Reflect => {
  const file = `grpc/reflection/${version}/reflection.proto`;
  const loaded = loadSync(file, { includeDirs: [join(library, '..', 'proto')] });
  const service = loaded[`grpc.reflection.${version}.ServerReflection`] as Record<string, unknown>;
  return service['ServerReflectionInfo'] as Reflect;
});

/** One question on a stream of its own. */
export async function reflect(
  port: number,
  [material, server]: readonly [TlsMaterial, Parameters<typeof channelOptions>[0]],
  method: Reflect,
  question: Question,
): Promise<Answer | RpcError> {
  const client = new Client(`127.0.0.1:${port}`, clientCredentials(material, server), channelOptions(server));
  try {
    return await new Promise((resolve) => {
      const stream = client.makeBidiStreamRequest(
        method.path,
        method.requestSerialize,
        method.responseDeserialize,
      );
      stream.on('data', resolve);
      stream.on('error', (error: unknown) => {
        resolve(RpcError.from(error));
      });
      stream.write(question);
      stream.end();
    });
  } finally {
    client.close();
  }
}
