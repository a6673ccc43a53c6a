/** Derives from the table in src/platform/wire/methods.ts which gRPC methods each listener of a node serves, and to which roles. */

import { roles, type Role } from '#evidence/identity.js';
import { methods, type ListenerName, type MethodDeclaration } from '#platform/wire/methods.js';

/** Reflection belongs to a library, and has no rows. Only a laboratory serves it, on every listener. */
export const REFLECTION_PATHS = ['v1', 'v1alpha'].map(
  (version) => `/grpc.reflection.${version}.ServerReflection/ServerReflectionInfo`,
);
const reflectionRoles = roles.filter((role) => role !== 'subscriber');

const methodsByPath = new Map(methods.map((method) => [method.path, method]));

/** The methods that some role may call on the listener. */
export const methodsOn = (listener: ListenerName): readonly MethodDeclaration[] =>
  methods.filter((method) => listener in method.roles);

export function rolesFor(listener: ListenerName, path: string): readonly Role[] {
  if (REFLECTION_PATHS.includes(path)) return reflectionRoles;
  return methodsByPath.get(path)?.roles[listener] ?? [];
}

export const mayCall = (listener: ListenerName, path: string, role: Role): boolean =>
  rolesFor(listener, path).includes(role);

/** Only the TAA's staff are recorded. On the listener `clients`, subscribers and TSAs read nothing but their own data. */
export const isAlwaysRecorded = (listener: ListenerName, path: string): boolean =>
  listener === 'administration' && methodsByPath.get(path)?.recorded === 'always';
