// Part of the joined programs: services as grpc-js needs them. A message is set up when it is first sent or received. The
// loader of gRPC would set up all of them, and their descriptors, too, which only reflection reads.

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
    const [asked, answered] = [codecOf(request), codecOf(response)];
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
