// gRPC service definitions for the bundled programs. Each message codec is built on first use, whereas gRPC's loader would build all of
// them up front, plus the descriptors that only reflection needs.

/**
 * @param services methods by service; each of their messages is its full name and, as JSON, the part of the schema that it needs
 * @param Root of protobufjs
 */
export function servicesOf(services, Root, conversion) {
  const codecOf = ([name, schema]) => {
    let known;
    const type = () => (known ??= Root.fromJSON(JSON.parse(schema)).lookupType(name));
    return {
      write: (value) => type().encode(type().fromObject(value)).finish(),
      read: (bytes) => type().toObject(type().decode(bytes), conversion),
    };
  };
  const methodOf = ({ request, response, ...method }) => {
    const asked = codecOf(request);
    const answered = codecOf(response);
    return {
      ...method,
      requestSerialize: asked.write,
      requestDeserialize: asked.read,
      responseSerialize: answered.write,
      responseDeserialize: answered.read,
    };
  };
  const mapped = (object, map) =>
    Object.fromEntries(Object.entries(object).map(([key, item]) => [key, map(item)]));
  return mapped(services, (methods) => mapped(methods, methodOf));
}
