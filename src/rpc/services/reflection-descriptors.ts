/**
 * Builds the descriptors of proto/ for gRPC reflection, as protoc would make them. The descriptors that protobufjs makes suit only
 * protobufjs: other implementations refuse a whole file if the entry of a map has another name than `<Field>Entry`, or if a type comes from a
 * file that is not imported.
 */

import { createRequire } from 'node:module';
import { loadDefinitions } from '#platform/wire/definitions.js';

/** The parts of google/protobuf/descriptor.proto that are corrected here. */
export interface FileDescriptor {
  readonly name: string;
  readonly package: string;
  readonly dependency: string[];
  readonly messageType: readonly MessageDescriptor[];
}

export interface MessageDescriptor {
  name: string;
  readonly field: readonly { readonly name: string; jsonName: string; typeName: string }[];
  readonly nestedType: readonly MessageDescriptor[];
  readonly options: { readonly mapEntry: boolean } | null;
}

interface FileCodec {
  decode(bytes: Uint8Array): FileDescriptor;
  encode(file: FileDescriptor): { finish(): Uint8Array };
}

/** Loaded on demand, because only a laboratory offers reflection. */
export function fileDescriptorCodec(): FileCodec {
  return (createRequire(import.meta.url)('protobufjs/ext/descriptor') as { FileDescriptorProto: FileCodec })
    .FileDescriptorProto;
}

/** One encoded `FileDescriptorProto` for each package. */
export function reflectedFiles(): Buffer[] {
  const codec = fileDescriptorCodec();
  // Every message of the loader carries the same list of all files.
  const encoded = Object.values(loadDefinitions({ keepCase: true }))
    .map(({ fileDescriptorProtos }) => fileDescriptorProtos)
    .find((list) => Array.isArray(list)) as readonly Buffer[];
  const files = encoded.map((bytes) => codec.decode(bytes));
  for (const file of files) {
    const used = file.messageType.flatMap(correct);
    for (const other of files)
      if (other !== file && used.some((type) => declares(other, type))) file.dependency.push(other.name);
  }
  return files.map((file) => Buffer.from(codec.encode(file).finish()));
}

/** @returns the names of the types that the message and those within it use */
function correct(message: MessageDescriptor): readonly string[] {
  for (const field of message.field) {
    field.jsonName = field.name.replaceAll(/_(.)/g, (_, letter: string) => letter.toUpperCase());
    const entry = message.nestedType.find(
      ({ name, options }) => name === field.typeName && options?.mapEntry === true,
    );
    if (entry === undefined) continue;
    entry.name = `${field.jsonName.charAt(0).toUpperCase()}${field.jsonName.slice(1)}Entry`;
    field.typeName = entry.name;
  }
  return [...message.field.map(({ typeName }) => typeName), ...message.nestedType.flatMap(correct)];
}

/** @param type a name from another package, which protobufjs shortens by what both packages have in common */
const declares = (file: FileDescriptor, type: string): boolean =>
  type.includes('.') && file.messageType.some(({ name }) => `.${file.package}.${name}`.endsWith(`.${type}`));
