import type { Role } from '#evidence/identity.js';
import type { ListenerName } from '#platform/wire/methods.js';
import { methodsOn, REFLECTION_PATHS, rolesFor } from '#rpc/access.js';

/** The roles that may call each method of a listener, by the method's path. Reflection is among the methods. */
export function accessOn(listener: ListenerName): ReadonlyMap<string, readonly Role[]> {
  const paths = [...methodsOn(listener).map(({ path }) => path), ...REFLECTION_PATHS];
  return new Map(paths.map((path) => [path, rolesFor(listener, path)]));
}
